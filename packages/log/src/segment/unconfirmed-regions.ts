import { ClusterError } from '@trimaran/common'
import { scanBatches } from './batch-scan.ts'
import type { ReadTask } from './reading.ts'
import type { Segment } from './segment.ts'
import type { Segments } from './segments.ts'

/** A consumer that has not continued after this time may have rejected a checksum. */
const confirmationWaitMs = 2000
/** Each consumer of a segment has one unconfirmed region. Further ones get verified records. */
const regionsMax = 64

interface SentRegion {
  readonly from: number
  readonly to: number
  readonly dueMs: number
}

/**
 * The regions of a segment that were sent without verifying their checksums. A client never tells
 * the broker about a mismatch, but it fetches from the end of a region only if there was none.
 * Otherwise franz-go and Sarama fetch the region or its rest again, and the Java consumer stops
 * fetching the partition. In both cases the node verifies the region, and reports the corruption.
 */
export class UnconfirmedRegions {
  readonly #segment: Segment
  readonly #segments: Segments
  readonly #truncationCount: number
  readonly #verifyInThread: (region: SentRegion) => Promise<boolean>
  /** Oldest first. */
  #regions: SentRegion[] = []
  #isWatching = false

  constructor(
    segment: Segment,
    segments: Segments,
    verifyInThread: (region: SentRegion) => Promise<boolean>,
  ) {
    this.#verifyInThread = verifyInThread
    this.#segment = segment
    this.#segments = segments
    this.#truncationCount = segment.file.truncationCount
  }

  /** Returns false if a fetch from `position` must be verified, because it may be a retry. */
  canAdd(position: number): boolean {
    const regions = this.#regions
    return (
      regions.length < regionsMax &&
      !regions.some(({ from, to }) => from <= position && position < to)
    )
  }

  add(from: number, to: number): void {
    const dueMs = this.#segments.context.clock.monotonicMs() + confirmationWaitMs
    this.#regions.push({ from, to, dueMs })
    if (!this.#isWatching) this.#watch()
  }

  /** Records a fetch from `position` by a client that verifies checksums. */
  confirm(position: number): void {
    if (this.#regions.length > 0) this.#regions = this.#regions.filter(({ to }) => to !== position)
  }

  #watch(): void {
    const [oldest] = this.#regions
    this.#isWatching = oldest !== undefined
    if (oldest === undefined) return
    this.#segments.context.clock.wakeAt(oldest.dueMs, () => void this.#verifyOverdue())
  }

  async #verifyOverdue(): Promise<void> {
    const segments = this.#segments
    const { clock, verifications } = segments.context
    const nowMs = clock.monotonicMs()
    for (const region of this.#regions.filter(({ dueMs }) => dueMs <= nowMs)) {
      try {
        if (this.#isCurrent(region) && !(await this.#verifyInThread(region)))
          await verifications.run(async () => segments.readAsync(() => this.#diagnose(region)))
      } catch (error) {
        // The log is closed, or has already reported the failed read.
        if (!(error instanceof ClusterError)) throw error
      }
      this.#regions = this.#regions.filter(each => each !== region)
    }
    this.#watch()
  }

  #isCurrent(region: SentRegion): boolean {
    const { isClosed, truncationCount } = this.#segment.file
    return !isClosed && truncationCount === this.#truncationCount && this.#regions.includes(region)
  }

  /** The thread does not say why it has rejected a region. */
  *#diagnose(region: SentRegion): ReadTask<void> {
    if (!this.#isCurrent(region)) return
    const segment = this.#segment
    const { file, baseOffset: minOffset } = segment
    const bounds = this.#segments.boundsOf(segment)
    const range = { from: region.from, to: region.to, minOffset, bounds, verify: true }
    const { position, problem } = yield* scanBatches(file, range, () => true)
    if (problem !== null) segment.reportCorruption(problem, position)
  }
}
