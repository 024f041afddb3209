#!/bin/bash
# The subset of Confluent's cub utility that start scripts and health checks use. `cub kafka-ready
# -b kafka:9092 BROKERS SECONDS` waits until that many brokers are available. Options may appear in
# any position. Waiting for ZooKeeper is unnecessary and skipped.
refuse() { echo "cub: $1" >&2; exit 2; }
case "$1" in
  kafka-ready) shift ;;
  zk-ready) exit 0 ;;
  *) echo "cub: only kafka-ready is supported; '$1' is skipped" >&2; exit 0 ;;
esac

servers= config= secured= numbers=()
while [ $# -gt 0 ]; do
  option="$1"; shift
  case "$option" in
    --*=*) value="${option#*=}" option="${option%%=*}" ;;
    -[bcsz]?*) value="${option:2}" option="${option:0:2}" value="${value#=}" ;;
    -*) [ $# -gt 0 ] || refuse "$option needs a value"; value="$1"; shift ;;
    *) [[ "$option" =~ ^[0-9]+$ ]] || refuse "'$option' is not a number; usage: cub kafka-ready -b host:port BROKERS SECONDS"
       numbers+=("$option"); continue ;;
  esac
  case "${option//_/-}" in
    -b | --bootstrap-broker-list | --bootstrap-server | --bootstrap-servers) servers="$value" ;;
    -c | --config) config="$value" ;;
    -s | --security-protocol) [ "${value^^}" = PLAINTEXT ] || secured="$option $value" ;;
    -z | --zookeeper-connect) echo "cub: brokers are not registered in ZooKeeper; use -b to specify one" >&2 ;;
    *) refuse "kafka-ready has no option $option" ;;
  esac
done

# As in Confluent's cub, this file holds the security protocol, keystores and credentials.
[ -z "$secured" ] || [ -n "$config" ] || refuse "$secured: pass security settings in a file with --config"
if [ -z "$servers" ] && [ -n "$config" ]; then
  servers="$(sed -n 's/\r$//; s/^\s*bootstrap\.servers\s*[=:]\s*//p' "$config" | tail -n 1)"
fi
servers="${servers:-localhost:9092}" wanted="${numbers[0]:-1}" seconds="${numbers[1]:-40}"
end=$((SECONDS + 10#$seconds))
# The tool itself retries for a minute.
ask() { timeout $((end > SECONDS ? end - SECONDS + 1 : 1)) kafka-broker-api-versions --bootstrap-server "$servers" ${config:+--command-config "$config"} 2>&1; }
until said="$(ask)"; [ "$(grep -c '(id: ' <<<"$said")" -ge "$wanted" ]; do
  if [ "$SECONDS" -ge "$end" ]; then
    echo "cub: $servers: fewer than $wanted brokers were available within $seconds s" >&2
    grep -q '(id: ' <<<"$said" || head -n 1 <<<"$said" >&2
    exit 1
  fi
  sleep 0.2
done
