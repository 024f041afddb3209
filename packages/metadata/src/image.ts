import type { TopicId } from '@trimaran/common'
import type {
  BrokerImage,
  Image,
  ImageMap,
  PartitionImage,
  ReplicaDeletionImage,
  TopicImage,
} from './image-types.ts'
import { type MapEditor, type MapKey, PersistentMap } from './persistent-map.ts'
import type { ConfigResourceType } from './records.ts'

export const emptyImage: Image = Object.freeze({
  endOffset: 0,
  formatVersion: 1,
  brokers: PersistentMap.empty<number, BrokerImage>(),
  topicsById: PersistentMap.empty<string, TopicImage>(),
  topicsByName: PersistentMap.empty<string, TopicImage>(),
  configs: PersistentMap.empty<string, ReadonlyMap<string, string>>(),
  nextProducerId: 0,
  deletions: PersistentMap.empty<string, ReplicaDeletionImage>(),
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

export const partitionOf = (
  image: Image,
  topicId: TopicId,
  partition: number,
): PartitionImage | undefined => image.topicsById.get(topicId)?.partitions[partition]

/** Returns an editor on a map of an image. The map is a PersistentMap, unless the image was built by hand. */
export const editorOf = <K extends MapKey, V>(map: ImageMap<K, V>): MapEditor<K, V> =>
  (map instanceof PersistentMap ? (map as PersistentMap<K, V>) : PersistentMap.from(map)).edit()
