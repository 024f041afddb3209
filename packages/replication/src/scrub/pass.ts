import {
  ClusterError,
  partitionKey,
  scanInSteps,
  schedulerOf,
  sortInSteps,
  type Steps,
  TokenBucket,
  type TopicId,
} from '@trimaran/common'
import type { PartitionLog } from '@trimaran/log'
import { checkSlice } from './check-slice.ts'
import { recordCompletedPass, saveCheckpoint } from './checkpoint.ts'
import type { ScrubbedDirectory, ScrubContext } from './ports.ts'

/** Findings are reported, and the checkpoint advances, at the end of a slice. */
const sliceMs = 10_000
/** A save costs two fsyncs. A crash repeats the work of this period. */
const saveIntervalMs = 60_000
/** Small files cost seeks rather than bandwidth, so each read counts as at least this size. */
const readCostBytesMin = 64 * 1024
/** Lets the reads catch up after a late timer. */
const burstSeconds = 0.05
const retryDelayMs = 10_000

/** A pass keeps names instead of logs, because it can outlive a deleted or rebuilt log by days. */
interface LogName {
  readonly topicId: TopicId
  readonly partition: number
  readonly key: string
}

/** One throttled pass over the logs of a directory, in key order, starting at its checkpoint. */
export class ScrubPass {
  readonly #context: ScrubContext
  readonly #directory: ScrubbedDirectory
  readonly #bucket: TokenBucket
  #savedMs: number

  constructor(context: ScrubContext, directory: ScrubbedDirectory) {
    const { bytesPerSecond } = context.config
    this.#context = context
    this.#directory = directory
    this.#savedMs = context.clock.monotonicMs()
    this.#bucket = new TokenBucket(bytesPerSecond, bytesPerSecond * burstSeconds, this.#savedMs)
  }

  get #isCanceled(): boolean {
    return this.#context.isStopped || this.#directory.logs.failed !== null
  }

  async run(): Promise<void> {
    const { clock, logEvent } = this.#context
    const { logs, checkpoint } = this.#directory
    if (this.#isCanceled) return
    const remaining = await schedulerOf(clock).run({ name: 'scrub' }, this.#listRemainingLogs())
    if (this.#isCanceled) return
    // Set this with the first key, because a start time without a key means a completed pass.
    if (checkpoint.logKey === null) checkpoint.startedAtMs = clock.wallMs()
    for (const { topicId, partition, key } of remaining) {
      if (key !== checkpoint.logKey) checkpoint.offset = 0
      checkpoint.logKey = key
      // A log that has moved is still checked, since its new directory's pass has not listed it.
      const log = this.#context.logs.log(topicId, partition)
      if (log !== undefined) await this.#scrubLog(log)
      if (this.#isCanceled) return
    }
    checkpoint.logKey = null
    recordCompletedPass(this.#context, this.#directory)
    logEvent('info', 'scrub pass completed', {
      directory: logs.directory,
      ...(checkpoint.startedAtMs >= 0 && {
        elapsedMs: checkpoint.completedAtMs - checkpoint.startedAtMs,
      }),
    })
  }

  *#listRemainingLogs(): Steps<LogName[]> {
    const { logs, checkpoint } = this.#directory
    const names: LogName[] = []
    yield* scanInSteps([...logs.logs()], ({ topicId, partition, isOnDisk }) => {
      const key = partitionKey(topicId, partition)
      if (isOnDisk && key >= (checkpoint.logKey ?? '')) names.push({ topicId, partition, key })
    })
    return yield* sortInSteps(names, (a, b) => (a.key < b.key ? -1 : 1))
  }

  async #scrubLog(log: PartitionLog): Promise<void> {
    const { clock, logEvent } = this.#context
    const { checkpoint } = this.#directory
    // Later records are left for the next pass, because producers can outrun the scrubber.
    const toOffset = log.logEndOffset
    const pace = (sizeBytes: number): Promise<boolean> => this.#pace(log, sizeBytes)
    while (await pace(0)) {
      try {
        const options = { fromOffset: checkpoint.offset, toOffset, pace }
        const check = await checkSlice(this.#context, log, sliceMs, options)
        if (check === null || this.#isCanceled) return
        checkpoint.offset = check.endOffset
        if (clock.monotonicMs() - this.#savedMs >= saveIntervalMs) {
          this.#savedMs = clock.monotonicMs()
          saveCheckpoint(this.#context, this.#directory)
        }
        if (check.endOffset >= Math.min(toOffset, log.logEndOffset)) return
      } catch (err) {
        if (!(err instanceof ClusterError)) throw err
        if (this.#isCanceled) return
        logEvent('warn', 'scrub failed, retrying', { directory: log.directory, err })
        await this.#sleep(retryDelayMs)
      }
    }
  }

  /** Waits for the rate limits and for a stalled disk. Returns false if the check must end. */
  async #pace(log: PartitionLog, sizeBytes: number): Promise<boolean> {
    const { clock, isStalled, replicas } = this.#context
    const isWanted = (): boolean => !this.#isCanceled && !log.isClosed
    this.#bucket.take(Math.max(sizeBytes, readCostBytesMin), clock.monotonicMs())
    if (isWanted()) await this.#sleep(this.#bucket.waitMs(clock.monotonicMs()))
    if (isWanted()) await replicas.bulkReads.acquire('background', sizeBytes)
    while (isWanted() && isStalled(log.logDirectory)) await this.#sleep(retryDelayMs)
    return isWanted()
  }

  /** Never resolves if the directory is closed first, so that no timer outlives the node. */
  #sleep(delayMs: number): Promise<void> {
    return new Promise(resolve => this.#directory.logs.context.schedule(delayMs, resolve))
  }
}
