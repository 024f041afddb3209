import { parseTable } from './config-def.ts'

/**
 * The broker keys of Kafka 4.4.0 for storage, replication, requests, transactions and the quorum.
 * See `parseTable` for the columns. A few keys that are dynamic in Kafka, such as `listeners`, are
 * read-only here, because a running broker would not apply the change.
 */
export const coreConfigs = parseTable(
  `
add.partitions.to.txn.retry.backoff.max.ms | int | 100 | R | >=0 | Maximum backoff before retrying the addition of a partition to a transaction.
add.partitions.to.txn.retry.backoff.ms | int | 20 | R | >=1 | Initial backoff before retrying the addition of a partition to a transaction.
advertised.listeners | list | null | B |  | Addresses advertised to clients. Defaults to the value of listeners.
alter.config.policy.class.name | class | null | R |  | Java class that validates config changes; not supported.
alter.log.dirs.replication.quota.window.num | int | 11 | R | >=1 | Number of samples kept for the quota on moves between log directories.
alter.log.dirs.replication.quota.window.size.seconds | int | 1 | R | >=1 | Duration of each sample for the quota on moves between log directories.
authorizer.class.name | string |  | R |  | Java class that authorizes requests.
auto.create.topics.enable | boolean | true | R |  | Whether a Metadata request for an unknown topic creates it.
auto.leader.rebalance.enable | boolean | true | R |  | Whether leadership is periodically moved back to preferred leaders.
background.threads | int | 10 | C | >=1 | Threads for background work; accepted for compatibility.
broker.heartbeat.interval.ms | int | 2000 | R |  | Interval between a broker's heartbeats to the controller.
broker.id | int | -1 | R |  | The older name of node.id.
broker.rack | string | null | R |  | Failure domain of the broker; replicas are spread over racks.
broker.session.timeout.ms | int | 9000 | R |  | Time without a heartbeat after which the controller fences a broker.
client.quota.callback.class | class | null | R |  | Java class that computes quotas; not supported.
compression.gzip.level | int | -1 | C | -1..9 | Compression level that the broker uses for gzip.
compression.lz4.level | int | 9 | C | 1..17 | Compression level that the broker uses for lz4.
compression.type | string | producer | C | {uncompressed,zstd,lz4,snappy,gzip,producer} | Default compression codec of stored batches; "producer" keeps the producer's codec.
compression.zstd.level | int | 3 | C | -131072..22 | Compression level that the broker uses for zstd.
config.providers | list |  | C |  | Providers that resolve variables in configuration values.
connection.failed.authentication.delay.ms | int | 100 | R | >=0 | How long a connection stays open after failed authentication.
connections.max.idle.ms | long | 600000 | R |  | Idle time after which a connection is closed.
connections.max.reauth.ms | long | 0 | R |  | Maximum session lifetime before a connection must re-authenticate; 0 is unlimited.
controlled.shutdown.enable | boolean | true | R |  | Whether a broker transfers its leaderships before it shuts down.
controller.listener.names | list | null | R |  | Listeners that controllers use.
controller.quorum.append.linger.ms | int | 25 | R | >=0 | How long the quorum leader batches records before writing them.
controller.quorum.auto.join.enable | boolean | false | R |  | Whether a controller adds itself to the voters.
controller.quorum.bootstrap.servers | list |  | R |  | Addresses used to discover the controller quorum.
controller.quorum.election.backoff.max.ms | int | 1000 | R | >=0 | Maximum backoff after a lost election.
controller.quorum.election.timeout.ms | int | 1000 | R | >=0 | How long a candidate waits for votes.
controller.quorum.fetch.max.bytes | int | 1048576 | R | >=1 | Maximum bytes of the metadata log per fetch.
controller.quorum.fetch.snapshot.max.bytes | int | 1048576 | R | >=1 | Maximum bytes of a metadata snapshot per fetch.
controller.quorum.fetch.timeout.ms | int | 2000 | R | >=0 | Time without a response from the leader after which a voter starts an election.
controller.quorum.request.timeout.ms | int | 2000 | R | >=0 | Timeout for requests between quorum members.
controller.quorum.retry.backoff.ms | int | 20 | R | >=0 | Backoff before retrying a request between quorum members.
controller.quorum.voters | list |  | R |  | The voters, as id@host:port.
controller.quota.window.num | int | 11 | R | >=1 | Number of samples kept for the controller mutation quota.
controller.quota.window.size.seconds | int | 1 | R | >=1 | Duration of each sample for the controller mutation quota.
controller.socket.timeout.ms | int | 30000 | R |  | Socket timeout for connections to the controller.
cordoned.log.dirs | list |  | B |  | Log directories that get no new replicas, or * for all of them.
create.topic.policy.class.name | class | null | R |  | Java class that validates new topics; not supported.
default.replication.factor | int | 1 | R |  | Replication factor of topics that are created without one. If unset, it is the number of brokers, up to 3.
delete.records.purgatory.purge.interval.requests | int | 1 | R |  | Number of completed DeleteRecords requests between purgatory purges.
delete.topic.enable | boolean | true | R |  | Whether topics can be deleted.
early.start.listeners | string | null | R |  | Listeners that open before authorization is ready.
fetch.max.bytes | int | 57671680 | R | >=1024 | Maximum size of a fetch response, unless its first batch is larger.
fetch.purgatory.purge.interval.requests | int | 1000 | R |  | Number of completed fetch requests between purgatory purges.
follower.fetch.last.tiered.offset.enable | boolean | false | C |  | Whether a new follower starts at the last tiered offset.
initial.broker.registration.timeout.ms | int | 60000 | R |  | How long a starting broker tries to register.
inter.broker.listener.name | string | null | R |  | Listener for communication between brokers.
kafka.metrics.polling.interval.secs | int | 10 | R | >=1 | Polling interval of the Java metrics reporters.
kafka.metrics.reporters | list |  | R |  | Java metrics reporters.
leader.imbalance.check.interval.seconds | long | 300 | R | >=1 | Interval between checks for partitions that are not led by their preferred leader.
listener.security.protocol.map | string | SASL_SSL:SASL_SSL,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT | R |  | Security protocol of each listener, as NAME:PROTOCOL.
listeners | list | PLAINTEXT://:9092 | R |  | Addresses the broker listens on, as NAME://host:port.
log.cleaner.backoff.ms | long | 15000 | C | >=0 | How long the log cleaner sleeps when there is nothing to compact.
log.cleaner.dedupe.buffer.size | long | 134217728 | C |  | Total memory for the log cleaner's key deduplication.
log.cleaner.delete.retention.ms | long | 86400000 | C | >=0 | How long a compacted log keeps tombstones.
log.cleaner.enable | boolean | true | R |  | Whether compaction runs.
log.cleaner.io.buffer.load.factor | double | 0.9 | C |  | Maximum load factor of the log cleaner's deduplication buffer.
log.cleaner.io.buffer.size | int | 524288 | C | >=0 | Memory for the log cleaner's I/O buffers.
log.cleaner.io.max.bytes.per.second | double | 1.7976931348623157E308 | C |  | Throttle on the log cleaner's combined read and write rate.
log.cleaner.max.compaction.lag.ms | long | 9223372036854775807 | C | >=1 | Maximum time that a record in a compacted log stays uncompacted.
log.cleaner.min.cleanable.ratio | double | 0.5 | C | 0..1 | Minimum ratio of uncompacted bytes for a log to be eligible for compaction.
log.cleaner.min.compaction.lag.ms | long | 0 | C | >=0 | Minimum time that a record stays uncompacted.
log.cleaner.threads | int | 1 | C | >=0 | Accepted for compatibility; one log is compacted at a time.
log.cleanup.policy | list | delete | C | [delete,compact] | Default cleanup policy for old segments: delete, compact, or both.
log.dir | list | /tmp/kafka-logs | R |  | Data directory, if log.dirs is not set.
log.dir.failure.timeout.ms | long | 30000 | R | >=1 | How long a broker tries to report a failed log directory to the controller before it shuts down.
log.dirs | list | null | R |  | Log directories, usually one per disk. Takes precedence over log.dir.
log.flush.interval.messages | long | 9223372036854775807 | C | >=1 | Number of records written to a log between fsyncs. Setting it replaces the default fsync of acks=all writes on one machine.
log.flush.interval.ms | long | null | C |  | Maximum time before a record is fsynced. Setting it turns off the default fsync of acks=all writes on one machine.
log.flush.offset.checkpoint.interval.ms | int | 60000 | R | >=0 | Interval between checkpoints of the recovery point.
log.flush.scheduler.interval.ms | long | 9223372036854775807 | R |  | Maximum time before a record is fsynced, if log.flush.interval.ms is not set.
log.flush.start.offset.checkpoint.interval.ms | int | 60000 | R | >=0 | Interval between checkpoints of the log start offsets.
log.index.interval.bytes | int | 4096 | C | >=0 | Bytes of log data between offset index entries.
log.index.size.max.bytes | int | 10485760 | C | >=4 | Maximum size of an offset index.
log.local.retention.bytes | long | -2 | C | >=-2 | Bytes kept on local disk with tiered storage; -2 is log.retention.bytes.
log.local.retention.ms | long | -2 | C | >=-2 | Time kept on local disk with tiered storage; -2 is log.retention.ms.
log.message.timestamp.after.max.ms | long | 3600000 | C | >=0 | How far a record's timestamp may be ahead of the broker's clock.
log.message.timestamp.before.max.ms | long | 9223372036854775807 | C | >=0 | How far a record's timestamp may be behind the broker's clock.
log.message.timestamp.type | string | CreateTime | C | {CreateTime,LogAppendTime} | Whether record timestamps are set by the producer or by the broker.
log.preallocate | boolean | false | C |  | Whether disk space is preallocated for new segments.
log.remote.copy.lag.bytes | long | -1 | C | >=-1 | Bytes of newer local data after which a segment is uploaded; -1 is log.local.retention.bytes, and 0 disables the delay.
log.remote.copy.lag.ms | long | 0 | C | >=-1 | Age of its newest record at which a segment is uploaded; -1 is log.local.retention.ms, and 0 disables the delay.
log.retention.bytes | long | -1 | C |  | Partition size above which old segments are deleted; -1 is no limit.
log.retention.check.interval.ms | long | 300000 | R | >=1 | Interval between checks for segments to delete.
log.retention.hours | int | 168 | R |  | Retention time in hours, if neither log.retention.ms nor log.retention.minutes is set.
log.retention.minutes | int | null | R |  | Retention time in minutes, if log.retention.ms is not set.
log.retention.ms | long | null | C |  | Age after which segments are deleted; -1 is no limit.
log.roll.hours | int | 168 | R | >=1 | Age in hours at which a segment is rolled, if log.roll.ms is not set.
log.roll.jitter.hours | int | 0 | R | >=0 | Maximum segment roll jitter in hours, if log.roll.jitter.ms is not set.
log.roll.jitter.ms | long | null | C |  | Maximum random jitter subtracted from the segment roll time.
log.roll.ms | long | null | C |  | Age at which a segment is rolled.
log.segment.bytes | int | 1073741824 | C | >=1048576 | Size at which a segment is rolled.
log.segment.delete.delay.ms | long | 60000 | C | >=0 | Time between marking a file as deleted and removing it.
max.connection.creation.rate | int | 2147483647 | C | >=0 | Maximum number of new connections per second.
max.connections | int | 2147483647 | C | >=0 | Maximum number of connections to the broker.
max.connections.per.ip | int | 2147483647 | C | >=0 | Maximum number of connections from one IP address.
max.connections.per.ip.overrides | string |  | C | host:count | Per-host overrides of max.connections.per.ip, as host:count.
max.decompressed.message.bytes | int | 2147483639 | C | 1..2147483639 | Maximum decompressed size of one record in a compressed batch that a producer sends.
max.incremental.fetch.session.cache.slots | int | 1000 | R | >=0 | Maximum number of incremental fetch sessions.
max.request.partition.size.limit | int | 2000 | R | >=1 | Maximum number of partitions in a DescribeTopicPartitions response.
message.max.bytes | int | 1048588 | C | >=0 | Maximum message size: the largest record batch that the broker accepts, after compression.
metadata.log.dir | string | null | R |  | Directory of the metadata log. Defaults to the first log directory.
metadata.log.max.record.bytes.between.snapshots | long | 20971520 | R | >=1 | Bytes of metadata log after which a snapshot is taken.
metadata.log.max.snapshot.interval.ms | long | 3600000 | R | >=0 | Time after which a snapshot is taken if the metadata has changed.
metadata.log.segment.bytes | int | 1073741824 | R | >=8388608 | Maximum size of a metadata log segment.
metadata.log.segment.ms | long | 604800000 | R |  | Age at which a metadata log segment is rolled.
metadata.max.idle.interval.ms | int | 500 | R | >=0 | Idle time after which the controller writes an empty record; 0 is never.
metadata.max.retention.bytes | long | 104857600 | R |  | Maximum combined size of the metadata log and its snapshots.
metadata.max.retention.ms | long | 604800000 | R |  | Retention time of the metadata log and its snapshots.
metric.reporters | list | org.apache.kafka.common.metrics.JmxReporter | C |  | Java classes that report metrics.
metrics.num.samples | int | 2 | R | >=1 | Number of samples kept per metric.
metrics.recording.level | string | INFO | R | {INFO,DEBUG,TRACE} | Level of detail of the recorded metrics.
metrics.sample.window.ms | long | 30000 | R | >=1 | Duration of each metrics sample.
min.insync.replicas | int | 1 | C | >=1 | Minimum number of in-sync replicas for a write with acks=all to succeed. If unset, it is 2 for partitions with at least three replicas, and otherwise 1.
node.id | int | null | R | >=0 | Unique ID of the node in the cluster.
num.io.threads | int | 8 | C | >=1 | Maximum number of threads that compress and decompress batches.
num.network.threads | int | 3 | C | >=1 | Network threads; accepted for compatibility.
num.partitions | int | 1 | R | >=1 | Partition count of topics that are created without one.
num.recovery.threads.per.data.dir | int | 2 | C | >=1 | Number of logs per directory that are recovered concurrently.
num.replica.alter.log.dirs.threads | int | null | R |  | Threads that move replicas between log directories.
num.replica.fetchers | int | 1 | C |  | Number of replica fetchers per leader broker.
offset.metadata.max.bytes | int | 4096 | R |  | Maximum size of the metadata in an offset commit.
offsets.commit.timeout.ms | int | 5000 | R | >=1 | How long an offset commit waits for replication.
offsets.load.buffer.size | int | 5242880 | R | >=1 | Bytes read at a time when a coordinator loads its offsets.
offsets.retention.check.interval.ms | long | 600000 | R | >=1 | Interval between checks for expired offsets.
offsets.retention.minutes | int | 10080 | R | >=1 | How long committed offsets are kept after their group becomes empty.
offsets.topic.compression.codec | int | 0 | R |  | Compression codec of the offsets topic: 0 none, 1 gzip, 2 snappy, 3 lz4, 4 zstd.
offsets.topic.num.partitions | int | 50 | R | >=1 | Partition count of the offsets topic.
offsets.topic.replication.factor | short | 3 | R | >=1 | Replication factor of the offsets topic. If unset, it is the number of brokers, up to 3.
offsets.topic.segment.bytes | int | 104857600 | R | >=1 | Segment size of the offsets topic.
principal.builder.class | class | org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder | R |  | Java class that derives the principal of a connection.
process.roles | list | null | R | [broker,controller] | Roles of the node: broker, controller or both.
producer.id.expiration.ms | int | 86400000 | C | >=1 | Age of its last record timestamp at which an idle producer ID expires.
producer.purgatory.purge.interval.requests | int | 1000 | R |  | Number of completed produce requests between purgatory purges.
queued.max.request.bytes | long | -1 | R |  | Maximum total size of queued requests; -1 derives it from the memory limit.
queued.max.requests | int | 500 | R | >=1 | Maximum number of queued requests.
quota.window.num | int | 11 | R | >=1 | Number of samples kept for client quotas.
quota.window.size.seconds | int | 1 | R | >=1 | Duration of each sample for client quotas.
replica.fetch.backoff.ms | int | 1000 | R | >=0 | Maximum backoff of a replica fetcher after errors, plus up to 25% jitter. It doubles from 20 ms.
replica.fetch.max.bytes | int | 1048576 | R | >=0 | Maximum bytes per partition in a follower fetch, unless the first batch is larger.
replica.fetch.min.bytes | int | 1 | R |  | Minimum bytes that a follower fetch waits for, unless its response is full or updates a high watermark.
replica.fetch.response.max.bytes | int | 10485760 | R | >=0 | Maximum size of a follower fetch response, unless its first batch is larger.
replica.fetch.wait.max.ms | int | 500 | R |  | Maximum time that a follower fetch waits for data.
replica.high.watermark.checkpoint.interval.ms | long | 5000 | R |  | Interval between checkpoints of the high watermarks.
replica.lag.time.max.ms | long | 30000 | R |  | How long a follower may lag before it is removed from the ISR.
replica.selector.class | string | null | R |  | Class that selects a consumer's preferred read replica.
replica.socket.receive.buffer.bytes | int | 65536 | R |  | Socket receive buffer size of replica fetchers.
replica.socket.timeout.ms | int | 30000 | R |  | How long a partly received response may stall. A fetch with no response is retried 2 s after its maximum wait, on the same connection.
replication.quota.window.num | int | 11 | R | >=1 | Number of samples kept for replication quotas.
replication.quota.window.size.seconds | int | 1 | R | >=1 | Duration of each sample for replication quotas.
request.timeout.ms | int | 30000 | R |  | Maximum time to wait for a response.
socket.connection.setup.timeout.max.ms | long | 30000 | R |  | Maximum connection timeout after repeated failures.
socket.connection.setup.timeout.ms | long | 10000 | R |  | Initial connection timeout.
socket.listen.backlog.size | int | 50 | R | >=1 | Maximum number of connections waiting to be accepted.
socket.receive.buffer.bytes | int | 102400 | R |  | Receive buffer size of client sockets; -1 uses the OS default.
socket.request.max.bytes | int | 104857600 | R | >=1 | Maximum size of a request.
socket.send.buffer.bytes | int | 102400 | R |  | Send buffer size of client sockets; -1 uses the OS default.
telemetry.max.bytes | int | 1048576 | R | >=1 | Maximum size of a client metrics push.
transaction.abort.timed.out.transaction.cleanup.interval.ms | int | 10000 | R | >=1 | Interval between checks for timed-out transactions.
transaction.max.timeout.ms | int | 900000 | R | >=1 | Maximum transaction timeout that a producer may request.
transaction.partition.verification.enable | boolean | true | C |  | Whether a leader verifies that a partition was added to the transaction before accepting its writes.
transaction.remove.expired.transaction.cleanup.interval.ms | int | 3600000 | R | >=1 | Interval between checks for expired transactional IDs.
transaction.state.log.load.buffer.size | int | 5242880 | R | >=1 | Bytes read at a time when a coordinator loads its transactions.
transaction.state.log.min.isr | int | 2 | R | >=1 | Minimum number of in-sync replicas of the transaction state topic. If unset, it is 1 while the topic has fewer than three replicas.
transaction.state.log.num.partitions | int | 50 | R | >=1 | Partition count of the transaction state topic.
transaction.state.log.replication.factor | short | 3 | R | >=1 | Replication factor of the transaction state topic. If unset, it is the number of brokers, up to 3.
transaction.state.log.segment.bytes | int | 104857600 | R | >=1 | Segment size of the transaction state topic.
transaction.two.phase.commit.enable | boolean | false | R |  | Whether producers may take part in two-phase commits with an external coordinator.
transactional.id.expiration.ms | int | 604800000 | R | >=1 | Idle time after which a transactional ID expires.
unclean.leader.election.enable | boolean | false | C |  | Whether an out-of-sync replica may be elected leader as a last resort, which can lose data.
`,
  'broker',
)
