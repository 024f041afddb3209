import type { Semaphore } from '@trimaran/common'
import type { HungDiskDetector, IoKind } from '../hung-disk-detector.ts'
import type { Descriptors } from './descriptors.ts'
import type { SlowDiskDetector } from './slow-disk-detector.ts'
import type { WriteBehindFile } from './write-behind-file.ts'

/** Reports the operations of a disk to its detectors, and starts no change after a failure. */
export class OperationMonitor {
  hasFailed = false
  readonly #descriptors: Descriptors
  readonly #slowDisk: SlowDiskDetector | undefined
  readonly #hungDisk: HungDiskDetector | undefined

  constructor(descriptors: Descriptors, slowDisk?: SlowDiskDetector, hungDisk?: HungDiskDetector) {
    this.#descriptors = descriptors
    this.#slowDisk = slowDisk
    this.#hungDisk = hungDisk
  }

  get waitMs(): number {
    return this.#slowDisk?.waitMs ?? 0
  }

  watch<T>(kind: IoKind, path: string, call: Promise<T>): Promise<T> {
    const operation = this.#hungDisk?.begin(kind, path)
    return operation ? call.finally(() => this.#hungDisk?.end(operation)) : call
  }

  /** Returns the function to call when the write has ended. */
  beginWrite(action: string, path: string): () => void {
    const timed = this.#slowDisk?.begin(action, path)
    const operation = this.#hungDisk?.begin('write', path)
    return () => {
      if (timed !== undefined) this.#slowDisk?.end(timed)
      if (operation !== undefined) this.#hungDisk?.end(operation)
    }
  }

  /** Runs and times the work once it has a slot. `file` keeps its descriptor meanwhile. */
  async runChange(
    action: string,
    path: string,
    work: (path: string) => Promise<void>,
    slots: Semaphore = this.#descriptors.changes,
    file: WriteBehindFile | null = null,
  ): Promise<void> {
    const wait = slots.acquire()
    if (wait !== null) await wait
    // The queue sees a failure only after the slot has been passed on.
    if (this.hasFailed) await new Promise(() => {})
    // Removing a directory or copying a file takes many system calls, even on a healthy disk.
    const isLong = slots === this.#descriptors.copies || slots === this.#descriptors.removals
    const end = isLong ? null : this.beginWrite(action, path)
    if (file !== null) this.#descriptors.callStarted(file)
    try {
      await work(path)
    } catch (error) {
      this.hasFailed = true
      throw error
    } finally {
      if (file !== null) this.#descriptors.callEnded(file)
      end?.()
      slots.release()
    }
  }
}
