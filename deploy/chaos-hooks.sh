#!/bin/sh
# An example hooks file to adapt for your own cluster. It is called with "can" to list the supported
# faults, and then with a fault or remedy and a node id. It targets the containers trimaran-1,
# trimaran-2, … by name and needs only docker. `trimaran chaos run` needs no hooks for the compose
# cluster in its working directory.
#
#   TRIMARAN_TEST_FAULTS=true docker-compose -f deploy/docker-compose.yml up -d
#   trimaran chaos run --scenario partition -b localhost:9092,localhost:9093,localhost:9094 --hooks deploy/chaos-hooks.sh
#
# `kill` is kill -9, so unsynced writes survive in the host's page cache. A power cut loses them. A
# container cannot do that to its host, so the node simulates it on its own files if it was started
# with KAFKA_TEST_FAULTS=true. Slow and full disks are simulated in the same way.
set -eu

action="$1"
container="${TRIMARAN_CONTAINER_PREFIX:-trimaran-}${2:-1}"
remembered="${TMPDIR:-/tmp}/chaos-hooks-$container.network"

fault() {
  # Only a secured node writes this file, which holds the token for local requests.
  docker exec "$container" sh -c "cat /run/trimaran/authorization 2>/dev/null |
    curl -sf --noproxy '*' -o /dev/null -H @- -X POST 'http://127.0.0.1:8080/faults/$1'"
}

until_gone() {
  for _ in $(seq 100); do
    [ "$(docker inspect --format '{{.State.Running}}' "$container")" = false ] && return 0
    sleep 0.2
  done
  echo "$container is still running after $action" >&2
  return 1
}

case "$action" in
  can)
    echo kill stop pause unplug
    if docker exec "$container" printenv KAFKA_TEST_FAULTS 2>/dev/null | grep -qx true; then
      echo slow-disk fill-disk cut-power
    fi
    ;;
  kill) docker kill "$container" ;;
  stop) docker stop "$container" ;;
  start) docker start "$container" ;;
  pause) docker pause "$container" ;;
  resume) docker unpause "$container" ;;
  unplug)
    docker inspect --format '{{range $name, $_ := .NetworkSettings.Networks}}{{$name}}{{end}}' "$container" >"$remembered"
    docker network disconnect "$(cat "$remembered")" "$container"
    ;;
  reconnect) docker network connect --alias "$container" "$(cat "$remembered")" "$container" ;;
  slow-disk) fault 'slow-disk?ms=300' ;;
  repair-disk) fault repaired-disk ;;
  fill-disk) fault full-disk ;;
  # The node dies before it completes the response.
  cut-power) fault power-cut || true; until_gone ;;
  *) echo "$0: unknown action $action" >&2; exit 2 ;;
esac
