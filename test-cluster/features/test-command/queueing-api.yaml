input: { url: 'http://127.0.0.1:$PORT/orders', count: 6 }
expect: { topic: invoices, guarantee: at-least-once, timeoutMs: 15000 }
