import {
  type BrokerChangeRecord,
  Delta,
  emptyImage,
  type Image,
  type MetadataRecord,
  type PartitionRecord,
  type RegisterBrokerRecord,
  type ReplicaDeletionRecord,
} from '@trimaran/metadata'

export const topicId = (number: number): string => `${number}`.padStart(21, 'T') + 'A'
const incarnation = (number: number): string => `${number}`.padStart(21, 'I') + 'A'

export const registration = (
  brokerId: number,
  brokerEpoch: number,
  change: Partial<RegisterBrokerRecord> = {},
): RegisterBrokerRecord => ({
  kind: 'registerBroker',
  brokerId,
  brokerEpoch,
  incarnationId: incarnation(brokerEpoch),
  endpoints: [
    {
      listener: 'PLAINTEXT',
      host: `broker-${brokerId}`,
      port: 9092,
      securityProtocol: 'PLAINTEXT',
    },
  ],
  nodeHost: `broker-${brokerId}`,
  nodePort: 9093,
  rack: null,
  logDirs: [incarnation(brokerId)],
  ...change,
})

export const unfenced = (brokerId: number, brokerEpoch: number): BrokerChangeRecord => ({
  kind: 'brokerChange',
  brokerId,
  brokerEpoch,
  fenced: false,
  inControlledShutdown: null,
})

export const partition = (
  id: string,
  number: number,
  change: Partial<PartitionRecord> = {},
): PartitionRecord => ({
  kind: 'partition',
  topicId: id,
  partition: number,
  replicas: [1, 2, 3],
  isr: [1, 2, 3],
  addingReplicas: [],
  removingReplicas: [],
  leader: 1,
  leaderEpoch: 0,
  partitionEpoch: 0,
  recovering: false,
  ...change,
})

export const threeBrokers: readonly MetadataRecord[] = [1, 2, 3].flatMap(id => [
  registration(id, id),
  unfenced(id, id),
])

export const orders: string = topicId(1)

/** The brokers and topic `orders` of two partitions, led by 1 and 2. */
export const ordersOnThreeBrokers: readonly MetadataRecord[] = [
  ...threeBrokers,
  { kind: 'topic', topicId: orders, name: 'orders' },
  partition(orders, 0),
  partition(orders, 1, { replicas: [2, 3, 1], isr: [2, 3, 1], leader: 2 }),
]

/** Returns a copy of the image as plain objects, which `toEqual` can compare. */
export const plainImage = (image: Image): object =>
  structuredClone({
    ...image,
    brokers: Object.fromEntries(image.brokers),
    topicsById: Object.fromEntries(image.topicsById),
    topicsByName: Object.fromEntries(image.topicsByName),
    configs: Object.fromEntries(image.configs),
    deletions: Object.fromEntries(image.deletions),
  })

export function replayed(base: Image, records: readonly MetadataRecord[]): Delta {
  const delta = new Delta(base)
  for (const record of records) delta.replay(record)
  return delta
}

export const imageOf = (records: readonly MetadataRecord[], endOffset = 10): Image =>
  replayed(emptyImage, records).apply(endOffset)

/** `resource` is `topic:NAME` or `broker:ID`. */
export const config = (resource: string, key: string, value: string | null): MetadataRecord => {
  const [resourceType, resourceName] = resource.split(':') as ['topic' | 'broker', string]
  return { kind: 'config', resourceType, resourceName, key, value }
}

export const deletion = (state: ReplicaDeletionRecord['state'], brokerId = 1): MetadataRecord => ({
  kind: 'replicaDeletion',
  topicId: orders,
  topicName: 'orders',
  brokerId,
  partitions: [0, 1],
  state,
})
