input: { topic: orders, count: 10 }
expect: { topic: invoices, guarantee: at-least-once, match: { value.orderId: value.id } }
# Kafka Streams has an unfixed bug under this fault. See README.md in the parent folder.
except: [produce-outage]
