"""Writes an invoice for each order. Quix Streams commits every 5 s."""

import os

from quixstreams import Application

app = Application(
    broker_address=os.environ["KAFKA_BROKERS"],
    consumer_group="billing",
    auto_offset_reset="earliest",
    state_dir=os.environ["TEST_DIR"],
)
orders = app.dataframe(app.topic("orders"))
invoices = orders.apply(lambda order: {"orderId": order["id"]}).to_topic(app.topic("invoices"))
app.run(invoices)
