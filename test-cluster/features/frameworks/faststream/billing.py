"""Writes an invoice for each order, and commits when the handler has returned."""

import asyncio
import os

from faststream import FastStream
from faststream.kafka import KafkaBroker

broker = KafkaBroker(os.environ["KAFKA_BROKERS"].split(","), acks="all")


# By default, FastStream commits on a timer and skips a record whose handler fails.
@broker.subscriber(
    "orders",
    group_id="billing",
    auto_offset_reset="earliest",
    isolation_level="read_committed",
    auto_commit=False,
    retry=True,
)
async def bill(order: dict) -> None:
    await broker.publish({"orderId": order["id"]}, "invoices")


asyncio.run(FastStream(broker).run())
