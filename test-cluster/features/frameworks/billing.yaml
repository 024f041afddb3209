# Every order must get an invoice. A restart may repeat one.
input: { topic: orders, count: 10 }
expect: { topic: invoices, guarantee: at-least-once, match: { value.orderId: value.id } }
