input: { topic: orders, count: 9 }
expect: { command: [cat, $TEST_DIR/ids], guarantee: exactly-once, match: { line: value.id } }
# backpressure.extended.test.ts covers the rebalance in a backlog.
except: [rebalance]
