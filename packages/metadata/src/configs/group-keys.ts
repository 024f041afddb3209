import { type ConfigDef, parseTable } from './config-def.ts'

/** The keys that a group can have of its own in Kafka 4.3.1. */
export const groupConfigs: ReadonlyMap<string, ConfigDef> = parseTable(
  `
consumer.assignment.interval.ms | int | 1000 | group.consumer.assignment.interval.ms | >=0 | Shortest time between two assignments of a consumer group.
consumer.heartbeat.interval.ms | int | 5000 | group.consumer.heartbeat.interval.ms | >=1 | How often the members of a consumer group send a heartbeat.
consumer.session.timeout.ms | int | 45000 | group.consumer.session.timeout.ms | >=1 | Silence after which a member of a consumer group is out.
share.assignment.interval.ms | int | 1000 | group.share.assignment.interval.ms | >=0 | Shortest time between two assignments of a share group.
share.auto.offset.reset | string | latest |  | reset | Where a share group begins in a partition: earliest, latest, or by_duration:PT1H.
share.delivery.count.limit | int | 5 | group.share.delivery.count.limit | >=2 | How often a record is delivered before it is archived.
share.heartbeat.interval.ms | int | 5000 | group.share.heartbeat.interval.ms | >=1 | How often the members of a share group send a heartbeat.
share.isolation.level | string | read_uncommitted |  | {read_committed,read_uncommitted} | Whether a share group gets the records of open and aborted transactions.
share.partition.max.record.locks | int | 2000 | group.share.partition.max.record.locks | >=100 | Records of a partition that are under way at a time.
share.record.lock.duration.ms | int | 30000 | group.share.record.lock.duration.ms | >=1000 | How long a member has a record to itself.
share.renew.acknowledge.enable | boolean | true |  |  | Whether members may renew their locks.
share.session.timeout.ms | int | 45000 | group.share.session.timeout.ms | >=1 | Silence after which a member of a share group is out.
streams.assignment.interval.ms | int | 1000 | group.streams.assignment.interval.ms | >=0 | For streams groups, which are not supported.
streams.heartbeat.interval.ms | int | 5000 | group.streams.heartbeat.interval.ms | >=1 | For streams groups, which are not supported.
streams.initial.rebalance.delay.ms | int | 3000 | group.streams.initial.rebalance.delay.ms | >=0 | For streams groups, which are not supported.
streams.num.standby.replicas | int | 0 | group.streams.num.standby.replicas | >=0 | For streams groups, which are not supported.
streams.session.timeout.ms | int | 45000 | group.streams.session.timeout.ms | >=1 | For streams groups, which are not supported.
`,
  'group',
)
