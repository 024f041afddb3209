import {
  type ClusterEvent,
  type EventId,
  type NodeId,
  noLeader,
  type Offset,
} from '@trimaran/common'
import { metadataOffsetOf } from '@trimaran/journal/file-format'
import { decodeRecords, type MetadataRecord } from '@trimaran/metadata'
import { decodeVoters, type Entry, type QuorumWrite, type RaftDriver } from '@trimaran/raft'
import { violated } from './violation.ts'

/** Event kinds that always have a cause. See `needsCause` for those that depend on the reason. */
const neverFirst: ReadonlySet<string> = new Set([
  'partition.leader',
  'partition.offline',
  'isr.shrunk',
  'isr.expanded',
  'records.lost',
  'controller.active',
  'group.rebalanced',
])

const needsCause = (event: ClusterEvent): boolean =>
  event.kind === 'quorum.leader' || event.kind === 'broker.fenced'
    ? ['linkBroken', 'silent', 'sessionTimeout', 'handedOver'].includes(event.facts.reason)
    : neverFirst.has(event.kind)

/** Marks a coordinator change in a group's list of generations. */
const moved = -1

/**
 * Checks the journals of all nodes against the committed metadata log, which it decodes
 * independently.
 *
 * - J1: exactly one event reports each change of partition leader, ISR, quorum leader or voters,
 *   and each group generation that a member was active in.
 * - J2: an event's cause exists and was emitted before it.
 * - J3: a replicated event has the same ID and content on all nodes.
 */
export class JournalChecker {
  readonly counts = { events: 0, changesReported: 0 }
  /** Called once for each committed data entry, in order. */
  onCommitted: (records: readonly MetadataRecord[]) => void = () => {}
  /**
   * What each running node has appended, since a snapshot may drop entries in the step that commits
   * them.
   */
  readonly #logs = new Map<NodeId, Map<Offset, Entry>>()
  #committedEnd = 0
  #voters: readonly NodeId[] | null = null
  readonly #topicNames = new Map<string, string>()
  readonly #partitions = new Map<string, { leader: NodeId; isr: readonly NodeId[] }>()
  /** Quorum changes since the last data entry. The next data entry must report them. */
  #unreported: string[] = []
  /** For each change, its occurrences in the log minus the events that report it. */
  readonly #balance = new Map<string, number>()
  /** The JSON of each replicated event, and '' for a local one. */
  readonly #events = new Map<EventId, string>()
  readonly #generations = new Map<string, number[]>()

  started(nodeId: NodeId, raft: RaftDriver): void {
    const { log } = raft.core.state
    const entries = log.slice(log.startOffset, log.endOffset)
    this.#logs.set(nodeId, new Map(entries.map((entry, at) => [log.startOffset + at, entry])))
  }

  writing(nodeId: NodeId, { append }: QuorumWrite): void {
    append?.entries.forEach((entry, at) =>
      this.#logs.get(nodeId)?.set(append.baseOffset + at, entry),
    )
  }

  /** Reads the entries that this node is the first to have applied. */
  look(nodeId: NodeId, appliedEnd: Offset): void {
    while (this.#committedEnd < appliedEnd) {
      const entry = this.#logs.get(nodeId)?.get(this.#committedEnd)
      if (entry === undefined) return
      this.#committedEnd++
      this.#read(entry)
    }
  }

  /** Called when an event, possibly a duplicate, is added to a node's journal. */
  onEvent(event: ClusterEvent): void {
    const { id, kind, cause } = event
    const text = metadataOffsetOf(id) === null ? '' : JSON.stringify(event)
    const known = this.#events.get(id)
    if (known !== undefined && known !== text)
      violated('J3', `${known} was also emitted as ${text}`)
    this.#noteGeneration(event)
    if (known !== undefined) return
    if (cause === null ? needsCause(event) : !this.#events.has(cause)) {
      violated('J2', `${kind} ${id} has the cause ${cause}, which was not emitted before it`)
    }
    this.#events.set(id, text)
    this.counts.events++
    for (const change of changesIn(event)) {
      this.counts.changesReported++
      this.#add(change, -1)
    }
  }

  /** `assignments` are the assignments that group members received. */
  atEnd(assignments: readonly { readonly group: string; readonly generation: number }[]): void {
    for (const [change, count] of this.#balance) {
      if (count > 0) violated('J1', `no event reports ${change}`)
      if (count < 0) violated('J1', `an extra event reports ${change}`)
    }
    for (const { group, generation } of assignments) {
      const generations = this.#generations.get(group) ?? []
      const count = generations.filter(each => each === generation).length
      // A coordinator may crash after storing a generation but before emitting its event. Its
      // successor then emits `group.moved`.
      const before = generations.findLastIndex(each => each !== moved && each < generation)
      if (count === 1 || (count === 0 && generations[before + 1] === moved)) continue
      violated('J1', `${count} events report generation ${generation} of group ${group}`)
    }
  }

  #noteGeneration(event: ClusterEvent): void {
    if (event.kind !== 'group.rebalanced' && event.kind !== 'group.moved') return
    const { group = '' } = event.about
    const generations = this.#generations.get(group) ?? []
    this.#generations.set(group, generations)
    generations.push(event.kind === 'group.moved' ? moved : event.facts.generation)
  }

  #add(change: string, count: number): void {
    this.#balance.set(change, (this.#balance.get(change) ?? 0) + count)
  }

  #read({ kind, epoch, payload }: Entry): void {
    if (kind === 'leaderChange') this.#unreported.push(`the leader of epoch ${epoch}`)
    else if (kind === 'voters') {
      const voters = decodeVoters(payload).voters.map(({ nodeId }) => nodeId)
      if (voters.join() !== (this.#voters ?? voters).join())
        this.#unreported.push(`the voters ${voters.join()}`)
      this.#voters = voters
    } else {
      for (const change of this.#unreported.splice(0)) this.#add(change, 1)
      const records = decodeRecords(payload)
      for (const record of records) this.#readRecord(record)
      this.onCommitted(records)
    }
  }

  #readRecord(record: MetadataRecord): void {
    if (record.kind === 'topic') this.#topicNames.set(record.topicId, record.name)
    if (record.kind !== 'partition' && record.kind !== 'partitionChange') return
    const name = `${this.#topicNames.get(record.topicId)}-${record.partition}`
    const before = record.kind === 'partition' ? record : this.#partitions.get(name)
    if (before === undefined) return
    const { leader = before.leader, isr = before.isr } = record
    this.#partitions.set(name, { leader, isr })
    if (leader !== before.leader)
      this.#add(`${leader === noLeader ? 'partition.offline' : 'partition.leader'} of ${name}`, 1)
    if (before.isr.some(id => !isr.includes(id))) this.#add(`isr.shrunk of ${name}`, 1)
    if (isr.some(id => !before.isr.includes(id))) this.#add(`isr.expanded of ${name}`, 1)
  }
}

function* changesIn(event: ClusterEvent): Iterable<string> {
  if (event.kind === 'quorum.leader') yield `the leader of epoch ${event.facts.epoch}`
  if (event.kind === 'quorum.voters') yield `the voters ${event.facts.voters.join()}`
  if (!/^(partition|isr)\./.test(event.kind)) return
  for (const { name, partitions = [] } of event.about.topics ?? []) {
    for (const [first, last] of partitions) {
      for (let at = first; at <= last; at++) yield `${event.kind} of ${name}-${at}`
    }
  }
}
