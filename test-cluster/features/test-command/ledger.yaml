input: { topic: orders, count: 12 }
expect: { command: [cat, $TEST_DIR/ids], guarantee: exactly-once, match: { line: value.id } }
timeoutMs: 30000
outageMs: 6000
