input: { topic: orders, count: 6 }
expect: { topic: invoices, guarantee: at-least-once }
except: [graceful-restart]
