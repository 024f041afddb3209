"""Prints and commits the next records of a group with librdkafka.

`kcat -c` cannot do this, because it can commit offsets beyond the records that it has printed.
"""

import sys

from confluent_kafka import Consumer, KafkaException

servers, group, count, *topics = sys.argv[1:]
consumer = Consumer(
    {
        "bootstrap.servers": servers,
        "group.id": group,
        "auto.offset.reset": "earliest",
        "enable.auto.commit": False,
    }
)
consumer.subscribe(topics)
for _ in range(int(count)):
    message = consumer.poll()
    if message.error() is not None:
        raise KafkaException(message.error())
    print(message.value().decode())
consumer.commit(asynchronous=False)
consumer.close()
