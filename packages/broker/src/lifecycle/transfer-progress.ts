import type { BrokerId, ReportProgress } from '@trimaran/common'
import type { Image } from '@trimaran/metadata'

/** Counting visits every partition, which takes about a millisecond for 100,000. */
const countIntervalMs = 1000

/** Tracks whether a controlled shutdown is still transferring the broker's leaderships. */
export class TransferProgress {
  /** When an unfinished transfer last advanced, relative to the start of the shutdown. */
  lastProgressMs = 0
  readonly #brokerId: BrokerId
  readonly #onProgress: ReportProgress
  readonly #total: number
  #remaining: number
  #countedMs = 0

  constructor(brokerId: BrokerId, image: Image | null, onProgress: ReportProgress) {
    this.#brokerId = brokerId
    this.#onProgress = onProgress
    this.#total = image === null ? 0 : this.#countLeaderships(image)
    this.#remaining = this.#total
  }

  onMetadata(image: Image, elapsedMs: number): void {
    if (elapsedMs - this.#countedMs < countIntervalMs) return
    this.#countedMs = elapsedMs
    const remaining = this.#countLeaderships(image)
    if (remaining === 0 || remaining >= this.#remaining) return
    this.#remaining = remaining
    this.lastProgressMs = elapsedMs
    this.#onProgress('transferring leaderships', this.#total - remaining, this.#total)
  }

  #countLeaderships({ topicsById }: Image): number {
    let count = 0
    for (const { partitions } of topicsById.values())
      for (const { leader } of partitions) if (leader === this.#brokerId) count++
    return count
  }
}
