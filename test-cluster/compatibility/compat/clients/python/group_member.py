"""One member of a group with confluent-kafka, until it gets SIGTERM. It prints the events of Apache's verifiable consumers."""

import json
import signal
import sys
import threading
import time

from confluent_kafka import Consumer, KafkaException, ShareConsumer

SERVERS, NAME, PROTOCOL = sys.argv[1:]
SETTINGS = {"bootstrap.servers": SERVERS, "group.id": NAME}
stopping = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stopping.set())


def say(name, **fields):
    print(json.dumps({"name": name, "timestamp": int(time.time() * 1000), **fields}), flush=True)


def saying(name):
    return lambda _, changed: say(name, partitions=[{"partition": each.partition} for each in changed])


def report(messages):
    """Says what was read, and returns it by partition."""
    offsets = {}
    for message in messages:
        if message.error() is not None:
            raise KafkaException(message.error())
        offsets.setdefault(message.partition(), []).append(message.offset())
    partitions = [{"partition": partition, "offsets": some} for partition, some in offsets.items()]
    if partitions:
        say("records_consumed", partitions=partitions)
    return partitions


def commit(consumer):
    try:
        results = consumer.commit(asynchronous=False)
    except KafkaException as error:
        print(error, file=sys.stderr)
        return
    done = [each for each in results if each.error is None and each.offset >= 0]
    say("offsets_committed", success=True, offsets=[{"partition": each.partition, "offset": each.offset} for each in done])


def consume():
    own = {"group.protocol": PROTOCOL, "enable.auto.commit": False, "auto.offset.reset": "earliest"}
    classic = {"heartbeat.interval.ms": 200} if PROTOCOL == "classic" else {}
    consumer = Consumer({**SETTINGS, **own, **classic})
    consumer.subscribe(
        [NAME],
        on_assign=saying("partitions_assigned"),
        on_revoke=saying("partitions_revoked"),
        on_lost=saying("partitions_lost"),
    )
    while not stopping.is_set():
        # A batch may include messages from a partition that has since been revoked.
        message = consumer.poll(0.1)
        if message is not None:
            report([message])
            commit(consumer)
    consumer.close()


def share():
    consumer = ShareConsumer(SETTINGS)
    consumer.subscribe([NAME])
    while not stopping.is_set():
        partitions = report(consumer.poll(0.1))
        if partitions:
            errors = consumer.commit_sync().values()
            say("offsets_acknowledged", partitions=partitions, success=all(each is None for each in errors))
    consumer.close()


if PROTOCOL == "share":
    share()
else:
    consume()
say("shutdown_complete")
