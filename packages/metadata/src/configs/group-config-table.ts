import { parseTable } from './config-def.ts'

/** The broker keys of Kafka 4.4.0 for groups, share groups and tiered storage. */
export const groupAndRemoteConfigs = parseTable(
  `
errors.deadletterqueue.auto.create.topics.enable | boolean | false | C |  | Creates a share group's missing dead-letter topic when it is first needed.
errors.deadletterqueue.topic.name.prefix | string | dlq. | C |  | Prefix that the name of a dead-letter topic must have. Empty allows any name.
group.consumer.assignment.interval.ms | int | 1000 | C | >=0 | Minimum interval between target assignments of a consumer group.
group.consumer.assignors | list | uniform,range | R |  | Server-side assignors, the first being the default.
group.consumer.heartbeat.interval.ms | int | 5000 | R | >=1 | Heartbeat interval given to members.
group.consumer.max.assignment.interval.ms | int | 15000 | R | >=0 | Maximum assignment interval that a group may be configured with.
group.consumer.max.heartbeat.interval.ms | int | 15000 | R | >=1 | Maximum heartbeat interval that a group may be configured with.
group.consumer.max.session.timeout.ms | int | 60000 | R | >=1 | Maximum session timeout that a group may be configured with.
group.consumer.max.size | int | 2147483647 | R | >=1 | Maximum number of members in a consumer group.
group.consumer.migration.policy | string | bidirectional | R | {bidirectional,upgrade,downgrade,disabled} | Directions in which groups may be converted between the classic and consumer protocols.
group.consumer.min.assignment.interval.ms | int | 0 | R | >=0 | Minimum assignment interval that a group may be configured with.
group.consumer.min.heartbeat.interval.ms | int | 5000 | R | >=1 | Minimum heartbeat interval that a group may be configured with.
group.consumer.min.session.timeout.ms | int | 45000 | R | >=1 | Minimum session timeout that a group may be configured with.
group.consumer.session.timeout.ms | int | 45000 | R | >=1 | Time without a heartbeat after which a consumer group member is removed.
group.coordinator.append.linger.ms | int | -1 | R | >=-1 | How long the group coordinator batches records before writing them; -1 adapts to the load.
group.coordinator.background.threads | int | 2 | R | >=1 | Background threads of the coordinator; accepted for compatibility.
group.coordinator.cached.buffer.max.bytes | int | 1048588 | C | >=524288 | Maximum size of a write buffer that the group coordinator caches.
group.coordinator.rebalance.protocols | list | classic,consumer,streams | R | [classic,consumer,share,streams] | Enabled group protocols.
group.coordinator.threads | int | 4 | R | >=1 | Threads of the coordinator; accepted for compatibility.
group.initial.rebalance.delay.ms | int | 3000 | R |  | How long the first rebalance of an empty group waits for more members.
group.max.session.timeout.ms | int | 1800000 | R |  | Maximum session timeout that a classic group member may request.
group.max.size | int | 2147483647 | R | >=1 | Maximum number of members in a classic group.
group.min.session.timeout.ms | int | 6000 | R |  | Minimum session timeout that a classic group member may request.
group.share.assignment.interval.ms | int | 1000 | C | >=0 | Minimum interval between target assignments of a share group.
group.share.assignors | list | simple | R |  | Assignors of share groups.
group.share.delivery.count.limit | int | 5 | R | 2..10 | Maximum number of delivery attempts per record in a share group.
group.share.heartbeat.interval.ms | int | 5000 | R | >=1 | Heartbeat interval given to members of a share group.
group.share.max.assignment.interval.ms | int | 15000 | R | >=0 | Maximum assignment interval that a share group may be configured with.
group.share.max.delivery.count.limit | int | 10 | R | 2..25 | Maximum delivery limit that a share group may be configured with.
group.share.max.heartbeat.interval.ms | int | 15000 | R | >=1 | Maximum heartbeat interval that a share group may be configured with.
group.share.max.partition.max.record.locks | int | 4000 | R | >=100 | Maximum record lock limit that a share group may be configured with.
group.share.max.record.lock.duration.ms | int | 60000 | R | 30000..3600000 | Maximum lock duration that a share group may be configured with.
group.share.max.session.timeout.ms | int | 60000 | R | >=1 | Maximum session timeout that a share group may be configured with.
group.share.max.share.sessions | int | 2000 | R | >=1 | Maximum number of share sessions per broker.
group.share.max.size | int | 200 | R | 1..1000 | Maximum number of members in a share group.
group.share.min.assignment.interval.ms | int | 0 | R | >=0 | Minimum assignment interval that a share group may be configured with.
group.share.min.delivery.count.limit | int | 2 | R | 2..5 | Minimum delivery limit that a share group may be configured with.
group.share.min.heartbeat.interval.ms | int | 5000 | R | >=1 | Minimum heartbeat interval that a share group may be configured with.
group.share.min.partition.max.record.locks | int | 100 | R | >=100 | Minimum record lock limit that a share group may be configured with.
group.share.min.record.lock.duration.ms | int | 15000 | R | 1000..30000 | Minimum lock duration that a share group may be configured with.
group.share.min.session.timeout.ms | int | 45000 | R | >=1 | Minimum session timeout that a share group may be configured with.
group.share.partition.max.record.locks | int | 2000 | R | >=100 | Maximum number of in-flight records per share partition.
group.share.record.lock.duration.ms | int | 30000 | R | 1000..3600000 | How long a record is locked for one consumer.
group.share.session.timeout.ms | int | 45000 | R | >=1 | Time without a heartbeat after which a share group member is removed.
group.streams.assignment.interval.ms | int | 1000 | C | >=0 | Minimum interval between target assignments of a streams group.
group.streams.assignors | list | sticky | R |  | Task assignors of streams groups, the first being the default.
group.streams.heartbeat.interval.ms | int | 5000 | R | >=1 | Heartbeat interval given to members of a streams group.
group.streams.initial.rebalance.delay.ms | int | 3000 | R | >=0 | How long the first assignment of an empty streams group waits for more members.
group.streams.max.assignment.interval.ms | int | 15000 | R | >=0 | Maximum assignment interval that a streams group may be configured with.
group.streams.max.heartbeat.interval.ms | int | 15000 | R | >=1 | Maximum heartbeat interval that a streams group may be configured with.
group.streams.max.session.timeout.ms | int | 60000 | R | >=1 | Maximum session timeout that a streams group may be configured with.
group.streams.max.size | int | 2147483647 | R | >=1 | Maximum number of members in a streams group.
group.streams.max.standby.replicas | int | 2 | R | >=0 | Maximum number of standby replicas that a streams group may be configured with.
group.streams.min.assignment.interval.ms | int | 0 | R | >=0 | Minimum assignment interval that a streams group may be configured with.
group.streams.min.heartbeat.interval.ms | int | 5000 | R | >=1 | Minimum heartbeat interval that a streams group may be configured with.
group.streams.min.session.timeout.ms | int | 45000 | R | >=1 | Minimum session timeout that a streams group may be configured with.
group.streams.num.standby.replicas | int | 0 | R | >=0 | Number of standby replicas of each stateful task.
group.streams.rack.aware.assignment.tags | list |  | R |  | Client tags across which standby tasks are spread.
group.streams.session.timeout.ms | int | 45000 | R | >=1 | Time without a heartbeat after which a streams group member is removed.
group.streams.topology.description.plugin.class | class | null | R |  | Java class that stores the topology descriptions of streams groups.
remote.fetch.max.wait.ms | int | 500 | C | >=1 | Maximum time to wait for data from remote storage.
remote.list.offsets.request.timeout.ms | long | 30000 | C | >=1 | Maximum time to wait for offsets from remote storage.
remote.log.index.file.cache.total.size.bytes | long | 1073741824 | C | >=1 | Disk space for cached remote indexes.
remote.log.manager.copier.thread.pool.size | int | 10 | C | >=1 | Threads that copy segments to remote storage.
remote.log.manager.copy.max.bytes.per.second | long | 9223372036854775807 | C | >=1 | Maximum bytes per second copied to remote storage.
remote.log.manager.copy.quota.window.num | int | 11 | R | >=1 | Number of samples kept for the remote copy quota.
remote.log.manager.copy.quota.window.size.seconds | int | 1 | R | >=1 | Duration of each sample for the remote copy quota.
remote.log.manager.expiration.thread.pool.size | int | 10 | C | >=1 | Threads that delete old remote segments.
remote.log.manager.fetch.max.bytes.per.second | long | 9223372036854775807 | C | >=1 | Maximum bytes per second fetched from remote storage.
remote.log.manager.fetch.quota.window.num | int | 11 | R | >=1 | Number of samples kept for the remote fetch quota.
remote.log.manager.fetch.quota.window.size.seconds | int | 1 | R | >=1 | Duration of each sample for the remote fetch quota.
remote.log.manager.follower.thread.pool.size | int | 2 | C | >=1 | Threads that follow remote logs.
remote.log.manager.task.interval.ms | long | 30000 | R | >=1 | Interval of tiered storage's retention checks, backups and lease renewals. Uploads do not wait for it.
remote.log.manager.thread.pool.size | int | 2 | R | >=1 | Threads for general remote storage tasks.
remote.log.metadata.custom.metadata.max.bytes | int | 128 | R | >=0 | Maximum size of a remote segment's custom metadata.
remote.log.metadata.manager.class.name | string | org.apache.kafka.server.log.remote.metadata.storage.TopicBasedRemoteLogMetadataManager | R |  | Java class that keeps the metadata of remote segments.
remote.log.metadata.manager.class.path | string | null | R |  | Class path of the remote log metadata manager.
remote.log.metadata.manager.impl.prefix | string | rlmm.config. | R |  | Prefix of the remote log metadata manager's config keys.
remote.log.metadata.manager.listener.name | string | null | R |  | Listener that the remote log metadata manager connects to.
remote.log.reader.max.pending.tasks | int | 100 | R | >=1 | Maximum number of queued reads from remote storage.
remote.log.reader.threads | int | 10 | C | >=1 | Threads that read from remote storage.
remote.log.storage.manager.class.name | string | null | R |  | Java class that implements remote storage.
remote.log.storage.manager.class.path | string | null | R |  | Class path of the remote storage manager.
remote.log.storage.manager.impl.prefix | string | rsm.config. | R |  | Prefix of the remote storage manager's config keys.
remote.log.storage.system.enable | boolean | false | R |  | Enables tiered storage on this node.
share.coordinator.append.linger.ms | int | -1 | R | >=-1 | How long the share coordinator batches records before writing them; -1 adapts to the load.
share.coordinator.cached.buffer.max.bytes | int | 1048588 | C | >=524288 | Maximum size of a write buffer that the share coordinator caches.
share.coordinator.load.buffer.size | int | 5242880 | R | >=1 | Bytes read at a time when a share coordinator loads its state.
share.coordinator.snapshot.update.records.per.snapshot | int | 500 | R | >=0 | Number of update records between snapshots of a share partition's state.
share.coordinator.state.topic.compression.codec | int | 0 | R |  | Compression codec of the share state topic.
share.coordinator.state.topic.min.isr | short | 2 | R | >=1 | Minimum number of in-sync replicas of the share state topic. If unset, it is 1 while the topic has fewer than three replicas.
share.coordinator.state.topic.num.partitions | int | 50 | R | >=1 | Partition count of the share state topic.
share.coordinator.state.topic.replication.factor | short | 3 | R | >=1 | Replication factor of the share state topic. If unset, it is the number of brokers, up to 3.
share.coordinator.state.topic.segment.bytes | int | 104857600 | R | >=1 | Segment size of the share state topic.
share.coordinator.threads | int | 1 | R | >=1 | Threads of the share coordinator; accepted for compatibility.
share.coordinator.write.timeout.ms | int | 5000 | R | >=1 | How long the share coordinator's writes wait for replication.
share.fetch.purgatory.purge.interval.requests | int | 1000 | R |  | Number of completed share fetches between purgatory purges.
`,
  'broker',
)
