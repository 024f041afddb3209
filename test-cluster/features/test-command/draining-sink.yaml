input: { topic: orders, count: 12 }
expect: { command: [cat, $TEST_DIR/ids], guarantee: at-least-once, match: { line: value.id } }
