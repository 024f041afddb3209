from kafka import KafkaConsumer, KafkaProducer, TopicPartition
from kafka.admin import ConfigResource, ConfigResourceType, KafkaAdminClient
from kafka.errors import KafkaConnectionError

from steps import Member, Record, main, until

UNKNOWN_TOPIC = 3


def record_of(message):
    origin = dict(message.headers).get("from", b"")
    return Record(
        message.key.decode(),
        message.value.decode(),
        message.partition,
        origin.decode(),
        message.offset,
        message.timestamp,
    )


class GroupMember(Member):
    def __init__(self, servers, group, topic, take):
        self._options = {"bootstrap_servers": servers, "group_id": group}
        self._topic = topic
        super().__init__(take)

    def open(self):
        self._consumer = KafkaConsumer(
            self._topic,
            auto_offset_reset="earliest",
            enable_auto_commit=False,
            heartbeat_interval_ms=500,
            **self._options,
        )

    def poll(self):
        batches = self._consumer.poll(1000).values()
        return [record_of(message) for batch in batches for message in batch]

    def commit(self):
        def attempt():
            try:
                self._consumer.commit()
            except KafkaConnectionError as error:
                # This client leaves the retry to the application if it dials a broker that is down.
                return f"the commit fails: {error}"

        until(attempt)

    def close(self):
        self._consumer.close()


class Client:
    def __init__(self, servers):
        self.servers = servers.split(",")
        self.admin = KafkaAdminClient(bootstrap_servers=self.servers)
        self.producers = {}

    def create_topic(self, topic, partitions, settings):
        options = {"num_partitions": partitions, "replication_factor": 3, "configs": settings}
        self.admin.create_topics({topic: options})

    def set_partitions(self, topic, partitions):
        self.admin.create_partitions({topic: partitions})

    def partitions(self, topic):
        [described] = self.admin.describe_topics([topic])
        assert described["error_code"] in (0, UNKNOWN_TOPIC), described
        return len(described["partitions"])

    def setting(self, topic, name):
        resource = ConfigResource(ConfigResourceType.TOPIC, topic)
        return self.admin.describe_configs([resource], config_filter="all")["topic"][topic][name]["value"]

    def delete_topic(self, topic):
        self.admin.delete_topics([topic])

    def write(self, topic, codec, records):
        if codec not in self.producers:
            self.producers[codec] = KafkaProducer(
                bootstrap_servers=self.servers,
                acks="all",
                compression_type=None if codec == "none" else codec,
            )
        producer = self.producers[codec]
        sent = [
            producer.send(
                topic,
                key=record.key.encode(),
                value=record.value.encode(),
                headers=[("from", record.origin.encode())],
                partition=record.partition,
            )
            for record in records
        ]
        for future in sent:
            future.get(60)

    def read(self, topic, partition, count, offset=0, time_ms=None):
        place = TopicPartition(topic, partition)
        consumer = KafkaConsumer(bootstrap_servers=self.servers, enable_auto_commit=False)
        consumer.assign([place])
        if time_ms is not None:
            offset = consumer.offsets_for_times({place: time_ms})[place].offset
        consumer.seek(place, offset)
        records = [record_of(next(consumer)) for _ in range(count)]
        consumer.close()
        return records

    def join(self, group, topic, take):
        return GroupMember(self.servers, group, topic, take)

    def assigned(self, group, topic):
        return [
            [
                partition
                for one in (member["member_assignment"] or {}).get("assigned_partitions", [])
                for partition in one["partitions"]
                if one["topic"] == topic
            ]
            for member in self.admin.describe_groups([group])[group]["members"]
        ]


main("kafka-python", Client)
