input: { topic: orders, records: { count: 4, key: alice, value: { id: $n } } }
expect: { topic: totals, guarantee: final-values, records: [{ key: alice, value: 4 }] }
