import { apacheSamples } from './apache-samples.ts'

/** Samples of the files in Kafka's `config` directory, with the settings that tutorials edit. */
export const sampleFiles: Readonly<Record<string, string>> = {
  'server.properties': `# The settings of one node. All Kafka config keys are accepted; see docs/reference/configs.md.

# Each node of a cluster has its own id. It cannot change once there is data.
broker.id=0

# Where clients connect. Omit the host to listen on all interfaces.
#listeners=PLAINTEXT://:9092

# The address advertised to clients. Defaults to the value of listeners.
#advertised.listeners=PLAINTEXT://your.host.name:9092

num.network.threads=3
num.io.threads=8
socket.send.buffer.bytes=102400
socket.receive.buffer.bytes=102400
socket.request.max.bytes=104857600

# The data directory.
log.dirs=/tmp/kafka-logs

num.partitions=1
num.recovery.threads.per.data.dir=1

log.retention.hours=168
#log.retention.bytes=1073741824
log.segment.bytes=1073741824
log.retention.check.interval.ms=300000

# There is no ZooKeeper. Nodes on one machine with the same value here form one cluster.
zookeeper.connect=localhost:2181
zookeeper.connection.timeout.ms=18000

group.initial.rebalance.delay.ms=0
`,
  'zookeeper.properties': `# There is no ZooKeeper, so nothing here has an effect.
dataDir=/tmp/zookeeper
clientPort=2181
`,
  'producer.properties': `# For kafka-console-producer.sh --producer.config.
bootstrap.servers=localhost:9092
compression.type=none
`,
  'consumer.properties': `# For kafka-console-consumer.sh --consumer.config.
bootstrap.servers=localhost:9092
group.id=test-consumer-group
`,
  ...apacheSamples,
}
