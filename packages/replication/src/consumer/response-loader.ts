import type { Offset } from '@trimaran/common'
import { type PartitionLog, regionBytesMin } from '@trimaran/log'
import { FileFetch } from '../file-fetch.ts'
import type { StalledDirs } from '../disks/stalled-dirs.ts'
import type { Partition } from '../partition.ts'
import type { FetchPartition, FetchRequest } from '../types.ts'

/**
 * A response has at most this many reads and bytes in flight. A hard disk completes them in a tenth
 * of the time after which a read counts as stalled.
 */
const concurrentReadsMax = 16
export const concurrentBytesMax = 8 * 1024 * 1024
/**
 * Once a response has this size and a read does not fit, it is sent without trying the other
 * partitions.
 */
const sendThresholdBytes = 256 * 1024
/**
 * A response of at least `sendThresholdBytes` is also sent once it has this fraction of a limit,
 * because another batch would rarely fit.
 */
const nearlyFullFraction = 15 / 16

/** A fetched partition whose records must be read from disk. */
export interface DiskRead {
  readonly part: FetchPartition
  readonly log: PartitionLog
  /** The fetch offset, or the local start offset after a gap in tiered storage. */
  readonly offset: Offset
  readonly endOffset: Offset
  /** The partition's limit, or less if the log cannot fill it. The read is limited to this. */
  readonly maxBytes: number
  /** See `RegionOptions`. */
  readonly leavesChecksumsToClient: boolean
}

/** Returns null unless the partition's next records must be read from disk. */
export type FindDiskRead = (part: FetchPartition, request: FetchRequest) => DiskRead | null

const allowsRegions = (request: FetchRequest): boolean =>
  'allowsRegions' in request && request.allowsRegions === true

export const usesVerificationWindow = (request: FetchRequest): boolean =>
  'usesVerificationWindow' in request && request.usesVerificationWindow === true

/**
 * If the node finds corruption itself, another replica takes over and the application notices
 * nothing. Without another replica, the consumer cannot get the records whoever finds it. One that
 * is out of sync still counts, because it may return with an intact copy.
 */
export const leavesChecksumsToClient = (request: FetchRequest, partition: Partition): boolean =>
  'clientVerifiesChecksums' in request &&
  request.clientVerifiesChecksums === true &&
  partition.replicas.length === 1 &&
  partition.health.kind === 'healthy'

export const totalBytesMaxOf = (request: FetchRequest): number =>
  request.totalBytesMax ?? request.maxBytes

/** Performs the disk reads of one response, within its limits on memory and total size. */
export class ResponseLoader {
  sizeBytes = 0
  hasFailure = false
  readonly #request: FetchRequest
  /** The caller's list, from which reads are removed as they start. */
  readonly #reads: DiskRead[]
  readonly #loaded: Map<FetchPartition, FileFetch>
  /** The records in memory, plus the limits of the running reads that are not file regions. */
  #memoryBytes = 0
  /** False if the last large read was not a region, so that the next ones probably need memory. */
  #expectsRegions: boolean

  constructor(request: FetchRequest, reads: DiskRead[], loaded: Map<FetchPartition, FileFetch>) {
    this.#request = request
    this.#reads = reads
    this.#loaded = loaded
    this.#expectsRegions = allowsRegions(request)
  }

  /** Runs the next reads concurrently. Returns true if more should follow. */
  async loadNext(stalledDirs: StalledDirs | null): Promise<boolean> {
    const { sizeBytes: sizeBefore } = this
    const memoryBefore = this.#memoryBytes
    const started = this.#startReads()
    await Promise.all(
      started.map(
        ({ read, fetch }) => stalledDirs?.awaitRead(read.log, fetch.loaded) ?? fetch.loaded,
      ),
    )
    this.#memoryBytes = memoryBefore
    for (const { read, fetch, isReduced } of started) {
      // Dropping a read that had too little room keeps its partition from counting as stalled.
      const isUseless = fetch.sizeBytes === 0 && !fetch.hasFailed && sizeBefore > 0 && isReduced()
      if (fetch.isLoaded && !isUseless) this.#loaded.set(read.part, fetch)
      this.sizeBytes += fetch.sizeBytes
      this.hasFailure ||= fetch.hasFailed
      if (fetch.region === null) this.#memoryBytes += fetch.sizeBytes
      if (fetch.sizeBytes >= regionBytesMin) this.#expectsRegions = fetch.region !== null
    }
    if (started.some(({ fetch }) => !fetch.isLoaded)) {
      // A log directory has stalled. Its reads get no memory when they resume.
      this.#memoryBytes = Infinity
      return false
    }
    return this.#reads.length > 0 && !this.#isFull(this.sizeBytes > sizeBefore)
  }

  #isFull(hasGrown: boolean): boolean {
    const { sizeBytes } = this
    const isLarge = sizeBytes >= sendThresholdBytes
    if (!hasGrown) return isLarge
    const fraction = isLarge ? nearlyFullFraction : 1
    return (
      sizeBytes >= totalBytesMaxOf(this.#request) * fraction ||
      this.#memoryBytes >= this.#request.maxBytes * fraction
    )
  }

  get #freeMemoryBytes(): number {
    return Math.max(0, this.#request.maxBytes - this.#memoryBytes)
  }

  /** Starts one read, and those after it that fit even if each returns its maximum. */
  #startReads(): StartedRead[] {
    const started: StartedRead[] = []
    let leftBytes = Math.min(totalBytesMaxOf(this.#request) - this.sizeBytes, concurrentBytesMax)
    for (const read of this.#reads) {
      const needsMemory = !this.#expectsRegions || read.maxBytes < regionBytesMin
      const roomBytes = needsMemory ? Math.min(leftBytes, this.#freeMemoryBytes) : leftBytes
      if (started.length > 0 && read.maxBytes > roomBytes) break
      started.push(this.#start(read, Math.max(0, Math.min(read.maxBytes, leftBytes)), needsMemory))
      leftBytes -= read.maxBytes
      // The first batch of a response may have any size, so it is read on its own.
      if (this.sizeBytes === 0 || started.length === concurrentReadsMax) break
    }
    this.#reads.splice(0, started.length)
    return started
  }

  #start(read: DiskRead, maxBytes: number, needsMemory: boolean): StartedRead {
    let reservedBytes: number | null = null
    const reserveMemory = (): number => {
      if (reservedBytes !== null) return reservedBytes
      reservedBytes = Math.min(maxBytes, this.#freeMemoryBytes)
      this.#memoryBytes += reservedBytes
      return reservedBytes
    }
    if (needsMemory) reserveMemory()
    const { log, offset, endOffset } = read
    const limits = {
      maxBytes,
      endOffset,
      minOneBatch: this.sizeBytes === 0,
      reader: this.#request.isolation,
      reserveMemory,
      usesVerificationWindow: usesVerificationWindow(this.#request),
      leavesChecksumsToClient: read.leavesChecksumsToClient,
    }
    const fetch = new FileFetch(log, offset, limits, allowsRegions(this.#request))
    return { read, fetch, isReduced: () => (reservedBytes ?? maxBytes) < read.maxBytes }
  }
}

interface StartedRead {
  readonly read: DiskRead
  readonly fetch: FileFetch
  readonly isReduced: () => boolean
}
