security: { mechanism: PLAIN, users: { counter: { password: secret } } }
config: { auto.create.topics.enable: false }
# With one record, the expected total is in the topic before the crash.
input: { topic: orders, records: { key: a, value: { id: 1 } } }
expect: { topic: totals, guarantee: final-values, records: { key: a, value: 1 } }
