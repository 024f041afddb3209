/**
 * Recovers from quorum loss by bootstrapping a new quorum from one node's metadata log, without
 * I/O. The quorum history is the ID of a quorum's bootstrap and of each later `quorum recover`.
 */
import { hash } from 'node:crypto'
import { type BrokerId, noLeader, runToCompletion, type Uuid, type Voter } from '@trimaran/common'
import {
  Delta,
  encodeRecords,
  recoveryEpochMargin,
  type Image,
  MetadataLoader,
  type MetadataRecord,
  mirroredEpochMax,
  mirrorProducerIdMin,
  newTier,
  recoveryProducerIdMargin,
  withSchemaIdMargin,
  snapshotRecords,
  parseMirrorDetails,
  stateAfterRecovery,
  shareGroupStateTopic,
} from '@trimaran/metadata'
import {
  decodeVoters,
  type DurableState,
  encodeVoters,
  type HistoryName,
  type LogEnd,
  type QuorumWrite,
  historyIdAfterRecovery,
  legacyHistoryId,
  type VoterSet,
} from '@trimaran/raft'
import type { StoredPartition } from '@trimaran/storage/quorum-store/recovery-files'

/**
 * The content of a surviving metadata log. All its entries are treated as committed, because they
 * may have been.
 */
export interface SurvivingMetadata extends LogEnd {
  readonly history: HistoryName | null
  readonly epoch: number
  readonly voters: VoterSet
  readonly image: Image
}

export function readSurvivingMetadata({
  vote,
  snapshot,
  logStartOffset,
  entries,
}: DurableState): SurvivingMetadata {
  const loader = new MetadataLoader({ publishers: [] })
  if (snapshot !== null)
    runToCompletion(loader.loadSnapshotInSteps(snapshot.state, snapshot.id.endOffset))
  const endOffset = logStartOffset + entries.length
  const data = entries.flatMap(({ kind, payload }, index) =>
    kind === 'data' ? [{ offset: logStartOffset + index, payload }] : [],
  )
  runToCompletion(loader.applyInSteps(data, endOffset))
  const voters = entries.findLast(({ kind }) => kind === 'voters')?.payload ?? snapshot?.voters
  const lastEpoch = entries.at(-1)?.epoch ?? snapshot?.id.epoch ?? 0
  return {
    history: vote.history ?? (lastEpoch > 0 ? legacyHistoryId : null),
    epoch: vote.epoch,
    lastEpoch,
    endOffset,
    voters: voters === undefined ? { voters: [], lost: [] } : decodeVoters(voters),
    image: loader.image,
  }
}

export interface StoredPartitionOptions {
  readonly brokerId: BrokerId
  readonly stored: readonly StoredPartition[]
  /**
   * The partition count of each internal topic. It cannot be inferred, because empty partitions
   * have no directory, and key hashing depends on it.
   */
  readonly internalCounts: ReadonlyMap<string, number>
  /** No producer has used this ID or a higher one, if the cluster counts from 0. */
  readonly nextProducerId: number
}

/**
 * Adds partitions that have a directory on the broker but whose metadata was lost. Each gets this
 * broker as its only replica. Their topic configs are unknown, so they get unlimited retention, or
 * compaction for the internal topics that need it.
 */
export function withStoredPartitions(image: Image, options: StoredPartitionOptions): Image {
  const { brokerId, stored, internalCounts } = options
  const delta = new Delta(image)
  const deleted = new Set([...image.deletions.values()].map(({ topicId }) => topicId))
  for (const topicId of image.deletedTieredTopics.keys()) deleted.add(topicId)
  for (const [topicId, directories] of Map.groupBy(stored, each => each.topicId)) {
    const name = directories[0]?.topicName ?? ''
    const existingTopic = delta.view.topicsByName.get(name)
    if (deleted.has(topicId) || (existingTopic !== undefined && existingTopic.id !== topicId))
      continue
    if (existingTopic === undefined) {
      delta.replay({ kind: 'topic', topicId, name })
      const isCompacted = internalCounts.has(name) && name !== shareGroupStateTopic
      const settings = isCompacted ? compacted : keptForever
      for (const [key, value] of Object.entries(settings)) {
        delta.replay({ kind: 'config', resourceType: 'topic', resourceName: name, key, value })
      }
    }
    const epochs = new Map(
      directories.map(({ partition, leaderEpoch }) => [partition, leaderEpoch]),
    )
    const count = directories.reduce(
      (most, { partition }) => Math.max(most, partition + 1),
      existingTopic === undefined ? (internalCounts.get(name) ?? 0) : 0,
    )
    for (let partition = existingTopic?.partitions.length ?? 0; partition < count; partition++) {
      delta.replay({
        kind: 'partition',
        topicId,
        partition,
        replicas: [brokerId],
        isr: [brokerId],
        addingReplicas: [],
        removingReplicas: [],
        leader: noLeader,
        leaderEpoch: epochs.get(partition) ?? 0,
        partitionEpoch: 0,
        recovering: false,
      })
    }
  }
  // Since its first mirror, a cluster counts from far above that bound.
  const origin = image.nextProducerId >= mirrorProducerIdMin ? image.nextProducerId : 0
  const nextProducerId = Math.max(image.nextProducerId, origin + options.nextProducerId)
  return { ...delta.apply(image.endOffset), nextProducerId }
}

const compacted = { 'cleanup.policy': 'compact' }
const keptForever = { 'cleanup.policy': 'delete', 'retention.ms': '-1', 'retention.bytes': '-1' }

export interface Recovery {
  /** The only voter after the recovery, with its directory ID. */
  readonly voter: Voter & { readonly directoryId: Uuid }
  /** A new ID, which is appended to the quorum history ID. */
  readonly name: HistoryName
}

/**
 * Returns the write that bootstraps a new quorum from the surviving metadata, replacing the store's
 * entire content. The other voters are marked as having lost their disks, so each regains its vote
 * once it has caught up.
 */
export function recoverQuorum(
  survivingMetadata: SurvivingMetadata,
  { voter, name }: Recovery,
): Required<Pick<QuorumWrite, 'vote' | 'truncateTo' | 'snapshot'>> {
  const epoch = survivingMetadata.epoch + recoveryEpochMargin
  const history =
    survivingMetadata.history === null
      ? name
      : historyIdAfterRecovery(survivingMetadata.history, name, survivingMetadata)
  const { voters, lost } = survivingMetadata.voters
  const others = [...voters, ...lost].filter(({ nodeId }) => nodeId !== voter.nodeId)
  // The snapshot ends beyond every log that may follow this quorum, so that it replaces each of
  // them.
  const endOffset = survivingMetadata.endOffset + 1
  return {
    vote: { epoch, votedFor: null, led: false, history, configuredDirectoryId: voter.directoryId },
    truncateTo: endOffset,
    snapshot: {
      id: { endOffset, epoch },
      voters: encodeVoters({ voters: [voter], lost: others }),
      state: encodeRecords(
        recordsWithBumpedEpochs(withNewTierId(survivingMetadata.image, history)),
      ),
    },
  }
}

/**
 * Gives the cluster a new tier ID (its key prefix in the tiered storage bucket). The objects under
 * earlier IDs are inherited: the cluster adopts their segments for reading, but does not take over
 * their deletion. Deleting them would be unsafe: the surviving log may lack the entries that
 * reference some of them, and the lost quorum may still be running elsewhere.
 */
function withNewTierId(image: Image, history: HistoryName): Image {
  const { tier } = image
  if (tier === null) return image
  const inherited = [...tier.inherited, tier].map(({ id }) => ({ id, isTakenOver: false }))
  // The history ID is unique to this recovery. The result is as long as other tier IDs.
  const newId = hash('sha256', `${tier.id} ${history}`).slice(0, 22)
  return { ...image, tier: { ...newTier(newId), state: 'adopting', inherited } }
}

/**
 * Returns the snapshot records, with epochs, producer and schema IDs raised above any value that
 * the lost part of the metadata log may have assigned.
 */
function recordsWithBumpedEpochs(image: Image): MetadataRecord[] {
  const nextProducerId = image.nextProducerId + recoveryProducerIdMargin
  const records = [...snapshotRecords({ ...withSchemaIdMargin(image), nextProducerId })]
  return records.map(record => recoverRecord(record, image))
}

function recoverRecord(record: MetadataRecord, image: Image): MetadataRecord {
  if (record.kind === 'partition') {
    // The lost entries may have raised a mirror's epochs to those of its source.
    const state = image.topicsById.get(record.topicId)?.mirror?.state ?? 'none'
    const raised = stateAfterRecovery(state) === 'unconfirmed' ? mirroredEpochMax : 0
    return {
      ...record,
      leaderEpoch: Math.max(record.leaderEpoch, raised) + recoveryEpochMargin,
      partitionEpoch: record.partitionEpoch + raised + recoveryEpochMargin,
    }
  }
  // The lost entries may have enabled compaction, so `isNeverCompacted` is dropped.
  if (record.kind === 'topic') {
    const { isNeverCompacted: _dropped, ...topic } = record
    return topic
  }
  if (record.kind !== 'mirror') return record
  const { mirror } = record
  const revision = mirror.revision + recoveryEpochMargin
  const state = stateAfterRecovery(mirror.state)
  if (state === mirror.state) return { ...record, mirror: { ...mirror, revision } }
  // The user must confirm or correct this state, so `mirror status` shows it.
  const details = JSON.stringify({ ...parseMirrorDetails(mirror), lastKnownState: mirror.state })
  return { ...record, mirror: { ...mirror, state, revision, details } }
}
