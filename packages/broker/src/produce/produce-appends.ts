/** Appends the validated batches of a Produce request. */
import { freeBuffer } from '@trimaran/common'
import type { AppendPartition, OpenProduce } from '@trimaran/replication'
import { partitionOf } from '../metadata/topics.ts'
import { rejectFalseDuplicate } from '../mirror.lazy.ts'
import { applySchemaChecks } from '../schema-validation.lazy.ts'
import type { Appended } from '../transactions/connection-order.ts'
import { withVerifiedBatches } from '../transactions/verified-batches.ts'
import { type ProducedPartition, type ProduceJob, weightOf } from './produce-job.ts'
import { DelayedResponse, type OptionalResponse } from './produce-response.ts'

type Outcome = Appended<OptionalResponse> | Promise<Appended<OptionalResponse>>

/** Must be called in the order of the connection's requests. */
export function verifyAndAppend(job: ProduceJob): Outcome {
  const applying = job.schemaChecks === null ? undefined : applySchemaChecks(job)
  if (applying !== undefined) return applying.then(() => verifyAndAppend(job))
  const { transactionalId, context } = job
  if (transactionalId === null) return append(job)
  const batches: AppendPartition[] = []
  for (const { valid } of job.all) if (valid !== null) batches.push(valid)
  const produce = {
    transactionalId,
    apiVersion: context.header.apiVersion,
    connection: context.connection,
    batches,
    job: job.pace.isWide ? job : undefined,
  }
  return withVerifiedBatches(context.verification, produce, applyVerification => {
    job.applyVerification = applyVerification
    return append(job)
  })
}

function append(job: ProduceJob): Outcome {
  job.open = job.context.replicas.produces.begin(job, job.all.length, job.client)
  const appending = job.runPhase(appendBatches)
  return appending === undefined ? awaitAcks(job) : appending.then(() => awaitAcks(job))
}

function appendBatches(job: ProduceJob): boolean | Promise<unknown> {
  const open = job.open as OpenProduce
  while (job.position < job.all.length) {
    const wait = open.window?.nextWait()
    if (wait) return wait
    const partition = job.all[job.position++] as ProducedPartition
    appendBatch(partition, open, job)
    job.recordBytes += partition.sizeBytes
    job.frame ??= partition.records
    partition.records = partition.valid = null
    if (job.pace.endsStep(weightOf(partition.sizeBytes))) return false
  }
  return true
}

/** This is one step, so that `EarlyBatches` sees the same leadership as the append. */
function appendBatch(partition: ProducedPartition, open: OpenProduce, job: ProduceJob): void {
  const { header, replicas, earlyBatches, image } = job.context
  const { index, records, valid } = partition
  const { name, topicId, image: topic } = partition.topic
  const topicKey = header.apiVersion >= 13 ? topicId : name
  // A batch stays rejected even if its partition was created after validation.
  const hosted = topic && partitionOf(topic, index) && replicas.partition(topic.id, index)
  const isLeader = hosted?.role === 'leader'
  if (!isLeader) earlyBatches.record(topicKey, index, records)
  if (valid === null) return
  let part = job.applyVerification?.(valid) ?? valid
  if (isLeader) part = earlyBatches.enforceOrder(topicKey, part, hosted)
  if (isLeader && topic?.mirror) part = rejectFalseDuplicate(part, hosted, topic.mirror, image())
  partition.resultIndex = open.count
  partition.recordCount = valid.header.recordCount
  replicas.produces.appendTo(open, part)
}

function awaitAcks(job: ProduceJob): Appended<OptionalResponse> {
  // The log retains the records that it still needs, so free the request while waiting for acks.
  if (job.frame !== null) freeBuffer(job.frame)
  job.frame = job.applyVerification = null
  return new DelayedResponse(job, job.open as OpenProduce)
}
