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
  VoterChangeError,
} from '@trimaran/common'
import { isTask } from '@trimaran/common'
import { ApplyJob } from './apply-job.ts'
import { trailingControlChanges, LeaderObserver } from './change-reasons.ts'
import type { Effects, Envelope, Input, Notice } from './effects.ts'
import type { HistoryName } from './history-id.ts'
import { isBootstrapping } from './history.ts'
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
import type { Withdrawal } from './quorum.ts'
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
  /** The simulator lowers the limits so that its runs reach them. */
  readonly limits?: Limits
}

export interface Proposal {
  readonly epoch: QuorumEpoch
  readonly baseOffset: Offset
  /**
   * The proposal is committed once the high watermark has reached this offset while this node still
   * leads `epoch`.
   */
  readonly endOffset: Offset
}

export interface RaftStatus {
  /**
   * The ID of the quorum history, which is one bootstrap of the quorum and everything committed
   * since. Null until the node knows that the quorum's bootstrap is committed.
   */
  readonly history: HistoryName | null
  /** The node is a voter of a quorum that has not been bootstrapped yet. */
  readonly isBootstrapping: boolean
  /**
   * The node's identity as a voter. It changes if the store has lost a vote or acknowledged
   * entries.
   */
  readonly directoryId: Uuid
  readonly isVoter: boolean
  /** Since startup, the node has been the leader or received a response from one. */
  readonly hasContactedLeader: boolean
  /** At some point since startup, the listener had applied all committed entries. */
  readonly hasCaughtUp: boolean
  /** Why the node has stopped participating in the quorum until its next restart, or null. */
  readonly withdrawalReason: Withdrawal | null
  /** Peers that belong to a different quorum history, with that history's ID. */
  readonly foreignPeers: ReadonlyMap<NodeId, HistoryName>
  readonly epoch: QuorumEpoch
  readonly leaderId: NodeId | null
  readonly role: Role['kind']
  readonly highWatermark: Offset
  readonly logEndOffset: Offset
  readonly logStartOffset: Offset
  readonly snapshot: SnapshotId | null
  readonly voters: readonly Voter[]
  /** Voters removed after losing their disk. They are added back once they have caught up. */
  readonly lostVoters: readonly Voter[]
  /** All replicas, including the leader itself. Empty on other nodes. Times are monotonic. */
  readonly replicas: readonly ReplicaStatus[]
}

export interface ReplicaStatus {
  readonly nodeId: NodeId
  readonly directoryId: Uuid | null
  readonly isVoter: boolean
  readonly endOffset: Offset
  /**
   * False until the replica has fetched from this leader. Until then its end offset and times are
   * placeholders.
   */
  readonly hasFetched: boolean
  readonly lastFetchMs: number
  readonly lastCaughtUpMs: number
  /** See `RaftConfig`. 0 until the replica has reported it. */
  readonly formatVersion: number
}

type Committed = Extract<Notice, { kind: 'committed' }>

/**
 * Connects the pure Raft core to I/O: it turns effects into port calls, and their completions into
 * inputs.
 *
 * The ports and the listener may call back into the driver. Each step completes before its effects
 * are performed, and notices are queued, so the listener receives each notice once and in order.
 */
export class RaftDriver {
  readonly #raft: Raft
  readonly #options: RaftDriverOptions
  readonly #observer = new LeaderObserver()
  readonly #notices: Notice[] = []
  readonly #applyJob: ApplyJob
  #notifying = false
  #hasCaughtUp = false
  /**
   * Cancels the delivery of notices deferred to the next event loop iteration. Null if none is
   * scheduled.
   */
  #cancelDeferredNotify: (() => void) | null = null
  /**
   * How many more bytes of committed entries the listener may receive before the driver yields to
   * the event loop.
   */
  #bytesLeft: number
  /** Writes that are not durable yet, oldest first, each with the messages to send once it is. */
  readonly #writes: { readonly id: number; readonly send: Envelope[] }[] = []
  /** The core's deadline for which the driver's only timer is set. */
  #armedMs = Infinity
  #disarm: () => void = () => {}
  #stopped = false
  /** Callbacks that resolve the `resign` calls that are waiting for the next leader. */
  #resigning: (() => void)[] = []
  #lastRoleKey = ''
  #lastVoters: readonly Voter[] | null = null
  #lastCheckpoint: QuorumCheckpoint | null = null
  #lastHistoryStatusKey: string
  #lastDirectoryId: Uuid

  constructor(options: RaftDriverOptions) {
    this.#options = options
    this.#raft = new Raft(options)
    this.#applyJob = new ApplyJob(options.clock, () => this.#notify())
    this.#bytesLeft = this.#bytesPerIteration
    this.#lastHistoryStatusKey = this.#historyStatusKey
    this.#lastDirectoryId = this.#raft.state.directoryId
  }

  get #bytesPerIteration(): number {
    return (this.#options.limits ?? defaultLimits).committedBytesPerIteration
  }

  start(): void {
    this.#step({ kind: 'start' })
  }

  receive(from: NodeId, message: Message): void {
    this.#step({ kind: 'message', from, message })
  }

  peerDisconnected(nodeId: NodeId): void {
    this.#step({ kind: 'peerDisconnected', nodeId })
  }

  peerUnresponsive(nodeId: NodeId): void {
    this.#step({ kind: 'peerUnresponsive', nodeId })
  }

  peerReachable(nodeId: NodeId): void {
    this.#step({ kind: 'peerReachable', nodeId })
  }

  /** The peer rejected the connection because it has a different cluster id. */
  peerOfOtherCluster(nodeId: NodeId): void {
    this.#step({ kind: 'peerOfOtherCluster', nodeId })
  }

  /**
   * A DNS lookup of the peer's or this node's host name is in progress. Call this repeatedly until
   * it finishes.
   */
  dnsLookupPending(nodeId: NodeId): void {
    this.#step({ kind: 'dnsLookupPending', nodeId })
  }

  /** Reports progress of a large message: a part was received from the peer or delivered to it. */
  messageProgressed(nodeId: NodeId, direction: 'incoming' | 'outgoing'): void {
    this.#step({ kind: direction === 'incoming' ? 'partReceived' : 'partDelivered', nodeId })
  }

  /** Returns null if this node is not the leader, or if no entry of its epoch is committed yet. */
  propose(payloads: readonly Uint8Array[]): Proposal | null {
    if (this.#stopped) return null
    const { epoch, log } = this.#raft.state
    const baseOffset = log.endOffset
    if (!this.#raft.isActiveLeader) return null
    this.#step({ kind: 'propose', payloads })
    return { epoch, baseOffset, endOffset: baseOffset + payloads.length }
  }

  /**
   * Adds or removes one voter. The change is committed like any proposal. A rejected change has no
   * effect.
   */
  changeVoters(change: VoterChange): Proposal | VoterChangeError {
    if (this.#stopped) return 'notLeading'
    const rejection = this.#raft.validateVoterChange(change, this.#options.clock.monotonicMs())
    if (rejection !== null) return rejection
    const { epoch, log } = this.#raft.state
    const baseOffset = log.endOffset
    this.#step({ kind: 'changeVoters', change })
    // The step validates the change again at a slightly later time, and may have rejected it.
    if (log.endOffset === baseOffset) return 'lagging'
    return { epoch, baseOffset, endOffset: baseOffset + 1 }
  }

  forgetObserver(nodeId: NodeId): void {
    this.#step({ kind: 'forgetObserver', nodeId })
  }

  /** True if the node was a voter before the latest voter change. */
  wasVoter(nodeId: NodeId): boolean {
    return this.#raft.state.voters.previousSet.voters.some(voter => voter.nodeId === nodeId)
  }

  /**
   * `state` is the listener's state after applying all entries below `endOffset`. It is ignored if
   * the current snapshot is newer.
   */
  saveSnapshot(state: Uint8Array, endOffset: Offset): void {
    this.#step({ kind: 'saveSnapshot', state, endOffset })
  }

  /**
   * The listener calls this from `snapshotLoaded` if it continues loading after it returns. Until
   * `endSnapshotLoad`, notices are queued. The node still votes and replicates, but starts no
   * election and downloads no other snapshot.
   */
  beginSnapshotLoad(): void {
    this.#step({ kind: 'beginSnapshotLoad' })
  }

  endSnapshotLoad(): void {
    this.#step({ kind: 'endSnapshotLoad' })
  }

  get isLoadingSnapshot(): boolean {
    return this.#raft.state.snapshotLoad !== null
  }

  /**
   * Transfers leadership before shutdown. Resolves when another node is the leader, or after the
   * election timeout.
   */
  resign(): Promise<void> {
    const { clock, config } = this.#options
    const mustTransferLeadership =
      this.#raft.state.role.kind === 'leader' && this.#raft.state.peers.length > 0
    this.#step({ kind: 'resign' })
    if (!mustTransferLeadership || this.#stopped) return Promise.resolve()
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
    this.#applyJob.stop()
    this.#cancelDeferredNotify?.()
    this.#resolveResignations()
  }

  get status(): RaftStatus {
    const q = this.#raft.state
    return {
      history: q.history,
      isBootstrapping: isBootstrapping(q),
      directoryId: q.directoryId,
      isVoter: q.isVoter,
      hasContactedLeader: q.hasContactedLeader,
      hasCaughtUp: this.#hasCaughtUp,
      withdrawalReason: q.withdrawal,
      foreignPeers: q.foreignPeers,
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

  /**
   * This and `isWithdrawn` duplicate fields of `status`, but are cheap enough to read on every
   * request.
   */
  get history(): HistoryName | null {
    return this.#raft.state.history
  }

  get isWithdrawn(): boolean {
    return this.#raft.state.withdrawal !== null
  }

  /**
   * The store's durable position, to be recorded outside the store. Null until the store has a
   * history.
   */
  get checkpoint(): QuorumCheckpoint | null {
    return this.#raft.state.checkpoint
  }

  /** The changes made by the control entries after the last proposal in the log. */
  trailingControlChanges(): readonly QuorumChange[] {
    return trailingControlChanges(this.#raft.state, this.#observer.election)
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

  #step(input: Input): void {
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
    // Notify after the store's write, because the listener writes its own file, which may fail.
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
    this.#step({ kind: 'persisted', writeId })
  }

  #notify(): void {
    if (this.#notifying || this.#cancelDeferredNotify !== null || this.isLoadingSnapshot) return
    this.#notifying = true
    try {
      while (this.#isListenerReady()) {
        const next = this.#notices.shift()
        if (next === undefined) {
          this.#hasCaughtUp = this.#raft.state.hasCaughtUp
          return
        }
        this.#deliver(next.kind === 'committed' ? this.#takeWithinBudget(next) : next)
        if (this.isLoadingSnapshot) return
        if (this.#bytesLeft > 0) continue
        this.#deferNotify()
        return
      }
    } finally {
      this.#notifying = false
    }
  }

  /** Only entries wait for time slices, because a former leader must stop acting at once. */
  #isListenerReady(): boolean {
    const job = this.#applyJob
    if (!job.isIdle && this.#notices.some(({ kind }) => kind !== 'committed')) job.finish()
    return job.isIdle && !this.#stopped
  }

  /**
   * Splits a large set of committed entries across event loop iterations, so that applying them
   * does not delay votes and heartbeats.
   */
  #takeWithinBudget(notice: Committed): Committed {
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

  #deferNotify(): void {
    const { clock } = this.#options
    this.#cancelDeferredNotify = clock.wakeAt(clock.monotonicMs(), () => {
      this.#cancelDeferredNotify = null
      this.#bytesLeft = this.#bytesPerIteration
      this.#notify()
    })
  }

  #deliver(notice: Notice): void {
    const { listener } = this.#options
    switch (notice.kind) {
      case 'committed': {
        const steps = listener.committed(notice.entries, notice.endOffset)
        if (isTask(steps)) this.#applyJob.start(steps, notice.entries)
        break
      }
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
        if (notice.leaderId !== null) this.#resolveResignations()
        break
    }
  }

  #resolveResignations(): void {
    for (const resolve of this.#resigning.splice(0)) resolve()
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
            this.#step({ kind: 'deadline' })
          })
  }

  #reportCauses(
    input: Input,
    before: { readonly role: Role; readonly endOffset: Offset },
    { write }: Effects,
  ): void {
    const { listener } = this.#options
    const resignation = this.#observer.observeStep(this.#raft.state, input, before.role)
    if (resignation !== null) listener.resigning?.(resignation)
    const { truncateTo: to = Infinity, snapshot } = write?.content ?? {}
    if (to < before.endOffset && snapshot === undefined && input.kind === 'message')
      listener.truncated?.({
        leader: this.#raft.state.leaderId ?? input.from,
        from: before.endOffset,
        to,
      })
  }

  #reportChanges(): void {
    const { epoch, leaderId, role, nodeId, voters } = this.#raft.state
    if (voters.current !== this.#lastVoters) {
      // A voter that loses its disk is logged twice: when it is removed, and when it is added back
      // with its new directory ID.
      const before = this.#lastVoters
      this.#lastVoters = voters.current
      this.#options.listener.votersChanged?.(voters.current)
      if (before !== null && before.length > 0) {
        const now = voters.current.map(each => `${each.nodeId}:${each.directoryId ?? 'unknown'}`)
        this.#options.logEvent?.('info', 'quorum voters changed', { nodeId, epoch, voters: now })
      }
    }
    const roleKey = `${role.kind} ${epoch} ${leaderId}`
    if (roleKey === this.#lastRoleKey) return
    this.#lastRoleKey = roleKey
    const fields = { nodeId, role: role.kind, epoch, leaderId }
    this.#options.logEvent?.('info', 'quorum role changed', fields)
  }

  get #historyStatusKey(): string {
    const { withdrawal, foreignPeers, directoryId } = this.#raft.state
    return `${withdrawal?.cause} ${foreignPeers.size} ${directoryId}`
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
      const reason = 'the log has lost entries or a vote, or predates a quorum recovery'
      this.#options.logEvent?.(
        'warn',
        'metadata log has a new directory ID, as if its disk had been replaced',
        { directoryId, reason },
      )
    }
    const statusKey = this.#historyStatusKey
    if (statusKey === this.#lastHistoryStatusKey) return
    this.#lastHistoryStatusKey = statusKey
    listener.historyStatusChanged?.()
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
