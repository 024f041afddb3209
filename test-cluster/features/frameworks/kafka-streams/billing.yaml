input: { topic: orders, count: 10 }
expect: { topic: invoices, guarantee: at-least-once, match: { value.orderId: value.id } }
# Kafka Streams has an unfixed bug in this scenario. See README.md in the parent folder.
exceptScenarios: [produce-outage/final flush]
