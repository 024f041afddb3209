/** Checks all replicas of one partition, and compares the committed records that they share. */
import type { NodeId, Offset, TopicId } from '@trimaran/common'
import type { IncomingResponseOf, OutgoingRequestOf, privateApis } from '@trimaran/protocol'
import type { Comparison, OffsetRange, ReplicaReport, UncheckedReason } from './report.ts'

export type VerifyRequest = OutgoingRequestOf<typeof privateApis.verifyReplica>
export type VerifyResponse = IncomingResponseOf<typeof privateApis.verifyReplica>
export type SendVerify = (
  nodeId: NodeId,
  request: VerifyRequest,
) => Promise<VerifyResponse | UncheckedReason>

/** Each round narrows a difference by this factor, so locating it reads about 2 % more. */
const rangesPerRound = 64
/** Nine rounds locate any offset. The others are for ranges that retention has overtaken. */
const roundsMax = 24
/** Bounds the report of a replica on a failing disk. */
export const findingsMax = 100

type Descriptions = ReadonlyMap<ReplicaReport, VerifyResponse>
type Digests = ReadonlyMap<ReplicaReport, Int32Array>

const isComparable = ({ unchecked, badRanges }: ReplicaReport): boolean =>
  unchecked === null && badRanges.length === 0

export class PartitionVerifier {
  readonly replicas: readonly ReplicaReport[]
  readonly #send: SendVerify
  readonly #name: { readonly topicId: TopicId; readonly partition: number }
  /** Below this offset, some replica has deleted or compacted records. */
  #floorOffset: Offset = 0

  constructor(send: SendVerify, topicId: TopicId, partition: number, nodeIds: readonly NodeId[]) {
    this.#send = send
    this.#name = { topicId, partition }
    this.replicas = nodeIds.map(nodeId => ({
      nodeId,
      checkedBytes: 0,
      badRanges: [],
      badFiles: [],
      unchecked: null,
    }))
  }

  async run(): Promise<Comparison> {
    const described = await this.#describe(this.replicas)
    const isCompacted = [...described.values()].some(each => each.isCompacted)
    const common = this.#commonRange(described, { fromOffset: 0, toOffset: Infinity })
    const boundaries = isCompacted ? [] : split(common)
    const digests = await this.#checkAll(described, boundaries, null)
    if (isCompacted) return { result: 'compacted' }
    if (digests.size < 2) return { result: 'skipped' }
    return this.#locateDifference(differingRanges(boundaries, digests), common)
  }

  /**
   * Digests also differ if a log was truncated or shortened during its check. So a range is read
   * again in ever smaller parts, until the difference vanishes or is confirmed at a single offset.
   */
  async #locateDifference(suspects: OffsetRange[], common: OffsetRange): Promise<Comparison> {
    let { fromOffset } = common
    for (let round = 0; round < roundsMax; round++) {
      if (suspects.length === 0) return { result: 'equal', ...common, fromOffset }
      const described = await this.#describe(this.replicas.filter(isComparable))
      fromOffset = Math.min(this.#floorOffset, common.toOffset)
      while (suspects.length > 0 && suspects[0]!.toOffset <= fromOffset) suspects.shift()
      const suspect = suspects.shift()
      if (suspect === undefined) continue
      const range = this.#commonRange(described, suspect)
      const boundaries = split(range)
      const digests = await this.#checkAll(described, boundaries, range)
      if (digests.size < 2 || range.toOffset < suspect.toOffset) break
      const differing = differingRanges(boundaries, digests)
      if (differing.length > 0 && boundaries.length === 2 && range.fromOffset >= this.#floorOffset)
        return describeDifference(range.fromOffset, digests)
      suspects.unshift(...differing)
    }
    return { result: 'interrupted' }
  }

  async #describe(replicas: readonly ReplicaReport[]): Promise<Descriptions> {
    const request = { operation: 'describe', fromOffset: 0, toOffset: 0, boundaries: [] }
    const responses = await Promise.all(replicas.map(replica => this.#request(replica, request)))
    const described = new Map<ReplicaReport, VerifyResponse>()
    for (const [at, replica] of replicas.entries()) {
      const response = responses[at]
      if (!response) continue
      described.set(replica, response)
      // A node that is cut off from the others still believes that it is in sync.
      if (responses.some(each => each?.isr.includes(replica.nodeId) === false))
        replica.unchecked ??= { reason: 'outOfSync', message: '' }
    }
    return described
  }

  #commonRange(described: Descriptions, within: OffsetRange): OffsetRange {
    const highWatermarks = [...described]
      .filter(([replica]) => isComparable(replica))
      .map(([, { highWatermark }]) => highWatermark)
    const toOffset = highWatermarks.length < 2 ? 0 : Math.min(within.toOffset, ...highWatermarks)
    return {
      fromOffset: Math.min(Math.max(within.fromOffset, this.#floorOffset), toOffset),
      toOffset,
    }
  }

  /** Checks `range`, or else the whole logs. Returns the digests of the comparable replicas. */
  async #checkAll(
    described: Descriptions,
    boundaries: Offset[],
    range: OffsetRange | null,
  ): Promise<Digests> {
    const checks = [...described].map(async ([replica, { endOffset }]) => {
      const checked = range ?? { fromOffset: 0, toOffset: endOffset }
      return [replica, await this.#check(replica, checked, boundaries)] as const
    })
    return new Map((await Promise.all(checks)).filter(([replica]) => isComparable(replica)))
  }

  async #check(
    replica: ReplicaReport,
    range: OffsetRange,
    boundaries: Offset[],
  ): Promise<Int32Array> {
    const digests = new Int32Array(rangesPerRound)
    const { badRanges, badFiles } = replica
    for (let { fromOffset, toOffset } = range; fromOffset < toOffset;) {
      const request = { operation: 'check', fromOffset, toOffset, boundaries }
      const response = await this.#request(replica, request)
      if (response === null) break
      replica.checkedBytes += response.checkedBytes
      badRanges.push(...response.badRanges.slice(0, findingsMax - badRanges.length))
      badFiles.push(...response.badFiles.slice(0, findingsMax - badFiles.length))
      for (const [at, digest] of response.digests.entries()) digests[at]! += digest
      fromOffset = response.nextOffset
      // The log may have been truncated.
      toOffset = Math.min(toOffset, response.endOffset)
    }
    return digests
  }

  /** Returns null, and records the reason, if the replica cannot be read. */
  async #request(
    replica: ReplicaReport,
    request: Omit<VerifyRequest, 'topicId' | 'partition'>,
  ): Promise<VerifyResponse | null> {
    const response = await this.#send(replica.nodeId, { ...this.#name, ...request })
    if (typeof response === 'string') {
      replica.unchecked ??= { reason: response, message: '' }
      return null
    }
    const { state, message, isr, startOffset, compactedEndOffset } = response
    if (state !== 'online') replica.unchecked ??= { reason: state as UncheckedReason, message }
    if (state !== 'online' && state !== 'damaged') return null
    if (!isr.includes(replica.nodeId)) replica.unchecked ??= { reason: 'outOfSync', message }
    this.#floorOffset = Math.max(this.#floorOffset, startOffset, compactedEndOffset)
    return response
  }
}

function split({ fromOffset, toOffset }: OffsetRange): Offset[] {
  const width = Math.ceil((toOffset - fromOffset) / rangesPerRound)
  const boundaries: Offset[] = []
  for (let offset = fromOffset; offset < toOffset; offset += width) boundaries.push(offset)
  return [...boundaries, toOffset]
}

const differingRanges = (boundaries: readonly Offset[], digests: Digests): OffsetRange[] =>
  boundaries
    .slice(1)
    .map((toOffset, at) => ({ fromOffset: boundaries[at]!, toOffset }))
    .filter((_, at) => new Set([...digests.values()].map(each => each[at])).size > 1)

function describeDifference(offset: Offset, digests: Digests): Comparison {
  const byDigest = Map.groupBy(digests.keys(), replica => digests.get(replica)?.[0])
  const groups = [...byDigest.values()]
    .map(replicas => replicas.map(({ nodeId }) => nodeId).sort((a, b) => a - b))
    .sort((a, b) => b.length - a.length)
  // A range without a batch has the digest 0.
  return { result: byDigest.has(0) && byDigest.size === 2 ? 'gap' : 'mismatch', offset, groups }
}
