import {
  runToCompletion,
  schedulerOf,
  type SlicedJob,
  type Steps,
  type Task,
} from '@trimaran/common'
import type { apis, RequestOf } from '@trimaran/protocol'
import { widePartitionsMin } from '@trimaran/replication'
import type { HandlerContext } from '../dispatch/context.ts'

const partitionsPerStep = 8
/** This many bytes count as another partition, so an uninterrupted request has at most 4 MiB. */
const bytesPerPartition = 16 * 1024

/**
 * Runs the phases of one Produce request in the scheduler. They continue after the client has left:
 * with acks=0 it expects that, and a later batch must not be appended without an earlier one.
 */
export class ProduceJob implements SlicedJob {
  readonly name = 'Produce'
  readonly client: HandlerContext['connection']
  /**
   * A request that is not wide runs without interruption, and so needs one group write and one
   * replica fetch.
   */
  readonly untimedSteps: number | undefined
  /** Set when the handler returns, because the dispatcher charges the time until then. */
  quota: HandlerContext['quota'] = null
  readonly #context: HandlerContext
  readonly #stepSize: number
  /** Such a request is neither interrupted nor wide, so it saves the scheduler's clock reads. */
  readonly #isSmall: boolean
  #size = 0
  #sliceStartMs = 0

  constructor({ topicData }: RequestOf<typeof apis.produce>, context: HandlerContext) {
    this.client = context.connection
    this.#context = context
    // A simulated clock with short slices interrupts the request at every partition.
    this.#stepSize = Math.min(partitionsPerStep, context.clock.sliceSteps?.() ?? Infinity)
    const count = topicData.reduce((sum, each) => sum + each.partitionData.length, 0)
    const wideCount = widePartitionsMin(context.clock)
    this.#isSmall = topicData.length === 1 && count < this.#stepSize
    this.untimedSteps = count < wideCount ? Math.ceil(wideCount / this.#stepSize) : undefined
  }

  get isWide(): boolean {
    return this.untimedSteps === undefined
  }

  run<Result>(phase: Task<Result>): Result | Promise<Result> {
    if (this.#isSmall && this.quota === null) return runToCompletion(phase as Steps<Result>)
    this.#size = 0
    return schedulerOf(this.#context.clock).run(this, phase)
  }

  prefersLongSlices(): boolean {
    return !this.#context.replicas.produces.wide.isContended
  }

  onSliceStart(nowMs: number): void {
    this.#sliceStartMs = nowMs
  }

  onSliceEnd(nowMs: number): undefined {
    this.quota?.chargeWorkerTime(nowMs - this.#sliceStartMs)
  }

  /** Counts one partition, and returns true if the phase must yield. */
  endsStep(sizeBytes = 0): boolean {
    this.#size += 1 + Math.floor(sizeBytes / bytesPerPartition)
    if (this.#size < this.#stepSize) return false
    this.#size = 0
    return true
  }
}
