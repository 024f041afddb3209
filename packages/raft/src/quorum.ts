import { assert, backoffMs, randomUuid } from '@trimaran/common'
import type { HostPort, NodeId, Offset, QuorumEpoch, Random, Uuid, Voter } from '@trimaran/common'
import { type Effects, Outbox } from './effects.ts'
import { type HistoryName, unnamedHistory } from './history-name.ts'
import { type Limits, lostRoundBackoffMs } from './limits.ts'
import { LogView } from './log-view.ts'
import { majorityOf } from './majority.ts'
import type { Entry, Message, MessageBody } from './messages.ts'
import type {
  CommittedEntry,
  DurableState,
  QuorumCheckpoint,
  RaftConfig,
  Snapshot,
} from './ports.ts'
import type { Role } from './roles.ts'
import { decodeVoters, encodeVoters, incarnationIn, noVoters, VoterHistory } from './voters.ts'

/** Why a node takes no part in any quorum. */
export interface StandingAside {
  /**
   * - `otherHistory`: the peer's history prevails over this node's, and has a leader.
   * - `aheadOfRecovery`: the quorum was founded anew from a survivor with a shorter log than this node's.
   * - `committedEntriesLost`: the peer leads this node's history without entries that this node knows to be committed.
   */
  readonly cause: 'otherHistory' | 'aheadOfRecovery' | 'committedEntriesLost'
  readonly peer: NodeId
  readonly history: HistoryName
}

/**
 * The state of a node of the quorum, and the few ways to change it. Every durable change goes through here, and so do
 * the assertions that stay on in production: a node votes once per epoch (R2 in docs/internals/invariants.md), a leader never
 * truncates (R4), and the high watermark never goes back and nothing below it is truncated (R9).
 */
export class Quorum {
  readonly config: RaftConfig
  readonly random: Random
  readonly limits: Limits
  readonly out = new Outbox()
  readonly log: LogView
  readonly voters: VoterHistory
  /** Peers whose link is known to be broken. The node does not wait for them, as it would for a peer that is only silent. */
  readonly unreachable = new Set<NodeId>()
  /** Peers whose link is known to be up. A node that knows nothing else of the cluster asks them who leads. */
  readonly linked = new Set<NodeId>()
  /** Peers of another history, with its name. */
  readonly strangers = new Map<NodeId, HistoryName>()
  /** Null until the node knows that a founding is committed. */
  history: HistoryName | null
  /** The node's identity as a voter. */
  directoryId: Uuid
  aside: StandingAside | null = null
  hasHeardLeader = false
  /** At some time since its start, the node has had all entries that were committed then. */
  hasCaughtUp = false
  /** From this time on, a majority of empty voters founds the quorum without the others. */
  foundsAloneAtMs = Infinity
  /** The entries below this offset were committed before the node started. */
  knownCommittedOffset: Offset = 0
  /** The monotonic time of the current step. */
  nowMs = 0
  role: Role = { kind: 'unattached', standsAtMs: Infinity, asksAtMs: Infinity, asked: 0 }
  /** The latest epoch that this node knows. Invariant: log.lastEpoch <= epoch, and it never decreases. */
  epoch: QuorumEpoch
  /** This node's vote in `epoch`. Once it is set, it stays until the epoch changes. */
  votedFor: NodeId | null
  /** This node leads or has led `epoch`, perhaps before a restart. */
  led: boolean
  /** The leader of `epoch`, once this node knows it. An epoch never has another. */
  leaderOfEpoch: NodeId | null = null
  snapshot: Snapshot | null
  /**
   * The entries below this offset are committed. It is not stored: after a restart it begins at the end of the snapshot.
   * Invariant: log.startOffset <= highWatermark <= log.endOffset.
   */
  highWatermark: Offset
  /** All entries below this offset survive a loss of power here. Invariant: durableEndOffset <= log.endOffset. */
  durableEndOffset: Offset
  /** Election rounds lost since this node last heard a leader. */
  losses = 0
  /** A clean stop is under way, so this node never stands again. */
  leaving = false
  /** The latest epoch on disk. No message may name a later one, because a crash would take that epoch back. */
  #durableEpoch: QuorumEpoch
  #durableHistory: HistoryName | null
  #nextWriteId = 1
  /** Writes that are not durable yet, oldest first. They complete in this order. */
  readonly #outstanding: {
    readonly id: number
    readonly epoch: QuorumEpoch
    readonly history: HistoryName | null
    endOffset: Offset
  }[] = []
  #nextFetchId = 1
  /** The epoch and the leader that the listener was told last. */
  #announced: { readonly epoch: QuorumEpoch; readonly leaderId: NodeId | null }

  constructor(options: {
    readonly config: RaftConfig
    readonly durable: DurableState
    readonly random: Random
    readonly limits: Limits
  }) {
    const { config, durable, random, limits } = options
    this.config = config
    this.random = random
    this.limits = limits
    this.epoch = durable.vote.epoch
    this.votedFor = durable.vote.votedFor
    this.led = durable.vote.led
    this.snapshot = durable.snapshot
    const snapshotEnd = durable.snapshot?.id.endOffset ?? 0
    assert(durable.logStartOffset === snapshotEnd, 'the log starts where the snapshot ends')
    this.log = new LogView(
      durable.snapshot?.id ?? null,
      durable.entries,
      incarnationIn(durable.snapshot),
    )
    this.voters = new VoterHistory(
      durable.snapshot === null ? noVoters : decodeVoters(durable.snapshot.voters),
    )
    durable.entries.forEach((entry, at) => this.#noteVoters(snapshotEnd + at, entry))
    this.highWatermark = snapshotEnd
    this.durableEndOffset = this.log.endOffset
    this.#durableEpoch = this.epoch
    this.#announced = { epoch: this.epoch, leaderId: null }
    this.directoryId = durable.vote.directoryId ?? config.directoryId
    // A store of format 1 does not say what is committed. Its entries are taken to be, which keeps them.
    const isUnnamed = durable.snapshot !== null || this.log.proposedHistory === unnamedHistory
    this.history =
      durable.vote.history ?? (isUnnamed ? (config.recorded?.history ?? unnamedHistory) : null)
    this.#durableHistory = this.history
  }

  get nodeId(): NodeId {
    return this.config.nodeId
  }

  get isVoter(): boolean {
    return this.#isNamedIn(this.voters.current)
  }

  /** True if the node is not the voter that it was configured as. */
  get isRenewed(): boolean {
    return this.directoryId !== this.config.directoryId
  }

  /** A log that names no directory for this node means its first one, and not one that has forgotten since. */
  #isNamedIn(voters: readonly Voter[]): boolean {
    const named = voters.find(({ nodeId }) => nodeId === this.nodeId)?.directoryId
    return named === this.directoryId || (named === null && !this.isRenewed)
  }

  /** What is durable in the store; null while the store names no history. */
  get checkpoint(): QuorumCheckpoint | null {
    const history = this.#durableHistory
    if (history === null) return null
    const committedOffset = Math.min(this.committedOffset, this.durableEndOffset)
    return { history, epoch: this.#durableEpoch, committedOffset }
  }

  get committedOffset(): Offset {
    return Math.max(this.highWatermark, this.knownCommittedOffset)
  }

  /**
   * True for a voter, and for a voter that was removed as long as the removal is not committed: its log may be the
   * longest of all, and then no other node can be elected (Raft §4.2.2). Such a node does not count its own vote.
   */
  get mayStand(): boolean {
    if (this.isVoter) return true
    const isPending = this.voters.lastChangeOffset >= this.highWatermark
    return isPending && this.#isNamedIn(this.voters.formerSet.voters)
  }

  get peers(): readonly NodeId[] {
    return this.voters.current.map(voter => voter.nodeId).filter(id => id !== this.nodeId)
  }

  /** Voters that have lost their disks, and get their places back. */
  get lostPeers(): readonly NodeId[] {
    return this.voters.currentSet.lost.map(voter => voter.nodeId).filter(id => id !== this.nodeId)
  }

  get majority(): number {
    return majorityOf(this.voters.current.length)
  }

  get leaderId(): NodeId | null {
    switch (this.role.kind) {
      case 'leader':
        return this.nodeId
      case 'follower':
      case 'prospective':
        return this.role.leaderId
      case 'unattached':
      case 'candidate':
      case 'resigned':
        return null
    }
  }

  /** The leader that this node names to others: one that it has no reason to think gone. */
  get vouchedLeaderId(): NodeId | null {
    if (this.role.kind === 'prospective') return null
    const { leaderId } = this
    return leaderId !== null && this.unreachable.has(leaderId) ? null : leaderId
  }

  /** Sends a message as soon as its epoch is durable, which is usually at once. */
  send(to: NodeId, message: MessageBody): void {
    if (message.epoch <= this.#durableEpoch) this.out.send(to, this.#signed(to, message))
    else this.out.sendAfterWrite(to, this.#signed(to, message))
  }

  /** Sends a message after all writes so far, because it promises that a vote or entries are durable. */
  sendWhenDurable(to: NodeId, message: MessageBody): void {
    this.out.sendAfterWrite(to, this.#signed(to, message))
  }

  #signed(to: NodeId, message: MessageBody): Message {
    return { ...message, history: this.history ?? '', knowsReceiver: this.knows(to) }
  }

  /** True if the node has shown a directory as a voter of this history. */
  knows(nodeId: NodeId): boolean {
    const { voters, lost } = this.voters.currentSet
    const isIt = (voter: Voter): boolean => voter.nodeId === nodeId && voter.directoryId !== null
    return voters.some(isIt) || lost.some(isIt)
  }

  setHistory(history: HistoryName): void {
    this.history = history
    this.#persistVote()
  }

  /** The node becomes another voter, as if it had a new disk. No leader counts it until the log names it. */
  renewDirectoryId(): void {
    this.directoryId = randomUuid(this.random)
    // A checkpoint of the store as it is would let the next start forget the loss, if this write were lost.
    this.#durableHistory = null
    this.#persistVote()
  }

  setEpoch(epoch: QuorumEpoch): void {
    assert(epoch > this.epoch, 'an epoch never decreases')
    this.epoch = epoch
    this.votedFor = null
    this.led = false
    this.leaderOfEpoch = null
    this.#persistVote()
  }

  voteFor(nodeId: NodeId): void {
    assert(this.votedFor === null || this.votedFor === nodeId, 'one vote per epoch')
    if (this.votedFor === nodeId) return
    this.votedFor = nodeId
    this.#persistVote()
  }

  /** Notes that this node leads the epoch, so that it never leads it again after a restart. */
  markLed(): void {
    assert(this.votedFor === this.nodeId, 'a leader has voted for itself')
    assert(!this.led, 'a node never leads an epoch twice')
    this.led = true
    this.hasHeardLeader = true
    this.leaderOfEpoch = this.nodeId
    this.#persistVote()
  }

  /** A node that stops leading answers all waiting fetches, so that the followers learn it at once. */
  become(role: Role): void {
    const before = this.role
    this.role = role
    if (before.kind !== 'leader' || role.kind === 'leader') return
    for (const [nodeId, parked] of before.parked) this.send(nodeId, this.notLeader(parked.fetchId))
    if (before.announced) this.out.notice({ kind: 'resigned', epoch: before.epoch })
  }

  notLeader(fetchId: number): MessageBody {
    return {
      kind: 'fetchResponse',
      fetchId,
      epoch: this.epoch,
      leaderId: this.vouchedLeaderId,
      leaderAddress: this.addressOf(this.vouchedLeaderId),
      outcome: 'notLeader',
      highWatermark: this.highWatermark,
      logStartOffset: this.log.startOffset,
      baseOffset: this.log.endOffset,
      entries: [],
      hint: null,
    }
  }

  append(entry: Entry): void {
    const offset = this.log.endOffset
    this.log.append(entry)
    this.out.append(offset, entry)
    this.#noteVoters(offset, entry)
  }

  truncate(offset: Offset): void {
    assert(this.role.kind !== 'leader', 'a leader never truncates its log')
    assert(offset >= this.highWatermark, 'nothing below the high watermark is truncated')
    this.log.truncate(offset)
    this.voters.truncate(offset)
    this.out.truncate(offset)
    this.#limitDurable(offset)
  }

  /** Everything below `endOffset` must be committed and applied. */
  saveSnapshot(state: Uint8Array, endOffset: Offset): void {
    const id = { endOffset, epoch: this.log.epochBefore(endOffset) }
    const voters = encodeVoters(this.voters.asOf(endOffset), this.log.incarnationOf(id.epoch))
    this.snapshot = { id, voters, state }
    this.log.dropPrefix(this.snapshot.id)
    this.voters.dropPrefix(this.snapshot.id.endOffset)
    this.out.saveSnapshot(this.snapshot)
  }

  /** Takes a leader's snapshot in place of the whole log. */
  installSnapshot(snapshot: Snapshot): void {
    const { id } = snapshot
    assert(this.role.kind !== 'leader', 'a leader never replaces its log')
    assert(id.endOffset > this.highWatermark, 'a snapshot never takes back what was applied')
    const voters = decodeVoters(snapshot.voters)
    // Only a leader of format 1 gives a snapshot to a node without a history.
    if (this.history === null) this.setHistory(unnamedHistory)
    this.snapshot = snapshot
    this.log.restartAfter(id, incarnationIn(snapshot))
    this.voters.restart(voters)
    this.out.truncate(id.endOffset)
    this.out.saveSnapshot(snapshot)
    this.#limitDurable(0)
    this.highWatermark = id.endOffset
    this.out.notice({ kind: 'snapshotLoaded', snapshot })
  }

  setHighWatermark(offset: Offset): void {
    assert(offset >= this.highWatermark, 'the high watermark never goes back')
    assert(offset <= this.log.endOffset, 'the high watermark lies in the log')
    if (offset === this.highWatermark) return
    const entries: CommittedEntry[] = []
    this.log.slice(this.highWatermark, offset).forEach(({ kind, epoch, payload }, at) => {
      if (kind === 'data') entries.push({ offset: this.highWatermark + at, epoch, payload })
    })
    this.highWatermark = offset
    const { proposedHistory } = this.log
    if (this.history === null && proposedHistory !== null) this.setHistory(proposedHistory)
    this.out.notice({ kind: 'committed', entries, endOffset: offset })
  }

  nextFetchId(): number {
    return this.#nextFetchId++
  }

  /** Draws the pause after a lost round, which grows with each loss. */
  backoffMs(): number {
    const once = this.random.between(lostRoundBackoffMs.min, lostRoundBackoffMs.max)
    return backoffMs(once, this.losses, this.config.electionBackoffMaxMs)
  }

  /** How long a round lasts, and how long an unattached voter waits. Random, so that voters do not stand together. */
  electionTimeoutMs(): number {
    const { electionTimeoutMs } = this.config
    return electionTimeoutMs + this.random.between(0, electionTimeoutMs)
  }

  /** Notes that this write and all earlier ones are durable. An id that was reported before changes nothing. */
  notePersisted(writeId: number): void {
    while (this.#outstanding[0] !== undefined && this.#outstanding[0].id <= writeId) {
      const { epoch, history, endOffset } = this.#outstanding[0]
      this.#durableHistory = history
      this.#durableEpoch = Math.max(this.#durableEpoch, epoch)
      this.durableEndOffset = endOffset
      this.#outstanding.shift()
    }
  }

  /** True if `epoch` is on disk. A candidate's vote for itself is in the same write. */
  get epochIsDurable(): boolean {
    return this.#durableEpoch >= this.epoch
  }

  takeEffects(): Effects {
    const { epoch, leaderId } = this
    if (this.#announced.epoch !== epoch || this.#announced.leaderId !== leaderId) {
      this.#announced = { epoch, leaderId }
      this.out.notice({ kind: 'leaderChanged', epoch, leaderId })
    }
    const effects = this.out.take(this.#nextWriteId)
    if (effects.write !== null) {
      const { history, log } = this
      this.#outstanding.push({ id: this.#nextWriteId++, epoch, history, endOffset: log.endOffset })
    }
    return effects
  }

  addressOf(nodeId: NodeId | null): HostPort | null {
    const voter = this.voters.current.find(each => each.nodeId === nodeId)
    return voter === undefined ? null : { host: voter.host, port: voter.port }
  }

  #persistVote(): void {
    const { epoch, votedFor, led, history, directoryId } = this
    this.out.persistVote({
      epoch,
      votedFor,
      led,
      ...(history !== null && { history }),
      ...(this.isRenewed && { directoryId }),
    })
  }

  #noteVoters(offset: Offset, entry: Entry): void {
    if (entry.kind === 'voters') this.voters.append(offset, decodeVoters(entry.payload))
  }

  /** A write that completes later must not count the entries that were cut off in between as durable. */
  #limitDurable(offset: Offset): void {
    this.durableEndOffset = Math.min(this.durableEndOffset, offset)
    for (const write of this.#outstanding) write.endOffset = Math.min(write.endOffset, offset)
  }
}
