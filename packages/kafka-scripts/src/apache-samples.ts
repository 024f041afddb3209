const worker = `bootstrap.servers=localhost:9092

# The format of keys and values in topics. Without schemas they are plain JSON.
key.converter=org.apache.kafka.connect.json.JsonConverter
key.converter.schemas.enable=true
value.converter=org.apache.kafka.connect.json.JsonConverter
value.converter.schemas.enable=true

# The REST API has no authentication, and its connectors can read and write this machine's files.
listeners=http://localhost:8083

# Directories with additional connectors, separated by commas. The connectors in libs need no entry.
#plugin.path=/opt/connectors

# This speeds up startup, but hides plugins that were built for releases before Kafka 3.6.
#plugin.discovery=service_load

offset.flush.interval.ms=10000
`

const logPattern = '[%d] %p %X{connector.context}%m (%c{1})%n'

/** Sample `config` files for Apache Kafka's Java programs, set up for one local broker. */
export const apacheSamples: Readonly<Record<string, string>> = {
  'connect-standalone.properties': `# For connect-standalone.sh: one worker, whose connectors are files on its command line.
${worker}
# Where the offsets of source connectors are stored.
offset.storage.file.filename=/tmp/connect.offsets
`,
  'connect-distributed.properties': `# For connect-distributed.sh: workers with the same group.id share their connectors.
${worker}
group.id=connect-cluster

# The workers create these topics for their state. -1 is the brokers' default replication factor.
config.storage.topic=connect-configs
config.storage.replication.factor=-1
offset.storage.topic=connect-offsets
offset.storage.replication.factor=-1
status.storage.topic=connect-status
status.storage.replication.factor=-1
`,
  'connect-file-source.properties': `# A connector that writes each line of a file to a topic.
name=local-file-source
connector.class=FileStreamSource
file=test.txt
topic=connect-test
`,
  'connect-file-sink.properties': `# A connector that appends each record of a topic to a file.
name=local-file-sink
connector.class=FileStreamSink
topics=connect-test
file=test.sink.txt
`,
  'connect-console-source.properties': `# A connector that writes each line of the worker's input to a topic.
name=local-console-source
connector.class=FileStreamSource
topic=connect-test
`,
  'connect-console-sink.properties': `# A connector that prints each record of a topic.
name=local-console-sink
connector.class=FileStreamSink
topics=connect-test
`,
  'connect-mirror-maker.properties': `# For connect-mirror-maker.sh: the topic "orders" of A becomes "A.orders" in B.
# To move to another cluster and keep the names, see "Move from Apache Kafka" in docs/deploy/migration.md.
clusters=A,B
A.bootstrap.servers=localhost:9092
B.bootstrap.servers=localhost:9192

A->B.enabled=true
A->B.topics=.*

# Without this line, aborted records are copied as regular records.
A.consumer.isolation.level=read_committed

# Replication factors of the mirrored and internal topics. -1 is the brokers' default.
replication.factor=-1
checkpoints.topic.replication.factor=-1
heartbeats.topic.replication.factor=-1
offset-syncs.topic.replication.factor=-1
config.storage.replication.factor=-1
offset.storage.replication.factor=-1
status.storage.replication.factor=-1
`,
  'connect-log4j2.properties': `# Kafka Connect and MirrorMaker 2 log to the console and to logs/connect.log.
rootLogger.level=INFO
rootLogger.appenderRef.console.ref=console
rootLogger.appenderRef.file.ref=file

appender.console.type=Console
appender.console.name=console
appender.console.layout.type=PatternLayout
appender.console.layout.pattern=${logPattern}

appender.file.type=RollingFile
appender.file.name=file
appender.file.fileName=\${sys:kafka.logs.dir}/connect.log
appender.file.filePattern=\${sys:kafka.logs.dir}/connect.log.%i
appender.file.policy.type=SizeBasedTriggeringPolicy
appender.file.policy.size=50MB
appender.file.layout.type=PatternLayout
appender.file.layout.pattern=${logPattern}
`,
  'trogdor.conf': `{
  "platform": "org.apache.kafka.trogdor.basic.BasicPlatform",
  "nodes": {
    "node0": {
      "hostname": "localhost",
      "trogdor.agent.port": 8888,
      "trogdor.coordinator.port": 8889
    }
  }
}
`,
}
