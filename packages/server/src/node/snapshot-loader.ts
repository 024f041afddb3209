import { type Clock, inSlices, type LogEvent, type Steps } from '@trimaran/common'
import type { Controller } from '@trimaran/controller'
import type { MetadataLoader } from '@trimaran/metadata'
import type { RaftDriver, Snapshot } from '@trimaran/raft'
import type { ClusterNodeOptions } from './node-options.ts'
import { requestDelayMaxMs, RequestGate } from './request-gate.ts'

/**
 * The steps per slice, and the pause between slices. A step decodes, compares or indexes one
 * record, in at most about 5 µs.
 */
const defaultSlices = { steps: 5_000, pauseMs: 0 }
const progressIntervalMs = 2_000

interface Options {
  readonly clock: Clock
  readonly logEvent: LogEvent
  readonly loader: MetadataLoader
  readonly node: { readonly raft: RaftDriver; readonly controller: Controller | null }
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
    { snapshotLoadSlices }: ClusterNodeOptions,
    { clock, logEvent }: Pick<Options, 'clock' | 'logEvent'>,
    node: Options['node'],
    loader: MetadataLoader,
  ) {
    this.#options = { clock, logEvent, node, loader, slices: snapshotLoadSlices }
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
    const { clock, logEvent, node, slices: { steps, pauseMs } = defaultSlices } = this.#options
    const startedMs = clock.monotonicMs()
    const slices = inSlices(this.#load(snapshot), steps)
    if (slices.next().done === true) return
    const gate = (this.#gate = new RequestGate(clock))
    const fields = { endOffset: snapshot.id.endOffset, sizeBytes: snapshot.state.length }
    let reportAtMs = startedMs + progressIntervalMs
    const runSlice = (): void => {
      const { done } = slices.next()
      const nowMs = clock.monotonicMs()
      const elapsedMs = Math.round(nowMs - startedMs)
      this.#isProlonged = done !== true && elapsedMs >= requestDelayMaxMs
      if (done === true) {
        logEvent('info', 'metadata snapshot loaded', { ...fields, elapsedMs })
        this.#gate = null
        try {
          node.raft.endSnapshotLoad()
          return gate.open()
        } finally {
          // If a queued entry halts the node, no request may stay delayed.
          gate.rejectAll()
        }
      }
      if (nowMs >= reportAtMs) {
        reportAtMs = nowMs + progressIntervalMs
        logEvent('info', 'loading metadata snapshot', { ...fields, ...this.#progress, elapsedMs })
      }
      clock.wakeAt(nowMs + pauseMs, runSlice)
    }
    node.raft.beginSnapshotLoad()
    clock.wakeAt(clock.monotonicMs() + pauseMs, runSlice)
  }

  #load({ state, id }: Snapshot): Steps {
    const { loader, node } = this.#options
    const progress = (this.#progress = { phase: 'decoding', records: 0 })
    return loader.loadSnapshotInSteps(state, id.endOffset, {
      onRecord: () => progress.records++,
      prepare: image => {
        progress.phase = 'indexing'
        return node.controller?.rebuildIndex(image) ?? []
      },
    })
  }
}
