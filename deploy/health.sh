#!/bin/bash
# Asks the node of this container whether it lives (/livez), or what else is named: /healthz or /readyz. By
# the shell itself: a Node of its own for each question costs more than the idle broker, and on a busy machine they pile up.
read -r host port 2>/dev/null </run/trimaran/health || { host=127.0.0.1 port=8080; }
exec 3<>"/dev/tcp/$host/$port" || exit 1
printf 'GET %s HTTP/1.0\r\n\r\n' "${1:-/livez}" >&3
read -r _ status _ <&3 && [ "$status" = 200 ]
