from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, ConfigResource, NewPartitions, NewTopic

from steps import Member, Record, main


def record_of(message):
    if message.error():
        raise KafkaException(message.error())
    origin = dict(message.headers() or []).get("from", b"")
    return Record(
        message.key().decode(),
        message.value().decode(),
        message.partition(),
        origin.decode(),
        message.offset(),
        message.timestamp()[1],
    )


class GroupMember(Member):
    def __init__(self, servers, group, topic, take):
        self._options = {"bootstrap.servers": servers, "group.id": group}
        self._topic = topic
        super().__init__(take)

    def open(self):
        self._consumer = Consumer(
            {
                **self._options,
                "auto.offset.reset": "earliest",
                "enable.auto.commit": False,
                "heartbeat.interval.ms": 500,
            }
        )
        self._consumer.subscribe([self._topic])

    def poll(self):
        messages = self._consumer.consume(100, 0.2)
        # Unreachable brokers are reported too, but the client recovers by itself.
        return [record_of(message) for message in messages if not message.error()]

    def commit(self):
        self._consumer.commit(asynchronous=False)

    def close(self):
        self._consumer.close()


class Client:
    def __init__(self, servers):
        self.servers = servers
        self.admin = AdminClient({"bootstrap.servers": servers})
        self.producers = {}

    @staticmethod
    def _done(futures):
        [future] = futures.values()
        return future.result(30)

    def create_topic(self, topic, partitions, settings):
        self._done(self.admin.create_topics([NewTopic(topic, partitions, 3, config=settings)]))

    def set_partitions(self, topic, partitions):
        self._done(self.admin.create_partitions([NewPartitions(topic, partitions)]))

    def partitions(self, topic):
        described = self.admin.list_topics(topic, 10).topics[topic]
        if described.error is not None and described.error.code() != KafkaError.UNKNOWN_TOPIC_OR_PART:
            raise KafkaException(described.error)
        return len(described.partitions)

    def setting(self, topic, name):
        resource = ConfigResource(ConfigResource.Type.TOPIC, topic)
        return self._done(self.admin.describe_configs([resource]))[name].value

    def delete_topic(self, topic):
        self._done(self.admin.delete_topics([topic]))

    def write(self, topic, codec, records):
        if codec not in self.producers:
            self.producers[codec] = Producer(
                {"bootstrap.servers": self.servers, "compression.type": codec, "linger.ms": 1}
            )
        errors = []
        for record in records:
            self.producers[codec].produce(
                topic,
                key=record.key,
                value=record.value,
                headers={"from": record.origin},
                partition=record.partition,
                on_delivery=lambda error, _: error and errors.append(error),
            )
        waiting = self.producers[codec].flush(60)
        assert not waiting and not errors, f"{waiting} records wait, {errors[:1]}"

    def read(self, topic, partition, count, offset=0, time_ms=None):
        consumer = Consumer({"bootstrap.servers": self.servers, "group.id": "nobody", "enable.auto.commit": False})
        place = TopicPartition(topic, partition, offset if time_ms is None else time_ms)
        if time_ms is not None:
            [place] = consumer.offsets_for_times([place], 10)
        consumer.assign([place])
        records = []
        while len(records) < count:
            records += [record_of(message) for message in consumer.consume(count - len(records), 1)]
        consumer.close()
        return records

    def join(self, group, topic, take):
        return GroupMember(self.servers, group, topic, take)

    def assigned(self, group, topic):
        described = self._done(self.admin.describe_consumer_groups([group]))
        return [
            [place.partition for place in member.assignment.topic_partitions if place.topic == topic]
            for member in described.members
        ]


main("confluent-kafka", Client)
