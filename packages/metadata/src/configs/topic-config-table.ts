import { parseTable } from './config-def.ts'

const strategyClassPrefix = 'io.confluent.kafka.serializers.subject.'
const strategyNames = ['TopicNameStrategy', 'RecordNameStrategy', 'TopicRecordNameStrategy']
const strategies = [...strategyNames, ...strategyNames.map(name => strategyClassPrefix + name)]

const schemaValidationRows = (part: string): string => `
confluent.${part}.schema.validation | boolean | false |  |  | Rejects a record whose ${part} has no schema ID of the topic's subject.
confluent.${part}.subject.name.strategy | string | ${strategyClassPrefix}TopicNameStrategy |  | {${strategies.join()}} | How schema ID validation names the subject of ${part}s.
redpanda.${part}.schema.id.validation | boolean | false |  |  | Redpanda's name for confluent.${part}.schema.validation.
redpanda.${part}.subject.name.strategy | string | TopicNameStrategy |  | {${strategies.join()}} | Redpanda's name for confluent.${part}.subject.name.strategy.`

/**
 * The topic keys of Kafka 4.4.0, and those of schema ID validation. Column 4 lists the broker keys
 * that provide the default. Those in hours or minutes are converted to milliseconds.
 */
export const topicConfigs = parseTable(
  `
cleanup.policy | list | delete | log.cleanup.policy | [delete,compact] | Cleanup policy for old segments: delete by age or size, compact to the latest value per key, or both.
compression.gzip.level | int | -1 | compression.gzip.level | -1..9 | Compression level that the broker uses for gzip; -1 is the codec's default.
compression.lz4.level | int | 9 | compression.lz4.level | 1..17 | Compression level that the broker uses for lz4.
compression.type | string | producer | compression.type | {uncompressed,zstd,lz4,snappy,gzip,producer} | Compression codec of stored batches; "producer" keeps the producer's codec.
compression.zstd.level | int | 3 | compression.zstd.level | -131072..22 | Compression level that the broker uses for zstd.
delete.retention.ms | long | 86400000 | log.cleaner.delete.retention.ms | >=0 | How long a compacted topic keeps tombstones, so that slow readers see the deletion.
errors.deadletterqueue.group.enable | boolean | false |  |  | Allows share groups to use this topic as their dead-letter queue.
file.delete.delay.ms | long | 60000 | log.segment.delete.delay.ms | >=0 | Time between marking a file as deleted and removing it.
flush.messages | long | 9223372036854775807 | log.flush.interval.messages | >=1 | Number of records that start an fsync. Writes wait for it only if this is 1. If no flush setting is set, acks=all waits for an fsync while all in-sync replicas are on one machine.
flush.ms | long | 9223372036854775807 | log.flush.interval.ms log.flush.scheduler.interval.ms | >=0 | Maximum time before a record is fsynced. Setting it turns off the default fsync of acks=all writes on one machine.
follower.replication.throttled.replicas | list |  |  | replicas | Replicas that are throttled on the follower side, as partition:broker, or * for all.
index.interval.bytes | int | 4096 | log.index.interval.bytes | >=0 | Bytes of log data between offset index entries.
leader.replication.throttled.replicas | list |  |  | replicas | Replicas that are throttled on the leader side, as partition:broker, or * for all.
local.retention.bytes | long | -2 | log.local.retention.bytes | >=-2 | Bytes kept on local disk with tiered storage; -2 is retention.bytes.
local.retention.ms | long | -2 | log.local.retention.ms | >=-2 | Time kept on local disk with tiered storage; -2 is retention.ms.
max.compaction.lag.ms | long | 9223372036854775807 | log.cleaner.max.compaction.lag.ms | >=1 | Maximum time that a record in a compacted topic stays uncompacted.
max.decompressed.message.bytes | int | 2147483639 | max.decompressed.message.bytes | 1..2147483639 | Maximum decompressed size of one record in a compressed batch that a producer sends.
max.message.bytes | int | 1048588 | message.max.bytes | >=0 | Maximum message size: the largest record batch that the topic accepts, after compression.
message.timestamp.after.max.ms | long | 3600000 | log.message.timestamp.after.max.ms | >=0 | How far a record's timestamp may be ahead of the broker's clock.
message.timestamp.before.max.ms | long | 9223372036854775807 | log.message.timestamp.before.max.ms | >=0 | How far a record's timestamp may be behind the broker's clock.
message.timestamp.type | string | CreateTime | log.message.timestamp.type | {CreateTime,LogAppendTime} | Whether record timestamps are set by the producer or by the broker.
min.cleanable.dirty.ratio | double | 0.5 | log.cleaner.min.cleanable.ratio | 0..1 | Minimum ratio of uncompacted bytes for the log to be eligible for compaction.
min.compaction.lag.ms | long | 0 | log.cleaner.min.compaction.lag.ms | >=0 | Minimum time that a record stays uncompacted.
min.insync.replicas | int | 1 | min.insync.replicas | >=1 | Minimum number of in-sync replicas for a write with acks=all to succeed.
preallocate | boolean | false | log.preallocate |  | Whether disk space is preallocated for new segments.
remote.copy.lag.bytes | long | -1 | log.remote.copy.lag.bytes | >=-1 | Bytes of newer local data after which a segment is uploaded; -1 is local.retention.bytes, and 0 disables the delay.
remote.copy.lag.ms | long | 0 | log.remote.copy.lag.ms | >=-1 | Age of its newest record at which a segment is uploaded; -1 is local.retention.ms, and 0 disables the delay.
remote.log.copy.disable | boolean | false |  |  | Stops copying segments to remote storage.
remote.log.delete.on.disable | boolean | false |  |  | Deletes remote segments when remote storage is disabled.
remote.storage.enable | boolean | false |  |  | Tiered storage for the topic.
retention.bytes | long | -1 | log.retention.bytes | >=-1 | Partition size above which old segments are deleted; -1 is no limit.
retention.ms | long | 604800000 | log.retention.ms log.retention.minutes log.retention.hours | >=-1 | Age after which segments are deleted; -1 is no limit.
segment.bytes | int | 1073741824 | log.segment.bytes | >=1048576 | Size at which a segment is rolled.
segment.index.bytes | int | 10485760 | log.index.size.max.bytes | >=4 | Maximum size of an offset index; a full index rolls its segment.
segment.jitter.ms | long | 0 | log.roll.jitter.ms log.roll.jitter.hours | >=0 | Maximum random jitter subtracted from segment.ms, so that partitions do not roll together.
segment.ms | long | 604800000 | log.roll.ms log.roll.hours | >=1 | Age at which a segment is rolled even if it is not full.
unclean.leader.election.enable | boolean | false | unclean.leader.election.enable |  | Whether an out-of-sync replica may be elected leader as a last resort, which can lose data.
${schemaValidationRows('key')}
${schemaValidationRows('value')}
`,
  'topic',
)
