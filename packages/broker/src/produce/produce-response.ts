/** Completes the response to a Produce request once `acks` is satisfied. */
import type { ListNode } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { CloseConnection } from '@trimaran/protocol/connection'
import type { AppendResult, OpenProduce, PendingProduce } from '@trimaran/replication'
import { LeaderHints, partitionOf } from '../metadata/topics.ts'
import type { TopicMetrics } from '../metrics/metrics.ts'
import { topicMetricsOf } from '../metrics/topic-metrics.ts'
import type { Appended } from '../transactions/connection-order.ts'
import type {
  ProducedPartition,
  ProducedTopic,
  ProduceJob,
  ProduceResponse,
} from './produce-job.ts'

/** Null for acks=0. */
export type OptionalResponse = ProduceResponse | null

const hasFailed = ({ errorCode }: AppendResult): boolean => errorCode !== errorCodes.NONE

export class DelayedResponse implements Appended<OptionalResponse>, PendingProduce {
  readonly response: Promise<OptionalResponse>
  readonly startMs: number
  readonly acks: number
  readonly #job: ProduceJob
  readonly #pending: ListNode<PendingProduce>
  #resolve!: (response: OptionalResponse | Promise<OptionalResponse>) => void

  constructor(job: ProduceJob, open: OpenProduce) {
    const { replicas, requestStalls } = job.context
    this.#job = job
    this.acks = job.acks
    this.startMs = open.lastStepMs
    this.response = new Promise(resolve => (this.#resolve = resolve))
    // Verification may need further time slices before the response is awaited. Until then a
    // failure must not count as an unhandled rejection.
    if (job.pace.isWide) this.response.catch(() => {})
    this.#pending = requestStalls.beginProduce(this)
    replicas.produces.finish(open, this)
  }

  partitions(): ReturnType<PendingProduce['partitions']> {
    return this.#job.partitions()
  }

  /**
   * Replication is in the middle of a state change. Time slices and released memory can start other
   * work, and the hints for a failure need the new state, so those responses are completed later.
   */
  onResults(results: readonly AppendResult[]): void {
    const job = this.#job
    if (job.isScheduled || job.reclaimMemory !== undefined || results.some(hasFailed))
      return this.#resolve(Promise.resolve().then(() => this.#respond(results)))
    try {
      this.#resolve(this.#respond(results))
    } catch (error) {
      this.#resolve(Promise.reject(error as Error))
    }
  }

  #respond(results: readonly AppendResult[]): OptionalResponse | Promise<OptionalResponse> {
    const job = this.#job
    job.reclaimMemory?.()
    job.context.requestStalls.endProduce(this.#pending, results)
    const filling = job.runPhase(fillResponse)
    return filling === undefined ? responseOf(job) : filling.then(() => responseOf(job))
  }
}

function fillResponse(job: ProduceJob): boolean {
  const { results } = job.open as OpenProduce
  let topic: ProducedTopic | undefined
  let metrics: readonly TopicMetrics[] | undefined
  while (job.position < job.all.length) {
    const partition = job.all[job.position++] as ProducedPartition
    if (partition.resultIndex >= 0)
      applyResult(partition, results[partition.resultIndex] as AppendResult, job)
    job.firstErrorCode ||= partition.errorCode
    if (metrics === undefined || partition.topic !== topic) {
      topic = partition.topic
      metrics = topicMetricsOf(topic.image?.name ?? null, job.context)
    }
    for (const each of metrics) recordMetrics(partition, each)
    recordClientRate(partition, job)
    if (job.pace.endsStep()) return false
  }
  return true
}

function applyResult(partition: ProducedPartition, result: AppendResult, job: ProduceJob): void {
  partition.errorCode = result.errorCode
  partition.errorMessage = result.errorMessage
  partition.baseOffset = result.baseOffset
  partition.logAppendTimeMs = result.logAppendTimeMs
  partition.logStartOffset = result.logStartOffset
  if (result.errorCode !== errorCodes.NOT_LEADER_OR_FOLLOWER) return
  const hints = (job.hints ??= new LeaderHints(job.context.image(), job.client.listenerName))
  const { image } = partition.topic
  const leader = result.currentLeader ?? (image && hints.leaderOf(image.id, partition.index))
  if (leader !== undefined) hints.add(leader)
  partition.currentLeader = leader
}

function recordMetrics(partition: ProducedPartition, topic: TopicMetrics): void {
  const { errorCode, sizeBytes } = partition
  topic.produceRequests.add()
  if (errorCode === errorCodes.MESSAGE_TOO_LARGE) topic.bytesRejected.add(sizeBytes)
  if (errorCode !== errorCodes.NONE) topic.failedProduceRequests.add()
  else {
    topic.messagesIn.add(partition.recordCount)
    topic.bytesIn.add(sizeBytes)
  }
}

function recordClientRate(partition: ProducedPartition, { context }: ProduceJob): void {
  const { topic, index, sizeBytes, errorCode } = partition
  if (topic.image === undefined) return
  const recordCount = errorCode === errorCodes.NONE ? partition.recordCount : 0
  const existing = partitionOf(topic.image, index) === undefined ? null : index
  context.clientRates.recordProduce(context, topic.image.id, existing, sizeBytes, recordCount)
}

const noEndpoints: LeaderHints['nodes'] = []

function responseOf({ acks, topics, hints, firstErrorCode }: ProduceJob): OptionalResponse {
  if (acks !== 0) return { responses: topics, nodeEndpoints: hints?.nodes ?? noEndpoints }
  if (firstErrorCode === errorCodes.NONE) return null
  // acks=0 has no response to carry an error, so an error closes the connection.
  throw new CloseConnection(`produce with acks 0 failed: ${firstErrorCode}`)
}
