input: { topic: orders, count: 10 }
expect: { topic: invoices, guarantee: at-least-once, match: { value.orderId: value.id } }
# The fault cannot add a member to a group that uses the assignor of Kafka Streams.
except: [scale-out]
# Kafka Streams has an unfixed bug in this scenario. See README.md in the parent folder.
exceptScenarios: [produce-outage/final flush]
