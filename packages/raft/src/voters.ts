import { ClusterError, type NodeId, type Offset, type Uuid, type Voter } from '@trimaran/common'
import type { DurableVote, RaftConfig } from './ports.ts'
import type { HistoryName } from './history-id.ts'
import type { Lineage } from './lineage.ts'
import type { VoterSet } from './messages.ts'

/**
 * The voter sets recorded in the log. A `voters` entry takes effect when it is appended, and is
 * reverted if it is truncated (KIP-853). A voter is a node id with a directory id. While the
 * directory id is unknown, any directory matches.
 */
export class VoterHistory {
  #base: VoterSet
  /** Changes after the snapshot, in offset order. */
  #changes: { readonly offset: Offset; readonly set: VoterSet }[] = []

  constructor(base: VoterSet) {
    this.#base = base
  }

  get current(): readonly Voter[] {
    return this.currentSet.voters
  }

  get currentSet(): VoterSet {
    return this.#changes.at(-1)?.set ?? this.#base
  }

  /** The set that the last change replaced. */
  get previousSet(): VoterSet {
    return this.#changes.at(-2)?.set ?? this.#base
  }

  /**
   * The offset of the latest `voters` entry, or −1 if the voters have not changed since the
   * snapshot.
   */
  get lastChangeOffset(): Offset {
    return this.#changes.at(-1)?.offset ?? -1
  }

  /** The set that was in force after the last entry below `endOffset`. */
  asOf(endOffset: Offset): VoterSet {
    return this.#changes.findLast(change => change.offset < endOffset)?.set ?? this.#base
  }

  append(offset: Offset, set: VoterSet): void {
    this.#changes.push({ offset, set })
  }

  truncate(offset: Offset): void {
    while ((this.#changes.at(-1)?.offset ?? -1) >= offset) this.#changes.pop()
  }

  dropPrefix(endOffset: Offset): void {
    this.#base = this.asOf(endOffset)
    this.#changes = this.#changes.filter(change => change.offset >= endOffset)
  }

  restart(base: VoterSet): void {
    this.#base = base
    this.#changes = []
  }

  /** `directoryId` is null if the caller does not know it; then any directory matches. */
  has(nodeId: NodeId, directoryId: Uuid | null): boolean {
    const voter = this.current.find(each => each.nodeId === nodeId)
    if (voter === undefined) return false
    return voter.directoryId === null || directoryId === null || voter.directoryId === directoryId
  }
}

export const noVoters: VoterSet = Object.freeze({ voters: [], lost: [] })

/**
 * Encodes the set as ASCII JSON, so that dumps of the store are readable. Keys and voters are
 * written in a fixed order, so equal sets have equal bytes. `lost` is omitted if it is empty.
 */
export function encodeVoters(
  { voters, lost }: VoterSet,
  incarnationId: Uuid | null = null,
  lineage: Lineage = [],
): Uint8Array {
  return encodeJson({
    voters: inOrder(voters),
    ...(lost.length > 0 && { lost: inOrder(lost) }),
    ...(incarnationId !== null && { incarnationId }),
    ...(lineage.length > 0 && { lineage }),
  })
}

/**
 * Returns the incarnation id of the leader of a snapshot's last epoch, which is stored with the
 * snapshot's voters.
 */
export function snapshotIncarnationId(
  snapshot: { readonly voters: Uint8Array } | null,
): Uuid | null {
  const decoded = snapshot === null ? null : decodeJson(snapshot.voters)
  const incarnationId = isObject(decoded) ? decoded['incarnationId'] : null
  return typeof incarnationId === 'string' ? incarnationId : null
}

/** Returns the lineage that is stored with a snapshot's voters. Earlier releases store none. */
export function snapshotLineage(snapshot: { readonly voters: Uint8Array } | null): Lineage {
  const decoded = snapshot === null ? null : decodeJson(snapshot.voters)
  const lineage = isObject(decoded) ? decoded['lineage'] : null
  return Array.isArray(lineage) ? lineage : []
}

const inOrder = (voters: readonly Voter[]): readonly Voter[] =>
  [...voters]
    .sort((a, b) => a.nodeId - b.nodeId)
    .map(({ nodeId, directoryId, host, port }) => ({ nodeId, directoryId, host, port }))

/** Throws ClusterError CORRUPT if the bytes are not a voter set. */
export function decodeVoters(bytes: Uint8Array): VoterSet {
  const decoded = decodeJson(bytes)
  const { voters, lost = [] } = isObject(decoded) ? decoded : {}
  if (!isVoters(voters) || !isVoters(lost)) {
    throw new ClusterError('CORRUPT', 'a voter set of the metadata log cannot be read')
  }
  return { voters, lost }
}

const isVoters = (value: unknown): value is readonly Voter[] =>
  Array.isArray(value) && value.every(isVoter)

/** The first entry of an epoch. In metadata format 1 it has only the leader's id. */
export interface LeaderChange {
  readonly leaderId: NodeId
  /** The quorum history ID, which identifies one bootstrap of the quorum. */
  readonly history?: HistoryName
  readonly incarnationId?: Uuid
}

export const encodeLeaderChange = (change: LeaderChange): Uint8Array => encodeJson(change)

export const decodeLeaderChange = (bytes: Uint8Array): LeaderChange =>
  decodeJson(bytes) as LeaderChange

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null

const isVoter = (value: unknown): value is Voter =>
  isObject(value) &&
  Number.isSafeInteger(value['nodeId']) &&
  (value['directoryId'] === null || typeof value['directoryId'] === 'string') &&
  typeof value['host'] === 'string' &&
  Number.isSafeInteger(value['port'])

function encodeJson(value: unknown): Uint8Array {
  const ascii = JSON.stringify(value).replace(
    /[\u0080-\uffff]/g,
    unit => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`,
  )
  const bytes = new Uint8Array(ascii.length)
  for (let at = 0; at < bytes.length; at++) bytes[at] = ascii.charCodeAt(at)
  return bytes
}

function decodeJson(bytes: Uint8Array): unknown {
  let text = ''
  for (const byte of bytes) text += String.fromCharCode(byte)
  try {
    return JSON.parse(text)
  } catch (cause) {
    throw new ClusterError('CORRUPT', 'a control entry of the metadata log is not JSON', { cause })
  }
}

/**
 * Returns the voter's identity. The configured ID is that of the first log directory, which can be
 * replaced while the store survives on another disk. The checkpoint that would reveal an outdated
 * store is then lost, so the node normally takes the new ID, and votes again once it has caught up.
 * That needs a leader. If the other voters cannot elect one, it keeps its previous ID: every
 * majority then includes all voters, so none of their committed entries can be overwritten. An
 * outdated store may predate the addition of voters, so the configuration must confirm its list.
 */
export function directoryIdAtStartup(
  config: RaftConfig,
  { directoryId, configuredDirectoryId: previousId }: DurableVote,
  voters: readonly Voter[],
): Uuid {
  if (directoryId !== undefined) return directoryId
  const listedId = voters.find(({ nodeId }) => nodeId === config.nodeId)?.directoryId
  const isConfirmed =
    config.bootstrapVoters.length === voters.length &&
    voters.every(({ nodeId }) => config.bootstrapVoters.some(each => each.nodeId === nodeId))
  const isInEveryMajority = isConfirmed && voters.length <= 2
  return isInEveryMajority && previousId !== undefined && previousId === listedId
    ? previousId
    : config.directoryId
}
