import {
  arrayOfLength,
  assert,
  Pace,
  schedulerOf,
  type SlicedJob,
  type Task,
  type TopicId,
} from '@trimaran/common'
import type { Image, TopicImage } from '@trimaran/metadata'
import {
  type apis,
  errorCodes,
  type RecordError,
  type RequestOf,
  type ResponseOf,
} from '@trimaran/protocol'
import type {
  ReferenceBudget,
  SchemaReference,
  SchemaScan,
  TopicRules,
} from '@trimaran/protocol/schema-references'
import type {
  Acks,
  AppendPartition,
  AppendResult,
  OpenProduce,
  PartitionName,
} from '@trimaran/replication'
import type { HandlerContext } from '../dispatch/context.ts'
import type { LeaderHints } from '../metadata/topics.ts'
import type { ApplyVerification } from '../transactions/verified-batches.ts'

export type ProduceRequest = RequestOf<typeof apis.produce>
export type ProduceResponse = ResponseOf<typeof apis.produce>

const partitionsPerStep = 8
/** This many bytes count as another partition, so an uninterrupted request has at most 4 MiB. */
const bytesPerPartition = 16 * 1024
/** Upper bound on the timeout that a client can request. */
const timeoutMaxMs = 15 * 60_000

/** Returns the work for one batch, in partitions. */
export const weightOf = (sizeBytes: number): number => 1 + Math.floor(sizeBytes / bytesPerPartition)

/** A topic of the request, which is also its part of the response. */
export interface ProducedTopic {
  readonly name: string
  readonly topicId: TopicId
  readonly partitionResponses: ProducedPartition[]
  /** Both are undefined if the topic does not exist. */
  readonly image: TopicImage | undefined
  readonly rules: TopicRules | undefined
  /** Applies to all of the topic's partitions. */
  readonly rejection: Rejection | null
}

export interface Rejection {
  readonly errorCode: number
  readonly errorMessage?: string
  readonly recordErrors?: readonly RecordError[]
}

const noRecordErrors: readonly RecordError[] = []

/** A partition of the request. Each phase fills in more of it, until it is its own response. */
export class ProducedPartition {
  readonly topic: ProducedTopic
  readonly index: number
  readonly sizeBytes: number
  /** The append clears both, because the partition is retained while it waits for acks. */
  records: Uint8Array | null
  valid: AppendPartition | null = null
  recordCount = 0
  /** The index among the appended batches; −1 if validation has failed. */
  resultIndex = -1
  errorCode: number = errorCodes.NONE
  errorMessage: string | null = null
  recordErrors = noRecordErrors
  baseOffset = -1
  logAppendTimeMs = -1
  logStartOffset = -1
  currentLeader: NonNullable<AppendResult['currentLeader']> | undefined = undefined

  constructor(topic: ProducedTopic, index: number, records: Uint8Array | null) {
    this.topic = topic
    this.index = index
    this.records = records
    this.sizeBytes = records?.length ?? 0
  }

  reject({ errorCode, errorMessage, recordErrors }: Rejection): void {
    this.errorCode = errorCode
    this.errorMessage = errorMessage ?? null
    this.recordErrors = recordErrors ?? noRecordErrors
  }
}

/** A batch of a topic with schema ID validation. */
export interface SchemaCheck {
  readonly partition: ProducedPartition
  readonly scan: SchemaScan
  /** The references that need a verdict of the registry, each with its key in `verdicts`. */
  readonly unconfirmed: { readonly reference: SchemaReference; readonly key: string }[]
}

export interface SchemaChecks extends ReferenceBudget {
  readonly batches: SchemaCheck[]
  verdicts: ReadonlyMap<string, boolean> | null
}

/**
 * One pass over a request's partitions. It continues at `job.position`, and returns true when it is
 * done. Only a wide request stops earlier: false ends a step, and a promise is awaited first.
 */
export type Phase = (job: ProduceJob) => boolean | Promise<unknown>

/**
 * The whole state of one Produce request, from its validation to its response. Its phases are plain
 * functions, so a request that is not wide needs no task. They continue after the client has left:
 * with acks=0 it expects that, and a later batch must not be appended without an earlier one.
 */
export class ProduceJob implements SlicedJob {
  readonly name = 'Produce'
  readonly client: HandlerContext['connection']
  readonly context: HandlerContext
  /**
   * A request that is not wide runs without interruption, and so needs one group write and one
   * replica fetch.
   */
  readonly pace: Pace
  readonly transactionalId: string | null
  /** If it is invalid, validation rejects every batch. */
  readonly acks: Acks
  readonly timeoutMs: number
  readonly holdsRequestMemory = true
  /** Set when the handler returns, because the dispatcher charges the time until then. */
  quota: HandlerContext['quota'] = null
  /** The index in `all` at which the current phase continues. */
  position = 0

  /** Null after validation, which moves its contents to `topics` and `all`. */
  topicData: ProduceRequest['topicData'] | null
  /**
   * The request was authorized against this image, and a later one may resolve other topic ids.
   * Null after validation.
   */
  image: Image | null
  readonly topics: ProducedTopic[]
  readonly all: ProducedPartition[]
  /** How many topics validation has reached, and how many partitions of the last one. */
  topicCount = 0
  topicPosition = 0
  /** The batches that need decompression or recompression. */
  deferred: ProducedPartition[] | null = null
  /** Null unless a topic has schema ID validation, and again once that has finished. */
  schemaChecks: SchemaChecks | null = null

  applyVerification: ApplyVerification | null = null
  open: OpenProduce | null = null
  /** Any batch, all of which are views of the request's frame. Null once that is freed. */
  frame: Uint8Array | null = null
  recordBytes = 0
  /** This is set once the records are released from request memory. Call it before responding. */
  reclaimMemory: (() => void) | undefined = undefined

  hints: LeaderHints | null = null
  firstErrorCode: number = errorCodes.NONE
  #sliceStartMs = 0

  constructor(request: ProduceRequest, context: HandlerContext) {
    const { topicData } = request
    this.client = context.connection
    this.context = context
    this.image = context.image()
    this.transactionalId = request.transactionalId
    this.acks = request.acks as Acks
    this.timeoutMs = Math.min(Math.max(request.timeoutMs, 0), timeoutMaxMs)
    this.topicData = topicData
    let weight = 0
    let partitionCount = 0
    for (const { partitionData } of topicData) {
      if (partitionData.length === 0) weight++
      partitionCount += partitionData.length
      for (const { records } of partitionData) weight += weightOf(records?.length ?? 0)
    }
    this.topics = arrayOfLength(topicData.length)
    this.all = arrayOfLength(partitionCount)
    this.pace = new Pace(context.clock, weight, partitionsPerStep)
  }

  /** True if the phases run in the scheduler, which also times them for the quota. */
  get isScheduled(): boolean {
    return this.pace.isWide || this.quota !== null
  }

  /** Returns a promise if the phase needs more than one time slice. */
  runPhase(phase: Phase): void | Promise<void> {
    this.position = 0
    if (this.isScheduled) return this.run(stepsOf(phase, this))
    assert(phase(this) === true, 'only a wide produce may be interrupted')
  }

  run<Result>(task: Task<Result>): Result | Promise<Result> {
    return schedulerOf(this.context.clock).run(this, task)
  }

  /** The partitions that wait for acks, in the order of the results. */
  partitions(): PartitionName[] {
    return this.all.flatMap(({ topic: { image }, index, resultIndex }) =>
      image !== undefined && resultIndex >= 0 ? { topicId: image.id, partition: index } : [],
    )
  }

  /** Produces that wait for a hung follower must not block those of other partitions. */
  onWritten(): void {
    this.reclaimMemory = this.client.releaseRequestBytes?.(this.recordBytes)
  }

  prefersLongSlices(): boolean {
    return !this.context.replicas.produces.wide.isContended
  }

  onSliceStart(nowMs: number): void {
    this.#sliceStartMs = nowMs
  }

  onSliceEnd(nowMs: number): undefined {
    this.quota?.chargeWorkerTime(nowMs - this.#sliceStartMs)
  }
}

function* stepsOf(phase: Phase, job: ProduceJob): Task {
  for (let step = phase(job); step !== true; step = phase(job))
    yield step === false ? undefined : step
}
