/** Converts a node's Kafka metadata log to the content of its quorum store. See the README. */
import { createHash } from 'node:crypto'
import { must, type NodeId, type Uuid, uuidFromBytes, type Voter } from '@trimaran/common'
import { controllerListenerNames } from '@trimaran/config/quorum-config'
import type { ServerConfig } from '@trimaran/config/server-config'
import type { KafkaRecord } from '@trimaran/dump/messages/metadata-messages'
import { encodeRecords } from '@trimaran/metadata'
import { encodeVoters, type Entry, type QuorumCheckpoint, type QuorumWrite } from '@trimaran/raft'
import { type KafkaLog, type KafkaVoters, latestVoters } from './kafka-log.ts'
import { Translator } from './translator.ts'

const deriveId = (text: string): Uuid =>
  uuidFromBytes(createHash('sha256').update(`import ${text}`).digest().subarray(0, 16))

/**
 * Every node derives the same directory IDs for its peers. A node that starts without having been
 * imported has another ID, so it counts as a lost disk: it can neither vote nor lead a partition.
 */
export const importedDirectoryId = (clusterId: string, nodeId: NodeId): Uuid =>
  deriveId(`${clusterId} ${nodeId}`)

/**
 * The quorum history ID of an imported cluster, which identifies one bootstrap of a metadata
 * quorum. It has the earliest possible timestamp, so it takes precedence over a quorum that empty
 * nodes bootstrap by mistake.
 */
const importedHistoryId = (clusterId: string): string =>
  `19700101T000000000Z_${deriveId(clusterId).slice(0, 8)}`

/**
 * Kafka's offsets are shifted by one, because its initial snapshot ends at offset 0, which a
 * Trimaran snapshot cannot.
 */
const offsetShift = 1

/** Topics come first, because other records refer to them. */
const snapshotRank = (record: KafkaRecord): number => (record.kind === 'TopicRecord' ? 0 : 1)

type QuorumSettings = Pick<ServerConfig, 'nodeId' | 'roles' | 'voters' | 'properties'>

export interface ConvertedLog {
  readonly writes: readonly QuorumWrite[]
  readonly checkpoint: QuorumCheckpoint
  /** The translator, whose image has the metadata at the end of the log. */
  readonly translator: Translator
}

export function convertLog(log: KafkaLog, clusterId: string, config: QuorumSettings): ConvertedLog {
  const { snapshot, batches } = log
  const encodeVoterSet = (stored: KafkaVoters | null): Uint8Array =>
    encodeVoters({ voters: toVoters(stored, clusterId, config), lost: [] })
  const lastVoters = toVoters(latestVoters(log), clusterId, config)
  const translator = new Translator(id => ({
    directoryId: importedDirectoryId(clusterId, id),
    // A registration overrides the voter's address, so even an old one needs the current address.
    address: lastVoters.find(({ nodeId }) => nodeId === id),
  }))
  const ordered = snapshot.records.toSorted((a, b) => snapshotRank(a) - snapshotRank(b))
  const state = encodeRecords(translator.translate(ordered))
  const noOp = encodeRecords([{ kind: 'noOp' }])
  const entries: Entry[] = []
  for (const { epoch, endOffset, records, voters } of batches) {
    // A batch is atomic, so all its records go into the entry at its last offset.
    while (snapshot.endOffset + entries.length < endOffset - 1)
      entries.push({ epoch, kind: 'data', payload: noOp })
    const translated = translator.translate(records)
    const payload = translated.length === 0 ? noOp : encodeRecords(translated)
    if (voters === null) entries.push({ epoch, kind: 'data', payload })
    else entries.push({ epoch, kind: 'voters', payload: encodeVoterSet(voters) })
  }
  const history = importedHistoryId(clusterId)
  const configuredDirectoryId = importedDirectoryId(clusterId, config.nodeId)
  const vote = { epoch: 0, votedFor: null, led: false, history, configuredDirectoryId }
  // A broker-only node may not know the voters. It fetches the metadata from them instead.
  if (!config.roles.controller)
    return { writes: [{ vote }], checkpoint: { history, epoch: 0, committedOffset: 0 }, translator }
  const id = { epoch: snapshot.epoch, endOffset: snapshot.endOffset + offsetShift }
  const write = {
    // The node may have voted in Kafka's latest epoch, and must not vote in it again.
    vote: { ...vote, epoch: Math.max(log.quorumEpoch, (batches.at(-1) ?? snapshot).epoch) + 1 },
    truncateTo: id.endOffset,
    snapshot: { id, voters: encodeVoterSet(snapshot.voters), state },
  }
  return {
    writes: [write, { append: { baseOffset: id.endOffset, entries } }],
    // The entries after the snapshot may be uncommitted.
    checkpoint: { history, epoch: write.vote.epoch, committedOffset: id.endOffset },
    translator,
  }
}

function toVoters(stored: KafkaVoters | null, clusterId: string, config: QuorumSettings): Voter[] {
  const [listener] = controllerListenerNames(config.properties)
  const addresses =
    stored?.map(({ voterId, endpoints }) => {
      const endpoint = endpoints.find(({ name }) => name === listener) ?? endpoints[0]
      return { nodeId: voterId, ...must(endpoint, `voter ${voterId} has no endpoint`) }
    }) ?? config.voters
  return addresses.map(({ nodeId, host, port }) => ({
    nodeId,
    directoryId: importedDirectoryId(clusterId, nodeId),
    host,
    port,
  }))
}
