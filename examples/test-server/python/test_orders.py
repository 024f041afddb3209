"""Run `pytest` with `trimaran` on the PATH."""
import json
import shutil
import subprocess
import urllib.error
import urllib.request

import pytest
from confluent_kafka import Producer


def publish_order(bootstrap_servers, idempotent):
    """The code under test."""
    producer = Producer({"bootstrap.servers": bootstrap_servers, "enable.idempotence": idempotent})
    producer.produce("orders", "order-1")
    assert producer.flush(60) == 0


@pytest.fixture(scope="session")
def server():
    command = [shutil.which("trimaran") or "trimaran", "test-server", "--exit-with-parent"]
    # Leaving the block closes the server's standard input, which stops it.
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
        yield json.loads(process.stdout.readline())


def call(server, method, **body):
    request = urllib.request.Request(
        f"{server['controlUrl']}/v1/{method}",
        json.dumps(body).encode(),
        {"Authorization": f"Bearer {server['token']}"},
    )
    without_proxy = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    try:
        with without_proxy.open(request) as response:
            return json.load(response)["result"]
    except urllib.error.HTTPError as error:
        raise AssertionError(json.load(error)["error"]["message"]) from None


def check_under_fault(server, fault, idempotent):
    call(server, "reset")
    call(server, "createTopic", name="orders")
    call(server, "faults.inject", name=fault)
    publish_order(server["bootstrapServers"], idempotent)
    call(server, "assert.exactlyOnce", output="orders", expected=[{"value": "order-1"}])
    call(server, "faults.verify")


@pytest.mark.parametrize("fault", ["lost-produce-response", "retriable-produce-error"])
def test_order_is_stored_once(server, fault):
    check_under_fault(server, fault, idempotent=True)


def test_order_is_duplicated_without_idempotence(server):
    with pytest.raises(AssertionError, match="Exactly-once"):
        check_under_fault(server, "lost-produce-response", idempotent=False)
