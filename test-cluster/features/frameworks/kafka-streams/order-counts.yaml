# The record cache may skip intermediate counts, so only the last one of each customer is known.
input:
  topic: orders
  records:
    - { count: 4, key: customer-a, value: { id: $n } }
    - { count: 3, key: customer-b, value: { id: $n } }
    - { count: 3, key: customer-c, value: { id: $n } }
expect:
  topic: order-counts
  guarantee: final-values
  records:
    - { key: customer-a, value: 4 }
    - { key: customer-b, value: 3 }
    - { key: customer-c, value: 3 }
