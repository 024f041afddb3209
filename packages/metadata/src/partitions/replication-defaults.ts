/** The replication factors and minimum ISR sizes that apply where nobody has configured one. */
import { isCordoned } from '../configs/cordon.ts'
import type { Image } from '../image/image-types.ts'
import {
  consumerOffsetsTopic,
  shareGroupStateTopic,
  transactionStateTopic,
} from '../internal-topics.ts'
import { fullReplicationFactor } from './min-isr.ts'

/** The broker keys that configure an internal topic. Null if there is no such key. */
export interface InternalTopicKeys {
  readonly factorKey: string | null
  readonly minIsrKey: string | null
  /** False if the topic inherits the cluster's `min.insync.replicas`. */
  readonly hasOwnMinIsr: boolean
}

const keysByTopic: ReadonlyMap<string, InternalTopicKeys> = new Map([
  [
    consumerOffsetsTopic,
    { factorKey: 'offsets.topic.replication.factor', minIsrKey: null, hasOwnMinIsr: false },
  ],
  [
    transactionStateTopic,
    {
      factorKey: 'transaction.state.log.replication.factor',
      minIsrKey: 'transaction.state.log.min.isr',
      hasOwnMinIsr: true,
    },
  ],
  [
    shareGroupStateTopic,
    {
      factorKey: 'share.coordinator.state.topic.replication.factor',
      minIsrKey: 'share.coordinator.state.topic.min.isr',
      hasOwnMinIsr: true,
    },
  ],
])

/** The keys of a schema registry's topic, which has none of its own. */
export const schemasTopicKeys: InternalTopicKeys = {
  factorKey: null,
  minIsrKey: null,
  hasOwnMinIsr: true,
}

/** Returns the topics that brokers create for themselves, including those of schema registries. */
export function internalTopicKeys({ brokers }: Image): ReadonlyMap<string, InternalTopicKeys> {
  const schemasTopics = [...brokers.values()].flatMap(({ schemasTopic }) => schemasTopic ?? [])
  return new Map([...schemasTopics.map(name => [name, schemasTopicKeys] as const), ...keysByTopic])
}

/** Counts the brokers that may get new replicas. One that is down counts, because it may return. */
const uncordonedBrokerCount = (image: Image): number =>
  [...image.brokers.keys()].filter(id => !isCordoned(image, id)).length

/** One replica per broker, up to three. */
export const defaultReplicationFactor = (image: Image): number =>
  Math.max(Math.min(uncordonedBrokerCount(image), fullReplicationFactor), 1)
