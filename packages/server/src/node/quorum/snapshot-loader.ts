import { type Clock, type LogEvent, type Steps, schedulerOf } from '@trimaran/common'
import type { Controller } from '@trimaran/controller'
import type { MetadataLoader } from '@trimaran/metadata'
import type { RaftDriver, Snapshot } from '@trimaran/raft'
import type { ClusterNodeOptions } from '../node-options.ts'
import { requestDelayMaxMs, RequestGate } from '../request-gate.ts'

/**
 * A smaller snapshot loads at once, so that no request is delayed. A step decodes, compares or
 * indexes one record, in at most about 5 µs.
 */
const untimedSteps = 5_000
const progressIntervalMs = 2_000

interface Options {
  readonly clock: Clock
  readonly logEvent: LogEvent
  readonly loader: MetadataLoader
  readonly node: { readonly raft: RaftDriver; readonly controller: Controller | null }
  readonly onProgress: ClusterNodeOptions['onProgress']
  readonly slices: ClusterNodeOptions['snapshotLoadSlices']
}

/**
 * Loads a metadata snapshot, one slice per event loop iteration, and then publishes the complete
 * image. Raft delivers nothing in between, so loads never overlap. The node's clock cancels the
 * next slice on shutdown, and halts the node if a slice throws because the snapshot is corrupt.
 */
export class SnapshotLoader {
  readonly #options: Options
  #gate: RequestGate | null = null
  #isProlonged = false
  #progress = { phase: 'decoding', records: 0 }

  constructor(
    { snapshotLoadSlices, onProgress }: ClusterNodeOptions,
    { clock, logEvent }: Pick<Options, 'clock' | 'logEvent'>,
    node: Options['node'],
    loader: MetadataLoader,
  ) {
    this.#options = { clock, logEvent, node, loader, onProgress, slices: snapshotLoadSlices }
  }

  /** Delays client requests during a load, when ACLs and credentials are stale. Otherwise null. */
  get gate(): RequestGate | null {
    return this.#gate
  }

  /** True once the current load has lasted long enough for client requests to time out. */
  get isProlonged(): boolean {
    return this.#isProlonged
  }

  /** A snapshot that fits in one slice is published before this returns. */
  start(snapshot: Snapshot): void {
    const { clock, logEvent, node, slices } = this.#options
    const startedMs = clock.monotonicMs()
    const fields = { endOffset: snapshot.id.endOffset, sizeBytes: snapshot.state.length }
    let reportAtMs = startedMs + progressIntervalMs
    const onSliceEnd = (nowMs: number): undefined => {
      const gate = this.#gate
      const isLoaded = this.#progress.phase === 'loaded'
      if (gate === null) {
        if (isLoaded) return
        this.#gate = new RequestGate(clock)
        return void node.raft.beginSnapshotLoad()
      }
      const elapsedMs = Math.round(nowMs - startedMs)
      this.#isProlonged = !isLoaded && elapsedMs >= requestDelayMaxMs
      if (isLoaded) {
        logEvent('info', 'metadata snapshot loaded', { ...fields, elapsedMs })
        this.#resume(gate)
      } else if (nowMs >= reportAtMs) {
        reportAtMs = nowMs + progressIntervalMs
        this.#options.onProgress?.('loading metadata records', this.#progress.records)
        logEvent('info', 'loading metadata snapshot', { ...fields, ...this.#progress, elapsedMs })
      }
    }
    const job = { name: 'metadata snapshot load', isUrgent: true, untimedSteps, onSliceEnd }
    const pace = slices && { sliceStepsMax: slices.steps, pauseMs: slices.pauseMs }
    schedulerOf(clock).start({ ...job, ...pace }, this.#load(snapshot))
  }

  #resume(gate: RequestGate): void {
    this.#gate = null
    try {
      this.#options.node.raft.endSnapshotLoad()
      gate.open()
    } finally {
      // If a queued entry halts the node, no request may stay delayed.
      gate.rejectAll()
    }
  }

  *#load({ state, id }: Snapshot): Steps {
    const { loader, node } = this.#options
    const progress = (this.#progress = { phase: 'decoding', records: 0 })
    yield* loader.loadSnapshotInSteps(state, id.endOffset, {
      onRecord: () => progress.records++,
      prepare: image => {
        progress.phase = 'indexing'
        return node.controller?.rebuildIndex(image) ?? []
      },
    })
    progress.phase = 'loaded'
  }
}
