import { ClusterError, type Offset, type Steps } from '@trimaran/common'
import { Writer } from '@trimaran/protocol'
import { Delta } from './delta.ts'
import { parseConfigResource, emptyImage } from './image.ts'
import type { BrokerImage, Image, ReplicaDeletionImage, TopicImage } from './image-types.ts'
import { PersistentMap } from './persistent-map.ts'
import { beginFrame, encodeRecord, recordsIn } from '../records/record-codec.ts'
import type { MetadataRecord, ReplicaDeletionRecord } from '../records/records.ts'
import { deletionKey } from '../partitions/replica-states.ts'
import { securityRecords } from '../security/security-image.ts'

const byText = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0)

function* brokerRecords(broker: BrokerImage): Iterable<MetadataRecord> {
  const { id, epoch, fenced, inControlledShutdown, ...rest } = broker
  yield { kind: 'registerBroker', brokerId: id, brokerEpoch: epoch, ...rest }
  if (fenced && !inControlledShutdown) return
  yield { kind: 'brokerChange', brokerId: id, brokerEpoch: epoch, fenced, inControlledShutdown }
}

function* topicRecords(topic: TopicImage): Iterable<MetadataRecord> {
  const { id: topicId, name, isNeverCompacted, hasDefaultFactor } = topic
  yield {
    kind: 'topic',
    topicId,
    name,
    ...(isNeverCompacted && { isNeverCompacted }),
    ...(hasDefaultFactor && { hasDefaultFactor }),
  }
  for (const partition of topic.partitions) {
    yield { kind: 'partition', topicId, ...partition }
  }
  if (topic.mirror) yield { kind: 'mirror', topicId, mirror: topic.mirror }
}

function* configRecords(
  key: string,
  overrides: ReadonlyMap<string, string>,
): Iterable<MetadataRecord> {
  const { resourceType, resourceName } = parseConfigResource(key)
  for (const [name, value] of [...overrides].toSorted(([a], [b]) => byText(a, b))) {
    yield { kind: 'config', resourceType, resourceName, key: name, value }
  }
}

/** Returns the records that rebuild the image from an empty one, in a deterministic order. */
export function* snapshotRecords(image: Image): Iterable<MetadataRecord> {
  if (image.formatVersion > 1) yield { kind: 'formatVersion', version: image.formatVersion }
  const levels = [...image.featureLevels].toSorted(([a], [b]) => byText(a, b))
  for (const [name, level] of levels) yield { kind: 'featureLevel', name, level }
  const brokers = [...image.brokers.values()].toSorted((a, b) => a.id - b.id)
  for (const broker of brokers) yield* brokerRecords(broker)
  // Topics, configs and deletions are not sorted. Their maps already iterate in a deterministic
  // order, and sorting a large map would block the event loop.
  for (const topic of image.topicsById.values()) yield* topicRecords(topic)
  for (const [key, overrides] of image.configs) yield* configRecords(key, overrides)
  if (image.nextProducerId > 0) {
    yield { kind: 'producerIds', brokerId: -1, nextProducerId: image.nextProducerId }
  }
  for (const deletion of image.deletions.values()) yield { kind: 'replicaDeletion', ...deletion }
  yield* securityRecords(image)
  if (image.tier !== null) yield { kind: 'tier', tier: image.tier }
  for (const log of image.remoteLogs.values()) yield { kind: 'remoteLog', log }
  for (const [topicId, name] of image.deletedTieredTopics)
    yield { kind: 'deletedTieredTopic', topicId, name }
}

/**
 * Each step encodes `sliceRecords` records, and the last one returns the snapshot. Equal images
 * give equal bytes.
 */
export function* encodeSnapshotInSlices(
  image: Image,
  sliceRecords: number,
): Generator<void, Uint8Array> {
  const body = new Writer()
  let count = 0
  for (const record of snapshotRecords(image)) {
    encodeRecord(body, record)
    if (++count % sliceRecords === 0) yield
  }
  const frame = beginFrame(count)
  for (const chunk of body.finish()) frame.raw(chunk)
  return frame.finishAsBytes()
}

/**
 * Decodes one record per step. Throws ClusterError CORRUPT, or AssertionError if the records are
 * inconsistent.
 */
export function* decodeSnapshotInSteps(
  bytes: Uint8Array,
  endOffset: Offset,
  onRecord?: () => void,
): Steps<Image> {
  const delta = new Delta(emptyImage)
  const deletions = PersistentMap.empty<string, ReplicaDeletionImage>().edit()
  for (const record of recordsIn(bytes)) {
    // The deleted topic no longer exists, so restore the state directly instead of replaying a
    // transition.
    if (record.kind === 'replicaDeletion') deletions.set(...deletionEntry(record))
    else delta.replay(record)
    onRecord?.()
    yield
  }
  return Object.freeze({ ...delta.apply(endOffset), deletions: deletions.freeze() })
}

function deletionEntry(record: ReplicaDeletionRecord): [string, ReplicaDeletionImage] {
  const { kind: _kind, state, ...rest } = record
  if (state === 'nonExistent')
    throw new ClusterError('CORRUPT', 'a snapshot has a finished deletion')
  return [deletionKey(rest.topicId, rest.brokerId), { ...rest, state }]
}
