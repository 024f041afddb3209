import {
  type Clock,
  type EmitEvent,
  type EventId,
  LinkedList,
  type ListNode,
  type NodeId,
} from '@trimaran/common'
import { bean, type MetricsScope } from '@trimaran/common/metrics'
import type { DiskStall, Settings } from '@trimaran/metadata'

/**
 * Each kind of I/O can hang independently: the page cache may still accept writes, or still serve
 * reads.
 */
export type IoKind = 'write' | 'sync' | 'read' | 'metadata write' | 'probe'

/**
 * A disk counts as hung after `replica.lag.time.max.ms`, but no sooner than 5 s, so that a low
 * setting does not make ordinary writeback look like a hang.
 */
export const hungTimeoutMs = (settings: Settings): number =>
  Math.max(5_000, settings.number('replica.lag.time.max.ms'))

const checkIntervalMs = 500
/**
 * If other operations of the same kind still complete, a pending one counts as hung only after this
 * multiple of the timeout.
 */
const timeoutsWithProgress = 3

interface Operation {
  readonly kind: IoKind
  readonly path: string
  readonly startedMs: number
}

interface Options {
  readonly clock: Clock
  readonly nodeId: NodeId
  readonly emit: EmitEvent
  readonly metrics: MetricsScope
  readonly timeoutMs: number
  /** Writes that wait for free space are not hung. */
  readonly isOutOfSpace: () => boolean
}

/** Detects I/O that does not return. It sets no timer while the disk is idle. */
export class HungDiskDetector {
  readonly #options: Options
  /** Oldest first. */
  readonly #pending = new LinkedList<Operation>()
  readonly #completedMs = new Map<IoKind, number>()
  /** Advances by one interval per check, so that a process pause does not count as disk time. */
  #observedMs = 0
  #isCheckScheduled = false
  #areReadsStalled = false
  #hung: { readonly eventId: EventId; readonly sinceMs: number } | null = null

  constructor(options: Options) {
    this.#options = options
    options.metrics.gauge(bean('trimaran.log', 'Disk', 'Hung', '1 while the disk is hung'), () =>
      Number(this.#hung !== null),
    )
  }

  /** Null unless an operation has been pending for a whole check interval. */
  get stall(): DiskStall | null {
    const oldest = this.#pending.first
    const waitMs = oldest === undefined ? 0 : this.#observedMs - oldest.startedMs
    return waitMs > 0 ? { waitMs, isHung: this.#hung !== null } : null
  }

  /**
   * The wait of the oldest operation other than a write. A write can take many event loop
   * iterations, and these checks are too coarse to tell that from a slow disk.
   */
  get nonWriteWaitMs(): number {
    const oldest = this.#pending.toArray().find(({ kind }) => kind !== 'write')
    return oldest === undefined ? 0 : Math.max(0, this.#observedMs - oldest.startedMs)
  }

  /**
   * True if a read has been pending for half the timeout. This is reported early, before the
   * followers that wait for the read count as lagging.
   */
  get areReadsStalled(): boolean {
    return this.#areReadsStalled
  }

  get warnings(): string[] {
    const { stall } = this
    if (stall?.isHung !== true) return []
    return [
      `The disk of node ${this.#options.nodeId} is hung: I/O has been pending for ` +
        `${Math.round(stall.waitMs / 1000)} s. Stop the node and check its volume.`,
    ]
  }

  begin(kind: IoKind, path: string): ListNode<Operation> {
    const startedMs = this.#observedMs + checkIntervalMs
    const operation = this.#pending.push({ kind, path, startedMs })
    this.#scheduleCheck()
    return operation
  }

  end(operation: ListNode<Operation>): void {
    this.#pending.remove(operation)
    this.#completedMs.set(operation.value.kind, this.#observedMs + checkIntervalMs)
  }

  #scheduleCheck(): void {
    if (this.#isCheckScheduled || this.#pending.size === 0) return
    this.#isCheckScheduled = true
    const { clock, isOutOfSpace } = this.#options
    clock.wakeAt(clock.monotonicMs() + checkIntervalMs, () => {
      this.#isCheckScheduled = false
      if (!isOutOfSpace()) this.#observedMs += checkIntervalMs
      this.#check()
      this.#scheduleCheck()
    })
  }

  #check(): void {
    const { nodeId, emit, timeoutMs } = this.#options
    const nowMs = this.#observedMs
    const pending = this.#pending.toArray()
    this.#areReadsStalled = pending.some(
      ({ kind, startedMs }) => kind === 'read' && nowMs - startedMs >= timeoutMs / 2,
    )
    const overdue = pending.filter(({ startedMs }) => nowMs - startedMs >= timeoutMs)
    const about = { nodes: [nodeId] }
    if (this.#hung !== null) {
      if (overdue.length > 0) return
      const { eventId: cause, sinceMs } = this.#hung
      this.#hung = null
      emit({ kind: 'disk.resumed', about, cause, facts: { hungMs: nowMs - sinceMs } })
      return
    }
    const stuck = overdue.find(
      ({ kind, startedMs }) =>
        nowMs - (this.#completedMs.get(kind) ?? 0) >= timeoutMs ||
        nowMs - startedMs >= timeoutMs * timeoutsWithProgress,
    )
    if (stuck === undefined) return
    const facts = { doing: stuck.kind, waitMs: nowMs - stuck.startedMs }
    const eventId = emit({ kind: 'disk.hung', about, facts, details: { path: stuck.path } })
    this.#hung = { eventId, sinceMs: stuck.startedMs }
  }
}
