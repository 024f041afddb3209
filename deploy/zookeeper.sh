#!/bin/bash
# Stands where ZooKeeper's start script is. A single broker needs no ZooKeeper, but testcontainers and start scripts wait until its
# port is open, so it is. Several brokers need a real one to meet.
[[ "$1" == -daemon ]] && daemon=1 && shift
port="$(sed -n 's/^ *clientPort *= *\([0-9]*\).*/\1/p' "$1" 2>/dev/null | tail -1)"
echo "notice: there is no ZooKeeper to start: the nodes keep the metadata themselves. Port ${port:=2181} is open for whoever waits for it." >&2
[ -z "$daemon" ] || { nc -lk "$port" </dev/null >/dev/null 2>&1 & exit; }
exec nc -lk "$port" </dev/null >/dev/null
