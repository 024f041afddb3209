/**
 * Tracks when the first byte of each frame was read. A frame can wait a long time behind earlier
 * requests or a quota, and the coordinators must not mistake it for a recent request.
 */
export class ArrivalTimes {
  /** The reads that started after the first byte of the next frame. */
  readonly #laterReads: { readonly position: number; readonly atMs: number }[] = []
  #receivedBytes = 0
  #takenBytes = 0
  #nextArrivalMs = 0

  /** `isWaiting` is false if the earlier input has no complete frame left. */
  onRead(sizeBytes: number, nowMs: number, isWaiting: boolean): void {
    if (this.#receivedBytes === this.#takenBytes) this.#nextArrivalMs = nowMs
    else {
      // No frame starts in the earlier reads, so a large frame needs only one entry.
      if (!isWaiting) this.#laterReads.length = 0
      this.#laterReads.push({ position: this.#receivedBytes, atMs: nowMs })
    }
    this.#receivedBytes += sizeBytes
  }

  /** Returns when the next frame arrived, and moves past it. `sizeBytes` includes the prefix. */
  take(sizeBytes: number): number {
    const arrivedMs = this.#nextArrivalMs
    this.#takenBytes += sizeBytes
    let count = 0
    for (const { position, atMs } of this.#laterReads) {
      if (position > this.#takenBytes) break
      this.#nextArrivalMs = atMs
      count++
    }
    if (count > 0) this.#laterReads.splice(0, count)
    return arrivedMs
  }
}
