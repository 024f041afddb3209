import { type ConfigDef, parseTable } from './config-def.ts'

/** The group-level config keys of Kafka 4.4.0. */
export const groupConfigs: ReadonlyMap<string, ConfigDef> = parseTable(
  `
consumer.assignment.interval.ms | int | 1000 | group.consumer.assignment.interval.ms | >=0 | Minimum interval between target assignments of a consumer group.
consumer.heartbeat.interval.ms | int | 5000 | group.consumer.heartbeat.interval.ms | >=1 | How often the members of a consumer group send a heartbeat.
consumer.session.timeout.ms | int | 45000 | group.consumer.session.timeout.ms | >=1 | Time without a heartbeat after which a consumer group member is removed.
errors.deadletterqueue.copy.record.enable | boolean | false |  |  | Whether a dead-letter record has the key and value of the original record.
errors.deadletterqueue.topic.name | string |  |  |  | Topic that receives the records which a share group rejects or fails to process. Empty disables the dead-letter queue.
share.assignment.interval.ms | int | 1000 | group.share.assignment.interval.ms | >=0 | Minimum interval between target assignments of a share group.
share.auto.offset.reset | string | latest |  | reset | Where a share group starts in a new partition: earliest, latest, or by_duration:PT1H.
share.delivery.count.limit | int | 5 | group.share.delivery.count.limit | >=2 | Maximum number of delivery attempts before a record is archived.
share.heartbeat.interval.ms | int | 5000 | group.share.heartbeat.interval.ms | >=1 | How often the members of a share group send a heartbeat.
share.isolation.level | string | read_uncommitted |  | {read_committed,read_uncommitted} | Whether a share group receives the records of open and aborted transactions.
share.partition.max.record.locks | int | 2000 | group.share.partition.max.record.locks | >=100 | Maximum number of in-flight records per share partition.
share.record.lock.duration.ms | int | 30000 | group.share.record.lock.duration.ms | >=1000 | How long an acquired record stays locked for one member.
share.renew.acknowledge.enable | boolean | true |  |  | Whether members may renew their locks.
share.session.timeout.ms | int | 45000 | group.share.session.timeout.ms | >=1 | Time without a heartbeat after which a share group member is removed.
streams.acceptable.recovery.lag | long | 10000 |  | >=0 | Changelog lag below which a client considers a task's state caught up.
streams.assignment.interval.ms | int | 1000 | group.streams.assignment.interval.ms | >=0 | Minimum interval between target assignments of a streams group.
streams.assignor.name | string | sticky | group.streams.assignors |  | Task assignor of a streams group.
streams.assignor.offload.enable | boolean | true |  |  | Accepted for compatibility. Large assignments always run in the background.
streams.heartbeat.interval.ms | int | 5000 | group.streams.heartbeat.interval.ms | >=1 | How often the members of a streams group send a heartbeat.
streams.initial.rebalance.delay.ms | int | 3000 | group.streams.initial.rebalance.delay.ms | >=0 | How long the first assignment of an empty streams group waits for more members.
streams.num.standby.replicas | int | 0 | group.streams.num.standby.replicas | >=0 | Number of standby replicas of each stateful task.
streams.num.warmup.replicas | int | 2 |  | 0..20 | Accepted for compatibility. As in Kafka 4.4, no warm-up tasks are assigned.
streams.rack.aware.assignment.tags | list |  | group.streams.rack.aware.assignment.tags |  | Client tags across which the replicas of a task are spread.
streams.session.timeout.ms | int | 45000 | group.streams.session.timeout.ms | >=1 | Time without a heartbeat after which a streams group member is removed.
streams.task.offset.interval.ms | int | 60000 |  | >=15000 | How often the members of a streams group report the offsets of their tasks' state.
`,
  'group',
)

/** Kafka describes these keys only for a group that sets them. */
export const internalGroupKeys: ReadonlySet<string> = new Set([
  'streams.acceptable.recovery.lag',
  'streams.assignor.offload.enable',
  'streams.num.warmup.replicas',
  'streams.task.offset.interval.ms',
])
