import {
  Pace,
  runToCompletion,
  schedulerOf,
  type SlicedJob,
  type Steps,
  type Task,
} from '@trimaran/common'
import type { apis, RequestOf } from '@trimaran/protocol'
import type { HandlerContext } from '../dispatch/context.ts'

const partitionsPerStep = 8
/** This many bytes count as another partition, so an uninterrupted request has at most 4 MiB. */
const bytesPerPartition = 16 * 1024

/** Returns the work for one batch, in partitions. */
export const weightOf = (records: Uint8Array | null): number =>
  1 + Math.floor((records?.length ?? 0) / bytesPerPartition)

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
  readonly pace: Pace
  /** Set when the handler returns, because the dispatcher charges the time until then. */
  quota: HandlerContext['quota'] = null
  readonly #context: HandlerContext
  #sliceStartMs = 0

  constructor({ topicData }: RequestOf<typeof apis.produce>, context: HandlerContext) {
    this.client = context.connection
    this.#context = context
    let weight = 0
    for (const { partitionData } of topicData) {
      if (partitionData.length === 0) weight++
      for (const { records } of partitionData) weight += weightOf(records)
    }
    this.pace = new Pace(context.clock, weight, partitionsPerStep)
  }

  run<Result>(phase: Task<Result>): Result | Promise<Result> {
    // Such a phase never yields and is not timed, so it saves the scheduler's clock reads.
    if (!this.pace.isWide && this.quota === null) return runToCompletion(phase as Steps<Result>)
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
}
