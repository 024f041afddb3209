import type { Clock } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import type { Partition } from '../partition.ts'
import type { AppendedPart, OpenProduce, ProduceListener } from './open-produce.ts'

/** A directory that completes no produce for this long is stalled. A slow one keeps completing. */
const writeStallMs = 2_000

interface Directory {
  readonly path: string
  readonly waiting: Map<OpenProduce, AppendedPart[]>
  /** Whole requests, because a request holds all of its memory until its last part completes. */
  requestBytes: number
  completedCount: number
  isCheckScheduled: boolean
  /** Produces are rejected until this part has been written. */
  stalledPart: AppendedPart | null
}

/**
 * Keeps the produces that wait for one log directory from using the request memory of the others.
 * Without it, a hung disk would stop the node from reading any request until its partitions fail
 * over. A directory that stalls within its share is left alone, because its writes may succeed.
 */
export class DirectoryRequestQuotas {
  readonly #clock: Clock
  readonly #shareBytes: number
  readonly #directories = new Map<string, Directory>()

  constructor({ clock }: { readonly clock: Clock }, shareBytes: number) {
    this.#clock = clock
    this.#shareBytes = shareBytes
  }

  /** The records of failed produces stay queued, so accepting more would use unbounded memory. */
  rejects({ log }: Partition): boolean {
    const directory = this.#directories.get(log.logDirectory)
    if (!directory?.stalledPart) return false
    if (!isUnwritten(directory.stalledPart, directory)) directory.stalledPart = null
    return directory.stalledPart !== null
  }

  /** Tracks a delayed produce until the returned listener gets its results, and passes them on. */
  track(produce: OpenProduce, listener: ProduceListener): ProduceListener {
    const { promise: completed, resolve } = Promise.withResolvers<void>()
    for (const part of produce.parts) {
      if (part !== undefined && produce.results[part.index]?.errorCode === errorCodes.NONE)
        this.#trackPart(produce, part, completed)
    }
    return {
      onResults(results) {
        resolve()
        listener.onResults(results)
      },
    }
  }

  #trackPart(produce: OpenProduce, part: AppendedPart, completed: Promise<void>): void {
    const directory = this.#directoryOf(part.partition.log.logDirectory)
    const parts = directory.waiting.get(produce)
    if (parts !== undefined) return void parts.push(part)
    directory.waiting.set(produce, [part])
    directory.requestBytes += produce.recordBytes
    void completed.then(() => {
      directory.waiting.delete(produce)
      directory.requestBytes -= produce.recordBytes
      if (!isUnwritten(part, directory)) directory.completedCount++
    })
    this.#scheduleCheck(directory)
  }

  #directoryOf(path: string): Directory {
    let directory = this.#directories.get(path)
    if (directory === undefined) {
      const counts = { requestBytes: 0, completedCount: 0 }
      directory = {
        path,
        waiting: new Map(),
        ...counts,
        isCheckScheduled: false,
        stalledPart: null,
      }
      this.#directories.set(path, directory)
    }
    return directory
  }

  #scheduleCheck(directory: Directory): void {
    if (directory.isCheckScheduled || directory.requestBytes <= this.#shareBytes) return
    directory.isCheckScheduled = true
    const { completedCount } = directory
    // Produces that wait only for followers, or for another directory, do not show a stall.
    const oldest = [...directory.waiting.values()].flat().find(part => isUnwritten(part, directory))
    this.#clock.wakeAt(this.#clock.monotonicMs() + writeStallMs, () => {
      directory.isCheckScheduled = false
      if (oldest && isUnwritten(oldest, directory) && directory.completedCount === completedCount) {
        directory.stalledPart = oldest
        // The records may still be written, so the error must leave the outcome open.
        for (const [produce, parts] of directory.waiting)
          for (const { index } of parts) produce.complete(index, errorCodes.REQUEST_TIMED_OUT)
      } else this.#scheduleCheck(directory)
    })
  }
}

const isUnwritten = ({ partition, endOffset }: AppendedPart, { path }: Directory): boolean =>
  !partition.log.isClosed &&
  partition.log.logDirectory === path &&
  partition.durableEndOffset < Math.min(endOffset, partition.logEndOffset)
