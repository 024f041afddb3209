/** Lists the Kafka configuration keys that a node accepts but that have no effect. */
import { isListenerConnectionLimit, rackAwareSelector } from '@trimaran/metadata'

/**
 * Matches a SASL key, with an optional listener prefix followed by an optional mechanism prefix.
 */
export const saslKey =
  /^(?:listener\.name\.(?<listener>[^.]+)\.(?:(?<mechanism>[^.]+)\.)?)?(?<name>sasl\..*|connections\.max\.reauth\.ms|connection\.failed\.authentication\.delay\.ms)$/

/**
 * Kafka keys for missing features, each with what the node does instead. The node accepts them and
 * logs a warning (`checkKeys`). An entry is a whole key, or a prefix that ends in a dot.
 *
 * A key belongs here or in `tuningKeys` only if ignoring it cannot grant access, delete data or
 * change the meaning of another key. Otherwise implement it, or reject it in ignored-security.ts.
 */
const unsupportedFeatures: Readonly<Record<string, string>> = {
  'alter.log.dirs.replication.quota.':
    'moves between log directories are throttled without a window',
  'compression.lz4.level': 'LZ4 uses its default level',
  'controlled.shutdown.enable': 'shutdown is always controlled',
  'controller.quorum.auto.join.enable': 'a controller is an observer until it is added as a voter',
  'early.start.listeners': 'no listener starts early',
  'follower.fetch.last.tiered.offset.enable': 'a new replica always skips the tiered records',
  'group.streams.topology.description.': 'topology descriptions are not stored',
  'listener.name.': 'the value without the listener prefix applies',
  'log.preallocate': 'segments grow as they are written',
  'offsets.topic.compression.codec': 'committed offsets are not compressed',
  'sasl.kerberos.': 'no client can authenticate with GSSAPI',
  'share.coordinator.state.topic.compression.codec': 'share group state is not compressed',
  'transaction.two.phase.commit.enable': 'producers cannot use two-phase commit',
}

/** These tune components that do not exist here, and are logged at the info level. */
const tuningKeys: readonly string[] = [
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
  'log.flush.start.offset.checkpoint.interval.ms',
  'metadata.log.max.snapshot.interval.ms',
  'metadata.log.segment.bytes',
  'metadata.log.segment.ms',
  'metadata.max.',
  'metric.reporters',
  'metrics.num.samples',
  'metrics.recording.level',
  'metrics.sample.window.ms',
  'num.network.threads',
  'num.recovery.threads.per.data.dir',
  'num.replica.alter.log.dirs.threads',
  'num.replica.fetchers',
  'producer.purgatory.purge.interval.requests',
  'queued.max.requests',
  'remote.log.index.file.cache.total.size.bytes',
  'remote.log.manager.copy.quota.',
  'remote.log.manager.expiration.thread.pool.size',
  'remote.log.manager.fetch.quota.',
  'remote.log.manager.follower.thread.pool.size',
  'remote.log.manager.thread.pool.size',
  'remote.log.metadata.',
  'remote.log.reader.max.pending.tasks',
  'remote.log.storage.manager.class.',
  'replica.socket.receive.buffer.bytes',
  // Nodes do not use a SASL client to authenticate to each other, and scopes do not affect
  // authorization.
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

/** Removes the listener prefix from the keys for which it is supported. */
const stripListenerPrefix = (key: string): string =>
  /^listener\.name\.[^.]+\.(ssl\..*|principal\.builder\.class)$/.exec(key)?.[1] ??
  saslKey.exec(key)?.groups?.['name'] ??
  key

const matchesEntry = (entry: string, key: string): boolean =>
  entry.endsWith('.') ? key.startsWith(entry) : key === entry

/** Returns what the node does instead if the key enables an unsupported feature; otherwise null. */
export function fallbackBehaviorOf(key: string, value = ''): string | null {
  // All other replica selectors are Java classes, which cannot run here.
  if (key === 'replica.selector.class' && value !== '' && value !== rackAwareSelector)
    return 'consumers fetch from the leader'
  if (isListenerConnectionLimit(key)) return null
  const name = stripListenerPrefix(key)
  return (
    Object.entries(unsupportedFeatures).find(([entry]) => matchesEntry(entry, name))?.[1] ?? null
  )
}

/**
 * Classifies a key that has no effect. Returns `unsupported` if it configures an unsupported
 * feature, and `tuning` if it tunes a component that Trimaran does not have. Returns null if the
 * key has an effect or is not a Kafka key. For a few keys the result depends on the value.
 */
export function classifyIneffectiveKey(key: string, value = ''): 'unsupported' | 'tuning' | null {
  if (fallbackBehaviorOf(key, value) !== null) return 'unsupported'
  const name = stripListenerPrefix(key)
  return tuningKeys.some(entry => matchesEntry(entry, name)) ? 'tuning' : null
}
