/**
 * What schema ID validation adds to a Produce request. The validation of each batch also collects
 * its schema IDs, the unknown ones are looked up, and invalid batches are rejected before the
 * append. Transaction markers, mirrors and dead-letter queues do not write through Produce.
 */
import type { JobPayload, OffloadedResult } from '@trimaran/common'
import type { TopicImage } from '@trimaran/metadata'
import {
  type BatchCheckResult,
  errorCodes,
  type ProduceValidation,
  validateProduceBatch,
} from '@trimaran/protocol'
import {
  checkAndScanBatches,
  referencesPerBatchMax,
  referencesPerRequestMax,
  type ScannedBatches,
  type SchemaQuery,
  type SchemaReference,
  SchemaScanner,
  type SubjectStrategies,
  type TopicRules,
} from '@trimaran/protocol/schema-references'
import type {
  ProducedPartition,
  ProducedTopic,
  ProduceJob,
  Rejection,
  SchemaCheck,
  SchemaChecks,
} from '../produce/produce-job.ts'
import {
  invalidRecords,
  outOfOrder,
  retriable,
  type Subject,
  tooManyReferences,
} from './rejections.ts'
import { identityOf } from './retry-order.ts'
import { keyOf } from './schema-validator.ts'

/**
 * A tenth of a round, so that one request cannot fill it. Its retry asks about the rest, and makes
 * progress because the first batch always fits.
 */
const queriesPerRequestMax = referencesPerBatchMax
const tooManyQueries = retriable(
  `The request has more than ${queriesPerRequestMax} schema IDs that the leader does not know yet. Retry this batch.`,
)

const checksOf = (job: ProduceJob): SchemaChecks =>
  (job.schemaChecks ??= { batches: [], referencesLeft: referencesPerRequestMax, verdicts: null })

/** `validateProduceBatch` for an uncompressed batch of a topic with schema ID validation. */
export function checkWithSchemas(partition: ProducedPartition, job: ProduceJob): ProduceValidation {
  const rules = partition.topic.rules as TopicRules
  const checks = checksOf(job)
  const visitor = new SchemaScanner(rules.subjectStrategies as SubjectStrategies, checks)
  checks.batches.push({ partition, scan: visitor.scan, unconfirmed: [] })
  return validateProduceBatch(partition.records, { ...rules, visitor })
}

type CheckResults = JobPayload<readonly BatchCheckResult[]>

/** Runs `checkBatches` for the job's deferred batches, of which some need schema ID validation. */
export function runChecksWithSchemas(
  input: JobPayload<readonly TopicRules[]>,
  job: ProduceJob,
): CheckResults | Promise<OffloadedResult<CheckResults['data']>> {
  const keepScans = ({ results, scans }: ScannedBatches): CheckResults['data'] => {
    for (const [index, partition] of (job.deferred ?? []).entries()) {
      const scan = scans[index]
      if (scan) checksOf(job).batches.push({ partition, scan, unconfirmed: [] })
    }
    return results
  }
  const data = { rules: input.data, referencesLeft: checksOf(job).referencesLeft }
  const result = job.context.threads.run(checkAndScanBatches, { data, bytes: input.bytes })
  if (!(result instanceof Promise)) return { ...result, data: keepScans(result.data) }
  return result.then(completed => ({ ...completed, data: keepScans(completed.data) }))
}

function subjectOf({ image, rules }: ProducedTopic, { part }: SchemaReference): Subject {
  const { name } = image as TopicImage
  const strategy = rules?.subjectStrategies?.[part]
  if (strategy === 'TopicNameStrategy') return { subject: `${name}-${part}`, addsRecordName: false }
  return { subject: strategy === 'RecordNameStrategy' ? '' : `${name}-`, addsRecordName: true }
}

/** Calls `visit` for each batch that has passed its other checks, in time slices. */
function forEachBatch(job: ProduceJob, visit: (check: SchemaCheck) => void): void | Promise<void> {
  const { batches } = checksOf(job)
  return job.runPhase(() => {
    while (job.position < batches.length) {
      const check = batches[job.position++] as SchemaCheck
      if (check.partition.valid !== null) visit(check)
      if (job.pace.endsStep(1 + check.scan.references.length)) return false
    }
    return true
  })
}

const lacksId = ({ id }: SchemaReference): boolean => id === null

/** Returns a promise if an ID is not known yet, or if the request needs several time slices. */
export function lookUpSchemas(job: ProduceJob): void | Promise<void> {
  const validator = job.context.schemaValidator()
  const queries = new Map<string, SchemaQuery>()
  const collecting = forEachBatch(job, ({ partition, scan, unconfirmed }) => {
    // Such a batch is rejected whatever the registry says.
    if (scan.exceededLimit !== null || scan.references.some(lacksId)) return
    for (const reference of scan.references) {
      const { subject, addsRecordName } = subjectOf(partition.topic, reference)
      const query = { id: reference.id!, subject, addsRecordName }
      const key = keyOf(query)
      if (validator.isKnownValid(key)) continue
      unconfirmed.push({ reference, key })
      if (queries.size < queriesPerRequestMax) queries.set(key, query)
      // This reference gets no verdict, so the batch fails whatever its other references are.
      else if (!queries.has(key)) return
    }
  })
  const lookUp = (): void | Promise<void> => {
    if (queries.size === 0) return
    const keep = (verdicts: SchemaChecks['verdicts']): void =>
      void (checksOf(job).verdicts = verdicts)
    const verdicts = validator.lookUp(queries)
    return verdicts instanceof Promise ? verdicts.then(keep) : keep(verdicts)
  }
  return collecting === undefined ? lookUp() : collecting.then(lookUp)
}

function decide(
  { partition, scan, unconfirmed }: SchemaCheck,
  { verdicts }: SchemaChecks,
): Rejection | 'valid' | 'unknown' {
  const invalid = [
    ...scan.references.filter(lacksId),
    ...unconfirmed.flatMap(({ reference, key }) => (verdicts?.get(key) === false ? reference : [])),
  ]
  if (invalid.length > 0) return invalidRecords(invalid, each => subjectOf(partition.topic, each))
  if (scan.exceededLimit !== null) return tooManyReferences[scan.exceededLimit]
  return unconfirmed.every(({ key }) => verdicts?.has(key)) ? 'valid' : 'unknown'
}

function rejectionOf(check: SchemaCheck, job: ProduceJob): Rejection | null {
  const { retryOrder, unavailableMessage } = job.context.schemaValidator()
  const checks = checksOf(job)
  const decision = decide(check, checks)
  if (decision === 'valid' && retryOrder.isEmpty) return null
  const { topicId, partition, header } = check.partition.valid!
  const batch = identityOf(header, check.scan.firstRecordCrc)
  const key = `${job.client.id}/${topicId}/${partition}`
  const verdict = typeof decision === 'string' ? decision : 'invalid'
  // Nothing is retried with acks=0, so a batch that is held back would be lost.
  if (job.acks === 0 ? verdict === 'valid' : retryOrder.admit(key, batch, verdict)) return null
  if (typeof decision !== 'string') return decision
  // Only this error makes the producer look for the new leader, whose registry may be available.
  if (job.context.replicas.partition(topicId, partition)?.role !== 'leader')
    return { errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER }
  if (decision === 'valid') return outOfOrder
  const hasDecidedAll = checks.verdicts?.size === queriesPerRequestMax
  return hasDecidedAll ? tooManyQueries : retriable(unavailableMessage)
}

/** Must be called in the order of the connection's requests. */
export function applySchemaChecks(job: ProduceJob): void | Promise<void> {
  const applying = forEachBatch(job, check => {
    const rejection = rejectionOf(check, job)
    if (rejection === null) return
    check.partition.reject(rejection)
    check.partition.valid = null
  })
  // The job is retained while it waits for acks.
  const release = (): void => void (job.schemaChecks = null)
  return applying === undefined ? release() : applying.then(release)
}
