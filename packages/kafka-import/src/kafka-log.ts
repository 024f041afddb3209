/** Reads one node's copy of `__cluster_metadata`: the newest snapshot and the batches after it. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { emptyBytes, type NodeId, type Offset } from '@trimaran/common'
import { CliError } from '@trimaran/common/tool'
import { walkBatches } from '@trimaran/dump/batch-walk'
import { votersRecord } from '@trimaran/dump/messages/control-messages'
import { decodeMetadataRecord, type KafkaRecord } from '@trimaran/dump/messages/metadata-messages'
import { withReadErrors, ReadOnlyFile } from '@trimaran/dump/read-only-file'
import { parseSegmentFileName } from '@trimaran/log/formats'
import { codecOf, decodeBatch, ProtocolError, Reader } from '@trimaran/protocol'
import type { Decoded, DecodedBatch } from '@trimaran/protocol'
import type { SnapshotId } from '@trimaran/raft'

export type KafkaVoters = Decoded<typeof votersRecord.fields>['voters']

interface Content {
  readonly records: readonly KafkaRecord[]
  /** Only a dynamic quorum (KIP-853) stores its voters in the log. */
  readonly voters: KafkaVoters | null
}

export interface KafkaBatch extends Content {
  readonly epoch: number
  readonly endOffset: Offset
}

export interface KafkaLog {
  readonly directory: string
  /** Empty, with end offset 0, if Kafka has not taken a snapshot yet. */
  readonly snapshot: KafkaBatch
  readonly batches: readonly KafkaBatch[]
  /** The latest quorum epoch that the node has seen, which its log may not have reached. */
  readonly quorumEpoch: number
  /** Empty for a dynamic quorum. */
  readonly staticVoterIds: readonly NodeId[]
}

export const latestVoters = ({ batches, snapshot }: KafkaLog): KafkaVoters | null =>
  (batches.findLast(({ voters }) => voters !== null) ?? snapshot).voters

const controlTypes = { snapshotFooter: 4, voters: 6 }

const corruption = (path: string, problem: string): CliError =>
  new CliError(
    `${path} is corrupt: ${problem}. Let Kafka replicate the metadata log to this node again before you import it.`,
  )

/** @throws CliError if the log is corrupt or has a record of a newer Kafka release */
export function readKafkaLog(directory: string): KafkaLog {
  const names = withReadErrors(directory, () => readdirSync(directory)).toSorted()
  const snapshot = readSnapshot(directory, names)
  const segments = names.flatMap(name => {
    const parsed = parseSegmentFileName(name)
    return parsed?.kind === 'log' ? [{ path: join(directory, name), ...parsed }] : []
  })
  const first = segments.findLastIndex(({ baseOffset }) => baseOffset <= snapshot.endOffset)
  const batches: KafkaBatch[] = []
  for (const segment of segments.slice(Math.max(0, first))) {
    const { path } = segment
    // An empty segment has no batch that would reveal a gap before it.
    const { endOffset } = batches.at(-1) ?? snapshot
    if (segment.baseOffset > endOffset)
      throw corruption(path, `expected offset ${endOffset}, but found ${segment.baseOffset}`)
    for (const batch of readBatches(path, { mayBeTorn: segment === segments.at(-1) })) {
      const { baseOffset, lastOffset, partitionLeaderEpoch: epoch } = batch.header
      if (lastOffset < snapshot.endOffset && batches.length === 0) continue
      const previous: SnapshotId = batches.at(-1) ?? snapshot
      if (baseOffset !== previous.endOffset)
        throw corruption(path, `expected offset ${previous.endOffset}, but found ${baseOffset}`)
      if (epoch < previous.epoch)
        throw corruption(path, `the epoch decreases at offset ${baseOffset}`)
      batches.push({ epoch, endOffset: lastOffset + 1, ...decodeContent(path, batch) })
    }
  }
  return { directory, snapshot, batches, ...readQuorumState(join(directory, 'quorum-state')) }
}

function readSnapshot(directory: string, names: readonly string[]): KafkaBatch {
  const name = names.findLast(each => /^\d{20}-\d{10}\.checkpoint$/.test(each))
  if (name === undefined) return { epoch: 0, endOffset: 0, records: [], voters: null }
  const [endOffset = 0, epoch = 0] = name.split(/[-.]/).map(Number)
  const path = join(directory, name)
  const contents: Content[] = []
  let hasFooter = false
  for (const batch of readBatches(path, { mayBeTorn: false })) {
    contents.push(decodeContent(path, batch))
    hasFooter = controlValue(batch, controlTypes.snapshotFooter) !== null
  }
  if (!hasFooter) throw corruption(path, 'the snapshot has no footer')
  return {
    epoch,
    endOffset,
    // The first leader appends the records of the bootstrap snapshot to the log.
    records: endOffset === 0 ? [] : contents.flatMap(({ records }) => records),
    voters: contents.findLast(({ voters }) => voters !== null)?.voters ?? null,
  }
}

/** A torn tail was never synced, so it was never acknowledged. Kafka would truncate it too. */
function* readBatches(
  path: string,
  { mayBeTorn }: { mayBeTorn: boolean },
): Generator<DecodedBatch> {
  const file = new ReadOnlyFile(path)
  try {
    let invalid: CliError | null = null
    for (const step of walkBatches(file, 0)) {
      if (step.kind === 'corrupt')
        invalid ??= corruption(path, `at byte ${step.position}, ${step.problem}`)
      else if (invalid !== null) throw invalid
      // The records are views, and the next step reuses the buffer.
      else yield decodeBatch(new Uint8Array(step.bytes))
    }
    if (invalid !== null && !mayBeTorn) throw invalid
  } finally {
    file.close()
  }
}

function controlValue({ header, records }: DecodedBatch, type: number): Uint8Array | null {
  if (!header.isControl) return null
  // The key has a version and a type, both int16.
  const hasType = (key: Uint8Array | null): boolean => key?.[2] === 0 && key[3] === type
  return records.findLast(({ key }) => hasType(key))?.value ?? null
}

function decodeContent(path: string, batch: DecodedBatch): Content {
  try {
    if (!batch.header.isControl) {
      const records = batch.records.map(({ value }) => decodeMetadataRecord(value ?? emptyBytes))
      return { records, voters: null }
    }
    const value = controlValue(batch, controlTypes.voters)
    const voters = value && codecOf(votersRecord, 0).decode(new Reader(value)).voters
    return { records: [], voters }
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error
    throw new CliError(
      `${path} has an unsupported record in the batch at offset ${batch.header.baseOffset}: ${error.message}. Only the metadata of Kafka 3.9 to 4.4 can be imported.`,
    )
  }
}

function readQuorumState(path: string): Pick<KafkaLog, 'quorumEpoch' | 'staticVoterIds'> {
  const text = withReadErrors(path, () => readFileSync(path, 'utf8'))
  const epoch = /"leaderEpoch":(\d{1,10})[,}]/.exec(text)?.[1]
  if (epoch === undefined) throw corruption(path, 'it has no leader epoch')
  return {
    quorumEpoch: Number(epoch),
    staticVoterIds: Array.from(text.matchAll(/"voterId":(\d+)/g), ([, id]) => Number(id)),
  }
}
