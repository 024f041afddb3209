# Every order must reach the file. The worker flushes it and commits every 60 s.
input: { topic: orders, count: 10 }
expect:
  command: [cat, $TEST_DIR/orders.jsonl]
  guarantee: at-least-once
  match: { id: value.id }
