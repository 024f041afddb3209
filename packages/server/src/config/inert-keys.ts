import { isListenerConnectionLimit, rackAwareSelector } from '@trimaran/metadata'

/** A key of SASL, which may have the prefix of a listener, and behind that the one of a mechanism. */
export const saslKey =
  /^(?:listener\.name\.(?<listener>[^.]+)\.(?:(?<mechanism>[^.]+)\.)?)?(?<name>sasl\..*|connections\.max\.reauth\.ms|connection\.failed\.authentication\.delay\.ms)$/

/**
 * Keys of Kafka that are accepted and shown but change nothing here, which the node logs when it starts (`checkKeys`).
 * An entry is a whole key, or a beginning that ends in a dot. A key that promises a missing feature is a warning. A key
 * that tunes machinery which does not exist here is only information.
 */
const promised: readonly string[] = [
  // These keys are for security. A listener that needs it is refused.
  'early.start.listeners',
  'sasl.kerberos.',
  // These keys are for tiered storage and several log directories.
  'alter.log.dirs.replication.quota.',
  'cordoned.log.dirs',
  'follower.fetch.last.tiered.offset.enable',
  'log.local.retention.bytes',
  'log.local.retention.ms',
  'remote.',
  'replica.alter.log.dirs.io.max.bytes.per.second',
  // These keys are for other features.
  'compression.lz4.level',
  'config.providers',
  'controlled.shutdown.enable',
  'controller.quorum.auto.join.enable',
  'group.streams.',
  'listener.name.',
  'log.preallocate',
  'offsets.topic.compression.codec',
  'share.coordinator.state.topic.compression.codec',
  'transaction.two.phase.commit.enable',
]

const tuning: readonly string[] = [
  'add.partitions.to.txn.',
  'background.threads',
  'controller.quorum.append.linger.ms',
  'controller.quorum.fetch.max.bytes',
  'controller.quorum.fetch.snapshot.max.bytes',
  'controller.quorum.request.timeout.ms',
  'controller.quorum.retry.backoff.ms',
  'controller.socket.timeout.ms',
  'delete.records.purgatory.purge.interval.requests',
  'fetch.purgatory.purge.interval.requests',
  'group.coordinator.append.linger.ms',
  'group.coordinator.background.threads',
  'group.coordinator.cached.buffer.max.bytes',
  'group.coordinator.threads',
  'initial.broker.registration.timeout.ms',
  'kafka.metrics.',
  'log.cleaner.io.buffer.load.factor',
  'log.cleaner.io.buffer.size',
  'log.cleaner.threads',
  'log.dir.failure.timeout.ms',
  'log.flush.start.offset.checkpoint.interval.ms',
  'metadata.log.max.snapshot.interval.ms',
  'metadata.log.segment.bytes',
  'metadata.log.segment.ms',
  'metadata.max.',
  'metric.reporters',
  'metrics.',
  'num.network.threads',
  'num.recovery.threads.per.data.dir',
  'num.replica.alter.log.dirs.threads',
  'num.replica.fetchers',
  'producer.purgatory.purge.interval.requests',
  'queued.max.requests',
  'replica.socket.receive.buffer.bytes',
  // Nodes do not log in at each other, and scopes decide nothing.
  'sasl.client.callback.handler.class',
  'sasl.login.',
  'sasl.oauthbearer.assertion.',
  'sasl.oauthbearer.client.credentials.',
  'sasl.oauthbearer.jwt.retriever.class',
  'sasl.oauthbearer.scope',
  'sasl.oauthbearer.scope.claim.name',
  'sasl.oauthbearer.token.endpoint.url',
  'share.coordinator.append.linger.ms',
  'share.coordinator.cached.buffer.max.bytes',
  'share.coordinator.threads',
  'share.fetch.',
  'socket.connection.setup.timeout.max.ms',
  'socket.connection.setup.timeout.ms',
  'socket.listen.backlog.size',
  'socket.receive.buffer.bytes',
  'socket.send.buffer.bytes',
  'ssl.keymanager.algorithm',
  'ssl.protocol',
  'ssl.secure.random.implementation',
  'ssl.trustmanager.algorithm',
  'telemetry.max.bytes',
]

/** Returns null if the key has an effect or is not Kafka's. For a few keys this depends on the value. */
export function inertKind(key: string, value = ''): 'promised' | 'tuning' | null {
  // All other replica selectors are Java classes, which cannot run here.
  if (key === 'replica.selector.class' && value !== '' && value !== rackAwareSelector) {
    return 'promised'
  }
  const [, ofTls] = /^listener\.name\.[^.]+\.(ssl\..*|principal\.builder\.class)$/.exec(key) ?? []
  if (ofTls !== undefined) return inertKind(ofTls, value)
  if (isListenerConnectionLimit(key)) return null
  const names = (entry: string): boolean =>
    entry.endsWith('.') ? key.startsWith(entry) : key === entry
  const ofSasl = saslKey.exec(key)?.groups
  if (ofSasl?.['listener'] !== undefined) return inertKind(ofSasl['name'] ?? '', value)
  if (promised.some(names)) return 'promised'
  return tuning.some(names) ? 'tuning' : null
}
