import { ClusterError, Semaphore, sleepFor, waitAtMost } from '@trimaran/common'
import type { PartitionLog } from '@trimaran/log'
import { errorCodes, type privateApis, type RequestOf, type ResponseOf } from '@trimaran/protocol'
import { checkSlice } from './check-slice.ts'
import { recordCompletedPass } from './checkpoint.ts'
import type { ScrubContext } from './ports.ts'
import { RangeDigests } from './range-digests.ts'

type Request = RequestOf<typeof privateApis.verifyReplica>
type Response = ResponseOf<typeof privateApis.verifyReplica>

/** How long one request reads. The client shows progress, and can stop, between requests. */
const sliceMs = 500
/** Below the client's timeout, so that a hung disk is not mistaken for a node that is down. */
const responseTimeoutMs = 20_000
/** Together, these limit a log directory's read buffers to 4 MiB. */
const concurrentChecksMax = 2
const readLimits = { readsMax: 2, chunkBytes: 1024 * 1024 }
/** Reads of an in-memory disk complete without returning to the event loop. */
const yieldIntervalMs = 5
const boundariesMax = 65

export const emptyVerifyResponse: Response = {
  errorCode: errorCodes.NONE,
  state: 'offline',
  message: '',
  isr: [],
  startOffset: -1,
  endOffset: -1,
  highWatermark: -1,
  isCompacted: false,
  compactedEndOffset: -1,
  nextOffset: -1,
  checkedBytes: 0,
  badRanges: [],
  badFiles: [],
  digests: [],
}

/** Serves VerifyReplica requests, as fast as the disk and the producers allow. */
export class ReplicaVerifier {
  readonly #context: ScrubContext
  /** By log directory, so that a hung disk does not block the others. */
  readonly #slots = new Map<string, Semaphore>()

  constructor(context: ScrubContext) {
    this.#context = context
  }

  async handle(request: Request): Promise<Response> {
    const { clock, logs, isStalled } = this.#context
    if (!isValid(request)) return { ...emptyVerifyResponse, errorCode: errorCodes.INVALID_REQUEST }
    if (this.#context.isStopped) return emptyVerifyResponse
    if (request.operation === 'recordPass') return this.#recordPass()
    if (request.operation === 'checkBucket') return this.#checkBucket(request)
    const log = logs.log(request.topicId, request.partition)
    if (log === undefined) return emptyVerifyResponse
    const stalled = { ...emptyVerifyResponse, state: 'diskStalled' }
    if (isStalled(log.logDirectory)) return stalled
    if (request.operation === 'describe') return this.#describe(log)
    const slots = this.#slots.get(log.logDirectory) ?? new Semaphore(concurrentChecksMax)
    this.#slots.set(log.logDirectory, slots)
    try {
      const response = slots.run(() => this.#check(log, request))
      return (await waitAtMost(clock, responseTimeoutMs, response)) ?? stalled
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error
      return { ...emptyVerifyResponse, state: 'failed', message: error.message }
    }
  }

  async #checkBucket(request: Request): Promise<Response> {
    const { clock, replicas } = this.#context
    const check = replicas.tiering?.audits.verify(request, request.fromOffset)
    if (check === undefined) return { ...emptyVerifyResponse, state: 'absent' }
    const timedOut = { state: 'failed', message: 'timeout; see trimaran tier status' }
    return {
      ...emptyVerifyResponse,
      ...((await waitAtMost(clock, responseTimeoutMs, check)) ?? timedOut),
    }
  }

  #recordPass(): Response {
    for (const directory of this.#context.directories) recordCompletedPass(this.#context, directory)
    return { ...emptyVerifyResponse, state: 'online' }
  }

  #describe(log: PartitionLog): Response {
    const { replicas } = this.#context
    const replica = replicas.partition(log.topicId, log.partition)
    if (replica === undefined || log.isClosed) return emptyVerifyResponse
    const isDamaged = replicas
      .incompleteReplicas()
      .some(({ topicId, partition }) => topicId === log.topicId && partition === log.partition)
    return {
      ...emptyVerifyResponse,
      state: isDamaged ? 'damaged' : 'online',
      isr: replica.isr,
      startOffset: log.logStartOffset,
      endOffset: log.logEndOffset,
      highWatermark: replica.highWatermark,
      isCompacted: log.config.cleanupCompact,
      compactedEndOffset: log.firstDirtyOffset,
    }
  }

  async #check(
    log: PartitionLog,
    { fromOffset, toOffset, boundaries }: Request,
  ): Promise<Response> {
    const { clock, replicas } = this.#context
    // Describe the replica first, because a finding may take it offline.
    const before = this.#describe(log)
    if (before.state === 'offline') return before
    const ranges = new RangeDigests(boundaries)
    let yieldedMs = clock.monotonicMs()
    const pace = async (sizeBytes: number): Promise<boolean> => {
      await replicas.bulkReads.acquire('consumer', sizeBytes)
      if (clock.monotonicMs() - yieldedMs >= yieldIntervalMs) {
        await sleepFor(clock, 0)
        yieldedMs = clock.monotonicMs()
      }
      return !this.#context.isStopped
    }
    const check = await checkSlice(this.#context, log, sliceMs, {
      ...readLimits,
      fromOffset,
      toOffset,
      pace,
      onBatch: header => ranges.add(header),
    })
    if (check === null) return emptyVerifyResponse
    return {
      ...before,
      compactedEndOffset: Math.max(log.firstDirtyOffset, ranges.compactedEndOffset),
      nextOffset: check.endOffset,
      checkedBytes: check.checkedBytes,
      badRanges: check.badRanges.map(({ error, ...range }) => ({
        ...range,
        message: error.message,
      })),
      badFiles: check.badFiles,
      digests: [...ranges.digests],
    }
  }
}

const isValid = ({ operation, fromOffset, toOffset, boundaries }: Request): boolean =>
  ['describe', 'check', 'checkBucket', 'recordPass'].includes(operation) &&
  fromOffset >= 0 &&
  fromOffset <= toOffset &&
  boundaries.length <= boundariesMax &&
  boundaries.every((offset, at) => offset > (boundaries[at - 1] ?? -1))
