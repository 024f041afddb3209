"""Carries out the commands of a test with confluent-kafka. The README of the clients lists them."""

import json
import sys
from contextlib import closing

from confluent_kafka import Consumer, KafkaException, Producer

SERVERS = {"bootstrap.servers": sys.argv[1]}
producers = {}


def new_producer(transactional_id):
    producer = Producer({**SERVERS, "transactional.id": transactional_id})
    producer.init_transactions()
    return producer


def new_consumer(group, topic):
    consumer = Consumer(
        {
            **SERVERS,
            "group.id": group,
            "isolation.level": "read_committed",
            "auto.offset.reset": "earliest",
            "enable.auto.commit": False,
        }
    )
    consumer.subscribe([topic])
    return closing(consumer)


def next_value(consumer):
    message = consumer.poll()
    if message.error():
        raise KafkaException(message.error())
    return message.value().decode()


def write(producer, topic, values):
    producer.begin_transaction()
    for partition, value in enumerate(values):
        producer.produce(topic, value, partition=partition)
    producer.flush()


def finish(producer, is_commit):
    if is_commit:
        producer.commit_transaction()
    else:
        producer.abort_transaction()


def begin(command):
    name = command["producer"]
    if name not in producers:
        producers[name] = new_producer(command["id"])
    write(producers[name], command["topic"], command["values"])


def end(command):
    finish(producers[command["producer"]], command["isCommit"])


def copy(command):
    producer = new_producer(command["id"])
    with new_consumer(command["id"], command["source"]) as consumer:
        write(producer, command["topic"], [next_value(consumer)])
        offsets = consumer.position(consumer.assignment())
        producer.send_offsets_to_transaction(offsets, consumer.consumer_group_metadata())
        finish(producer, command["isCommit"])


def read(command):
    with new_consumer(f"{command['topic']}-readers", command["topic"]) as consumer:
        return [next_value(consumer) for _ in range(command["count"])]


COMMANDS = {"begin": begin, "end": end, "copy": copy, "read": read}

for line in sys.stdin:
    request = json.loads(line)
    try:
        response = {"values": COMMANDS[request["do"]](request)}
    except KafkaException as error:
        response = {"error": str(error)}
    print(json.dumps(response), flush=True)
