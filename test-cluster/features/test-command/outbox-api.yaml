input: { url: 'http://127.0.0.1:$PORT/orders', count: 6 }
expect: { topic: invoices, match: value.id, guarantee: exactly-once, timeoutMs: 10000 }
idleMs: 1000
