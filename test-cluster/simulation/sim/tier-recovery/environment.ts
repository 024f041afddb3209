import type { NodeId, Prng } from '@trimaran/common'
import type { SentRecord } from '../../checkers/tiering/ledger.ts'
import { StoredRecords } from '../../checkers/tiering/stored-records.ts'
import type { Streams } from '../swarm.ts'
import { TaskRunner } from '../task-runner.ts'
import { fieldsText, type Trace } from '../trace.ts'
import type { Bucket } from './bucket.ts'
import type { TierCluster } from './cluster.ts'
import { drawSettings, type Settings } from './settings.ts'

/** What the clusters of one run share. */
export class Environment {
  readonly runner: TaskRunner
  readonly random: Prng
  readonly settings: Settings
  /** The clusters whose disks exist. */
  readonly clusters = new Set<TierCluster>()
  /** Every record that a client has sent, by serial number. */
  readonly records: SentRecord[] = []
  readonly stored = new StoredRecords()
  readonly counts: Record<string, number> = {}
  readonly marks: Record<string, number> = {}
  readonly #trace: Trace | null
  #lastId = 0

  constructor(streams: Streams, trace: Trace | null) {
    this.runner = new TaskRunner(streams.eventOrder)
    this.random = streams.tiering
    this.settings = drawSettings(streams.cluster)
    this.#trace = trace
  }

  get isTracing(): boolean {
    return this.#trace !== null
  }

  nextId(): number {
    return ++this.#lastId
  }

  newBucket(): Bucket {
    return { location: `memory://bucket-${this.nextId()}/`, objects: new Map(), isCorrupt: false }
  }

  count(name: string, by = 1): void {
    this.counts[name] = (this.counts[name] ?? 0) + by
  }

  mark(name: string): void {
    this.marks[name] = (this.marks[name] ?? 0) + 1
  }

  note(what: string, nodeId: NodeId = 0): void {
    const { nowMs, events } = this.runner.world
    this.#trace?.add(nowMs, events, nodeId, what)
  }

  log(nodeId: NodeId, label: string, phrase: string, fields: Record<string, unknown>): void {
    if (this.isTracing && phrase !== 'operation allowed')
      this.note(`${label} ${phrase} ${fieldsText(fields)}`, nodeId)
  }

  /** Checks S11. Another cluster's disks do not count as copies. */
  checkCopies(cluster: TierCluster, expected = cluster.ledger.records): void {
    const { name, nodes, bucket, source } = cluster
    const objects = [...bucket.objects.values(), ...(source?.objects.values() ?? [])]
    const disks = nodes.map(node => node.disks)
    this.stored.check(name, expected, disks, objects)
  }
}
