import { type BrokerId, type Clock, SerialJob, type Steps, TimerQueue } from '@trimaran/common'
import type { MarkerWrite, WriteMarkersRequest, WriteMarkersResponse } from '@trimaran/coordinator'
import { errorCodes, type MarkerResult } from '@trimaran/protocol'

/** The response deadline, so that a stuck partition does not hold back the other results. */
const responseWaitMs = 200
/** A coordinator retries much sooner, unless it has resigned. */
const unreportedRetentionMs = 30_000

/**
 * Appends synchronously, and resolves when the marker is below the high watermark or has failed.
 */
type Append = (write: MarkerWrite) => Promise<MarkerResult>

/** An append takes about 30 µs, or several times as long if it is the first of its log. */
const appendsPerStep = 4
/**
 * Completing the writes takes about as long as the appends, and happens between the slices. The
 * scheduler would take that for a busy node, and give the job its longest slices.
 */
const sliceStepsMax = 8
/** The first slice shares its event loop iteration with the coordinator's decision. */
const untimedSteps = 4

interface PendingMarker {
  readonly key: string
  readonly write: MarkerWrite
  /** Only the latest call that requested the marker gets its result. False if it has ended. */
  report: (result: MarkerResult) => boolean
}

type CallOrder = Pick<WriteMarkersRequest, 'brokerEpoch' | 'sequence'>

/**
 * Receives transaction markers from coordinators for the partitions that this broker leads. They
 * are appended in the order of their arrival, in time slices if there are many.
 */
export class MarkerReceiver {
  readonly #clock: Clock
  readonly #append: Append
  readonly #timers: TimerQueue
  readonly #appends: SerialJob
  /**
   * Markers that have arrived but are not yet committed. A retry waits for the pending marker
   * instead of queueing another, which could end the producer's next transaction.
   */
  readonly #pending = new Map<string, PendingMarker>()
  /**
   * The expiry times of markers that committed between a response and its retry. If the retry
   * appended another, a steady replication latency could keep the transaction from ever completing.
   */
  readonly #unreported = new Map<string, number>()
  readonly #lastCalls = new Map<BrokerId, CallOrder>()

  constructor(clock: Clock, append: Append) {
    this.#clock = clock
    this.#append = append
    this.#timers = new TimerQueue(clock)
    // The job is urgent because `read_committed` consumers wait for the markers.
    this.#appends = new SerialJob(clock, {
      name: 'transaction markers',
      isUrgent: true,
      sliceStepsMax,
      untimedSteps,
    })
  }

  serve(request: WriteMarkersRequest): Promise<WriteMarkersResponse> {
    const { brokerId, brokerEpoch, sequence, writes } = request
    const results = writes.map((): MarkerResult => ({ errorCode: errorCodes.REQUEST_TIMED_OUT }))
    if (this.#timers.isStopped || this.#isSuperseded(request)) return Promise.resolve({ results })
    this.#lastCalls.set(brokerId, { brokerEpoch, sequence })
    this.#expireUnreported()
    let hasResponded = false
    const { promise, resolve } = Promise.withResolvers<WriteMarkersResponse>()
    const respond = (): void => {
      hasResponded = true
      this.#timers.cancel(deadline)
      resolve({ results: [...results] })
    }
    const deadline = this.#timers.scheduleAt(this.#clock.monotonicMs() + responseWaitMs, respond)
    let remainingCount = writes.length
    const added: PendingMarker[] = []
    for (const [index, write] of writes.entries()) {
      const key = `${brokerId} ${brokerEpoch} ${write.id} ${write.topicId} ${write.leaderEpoch}`
      const report = (result: MarkerResult): boolean => {
        if (hasResponded) return false
        results[index] = result
        if (--remainingCount === 0) respond()
        return true
      }
      const existing = this.#pending.get(key)
      if (this.#unreported.delete(key)) report({ errorCode: errorCodes.NONE })
      else if (existing !== undefined) existing.report = report
      else {
        const pending = { key, write, report }
        this.#pending.set(key, pending)
        added.push(pending)
      }
    }
    if (added.length > 0) this.#appends.run(this.#appendAll(added))
    return promise
  }

  stop(): void {
    this.#timers.stop()
    this.#appends.stop()
    for (const { report } of this.#pending.values())
      report({ errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER })
  }

  /**
   * A call on a broken link may arrive after its retry on the next link. Under
   * `transaction.version` 1, its markers would then end the producer's next transaction, which has
   * the same epoch.
   */
  #isSuperseded({ brokerId, brokerEpoch, sequence }: WriteMarkersRequest): boolean {
    const last = this.#lastCalls.get(brokerId)
    if (last === undefined) return false
    return brokerEpoch === last.brokerEpoch
      ? sequence <= last.sequence
      : brokerEpoch < last.brokerEpoch
  }

  #expireUnreported(): void {
    for (const [key, expiryMs] of this.#unreported) {
      if (expiryMs > this.#clock.monotonicMs()) return
      this.#unreported.delete(key)
    }
  }

  /** Each append checks the leader epoch, which may have changed since the marker arrived. */
  *#appendAll(markers: readonly PendingMarker[]): Steps {
    for (const [index, pending] of markers.entries()) {
      void this.#append(pending.write).then(result => {
        this.#pending.delete(pending.key)
        if (!pending.report(result) && result.errorCode === errorCodes.NONE)
          this.#unreported.set(pending.key, this.#clock.monotonicMs() + unreportedRetentionMs)
      })
      if ((index + 1) % appendsPerStep === 0) yield
    }
  }
}
