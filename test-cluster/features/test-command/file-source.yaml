topics: { dead-letters: { partitions: 1 } }
input: { command: 'echo "$(cat)" >> "$TEST_DIR/lines"', count: 6 }
expect: { topic: lines, match: value.id, key: key, guarantee: ordered-by-key }
timeoutMs: 30000
