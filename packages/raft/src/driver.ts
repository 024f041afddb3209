import type {
  Clock,
  LogEvent,
  NodeId,
  Offset,
  QuorumChange,
  QuorumEpoch,
  Random,
  Uuid,
  Voter,
  VoterChange,
  VoterRefusal,
} from '@trimaran/common'
import { changesAtEnd, LeaderWatch } from './causes.ts'
import type { Effects, Envelope, Input, Notice } from './effects.ts'
import type { HistoryName } from './history-name.ts'
import { isFounding } from './history.ts'
import { defaultLimits, entryOverheadBytes, type Limits } from './limits.ts'
import { describe as describeMajority } from './majority.ts'
import type { Message, SnapshotId } from './messages.ts'
import type {
  DurableState,
  QuorumCheckpoint,
  QuorumStore,
  RaftConfig,
  RaftListener,
  RaftNetwork,
} from './ports.ts'
import type { StandingAside } from './quorum.ts'
import { Raft } from './raft.ts'
import type { Role } from './roles.ts'

export interface RaftDriverOptions {
  readonly config: RaftConfig
  readonly durable: DurableState
  readonly clock: Clock
  readonly random: Random
  readonly network: RaftNetwork
  readonly store: QuorumStore
  readonly listener: RaftListener
  readonly logEvent?: LogEvent
  /** Simulations lower the limits, so that their runs reach them. */
  readonly limits?: Limits
}

export interface Proposal {
  readonly epoch: QuorumEpoch
  readonly baseOffset: Offset
  /** The proposal is committed once the high watermark has reached this offset while this node still leads `epoch`. */
  readonly endOffset: Offset
}

export interface RaftStatus {
  /** Null until the node knows that a founding is committed. */
  readonly history: HistoryName | null
  /** The node is a voter of a quorum that has yet to be founded. */
  readonly isFounding: boolean
  /** The node's identity as a voter. It changes when the store has lost what it had promised. */
  readonly directoryId: Uuid
  readonly isVoter: boolean
  /** The node has led, or a leader has answered it, since its start. */
  readonly hasHeardLeader: boolean
  /** At some time since its start, the listener has had all entries that were committed then. */
  readonly hasCaughtUp: boolean
  /** Null unless the node takes no part in any quorum. */
  readonly asideBecause: StandingAside | null
  /** Peers of another history, with its name. */
  readonly strangers: ReadonlyMap<NodeId, HistoryName>
  readonly epoch: QuorumEpoch
  readonly leaderId: NodeId | null
  readonly role: Role['kind']
  readonly highWatermark: Offset
  readonly logEndOffset: Offset
  readonly logStartOffset: Offset
  readonly snapshot: SnapshotId | null
  readonly voters: readonly Voter[]
  /** Former voters that get their place back when they have caught up. */
  readonly lostVoters: readonly Voter[]
  /** The leader lists all replicas, itself included, and other nodes list none. Times are monotonic. */
  readonly replicas: readonly ReplicaStatus[]
}

export interface ReplicaStatus {
  readonly nodeId: NodeId
  readonly directoryId: Uuid | null
  readonly isVoter: boolean
  readonly endOffset: Offset
  /** False until the replica has fetched from this leader; its end offset and its times are guesses until then. */
  readonly hasFetched: boolean
  readonly lastFetchMs: number
  readonly lastCaughtUpMs: number
  /** See `RaftConfig`; 0 until the replica has said it. */
  readonly formatVersion: number
}

type Committed = Extract<Notice, { kind: 'committed' }>

/**
 * The only impure part of the quorum: it turns effects into calls of the ports, and their completions into inputs.
 *
 * The ports and the listener may call the driver back while it calls them. A step is over before any of its effects is
 * performed, and notices wait in a queue, so the listener gets each notice once and in order.
 */
export class RaftDriver {
  readonly #raft: Raft
  readonly #options: RaftDriverOptions
  readonly #watch = new LeaderWatch()
  readonly #notices: Notice[] = []
  #notifying = false
  #hasCaughtUp = false
  /**
   * Cancels the delivery of the remaining notices, which waits for the next turn of the event loop; null if none wait.
   */
  #cancelNextTurn: (() => void) | null = null
  /** The bytes of committed entries that the listener may still get before the driver yields to the event loop. */
  #bytesLeft: number
  /** Writes that are not durable yet, oldest first, each with the messages that may leave when it is. */
  readonly #writes: { readonly id: number; readonly send: Envelope[] }[] = []
  /** The core's deadline for which the driver's only timer is set. */
  #armedMs = Infinity
  #disarm: () => void = () => {}
  #stopped = false
  /** Each of these resolves a call of `resign` that waits for the next leader. */
  #resigning: (() => void)[] = []
  #lastRole = ''
  #lastVoters: readonly Voter[] | null = null
  #lastCheckpoint: QuorumCheckpoint | null = null
  #lastTrouble: string
  #lastDirectoryId: Uuid

  constructor(options: RaftDriverOptions) {
    this.#options = options
    this.#raft = new Raft(options)
    this.#bytesLeft = this.#bytesPerTurn
    this.#lastTrouble = this.#trouble
    this.#lastDirectoryId = this.#raft.state.directoryId
  }

  get #bytesPerTurn(): number {
    return (this.#options.limits ?? defaultLimits).committedBytesPerTurn
  }

  start(): void {
    this.#feed({ kind: 'start' })
  }

  receive(from: NodeId, message: Message): void {
    this.#feed({ kind: 'message', from, message })
  }

  peerGone(nodeId: NodeId): void {
    this.#feed({ kind: 'peerGone', nodeId })
  }

  peerSilent(nodeId: NodeId): void {
    this.#feed({ kind: 'peerSilent', nodeId })
  }

  peerReachable(nodeId: NodeId): void {
    this.#feed({ kind: 'peerReachable', nodeId })
  }

  /** The peer has refused the link, because it has another cluster id. */
  peerOfOtherCluster(nodeId: NodeId): void {
    this.#feed({ kind: 'peerOfOtherCluster', nodeId })
  }

  /** The name of the peer, or that of this node, is being looked up. Call it again for as long as that lasts. */
  lookingUp(nodeId: NodeId): void {
    this.#feed({ kind: 'lookingUp', nodeId })
  }

  /** A part of a large message has come from the peer, or has reached it. */
  messageMoved(nodeId: NodeId, direction: 'incoming' | 'outgoing'): void {
    this.#feed({ kind: direction === 'incoming' ? 'partReceived' : 'partDelivered', nodeId })
  }

  /** Returns null if this node does not lead, or if no entry of its epoch is committed yet. */
  propose(payloads: readonly Uint8Array[]): Proposal | null {
    if (this.#stopped) return null
    const { epoch, log } = this.#raft.state
    const baseOffset = log.endOffset
    if (!this.#raft.leads) return null
    this.#feed({ kind: 'propose', payloads })
    return { epoch, baseOffset, endOffset: baseOffset + payloads.length }
  }

  /** Adds or removes one voter. The change is committed like any proposal; after a refusal nothing has changed. */
  changeVoters(change: VoterChange): Proposal | VoterRefusal {
    if (this.#stopped) return 'notLeading'
    const refusal = this.#raft.refusalOf(change, this.#options.clock.monotonicMs())
    if (refusal !== null) return refusal
    const { epoch, log } = this.#raft.state
    const baseOffset = log.endOffset
    this.#feed({ kind: 'changeVoters', change })
    // The step checks the change again, a moment later, and may have refused it.
    if (log.endOffset === baseOffset) return 'lagging'
    return { epoch, baseOffset, endOffset: baseOffset + 1 }
  }

  /**
   * `state` is the listener's state after everything below `endOffset`. It is ignored if the present snapshot is newer.
   */
  saveSnapshot(state: Uint8Array, endOffset: Offset): void {
    this.#feed({ kind: 'saveSnapshot', state, endOffset })
  }

  /** Hands leadership over before a stop. Resolves when another node leads, or after the election timeout. */
  resign(): Promise<void> {
    const { clock, config } = this.#options
    const hadToHandOver =
      this.#raft.state.role.kind === 'leader' && this.#raft.state.peers.length > 0
    this.#feed({ kind: 'resign' })
    if (!hadToHandOver || this.#stopped) return Promise.resolve()
    return new Promise(resolve => {
      const cancel = clock.wakeAt(clock.monotonicMs() + config.electionTimeoutMs, resolve)
      this.#resigning.push(() => {
        cancel()
        resolve()
      })
    })
  }

  /** Stops as `kill -9` would: the driver calls neither a port nor the listener afterwards. */
  stop(): void {
    this.#stopped = true
    this.#disarm()
    this.#cancelNextTurn?.()
    this.#settleResigning()
  }

  get status(): RaftStatus {
    const q = this.#raft.state
    return {
      history: q.history,
      isFounding: isFounding(q),
      directoryId: q.directoryId,
      isVoter: q.isVoter,
      hasHeardLeader: q.hasHeardLeader,
      hasCaughtUp: this.#hasCaughtUp,
      asideBecause: q.aside,
      strangers: q.strangers,
      epoch: q.epoch,
      leaderId: q.leaderId,
      role: q.role.kind,
      highWatermark: q.highWatermark,
      logEndOffset: q.log.endOffset,
      logStartOffset: q.log.startOffset,
      snapshot: q.snapshot?.id ?? null,
      voters: q.voters.current,
      lostVoters: q.voters.currentSet.lost,
      replicas: this.#replicas(),
    }
  }

  /** This and `standsAside` are parts of `status` that cost nothing, for every request. */
  get history(): HistoryName | null {
    return this.#raft.state.history
  }

  get standsAside(): boolean {
    return this.#raft.state.aside !== null
  }

  /** What is durable in the store, to be recorded beside it; null while the store names no history. */
  get checkpoint(): QuorumCheckpoint | null {
    return this.#raft.state.checkpoint
  }

  /** What the quorum's own entries behind the last proposal in the log have changed. */
  changesAtEnd(): readonly QuorumChange[] {
    return changesAtEnd(this.#raft.state, this.#watch.election)
  }

  /** Tests and tools may read the core, but must not change its state. */
  get core(): Raft {
    return this.#raft
  }

  describe(): string {
    const voters = this.#replicas().filter(replica => replica.isVoter)
    const line = this.#raft.describe()
    return voters.length === 0 ? line : `${line}\n${describeMajority(voters)}`
  }

  #feed(input: Input): void {
    if (this.#stopped) return
    const { clock, network, store } = this.#options
    const { role, log } = this.#raft.state
    const { endOffset } = log
    const effects = this.#raft.step(input, clock.monotonicMs())
    this.#reportCauses(input, { role, endOffset }, effects)
    this.#reportChanges()
    this.#notices.push(...effects.notices)
    for (const { to, message } of effects.send) network.send(to, message)
    const { write, sendAfterWrite } = effects
    if (write !== null) {
      this.#writes.push({ id: write.id, send: [...sendAfterWrite] })
      store.write(write.content, () => this.#persisted(write.id))
    } else if (this.#writes.length > 0) this.#writes.at(-1)?.send.push(...sendAfterWrite)
    else for (const { to, message } of sendAfterWrite) network.send(to, message)
    // The listener writes a file of its own, which may fail. By then the store has the step's write.
    this.#reportHistory()
    this.#notify()
    this.#arm()
  }

  #persisted(writeId: number): void {
    if (this.#stopped) return
    while (this.#writes[0] !== undefined && this.#writes[0].id <= writeId) {
      const { send } = this.#writes.shift() as { send: Envelope[] }
      for (const { to, message } of send) this.#options.network.send(to, message)
    }
    this.#feed({ kind: 'persisted', writeId })
  }

  #notify(): void {
    if (this.#notifying || this.#cancelNextTurn !== null) return
    this.#notifying = true
    try {
      for (let next = this.#notices.shift(); next !== undefined; next = this.#notices.shift()) {
        if (this.#stopped) return
        this.#deliver(next.kind === 'committed' ? this.#partForThisTurn(next) : next)
        if (this.#bytesLeft > 0) continue
        this.#notifyInNextTurn()
        return
      }
      this.#hasCaughtUp = this.#raft.state.hasCaughtUp
    } finally {
      this.#notifying = false
    }
  }

  /**
   * Many entries may be committed at once. The listener gets them in parts, so that votes and heartbeats come in
   * between.
   */
  #partForThisTurn(notice: Committed): Committed {
    const { entries, endOffset } = notice
    let count = 0
    while (count < entries.length && this.#bytesLeft > 0) {
      this.#bytesLeft -= entryOverheadBytes + (entries[count++]?.payload.length ?? 0)
    }
    const next = entries[count]
    if (next === undefined) return notice
    this.#notices.unshift({ kind: 'committed', entries: entries.slice(count), endOffset })
    return { kind: 'committed', entries: entries.slice(0, count), endOffset: next.offset }
  }

  #notifyInNextTurn(): void {
    const { clock } = this.#options
    this.#cancelNextTurn = clock.wakeAt(clock.monotonicMs(), () => {
      this.#cancelNextTurn = null
      this.#bytesLeft = this.#bytesPerTurn
      this.#notify()
    })
  }

  #deliver(notice: Notice): void {
    const { listener } = this.#options
    switch (notice.kind) {
      case 'committed':
        listener.committed(notice.entries, notice.endOffset)
        break
      case 'snapshotLoaded':
        listener.snapshotLoaded(notice.snapshot)
        break
      case 'leading':
        listener.leading(notice.epoch)
        break
      case 'resigned':
        listener.resigned(notice.epoch)
        break
      case 'leaderChanged':
        listener.leaderChanged(notice.epoch, notice.leaderId)
        if (notice.leaderId !== null) this.#settleResigning()
        break
    }
  }

  #settleResigning(): void {
    for (const settle of this.#resigning.splice(0)) settle()
  }

  #arm(): void {
    const { deadlineMs } = this.#raft
    if (this.#stopped || deadlineMs === this.#armedMs) return
    this.#disarm()
    this.#armedMs = deadlineMs
    this.#disarm =
      deadlineMs === Infinity
        ? () => {}
        : this.#options.clock.wakeAt(deadlineMs, () => {
            this.#armedMs = Infinity
            this.#feed({ kind: 'deadline' })
          })
  }

  #reportCauses(
    input: Input,
    before: { readonly role: Role; readonly endOffset: Offset },
    { write }: Effects,
  ): void {
    const { listener } = this.#options
    const resignation = this.#watch.stepped(this.#raft.state, input, before.role)
    if (resignation !== null) listener.resigning?.(resignation)
    const { truncateTo: to = Infinity, snapshot } = write?.content ?? {}
    if (to < before.endOffset && snapshot === undefined && input.kind === 'message')
      listener.truncated?.({ leader: input.from, from: before.endOffset, to })
  }

  #reportChanges(): void {
    const { epoch, leaderId, role, nodeId, voters } = this.#raft.state
    if (voters.current !== this.#lastVoters) {
      // A voter that loses its disk is logged twice: it leaves, and comes back with another directory.
      const before = this.#lastVoters
      this.#lastVoters = voters.current
      this.#options.listener.votersChanged?.(voters.current)
      if (before !== null && before.length > 0) {
        const now = voters.current.map(each => `${each.nodeId}:${each.directoryId ?? 'unknown'}`)
        this.#options.logEvent?.('info', 'quorum voters changed', { nodeId, epoch, voters: now })
      }
    }
    const seen = `${role.kind} ${epoch} ${leaderId}`
    if (seen === this.#lastRole) return
    this.#lastRole = seen
    const fields = { nodeId, role: role.kind, epoch, leaderId }
    this.#options.logEvent?.('info', 'quorum role changed', fields)
  }

  get #trouble(): string {
    const { aside, strangers, directoryId } = this.#raft.state
    return `${aside?.cause} ${strangers.size} ${directoryId}`
  }

  #reportHistory(): void {
    const { listener } = this.#options
    const [before, now] = [this.#lastCheckpoint, this.checkpoint]
    this.#lastCheckpoint = now
    const isSame =
      now?.history === before?.history &&
      now?.epoch === before?.epoch &&
      now?.committedOffset === before?.committedOffset
    if (!isSame) listener.checkpointChanged?.()
    const { directoryId } = this.#raft.state
    if (directoryId !== this.#lastDirectoryId) {
      this.#lastDirectoryId = directoryId
      const reason = 'it has lost entries or a vote, or is of a quorum that was recovered since'
      this.#options.logEvent?.('warn', 'metadata log counts as a new disk', { directoryId, reason })
    }
    const trouble = this.#trouble
    if (trouble === this.#lastTrouble) return
    this.#lastTrouble = trouble
    listener.troubleChanged?.()
  }

  #replicas(): readonly ReplicaStatus[] {
    const q = this.#raft.state
    if (q.role.kind !== 'leader') return []
    const nowMs = this.#options.clock.monotonicMs()
    const self: ReplicaStatus = {
      nodeId: q.nodeId,
      directoryId: q.directoryId,
      isVoter: q.isVoter,
      endOffset: q.log.endOffset,
      hasFetched: true,
      lastFetchMs: nowMs,
      lastCaughtUpMs: nowMs,
      formatVersion: q.config.formatVersion,
    }
    const others = [...q.role.replicas.values()].map(replica => ({
      nodeId: replica.nodeId,
      directoryId: replica.directoryId,
      isVoter: q.voters.has(replica.nodeId, replica.directoryId),
      endOffset: replica.endOffset,
      hasFetched: replica.hasFetched,
      lastFetchMs: replica.lastFetchMs,
      lastCaughtUpMs: replica.lastCaughtUpMs,
      formatVersion: replica.formatVersion,
    }))
    return [self, ...others]
  }
}
