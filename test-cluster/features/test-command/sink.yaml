env: { DATABASE: $TEST_DIR/charges.db }
# This fails unless each scenario has a new directory.
reset: [node, sql.ts, CREATE TABLE charges (id INTEGER)]
# With several partitions, the fetch order would decide which records are delivered again.
topics: { orders: { partitions: 1 } }
input:
  topic: orders
  records:
    - { count: 4, value: { id: $n } }
    - value: { id: 9007199254740992 }
    - value: { id: 9007199254740993 }
expect:
  command: [node, sql.ts, "SELECT json_object('order_id', id) FROM charges"]
  guarantee: exactly-once
  match: { order_id: value.id }
