"""Writes the batches that standard input describes, with the client that the second argument names.

The README of the clients has the format.
"""

import functools
import sys

import confluent_kafka
import kafka

servers, client = sys.argv[1:]
# Only a flush sends a batch.
LINGER_MS = 10_000


def confluent(topic, mode, codec):
    options = {"compression.type": codec, "enable.idempotence": mode != "plain"}
    if mode == "transactional":
        options["transactional.id"] = topic + codec
    producer = confluent_kafka.Producer(
        {"bootstrap.servers": servers, "linger.ms": LINGER_MS, **options}
    )
    # Otherwise the first flush waits for the periodic metadata refresh.
    producer.list_topics(topic)
    return producer, producer.produce


def kafka_python(topic, mode, codec):
    producer = kafka.KafkaProducer(
        bootstrap_servers=servers.split(","),
        compression_type=None if codec == "none" else codec,
        enable_idempotence=mode != "plain",
        transactional_id=topic + codec if mode == "transactional" else None,
        linger_ms=LINGER_MS,
    )
    return producer, producer.send


@functools.cache
def connect(topic, mode, codec):
    clients = {"confluent": confluent, "kafka-python": kafka_python}
    producer, send = clients[client](topic, mode, codec)
    if mode == "transactional":
        producer.init_transactions()
    return producer, send


def write(topic, mode, codec, outcome, *records):
    producer, send = connect(topic, mode, codec)
    if mode == "transactional":
        producer.begin_transaction()
    for record in records:
        key, separator, value = record.encode().partition(b"=")
        send(topic, key=key, value=value if separator else None, headers=[("codec", codec.encode())])
    producer.flush()
    if mode == "transactional":
        (producer.commit_transaction if outcome == "commit" else producer.abort_transaction)()


for line in sys.stdin:
    write(*line.split())
