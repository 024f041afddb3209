"""test-server.extended.test.ts runs these by name. Some of them are meant to fail."""

import os
import signal

import pytest


def test_empty(cluster):
    assert cluster.call("topicNames") == []
    cluster.call("createTopic", name="orders")


def test_records(cluster):
    records = [{"key": "é", "value": {"id": 9007199254740993, "note": None}}]
    cluster.call("createTopic", name="orders", records=records)
    [record] = cluster.call("records", topic="orders")
    assert (record["key"], record["value"]) == ("é", records[0]["value"])


@pytest.mark.trimaran("--nodes", "1", "--registry")
def test_options(cluster):
    assert cluster.brokers == [cluster.bootstrap_servers]
    assert cluster.registry_url.startswith("http://")


def test_optional(cluster):
    cluster.call("holdNext", api="produce", topic="ordres", optional=True)


def test_skipped(cluster):
    cluster.call("holdNext", api="produce", topic="ordres")
    pytest.skip()


def test_unfired(cluster):
    cluster.call("holdNext", api="produce", topic="ordres")


def test_misspelled(cluster):
    cluster.call("holdNext", api="produce", topic="payments")
    cluster.call("createTopic", name="orders", partitons=3)


@pytest.mark.trimaran("--nodez", "1")
def test_unstarted(cluster):
    pass


def test_killed(cluster):
    os.kill(os.getpid(), signal.SIGKILL)
