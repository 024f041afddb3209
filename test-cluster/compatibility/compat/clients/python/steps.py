"""Runs the same steps on every Python client: what an application does with a cluster.

The README beside this folder says how the programs talk to the test.
"""

import json
import sys
import threading
import time
from dataclasses import dataclass
from importlib.metadata import version

STEP_TIMEOUT_S = 90
POLL_INTERVAL_S = 0.05
# How long records are written before and after a broker is killed.
WRITING_S = 8
WRITE_INTERVAL_S = 0.005
CODECS = ["none", "gzip", "snappy", "lz4", "zstd"]
RECORDS_PER_CODEC = 50


@dataclass
class Record:
    """What was written, or what came back."""

    key: str
    value: str
    partition: int = 0
    # The value of a header with the name "from".
    origin: str = ""
    offset: int = -1
    time_ms: int = -1


class Member:
    """Reads as a member of a group, and commits what it took. A client fits `open`, `poll`, `commit` and `close` to it."""

    def __init__(self, take):
        self._take = take
        self._stopping = threading.Event()
        self._thread = threading.Thread(target=self._run, daemon=True)
        self._thread.start()

    def _run(self):
        self.open()
        while not self._stopping.is_set():
            records = self.poll()
            for record in records:
                self._take(record)
            if records:
                self.commit()
        self.close()

    def leave(self):
        self._stopping.set()
        self._thread.join()


def say(**line):
    print(json.dumps(line), flush=True)


def step(name, run):
    line = {"step": name}

    def attempt():
        try:
            run()
        except Exception as error:  # Whatever a client says belongs into the table.
            line["error"] = f"{type(error).__name__}: {error}"

    thread = threading.Thread(target=attempt, daemon=True)
    thread.start()
    thread.join(STEP_TIMEOUT_S)
    if thread.is_alive():
        line = {"step": name, "error": f"not done within {STEP_TIMEOUT_S} s"}
    say(**line)


def until(check):
    """Tries again while `check` names a problem, and raises its last one when the time is over."""
    deadline = time.monotonic() + STEP_TIMEOUT_S / 3
    while problem := check():
        if time.monotonic() > deadline:
            raise AssertionError(problem)
        time.sleep(POLL_INTERVAL_S)


def records_of(origin, count, partitions):
    text = "text that can be compressed " * 30
    return [
        Record(f"{origin}-{at}", f"{origin}-{at} {text}", at % partitions, origin)
        for at in range(count)
    ]


class Steps:
    def __init__(self, client, prefix):
        self.client = client
        self.prefix = prefix
        self.written = []

    def admin(self):
        client, topic = self.client, f"{self.prefix}-admin"

        def has(expected):
            def check():
                partitions = client.partitions(topic)
                return partitions != expected and f"{topic} has {partitions} partitions instead of {expected}"

            until(check)

        client.create_topic(topic, 2, {"retention.ms": "123456789"})
        has(2)
        value = client.setting(topic, "retention.ms")
        assert value == "123456789", f"retention.ms is {value}"
        client.set_partitions(topic, 3)
        has(3)
        client.delete_topic(topic)
        has(0)

    def codec(self, codec):
        topic = f"{self.prefix}-codecs"
        sent = records_of(codec, RECORDS_PER_CODEC, 1)
        self.client.write(topic, codec, sent)
        first = len(self.written)
        read = self.client.read(topic, 0, RECORDS_PER_CODEC, offset=first)
        for at, (record, original) in enumerate(zip(read, sent, strict=True)):
            same = (record.key, record.value, record.origin) == (original.key, original.value, codec)
            assert same and record.offset == first + at, f"record {at} came back as {record}"
        self.written += read

    def seek(self):
        topic = f"{self.prefix}-codecs"
        target = self.written[len(self.written) * 2 // 3]
        [by_offset] = self.client.read(topic, 0, 1, offset=target.offset)
        assert by_offset.key == target.key, f"offset {target.offset} gave {by_offset}"
        first = next(record for record in self.written if record.time_ms >= target.time_ms)
        [by_time] = self.client.read(topic, 0, 1, time_ms=target.time_ms)
        assert by_time.offset == first.offset, f"time {target.time_ms} gave {by_time}, not {first}"

    def _shared(self, name, members):
        """Waits until so many members have all three partitions between them, each at least one."""

        def check():
            assigned = self.client.assigned(name, name)
            everything = sorted(partition for one in assigned for partition in one)
            fits = len(assigned) == members and all(assigned) and everything == [0, 1, 2]
            return not fits and f"{members} members do not share three partitions, but have {assigned}"

        until(check)

    @staticmethod
    def _until_all(sent, *readers):
        """Waits until some of the readers, or others, have each record."""

        def check():
            seen = {record.key for reader in readers for record in list(reader)}
            missing = sum(record.key not in seen for record in sent)
            return missing and f"{missing} of {len(sent)} records are not read"

        until(check)

    def group(self):
        client, name = self.client, f"{self.prefix}-group"
        client.create_topic(name, 3, {})
        first, second = [], []
        one = client.join(name, name, first.append)
        self._shared(name, 1)
        alone = records_of("alone", 30, 3)
        client.write(name, "none", alone)
        self._until_all(alone, first)
        two = client.join(name, name, second.append)
        self._shared(name, 2)
        both = records_of("both", 30, 3)
        client.write(name, "none", both)
        self._until_all(both, first, second)
        assert second, "the second member read nothing"
        one.leave()
        self._shared(name, 1)
        two.leave()

    def commits(self):
        """Joins the group anew: it must go on where the last member stopped."""
        name = f"{self.prefix}-group"
        later = records_of("later", 12, 3)
        self.client.write(name, "none", later)
        third = []
        member = self.client.join(name, name, third.append)
        self._until_all(later, third)
        assert len(third) == len(later), f"{len(third) - len(later)} records were read again"
        member.leave()

    def failover(self):
        """Writes and reads while the test kills a broker that leads partitions."""
        topic = f"{self.prefix}-survivor"
        seen = []
        member = self.client.join(topic, topic, seen.append)
        acknowledged = []
        end = time.monotonic() + WRITING_S
        while time.monotonic() < end:
            at = len(acknowledged)
            record = Record(str(at), str(at), at % 3)
            self.client.write(topic, "none", [record])
            acknowledged.append(record)
            time.sleep(WRITE_INTERVAL_S)
        self._until_all(acknowledged, seen)
        member.leave()


def main(name, connect):
    """Runs every step with one client. `name` is that of its package."""
    servers, prefix = sys.argv[1:3]
    say(client=name, version=version(name))
    client = connect(servers)
    steps = Steps(client, prefix)
    step("admin", steps.admin)
    step("topic", lambda: client.create_topic(f"{prefix}-codecs", 1, {}))
    for codec in CODECS:
        step(codec, lambda: steps.codec(codec))
    step("seek", steps.seek)
    step("group", steps.group)
    step("commits", steps.commits)
    step("topic", lambda: client.create_topic(f"{prefix}-survivor", 3, {}))
    say(ready=True)
    sys.stdin.readline()
    step("failover", steps.failover)
