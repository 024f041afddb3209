# The test replaces this address with that of its own server.
dependencies: { DB: 'localhost:5432' }
env:
  DATABASE_URL: postgresql://postgres@$DB/postgres
  # Concurrent scenarios share the server, and each has its own port.
  ORDERS_TABLE: orders_$PORT
reset:
  - psql
  - $DATABASE_URL
  - -Xc
  - DROP TABLE IF EXISTS $ORDERS_TABLE; CREATE TABLE $ORDERS_TABLE (id bigint PRIMARY KEY)
input: { topic: orders, count: 10 }
expect:
  command: [psql, $DATABASE_URL, -XAtc, SELECT row_to_json(o) FROM $ORDERS_TABLE o]
  guarantee: at-least-once
  match: { id: value.id }
