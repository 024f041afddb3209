# Prints the number of consumed records and the zero-copy metrics. Uses three ports from $1.
set -e
export PATH="$PWD/node_modules/.bin:$PATH" TRIMARAN_BOOTSTRAP_SERVER="127.0.0.1:$1"
http="127.0.0.1:$(($1 + 2))"
trimaran start -o "log.dirs=zero-copy-$1" -o zero.copy.verify.interval.ms=0 -o "http.listener=$http" \
  -o "listeners=PLAINTEXT://127.0.0.1:$1,CONTROLLER://127.0.0.1:$(($1 + 1))" >"node-$1.log" 2>&1 &
trap 'kill $!; wait $!; cat "node-$1.log"' EXIT
until grep -qs 'node started' "node-$1.log"; do kill -0 $!; sleep 0.1; done
trimaran topics create large --partitions 1 --replication-factor 1
trimaran perf produce large --record-size 100000 --num-records 200
echo "consumed $(trimaran consume large --from-beginning --exit-at-end | wc -l)"
node -e "fetch('http://$http/metrics').then(r => r.text()).then(console.log)" | grep zerocopy
