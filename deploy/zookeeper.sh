#!/bin/bash
# Replaces ZooKeeper's start script. A single broker needs no ZooKeeper, but Testcontainers and
# start scripts wait for its port, so this opens it. Multiple brokers need a real ZooKeeper to
# discover each other.
[[ "$1" == -daemon ]] && daemon=1 && shift
port="$(sed -n 's/^ *clientPort *= *\([0-9]*\).*/\1/p' "$1" 2>/dev/null | tail -1)"
echo "notice: there is no ZooKeeper to start: the nodes store their own metadata. Port ${port:=2181} is open for scripts that wait for it." >&2
[ -z "$daemon" ] || { nc -lk "$port" </dev/null >/dev/null 2>&1 & exit; }
exec nc -lk "$port" </dev/null >/dev/null
