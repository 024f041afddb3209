import { setTimeout as sleep } from 'node:timers/promises'
import type { QuorumStore, QuorumWrite } from '@trimaran/raft'
import type { DiskFaults } from './faulty-disk.ts'

const retryEveryMs = 250

/**
 * The metadata log on the faulty device. Every write is fsynced, so a power loss can lose only the
 * one in flight. On a full disk a write waits for free space, as in the real store.
 */
export class FaultyQuorumStore implements QuorumStore {
  readonly #store: QuorumStore
  readonly #faults: DiskFaults
  #waiting = 0
  #lastWrite: Promise<void> = Promise.resolve()

  constructor(store: QuorumStore, faults: DiskFaults) {
    this.#store = store
    this.#faults = faults
  }

  write(write: QuorumWrite, done: () => void): void {
    if (!this.#faults.isFull && this.#faults.slowMaxMs === 0 && this.#waiting === 0) {
      this.#store.write(write, done)
      return
    }
    this.#waiting++
    this.#lastWrite = this.#lastWrite.then(async () => {
      await this.#faults.delay()
      while (this.#faults.isFull) await sleep(retryEveryMs)
      this.#waiting--
      this.#store.write(write, done)
    })
  }
}
