#!/bin/bash
# Probes this container's node at /livez, or at the given path (/healthz or /readyz). It uses only
# the shell: a Node process per probe would cost more than the idle broker, and such processes pile
# up on a busy machine.
read -r host port 2>/dev/null </run/trimaran/health || { host=127.0.0.1 port=8080; }
exec 3<>"/dev/tcp/$host/$port" || exit 1
printf 'GET %s HTTP/1.0\r\n\r\n' "${1:-/livez}" >&3
read -r _ status _ <&3 && [ "$status" = 200 ]
