"""Produces with Confluent's serializers, and prints the outcome of each case as JSON.

Usage: serializers.py BOOTSTRAP_SERVERS REGISTRY_URL
Each topic is named after the subject name strategy that it validates.
"""

import json
import sys

from confluent_kafka import Producer, schema_registry
from confluent_kafka.schema_registry.avro import AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf.wrappers_pb2 import StringValue

servers, url = sys.argv[1:]
registry = schema_registry.SchemaRegistryClient({"url": url})
producer = Producer({"bootstrap.servers": servers, "enable.idempotence": True})
outcomes = {}

order = {"total": 10}
fields = [{"name": "total", "type": "int"}]
avro = json.dumps({"type": "record", "name": "Order", "namespace": "shop", "fields": fields})
json_schema = json.dumps({"title": "Order", "type": "object"})
formats = {
    "avro": lambda conf: (AvroSerializer(registry, avro, conf=conf), order),
    "json": lambda conf: (JSONSerializer(json_schema, registry, conf=conf), order),
    # This message is not the first of its file.
    "protobuf": lambda conf: (ProtobufSerializer(StringValue, registry, conf), StringValue()),
}
strategies = {
    "TopicNameStrategy": schema_registry.topic_subject_name_strategy,
    "RecordNameStrategy": schema_registry.record_subject_name_strategy,
    "TopicRecordNameStrategy": schema_registry.topic_record_subject_name_strategy,
}
framings = {
    "prefix": schema_registry.prefix_schema_id_serializer,
    "header": schema_registry.header_schema_id_serializer,
}


def send(case, topic, value, headers=None):
    def on_delivery(error, _message):
        outcomes[case] = "delivered" if error is None else error.name()

    producer.produce(topic, value, headers=headers, on_delivery=on_delivery)
    producer.flush(30)


for topic, strategy in strategies.items():
    for format_name, create in formats.items():
        for framing_name, framing in framings.items():
            conf = {"subject.name.strategy": strategy, "schema.id.serializer": framing}
            serializer, value = create(conf)
            context = SerializationContext(topic, MessageField.VALUE, [])
            data = serializer(value, context)
            send(f"{topic} {format_name} {framing_name}", topic, data, context.headers)
    send(f"{topic} plain", topic, json.dumps(order))

print(json.dumps(outcomes))
