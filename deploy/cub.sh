#!/bin/bash
# What start scripts and health checks call of Confluent's utility: `cub kafka-ready -b kafka:9092 BROKERS SECONDS` waits until
# as many brokers answer. Options stand anywhere. Nobody has to wait for ZooKeeper.
refuse() { echo "cub: $1" >&2; exit 2; }
case "$1" in
  kafka-ready) shift ;;
  zk-ready) exit 0 ;;
  *) echo "cub: only kafka-ready does something here; '$1' is skipped" >&2; exit 0 ;;
esac

servers= config= secured= numbers=()
while [ $# -gt 0 ]; do
  option="$1"; shift
  case "$option" in
    --*=*) value="${option#*=}" option="${option%%=*}" ;;
    -[bcsz]?*) value="${option:2}" option="${option:0:2}" value="${value#=}" ;;
    -*) [ $# -gt 0 ] || refuse "$option needs a value"; value="$1"; shift ;;
    *) [[ "$option" =~ ^[0-9]+$ ]] || refuse "'$option' is not a number; write: cub kafka-ready -b host:port BROKERS SECONDS"
       numbers+=("$option"); continue ;;
  esac
  case "${option//_/-}" in
    -b | --bootstrap-broker-list | --bootstrap-server | --bootstrap-servers) servers="$value" ;;
    -c | --config) config="$value" ;;
    -s | --security-protocol) [ "${value^^}" = PLAINTEXT ] || secured="$option $value" ;;
    -z | --zookeeper-connect) echo "cub: ZooKeeper does not list the brokers; -b says which one to ask" >&2 ;;
    *) refuse "kafka-ready has no option $option" ;;
  esac
done

# As with Confluent's, the client's protocol, stores and login are in the file.
[ -z "$secured" ] || [ -n "$config" ] || refuse "$secured: give such settings in a file, with --config"
if [ -z "$servers" ] && [ -n "$config" ]; then
  servers="$(sed -n 's/\r$//; s/^\s*bootstrap\.servers\s*[=:]\s*//p' "$config" | tail -n 1)"
fi
servers="${servers:-localhost:9092}" wanted="${numbers[0]:-1}" seconds="${numbers[1]:-40}"
end=$((SECONDS + 10#$seconds))
# The tool itself tries for a minute.
ask() { timeout $((end > SECONDS ? end - SECONDS + 1 : 1)) kafka-broker-api-versions --bootstrap-server "$servers" ${config:+--command-config "$config"} 2>&1; }
until said="$(ask)"; [ "$(grep -c '(id: ' <<<"$said")" -ge "$wanted" ]; do
  if [ "$SECONDS" -ge "$end" ]; then
    echo "cub: $servers: not $wanted brokers within $seconds s" >&2
    grep -q '(id: ' <<<"$said" || head -n 1 <<<"$said" >&2
    exit 1
  fi
  sleep 0.2
done
