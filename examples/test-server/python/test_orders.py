import pytest
from confluent_kafka import Producer

ORDERS = [{"value": "order-1"}]


def publish_order(bootstrap_servers, idempotent):
    """The code under test."""
    producer = Producer({"bootstrap.servers": bootstrap_servers, "enable.idempotence": idempotent})
    producer.produce("orders", "order-1")
    assert producer.flush(60) == 0


@pytest.mark.parametrize("fault", ["lost-produce-response", "retriable-produce-error"])
def test_order_is_stored_once(cluster, fault):
    cluster.call("createTopic", name="orders")
    cluster.call("faults.inject", name=fault)
    publish_order(cluster.bootstrap_servers, idempotent=True)
    cluster.call("assert.exactlyOnce", output="orders", expected=ORDERS)
    cluster.call("faults.verify")


def test_order_is_duplicated_without_idempotence(cluster):
    cluster.call("createTopic", name="orders")
    cluster.call("faults.inject", name="lost-produce-response")
    publish_order(cluster.bootstrap_servers, idempotent=False)
    with pytest.raises(AssertionError, match="Exactly-once"):
        cluster.call("assert.exactlyOnce", output="orders", expected=ORDERS)
