"""The librdkafka application of the production test. It runs until it is killed.

test-cluster/faults/steady-state/applications.ts defines its argument and its output.
"""

import itertools
import json
import os
import sys
import threading
import time
import traceback

from confluent_kafka import Consumer, KafkaException, Producer, ShareConsumer

CONFIG = json.loads(sys.argv[1])
NAME, LOGIN = CONFIG["name"], CONFIG["login"]
INTERVAL = CONFIG["intervalMs"] / 1000
SETTINGS = {
    "bootstrap.servers": ",".join(CONFIG["brokers"]),
    "client.id": NAME,
    "reconnect.backoff.max.ms": 1000,
}
if LOGIN is not None:
    SETTINGS |= {
        "security.protocol": "SASL_SSL",
        "ssl.ca.pem": LOGIN["ca"],
        "sasl.mechanism": "SCRAM-SHA-512",
        "sasl.username": LOGIN["username"],
        "sasl.password": LOGIN["password"],
    }
output_lock = threading.Lock()


def report(activity, error=None, **fields):
    if error is not None:
        fields["error"] = str(error)
    with output_lock:
        print(json.dumps({"activity": activity, **fields}), flush=True)


def new_record(topic, index):
    partition = index * CONFIG["stride"] % CONFIG["partitions"][topic]
    generation = index // (CONFIG["partitions"][topic] * CONFIG["recordsPerKey"])
    key, value = f"{NAME}-{partition}-{generation}", f"{NAME}-{topic}-{index}"
    return {"topic": topic, "partition": partition, "offset": -1, "key": key, "value": value}


def send(producer, records):
    errors = []
    for record in records:

        def on_delivery(error, message, record=record):
            if error is not None:
                errors.append(error)
            elif message.offset() is not None:
                record["offset"] = message.offset()

        topic, value, key = record["topic"], record["value"], record["key"]
        producer.produce(topic, value, key, partition=record["partition"], on_delivery=on_delivery)
    producer.flush()
    if errors:
        raise KafkaException(errors[0])


def produce():
    producer = Producer({**SETTINGS, "enable.idempotence": True, "compression.type": "lz4"})
    for index in itertools.count():
        for topic in ["events", "balances"]:
            records = [new_record(topic, index)]
            try:
                send(producer, records)
                report("producer", outcome="acknowledged", records=records)
            except KafkaException as error:
                report("producer", error, outcome="unknown", records=records)
        time.sleep(INTERVAL)


def transact():
    producer = None
    for index in itertools.count():
        records = [new_record("transfers", 2 * index + at) for at in range(2)]
        outcome = "aborted"
        try:
            if producer is None:
                producer = Producer({**SETTINGS, "transactional.id": NAME})
                producer.init_transactions()
            producer.begin_transaction()
            send(producer, records)
            if index % 5 == 4:
                producer.abort_transaction()
            else:
                outcome = "unknown"
                producer.commit_transaction()
                outcome = "acknowledged"
            report("transaction", outcome=outcome, records=records)
        except KafkaException as error:
            report("transaction", error, outcome=outcome, records=records)
            # The next producer with this ID ends the open transaction.
            producer = None
        time.sleep(2 * INTERVAL)


def report_read(group_id, messages):
    """Returns whether there was a record."""
    values = []
    for message in messages:
        if message.error() is None:
            values.append(message.value().decode())
        else:
            report(group_id, message.error())
    if values:
        report(group_id, read=values)
    return bool(values)


def consume(group):
    settings = {**SETTINGS, "group.id": group["id"]}
    is_share = group["protocol"] == "share"
    own = {
        "group.protocol": group["protocol"],
        "auto.offset.reset": "earliest",
        "enable.auto.commit": False,
        # Waiting for more records saves CPU time, since each request lists every partition.
        "fetch.min.bytes": 100_000,
    }
    if group["protocol"] == "classic":
        own["partition.assignment.strategy"] = "cooperative-sticky"
    consumer = ShareConsumer(settings) if is_share else Consumer({**settings, **own})
    consumer.subscribe(group["topics"])
    while True:
        try:
            messages = consumer.poll(INTERVAL) if is_share else consumer.consume(1000, INTERVAL)
            if not report_read(group["id"], messages):
                continue
            if is_share:
                errors = consumer.commit_sync().values()
            else:
                errors = [each.error for each in consumer.commit(asynchronous=False)]
            report(group["id"], next((each for each in errors if each is not None), None))
        except KafkaException as error:
            report(group["id"], error)
            time.sleep(INTERVAL)


def exit_on_exception(failure):
    traceback.print_exception(failure.exc_value)
    os._exit(1)


threading.excepthook = exit_on_exception
for each in CONFIG["groups"]:
    threading.Thread(target=consume, args=[each]).start()
threading.Thread(target=transact).start()
threading.Thread(target=produce).start()
