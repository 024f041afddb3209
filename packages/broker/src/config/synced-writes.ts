/** Derives from the configs which writes are synced, besides those with `flush.messages=1`. */
import type { BrokerId } from '@trimaran/common'
import {
  brokerConfigLayers,
  configKey,
  consumerOffsetsTopic,
  type Image,
  Settings,
  transactionStateTopic,
} from '@trimaran/metadata'
import type { ReplicaConfig } from '@trimaran/replication'
import type { BrokerConfig } from './config.ts'

const topicFlushKeys = ['flush.messages', 'flush.ms']
/** `log.flush.scheduler.interval.ms` is not listed, because in Kafka it only times a check. */
const brokerFlushKeys = ['log.flush.interval.messages', 'log.flush.interval.ms']

/** True if the user has chosen when the topic is synced, which replaces the default policy. */
export function hasExplicitFlushConfig(
  image: Image,
  { properties }: BrokerConfig,
  brokerId: BrokerId,
  topicName: string,
): boolean {
  const overrides = image.configs.get(configKey('topic', topicName))
  return (
    topicFlushKeys.some(key => overrides?.has(key)) ||
    brokerConfigLayers(image, properties, brokerId).some(({ values }) =>
      brokerFlushKeys.some(key => values.has(key)),
    )
  )
}

/**
 * Extends a topic's `flush.messages=1` to the state, markers and offsets of transactions. It
 * applies to all transactions, because one may commit offsets before it writes to that topic. The
 * schema registry's topic does not count: it always has the setting, and never has transactions.
 */
export function syncedTransactionWrites({
  properties,
}: BrokerConfig): NonNullable<ReplicaConfig['isSyncedTransactionWrite']> {
  const prefix = configKey('topic', '')
  const schemasKey = prefix + (new Settings(properties).text('schema.registry.topic') || '_schemas')
  let scanned: Image['configs'] | undefined
  let hasSyncedTopic = false
  return ({ configs }, topicName, { isControl, isTransactional }) => {
    const isOffsetCommit = isTransactional === true && topicName === consumerOffsetsTopic
    if (!isControl && !isOffsetCommit && topicName !== transactionStateTopic) return false
    if (configs === scanned) return hasSyncedTopic
    scanned = configs
    hasSyncedTopic = false
    for (const [key, values] of configs) {
      if (Number(values.get('flush.messages')) === 1 && key !== schemasKey) hasSyncedTopic = true
    }
    return hasSyncedTopic
  }
}
