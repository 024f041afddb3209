import type { NodeId, Random, VoterChange, VoterChangeError } from '@trimaran/common'
import type { Effects, Envelope, Input, Notice } from '../src/effects.ts'
import { defaultLimits, type Limits } from '../src/limits.ts'
import type { Message } from '../src/messages.ts'
import type { QuorumCheckpoint, QuorumWrite } from '../src/ports.ts'
import { Raft } from '../src/raft.ts'
import { DurableLog } from '../src/testing/simulated-store.ts'

const electionTimeoutMs = 1000
export const fetchTimeoutMs = 2000

interface LabNode {
  raft: Raft
  up: boolean
  disk: DurableLog
  pending: { id: number; content: QuorumWrite; send: readonly Envelope[] }[]
  readonly notices: Notice[]
}

export interface Parcel {
  readonly from: NodeId
  readonly to: NodeId
  readonly message: Message
}

/**
 * Runs several Raft cores, with the test controlling time, disks and every message. Random numbers
 * depend only on the node, so that lower ids time out first.
 */
export class Lab {
  readonly nodes = new Map<NodeId, LabNode>()
  nowMs = 0
  /** In-flight messages, in send order. */
  mail: Parcel[] = []
  /** Every message that was delivered and every notice to a listener, one per line. */
  readonly trace: string[] = []
  /** The network delivers the messages that pass this filter, and drops the rest. */
  passes: (parcel: Parcel) => boolean = () => true
  /** The checkpoint that each node finds at startup. */
  readonly recorded = new Map<NodeId, QuorumCheckpoint>()
  #starts = 0
  readonly #voters: readonly NodeId[]
  readonly #configured: ReadonlyMap<NodeId, readonly NodeId[]>
  readonly #knowsDirectories: boolean
  readonly #directories = new Map<NodeId, string>()
  readonly #limits: Limits
  readonly #suspicionTimeoutMs: number

  constructor(options: {
    readonly voters: readonly NodeId[]
    readonly observers?: readonly NodeId[]
    /** Nodes whose configuration names other voters. */
    readonly configuredVoters?: ReadonlyMap<NodeId, readonly NodeId[]>
    readonly limits?: Partial<Limits>
    readonly suspicionTimeoutMs?: number
    /** False if the leader has yet to record the directory id of each voter. */
    readonly knowsDirectories?: boolean
  }) {
    this.#voters = options.voters
    this.#configured = options.configuredVoters ?? new Map()
    this.#knowsDirectories = options.knowsDirectories ?? true
    this.#limits = { ...defaultLimits, ...options.limits }
    this.#suspicionTimeoutMs = options.suspicionTimeoutMs ?? 0
    for (const nodeId of [...options.voters, ...(options.observers ?? [])]) {
      const disk = new DurableLog()
      const raft = this.#core(nodeId, disk)
      this.nodes.set(nodeId, { raft, up: true, disk, pending: [], notices: [] })
    }
    for (const nodeId of this.nodes.keys()) this.step(nodeId, { kind: 'start' })
  }

  node(nodeId: NodeId): LabNode {
    return this.nodes.get(nodeId) as LabNode
  }

  state(nodeId: NodeId): Raft['state'] {
    return this.node(nodeId).raft.state
  }

  leaders(): readonly NodeId[] {
    return [...this.nodes].flatMap(([id, { up, raft }]) =>
      up && raft.state.role.kind === 'leader' ? [id] : [],
    )
  }

  step(nodeId: NodeId, input: Input): void {
    const node = this.node(nodeId)
    if (!node.up) return
    this.#perform(nodeId, node.raft.step(input, this.nowMs))
  }

  propose(nodeId: NodeId, ...texts: string[]): void {
    this.step(nodeId, { kind: 'propose', payloads: texts.map(encode) })
  }

  /**
   * Requests a voter change from a leader, as an operator would. Returns null if it has started.
   */
  changeVoters(nodeId: NodeId, change: VoterChange): VoterChangeError | null {
    const rejection = this.node(nodeId).raft.validateVoterChange(change, this.nowMs)
    if (rejection === null) this.step(nodeId, { kind: 'changeVoters', change })
    return rejection
  }

  add(leaderId: NodeId, nodeId: NodeId): VoterChangeError | null {
    const directoryId = this.#directories.get(nodeId) ?? `directory-${nodeId}`
    const voter = { nodeId, directoryId, host: `node-${nodeId}`, port: 9093 }
    return this.changeVoters(leaderId, { kind: 'add', voter })
  }

  remove(leaderId: NodeId, nodeId: NodeId): VoterChangeError | null {
    return this.changeVoters(leaderId, {
      kind: 'remove',
      nodeId,
      directoryId: `directory-${nodeId}`,
    })
  }

  /** Makes the oldest pending write durable. */
  persistOne(nodeId: NodeId): boolean {
    const node = this.node(nodeId)
    const write = node.up ? node.pending.shift() : undefined
    if (write === undefined) return false
    node.disk.apply(write.content)
    this.#post(nodeId, write.send)
    this.step(nodeId, { kind: 'persisted', writeId: write.id })
    return true
  }

  deliver(parcel: Parcel): void {
    if (!this.node(parcel.to).up) return
    this.trace.push(`${parcel.from}>${parcel.to} ${drawMessage(parcel.message)}`)
    this.step(parcel.to, { kind: 'message', from: parcel.from, message: parcel.message })
  }

  /** Disks finish and messages arrive until nothing is left to do at this time. */
  settle(): void {
    for (let round = 0; round < 10_000; round++) {
      const wrote = [...this.nodes.keys()].filter(nodeId => this.persistOne(nodeId))
      const parcel = this.mail.shift()
      if (parcel !== undefined && this.passes(parcel)) this.deliver(parcel)
      if (wrote.length === 0 && parcel === undefined) return
    }
    throw new Error(`never settles:\n${this.trace.slice(-20).join('\n')}`)
  }

  /** Time passes, deadline by deadline. */
  run(ms: number): void {
    const untilMs = this.nowMs + ms
    this.settle()
    for (;;) {
      const due = [...this.nodes].filter(([, node]) => node.up)
      const nextMs = Math.min(...due.map(([, node]) => node.raft.deadlineMs))
      if (nextMs > untilMs) break
      this.nowMs = Math.max(this.nowMs, nextMs)
      for (const [nodeId, node] of due) {
        if (node.raft.deadlineMs <= this.nowMs) this.step(nodeId, { kind: 'deadline' })
      }
      this.settle()
    }
    this.nowMs = untilMs
  }

  /** The node stops and loses what was not durable. */
  crash(nodeId: NodeId): void {
    const node = this.node(nodeId)
    node.up = false
    node.pending = []
    this.mail = this.mail.filter(parcel => parcel.to !== nodeId)
  }

  restart(nodeId: NodeId): void {
    const node = this.node(nodeId)
    node.raft = this.#core(nodeId, node.disk)
    node.up = true
    this.step(nodeId, { kind: 'start' })
  }

  /** The node loses its disk and comes back under its old id with an empty one. */
  wipe(nodeId: NodeId): void {
    this.node(nodeId).disk = new DurableLog()
    this.replaceDataDirectory(nodeId)
  }

  /** The node restarts with a new configured directory id, but keeps its store. */
  replaceDataDirectory(nodeId: NodeId): void {
    this.crash(nodeId)
    this.#directories.set(nodeId, `new-directory-${nodeId}`)
    this.restart(nodeId)
  }

  /** Makes the node start an election now, regardless of its timers. */
  stand(nodeId: NodeId): void {
    const { role } = this.state(nodeId)
    if (role.kind === 'unattached') role.electionAtMs = this.nowMs
    else if (role.kind === 'follower') role.timesOutAtMs = this.nowMs
    else if (role.kind === 'prospective' || role.kind === 'candidate') {
      role.roundEndsAtMs = this.nowMs
    }
    this.step(nodeId, { kind: 'deadline' })
  }

  /** Lets these voters alone elect the node. They receive nothing but messages about votes. */
  elect(nodeId: NodeId, by: readonly NodeId[]): void {
    const before = this.passes
    const party = new Set([nodeId, ...by])
    this.passes = ({ from, to, message }) =>
      party.has(from) && party.has(to) && message.kind.startsWith('vote')
    // A follower rejects vote requests until its connection to the leader breaks.
    for (const voter of by) {
      const { leaderId } = this.state(voter)
      if (leaderId !== null) this.step(voter, { kind: 'peerDisconnected', nodeId: leaderId })
    }
    // The first round may only inform the node of the current epoch.
    for (let round = 0; round < 3 && this.state(nodeId).role.kind !== 'leader'; round++) {
      this.stand(nodeId)
      this.settle()
    }
    this.passes = before
  }

  /** The log from its start, as `epoch:text` of each entry. */
  drawLog(nodeId: NodeId): string {
    const { log } = this.state(nodeId)
    const entries = log.slice(log.startOffset, log.endOffset).map(({ epoch, kind, payload }) => {
      return `${epoch}:${kind === 'data' ? decode(payload) : kind}`
    })
    return `[${log.startOffset}] ${entries.join(' ')}`
  }

  status(): string {
    return [...this.nodes.values()]
      .map(({ up, raft }) => raft.describe() + (up ? '' : ' down'))
      .join('\n')
  }

  #core(nodeId: NodeId, disk: DurableLog): Raft {
    const configured =
      this.#configured.get(nodeId) ?? (this.#voters.includes(nodeId) ? this.#voters : [])
    return new Raft({
      config: {
        nodeId,
        directoryId: this.#directories.get(nodeId) ?? `directory-${nodeId}`,
        electionTimeoutMs,
        fetchTimeoutMs,
        suspicionTimeoutMs: this.#suspicionTimeoutMs,
        electionBackoffMaxMs: 1000,
        bootstrapVoters: configured.map(id => ({
          nodeId: id,
          host: `node-${id}`,
          port: 9093,
          ...(this.#knowsDirectories && { directoryId: `directory-${id}` }),
        })),
        bootstrapNodeIds: this.#voters,
        incarnationId: `process-${++this.#starts}`,
        bootstrapHistoryId: `${String(this.nowMs).padStart(9, '0')}_${nodeId}`,
        bootstrapDelayMs: 0,
        externalCheckpoint: this.recorded.get(nodeId) ?? null,
        formatVersion: 2,
      },
      durable: disk.load(),
      random: fixedRandom(nodeId),
      limits: this.#limits,
    })
  }

  #perform(nodeId: NodeId, effects: Effects): void {
    const node = this.node(nodeId)
    this.#post(nodeId, effects.send)
    const { write, sendAfterWrite } = effects
    if (write !== null) node.pending.push({ ...write, send: sendAfterWrite })
    else {
      const last = node.pending.at(-1)
      if (last === undefined) this.#post(nodeId, sendAfterWrite)
      else
        node.pending[node.pending.length - 1] = { ...last, send: [...last.send, ...sendAfterWrite] }
    }
    for (const notice of effects.notices) {
      node.notices.push(notice)
      this.trace.push(`${nodeId} ${drawNotice(notice)}`)
    }
  }

  #post(from: NodeId, envelopes: readonly Envelope[]): void {
    for (const { to, message } of envelopes) this.mail.push({ from, to, message })
  }
}

export const encode = (text: string): Uint8Array =>
  Uint8Array.from(text, unit => unit.charCodeAt(0))
export const decode = (bytes: Uint8Array): string => String.fromCharCode(...bytes)

const fixedRandom = (nodeId: NodeId): Random => ({
  between: (min, max) => Math.min(max, min + 10 * (nodeId - 1)),
  bytes: count => new Uint8Array(count).fill(nodeId),
})

function drawMessage(m: Message): string {
  const head = `${m.kind} epoch=${m.epoch}`
  switch (m.kind) {
    case 'voteRequest':
      return `${head}${m.preVote ? ' pre' : ''} end=${m.endOffset}@${m.lastEpoch}`
    case 'voteResponse':
      return `${head}${m.preVote ? ' pre' : ''} ${m.granted ? 'granted' : 'rejected'} leader=${m.leaderId}`
    case 'history':
      return `${head} leader=${m.leaderId}`
    case 'beginQuorumEpoch':
      return head
    case 'endQuorumEpoch':
      return `${head} successors=${m.preferredSuccessors.join()}`
    case 'fetchRequest':
      return `${head} from=${m.fetchOffset}@${m.lastFetchedEpoch} hw=${m.highWatermark}`
    case 'fetchResponse': {
      const hint = m.hint === null ? '' : ` ${m.hint.endOffset}@${m.hint.epoch}`
      return `${head} ${m.outcome}${hint} base=${m.baseOffset} count=${m.entries.length} hw=${m.highWatermark}`
    }
    case 'fetchSnapshotRequest':
      return `${head} ${m.snapshotId.endOffset}@${m.snapshotId.epoch} at=${m.position}`
    case 'fetchSnapshotResponse':
      return `${head} ${m.found ? `at=${m.position} of=${m.sizeBytes}` : 'not found'}`
  }
}

function drawNotice(notice: Notice): string {
  switch (notice.kind) {
    case 'committed': {
      const texts = notice.entries.map(({ offset, payload }) => `${offset}=${decode(payload)}`)
      return ['committed', ...texts, `end=${notice.endOffset}`].join(' ')
    }
    case 'snapshotLoaded':
      return `snapshotLoaded end=${notice.snapshot.id.endOffset}`
    case 'leading':
    case 'resigned':
      return `${notice.kind} epoch=${notice.epoch}`
    case 'leaderChanged':
      return `leaderChanged epoch=${notice.epoch} leader=${notice.leaderId}`
  }
}
