import type { TopicId } from '@trimaran/common'
import type {
  BrokerImage,
  Image,
  ImageMap,
  PartitionImage,
  ReplicaDeletionImage,
  TopicImage,
} from './image-types.ts'
import {
  type DifferenceListener,
  type MapEditor,
  type MapKey,
  PersistentMap,
} from './persistent-map.ts'
import type { ConfigResourceType } from '../records/records.ts'

export const emptyImage: Image = Object.freeze({
  endOffset: 0,
  formatVersion: 1,
  featureLevels: PersistentMap.empty<string, number>(),
  brokers: PersistentMap.empty<number, BrokerImage>(),
  topicsById: PersistentMap.empty<string, TopicImage>(),
  topicsByName: PersistentMap.empty<string, TopicImage>(),
  configs: PersistentMap.empty<string, ReadonlyMap<string, string>>(),
  nextProducerId: 0,
  deletions: PersistentMap.empty<string, ReplicaDeletionImage>(),
  tier: null,
  remoteLogs: PersistentMap.empty<string, never>(),
  deletedTieredTopics: PersistentMap.empty<string, never>(),
  acls: PersistentMap.empty<string, never>(),
  scramCredentials: PersistentMap.empty<string, never>(),
  clientQuotas: PersistentMap.empty<string, never>(),
  delegationTokens: PersistentMap.empty<string, never>(),
  scramDecoyKey: null,
  initialized: [],
})

export const noConfigs: ReadonlyMap<string, string> = new Map()

export const configKey = (resourceType: ConfigResourceType, resourceName: string): string =>
  `${resourceType}:${resourceName}`

/** The inverse of `configKey`. */
export function parseConfigResource(key: string): {
  readonly resourceType: ConfigResourceType
  readonly resourceName: string
} {
  const colon = key.indexOf(':')
  return {
    resourceType: key.slice(0, colon) as ConfigResourceType,
    resourceName: key.slice(colon + 1),
  }
}

/** Returns the IDs of the groups that have config overrides, whether or not those groups exist. */
export function groupIdsWithConfigs({ configs }: Image): string[] {
  const prefix = configKey('group', '')
  const groupIds: string[] = []
  for (const key of configs.keys())
    if (key.startsWith(prefix)) groupIds.push(key.slice(prefix.length))
  return groupIds
}

/** True if a topic's config overrides enable tiered storage, which has no broker-level default. */
export const enablesTiering = (overrides: ReadonlyMap<string, string> | undefined): boolean =>
  overrides?.get('remote.storage.enable')?.trim().toLowerCase() === 'true'

export const isTieredTopic = (image: Image, topicName: string): boolean =>
  enablesTiering(image.configs.get(configKey('topic', topicName)))

export const partitionOf = (
  image: Image,
  topicId: TopicId,
  partition: number,
): PartitionImage | undefined => image.topicsById.get(topicId)?.partitions[partition]

/** The replication factor after any ongoing reassignment completes. */
export const targetReplicationFactor = ({ replicas, removingReplicas }: PartitionImage): number =>
  replicas.filter(id => !removingReplicas.includes(id)).length

/** Converts to a PersistentMap. Only images built by hand, as in tests, have other maps. */
export const persistent = <K extends MapKey, V>(map: ImageMap<K, V>): PersistentMap<K, V> =>
  map instanceof PersistentMap ? (map as PersistentMap<K, V>) : PersistentMap.from(map)

export const createEditor = <K extends MapKey, V>(map: ImageMap<K, V>): MapEditor<K, V> =>
  persistent(map).edit()

/**
 * Reports the values that differ. For maps with a common ancestor, the cost is proportional to the
 * changes.
 */
export function compareMaps<K extends MapKey, V>(
  before: ImageMap<K, V>,
  after: ImageMap<K, V>,
  listener: DifferenceListener<K, V>,
): void {
  if (before !== after) persistent(before).compare(persistent(after), listener)
}
