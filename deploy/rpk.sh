#!/bin/bash
# The subset of Redpanda's rpk that compose files use in health checks and to create topics.
refuse() { echo "rpk: $1" >&2; exit 2; }
[ "$1 $2" != 'redpanda start' ] || exec trimaran container "$@"

brokers="${RPK_BROKERS:-$REDPANDA_BROKERS}" admin="$RPK_ADMIN_HOSTS" waits= words=() creation=()
while [ $# -gt 0 ]; do
  option="$1"; shift
  case "$option" in
    -e | --exit-when-healthy | -w | --watch) waits=true; continue ;;
    --if-not-exists) creation+=("$option"); continue ;;
    --*=*) value="${option#*=}" option="${option%%=*}" ;;
    -[Xprc]?*) value="${option:2}" option="${option:0:2}" value="${value#=}" ;;
    -*) value="$1"; shift ;;
    *) words+=("$option"); continue ;;
  esac
  [ "$option" != -X ] || option="-X ${value%%=*}" value="${value#*=}"
  case "$option" in
    --brokers | '-X brokers') brokers="$value" ;;
    --api-urls | '-X admin.hosts') admin="$value" ;;
    -p | --partitions) creation+=(--partitions "$value") ;;
    -r | --replicas) creation+=(--replication-factor "$value") ;;
    -c | --topic-config) creation+=(--config "$value") ;;
    *) refuse "Trimaran's rpk does not support $option; use the trimaran command" ;;
  esac
  [ -n "$value" ] || refuse "$option needs a value"
done
[ -n "$brokers" ] || read -r brokers 2>/dev/null </run/trimaran/broker || brokers=localhost:9092

# Redpanda's admin API is not served, so probe the HTTP port of the same host.
is_healthy() {
  local host="${admin#*://}"
  case "${host%%[:,]*}" in
    '' | localhost | 127.0.0.1) "$(dirname "$(readlink -f "$0")")/health.sh" /healthz 2>/dev/null ;;
    *) curl --fail --silent --max-time 5 --output /dev/null "http://${host%%[:,]*}:8080/healthz" ;;
  esac
}

case "${words[*]:0:2}" in
  'cluster health')
    until is_healthy; do
      [ -n "$waits" ] || { echo 'rpk: the node is not ready' >&2; exit 1; }
      sleep 0.2
    done
    echo 'Healthy: true' ;;
  'cluster info' | 'cluster metadata' | 'cluster status')
    topics="$(trimaran topics list -b "$brokers")" || exit
    printf 'BROKERS\n%s\n\nTOPICS\n%s\n' "$brokers" "$topics" ;;
  'topic list' | 'topic ls') exec trimaran topics list "${words[@]:2}" -b "$brokers" ;;
  'topic create') exec trimaran topics create "${words[@]:2}" "${creation[@]}" -b "$brokers" ;;
  *) refuse "Trimaran's rpk supports only cluster health, cluster info, topic list and topic create; use the trimaran command" ;;
esac
