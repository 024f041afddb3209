import type { RaftDriver } from '../driver.ts'
import { majorityOf } from '../majority.ts'
import type { Entry, Message, VoterSet } from '../messages.ts'
import type { CommittedEntry, DurableVote, QuorumWrite, Snapshot } from '../ports.ts'
import { checkQuorumFactor } from '../limits.ts'
import { decodeVoters, noVoters } from '../voters.ts'

/**
 * A violated Raft invariant. The message starts with the invariant's ID in
 * docs/internals/invariants.md.
 */
export class Violation extends Error {
  override readonly name = 'Violation'
}

const fail = (invariant: string, description: string): never => {
  throw new Violation(`${invariant}: ${description}`)
}

/** Continues an FNV-1a hash. */
export const mix = (hash: number, value: number): number =>
  Math.imul(hash ^ (value & 0xffff) ^ (value >>> 16), 16777619) >>> 0

function mixEntry(hash: number, entry: Entry): number {
  let mixed = mix(mix(hash, entry.epoch), entry.kind.length)
  for (const byte of entry.payload) mixed = mix(mixed, byte)
  return mixed
}

/** A log represented by the hashes of its prefixes, so that two logs can be compared by hash. */
class HashChain {
  base = 0
  hashes: {
    readonly epoch: number
    readonly hash: number
    /** The voter set, if this is a `voters` entry. */
    readonly set: VoterSet | null
  }[] = []
  #baseSet = noVoters
  /** The voters at the end of the log; null if they were not looked up since the log changed. */
  #set: VoterSet | null = null
  readonly #committed: readonly number[]
  readonly #onAppend: (offset: number, epoch: number, hash: number) => void

  constructor(
    committed: readonly number[],
    onAppend: (offset: number, epoch: number, hash: number) => void = () => {},
  ) {
    this.#committed = committed
    this.#onAppend = onAppend
  }

  get end(): number {
    return this.base + this.hashes.length
  }

  /** Hash of the log below `endOffset`; null if the log does not reach that far. */
  hashAt(endOffset: number): number | null {
    if (endOffset <= this.base) return this.#committed[endOffset] ?? null
    return this.hashes[endOffset - this.base - 1]?.hash ?? null
  }

  epochBefore(endOffset: number): number | null {
    return this.hashes[endOffset - this.base - 1]?.epoch ?? null
  }

  /** The voters in force at the end of the log. */
  get set(): VoterSet {
    this.#set ??= this.hashes.findLast(({ set }) => set !== null)?.set ?? this.#baseSet
    return this.#set
  }

  /** Offset of the last change of the voters; −1 if there is none after the snapshot. */
  get lastChangeOffset(): number {
    const index = this.hashes.findLastIndex(({ set }) => set !== null)
    return index < 0 ? -1 : this.base + index
  }

  apply(write: QuorumWrite): void {
    this.#set = null
    if (write.truncateTo !== undefined) {
      this.hashes.length = Math.min(this.hashes.length, Math.max(0, write.truncateTo - this.base))
    }
    for (const entry of write.append?.entries ?? []) {
      const hash = mixEntry(this.hashAt(this.end) ?? 0, entry)
      const set = entry.kind === 'voters' ? decodeVoters(entry.payload) : null
      this.hashes.push({ epoch: entry.epoch, hash, set })
      this.#onAppend(this.end - 1, entry.epoch, hash)
    }
    if (write.snapshot) {
      this.hashes.splice(0, write.snapshot.id.endOffset - this.base)
      this.base = write.snapshot.id.endOffset
      this.#baseSet = decodeVoters(write.snapshot.voters)
    }
  }

  clear(): void {
    this.base = 0
    this.hashes = []
    this.#baseSet = noVoters
    this.#set = null
  }

  copyFrom(other: HashChain): void {
    this.base = other.base
    this.hashes = [...other.hashes]
    this.#baseSet = other.#baseSet
    this.#set = null
  }
}

interface ObservedNode {
  readonly nodeId: number
  driver: RaftDriver | null
  incarnation: number
  /** The log as this incarnation has it in memory. */
  readonly memory: HashChain
  readonly disk: HashChain
  /**
   * The log on a disk that this node has lost. The leader may still count it until it detects the
   * loss.
   */
  readonly lostDisk: HashChain
  vote: DurableVote
  epochSeen: number
  highWatermark: number
  appliedEnd: number
  appliedHash: number
  wasLeaderOf: number | null
  /** When each node's fetch last reached this leader. */
  readonly lastFetchMs: Map<number, number>
}

const votersOf = ({ memory }: ObservedNode): readonly number[] =>
  memory.set.voters.map(({ nodeId }) => nodeId)

/**
 * Checks the Raft invariants on all nodes after every event. It uses no randomness and has no side
 * effects.
 */
export class QuorumChecker {
  /**
   * Indexed by committed end offset: the hash of the log below it. `#committedInEpoch` has the
   * epoch in which that offset was committed.
   */
  readonly committed: number[] = [0]
  readonly #committedInEpoch: number[] = [0]
  readonly #nodes = new Map<number, ObservedNode>()
  /** The nodes that have sent a vote, by epoch and candidate. */
  readonly #votes = new Map<number, Map<number, Set<number>>>()
  /** Number of add-voter requests that may be in flight, by node. */
  readonly #pendingAdds = new Map<number, number>()
  readonly #fetchTimeoutMs: number
  readonly #leaderOf = new Map<number, { nodeId: number; incarnation: number }>()
  readonly #byOffsetAndEpoch = new Map<number, number>()
  readonly #stateHashByOffset = new Map<number, number>()
  elections = 0
  /** Voters that leaders have added or removed. */
  voterChanges = 0

  constructor(options: { fetchTimeoutMs: number }) {
    this.#fetchTimeoutMs = options.fetchTimeoutMs
  }

  /** The node starts from its durable state. */
  started(nodeId: number, driver: RaftDriver): void {
    const node = this.#nodes.get(nodeId) ?? this.#addNode(nodeId)
    node.driver = driver
    node.incarnation++
    node.memory.copyFrom(node.disk)
    node.highWatermark = 0
    node.appliedEnd = 0
    node.appliedHash = 0
    node.wasLeaderOf = null
    node.lastFetchMs.clear()
  }

  stopped(nodeId: number): void {
    this.#node(nodeId).driver = null
  }

  /** The node loses its disk. From then on it is a different voter with the same node id. */
  wiped(nodeId: number): void {
    const node = this.#node(nodeId)
    node.lostDisk.copyFrom(node.disk)
    node.disk.clear()
    node.vote = { epoch: 0, votedFor: null, led: false }
    node.epochSeen = 0
  }

  /**
   * Records an operator's request to add this node as a voter. A leader may add it until
   * `addVoterFinished` is called.
   */
  addVoterRequested(nodeId: number): void {
    this.#pendingAdds.set(nodeId, (this.#pendingAdds.get(nodeId) ?? 0) + 1)
  }

  addVoterFinished(nodeId: number): void {
    this.#pendingAdds.set(nodeId, (this.#pendingAdds.get(nodeId) ?? 0) - 1)
  }

  /** The node has issued this write, which is not durable yet. */
  writing(nodeId: number, write: QuorumWrite): void {
    const endOffset = write.snapshot?.id.endOffset ?? 0
    const node = this.#node(nodeId)
    // The step that saves the snapshot may have committed entries that are not checked yet.
    if (write.snapshot && write.truncateTo === undefined) this.#checkCommit(node)
    if (endOffset >= this.committed.length)
      fail('R17', `the snapshot at offset ${endOffset} has uncommitted entries`)
    if (write.append?.entries.some(({ kind }) => kind === 'voters')) this.#checkChange(node, write)
    node.memory.apply(write)
  }

  /**
   * Invariant R16: a leader changes one voter at a time, after all earlier changes and an entry of
   * its own epoch are committed. A node becomes a voter only if an operator has requested it, or if
   * it was a voter that lost its disk.
   */
  #checkChange(node: ObservedNode, write: QuorumWrite): void {
    const { nodeId, driver, memory } = node
    const state = driver?.core.state
    if (state?.role.kind !== 'leader') return
    // The step that changes the voters may have committed entries that are not checked yet.
    this.#checkCommit(node)
    for (const { kind, epoch, payload } of write.append?.entries ?? []) {
      if (kind !== 'voters' || epoch !== state.epoch) continue
      const { voters } = decodeVoters(payload)
      const { voters: before, lost } = memory.set
      const added = voters.filter(({ nodeId: id }) => !before.some(each => each.nodeId === id))
      const removed = before.filter(({ nodeId: id }) => !voters.some(each => each.nodeId === id))
      if (added.length + removed.length > 1) {
        fail('R16', `leader ${nodeId} changes more than one voter at once`)
      }
      const end = this.committed.length - 1
      if (memory.lastChangeOffset >= end) {
        fail(
          'R16',
          `leader ${nodeId} changes the voters again before ${memory.lastChangeOffset} is committed`,
        )
      }
      // Any committed entry of its epoch is enough: a partitioned leader keeps leading for a while,
      // even after others have committed more in later epochs.
      if (!this.#committedInEpoch.includes(epoch)) {
        fail('R16', `leader ${nodeId} changes the voters before an entry of its epoch is committed`)
      }
      this.voterChanges += added.length + removed.length
      for (const { nodeId: id } of added) {
        if (lost.some(each => each.nodeId === id)) continue
        if ((this.#pendingAdds.get(id) ?? 0) <= 0)
          fail('R16', `leader ${nodeId} makes ${id} a voter, which nobody asked for`)
      }
    }
  }

  durable(nodeId: number, write: QuorumWrite): void {
    const node = this.#node(nodeId)
    node.disk.apply(write)
    if (!write.vote) return
    const { epoch, votedFor } = write.vote
    if (epoch < node.vote.epoch) fail('R3', `node ${nodeId} goes back to epoch ${epoch}`)
    if (epoch === node.vote.epoch && node.vote.votedFor !== null) {
      if (votedFor !== node.vote.votedFor) fail('R2', `node ${nodeId} votes twice in ${epoch}`)
    }
    node.vote = write.vote
  }

  /** Invariant R12: a node sends no message before the state it reports is durable. */
  sending(nodeId: number, to: number, message: Message): void {
    const { vote, disk } = this.#node(nodeId)
    if (message.epoch > vote.epoch) fail('R12', `node ${nodeId} names epoch ${message.epoch}`)
    if (message.kind === 'voteResponse' && message.granted && !message.preVote) {
      if (vote.epoch === message.epoch && vote.votedFor !== to) {
        fail('R12', `node ${nodeId} votes for ${to} before it is durable`)
      }
      this.#votesOf(message.epoch, to).add(nodeId)
    }
    if (message.kind === 'fetchRequest' && message.fetchOffset > disk.base) {
      if (disk.epochBefore(message.fetchOffset) !== message.lastFetchedEpoch) {
        fail('R12', `node ${nodeId} acknowledges ${message.fetchOffset} before it is durable`)
      }
    }
  }

  delivered(from: number, to: number, message: Message, nowMs: number): void {
    if (message.kind !== 'fetchRequest' && message.kind !== 'fetchSnapshotRequest') return
    const node = this.#node(to)
    if (node.driver?.status.role === 'leader' && node.driver.status.epoch === message.epoch) {
      node.lastFetchMs.set(from, nowMs)
    }
  }

  /** Part of a large message from `from` has reached `to`, which a leader counts as contact. */
  partDelivered(from: number, to: number, nowMs: number): void {
    this.#node(from).lastFetchMs.set(to, nowMs)
  }

  applied(nodeId: number, entries: readonly CommittedEntry[], endOffset: number): void {
    const node = this.#node(nodeId)
    this.#checkCommit(node)
    if (endOffset <= node.appliedEnd) fail('R7', `node ${nodeId} applies ${endOffset} again`)
    for (const { offset, payload } of entries) {
      if (offset < node.appliedEnd || offset >= endOffset) {
        fail('R7', `node ${nodeId} applies ${offset} out of order`)
      }
      node.appliedHash = mix(node.appliedHash, offset)
      for (const byte of payload) node.appliedHash = mix(node.appliedHash, byte)
    }
    node.appliedEnd = endOffset
    this.#checkState(node)
  }

  /**
   * Invariant R17: a snapshot equals the result of applying the log up to its end offset, and never
   * rolls back applied entries.
   */
  loaded(nodeId: number, snapshot: Snapshot, stateHash: number): void {
    const node = this.#node(nodeId)
    const { endOffset } = snapshot.id
    if (endOffset <= node.appliedEnd && node.appliedEnd > 0) {
      fail('R17', `node ${nodeId} loads a snapshot of ${endOffset} at ${node.appliedEnd}`)
    }
    if (endOffset >= this.committed.length)
      fail('R17', `the snapshot at offset ${endOffset} has uncommitted entries`)
    node.appliedEnd = endOffset
    node.appliedHash = stateHash
    this.#checkState(node)
  }

  stateHash(nodeId: number): number {
    return this.#node(nodeId).appliedHash
  }

  /** Checks all nodes, or only the one that can have changed. */
  afterEvent(nowMs: number, isPaused: (nodeId: number) => boolean, only?: number): void {
    if (only === undefined) {
      for (const node of this.#nodes.values()) this.#checkNode(node, nowMs, isPaused)
      return
    }
    const node = this.#nodes.get(only)
    if (node !== undefined) this.#checkNode(node, nowMs, isPaused)
  }

  #checkNode(node: ObservedNode, nowMs: number, isPaused: (nodeId: number) => boolean): void {
    if (node.driver === null) return
    const { state } = node.driver.core
    if (state.epoch < node.epochSeen && state.epoch < node.vote.epoch) {
      fail('R3', `node ${node.nodeId} is back in epoch ${state.epoch}`)
    }
    node.epochSeen = state.epoch
    if (state.role.kind === 'leader') {
      this.#checkLeader(node, state.epoch, nowMs)
      if (!isPaused(node.nodeId)) this.#checkQuorum(node, state.epoch, nowMs)
    } else node.wasLeaderOf = null
    if (state.highWatermark !== node.highWatermark) this.#checkCommit(node)
    if (state.highWatermark > state.log.endOffset) fail('R9', 'high watermark above the log')
  }

  #checkLeader(node: ObservedNode, epoch: number, nowMs: number): void {
    if (node.wasLeaderOf !== epoch) {
      node.wasLeaderOf = epoch
      node.lastFetchMs.clear()
      for (const voter of votersOf(node)) node.lastFetchMs.set(voter, nowMs)
      this.elections++
      this.#checkVotes(node, epoch)
      const known = this.#leaderOf.get(epoch)
      if (known && known.nodeId !== node.nodeId) {
        fail('R1', `epoch ${epoch} is led by ${known.nodeId} and ${node.nodeId}`)
      }
      if (known && known.incarnation !== node.incarnation) {
        fail('R11', `node ${node.nodeId} leads epoch ${epoch} again after a restart`)
      }
      this.#leaderOf.set(epoch, { nodeId: node.nodeId, incarnation: node.incarnation })
      // An elected node may have missed later epochs, so it is only required to have what was
      // committed before its own epoch.
      const end = this.#committedInEpoch.findLastIndex(committedIn => committedIn < epoch)
      if (node.memory.hashAt(end) !== this.committed[end]) {
        fail('R6', `leader ${node.nodeId} of epoch ${epoch} lacks what is committed below ${end}`)
      }
    }
  }

  #checkQuorum(node: ObservedNode, epoch: number, nowMs: number): void {
    const timeoutMs = checkQuorumFactor * this.#fetchTimeoutMs + 1
    const { voters } = node.memory.set
    let alive = 0
    for (const { nodeId } of voters) {
      if (nodeId === node.nodeId || nowMs - (node.lastFetchMs.get(nodeId) ?? 0) <= timeoutMs)
        alive++
    }
    if (alive < majorityOf(voters.length)) {
      fail('R14', `node ${node.nodeId} leads epoch ${epoch} without a majority`)
    }
  }

  #checkCommit(node: ObservedNode): void {
    const state = node.driver?.core.state
    if (state === undefined) return
    const end = state.highWatermark
    if (end < node.highWatermark) fail('R9', `node ${node.nodeId} goes back to ${end}`)
    const from = Math.max(1, state.log.startOffset, node.highWatermark)
    const hasAdvanced = end > node.highWatermark
    node.highWatermark = end
    for (let offset = from; offset <= end; offset++) {
      const hash = node.memory.hashAt(offset)
      if (hash === null) fail('R7', `node ${node.nodeId} commits ${offset} beyond its log`)
      else if (this.committed[offset] === undefined) {
        this.committed[offset] = hash
        this.#committedInEpoch[offset] = state.epoch
      } else if (this.committed[offset] !== hash) {
        fail('R7', `node ${node.nodeId} commits something else below ${offset}`)
      }
    }
    if (state.role.kind !== 'leader' || end <= state.log.startOffset) return
    if (node.memory.epochBefore(end) !== state.epoch) {
      fail('R8', `leader ${node.nodeId} commits an entry of an older epoch at ${end - 1}`)
    }
    // The voters may have changed since an earlier commit, which was checked against the voters at
    // that time.
    if (!hasAdvanced) return
    const voters = votersOf(node)
    const durable = voters.filter(voter => {
      const voterNode = this.#nodes.get(voter)
      const hash = this.committed[end]
      return voterNode?.disk.hashAt(end) === hash || voterNode?.lostDisk.hashAt(end) === hash
    })
    if (durable.length < majorityOf(voters.length)) {
      fail('R8', `leader ${node.nodeId} commits ${end}, durable on ${durable.join(' ')} only`)
    }
  }

  /** Invariant R16: a leader is elected by the voters listed in its log, and by no other node. */
  #checkVotes(node: ObservedNode, epoch: number): void {
    const voters = votersOf(node)
    const votes = this.#votesOf(epoch, node.nodeId)
    const voted = voters.filter(voter => voter === node.nodeId || votes.has(voter))
    if (voted.length >= majorityOf(voters.length)) return
    fail('R16', `leader ${node.nodeId} of epoch ${epoch} has the votes of ${voted.join(' ')} only`)
  }

  #votesOf(epoch: number, candidateId: number): Set<number> {
    const byCandidate = this.#votes.get(epoch) ?? new Map<number, Set<number>>()
    this.#votes.set(epoch, byCandidate)
    const votes = byCandidate.get(candidateId) ?? new Set<number>()
    byCandidate.set(candidateId, votes)
    return votes
  }

  #checkState(node: ObservedNode): void {
    const known = this.#stateHashByOffset.get(node.appliedEnd)
    if (known === undefined) this.#stateHashByOffset.set(node.appliedEnd, node.appliedHash)
    else if (known !== node.appliedHash) {
      fail('R7', `node ${node.nodeId} has another state at ${node.appliedEnd}`)
    }
  }

  #node(nodeId: number): ObservedNode {
    return this.#nodes.get(nodeId) ?? this.#addNode(nodeId)
  }

  #addNode(nodeId: number): ObservedNode {
    const node: ObservedNode = {
      nodeId,
      driver: null,
      incarnation: 0,
      // Invariant R5: two logs with the same epoch at the same offset are identical up to that
      // offset.
      memory: new HashChain(this.committed, (offset, epoch, hash) => {
        const key = epoch * 1_000_000 + offset
        const known = this.#byOffsetAndEpoch.get(key)
        if (known === undefined) this.#byOffsetAndEpoch.set(key, hash)
        else if (known !== hash) fail('R5', `two logs have offset ${offset} of epoch ${epoch}`)
      }),
      disk: new HashChain(this.committed),
      lostDisk: new HashChain(this.committed),
      vote: { epoch: 0, votedFor: null, led: false },
      epochSeen: 0,
      highWatermark: 0,
      appliedEnd: 0,
      appliedHash: 0,
      wasLeaderOf: null,
      lastFetchMs: new Map(),
    }
    this.#nodes.set(nodeId, node)
    return node
  }
}
