/**
 * Sends the backed-up metadata to the controller during a restore. `tierId`, the restored cluster's
 * new key prefix in the bucket, identifies the restore.
 */
import { partitionKey, type Steps, schedulerOf } from '@trimaran/common'
import {
  type ControllerRequests,
  encodeRecords,
  type Image,
  isRestorable,
  type MetadataRecord,
  type RemoteLog,
  snapshotRecords,
  targetReplicationFactor,
  withSchemaIdMargin,
} from '@trimaran/metadata'
import { aclPermissions, subnetAclsFeature } from '@trimaran/protocol'
import type { TierContext } from '../context.ts'
import { requireAccepted, brokerIdentity } from '../ownership/tier-updates.ts'
import { type AccessPlan, accessRemovals } from './access.ts'
import type { RestoreJob } from './job.ts'
import { writeRestoredManifest } from './partial-transactions.ts'
import { readImage } from './plan.ts'

/** The controller handles a request in one event loop iteration, at about 20 µs per record. */
const recordsPerRequest = 500
/** Limits a request to 20 remote logs with a new manifest, because those are written at once. */
const manifestWeight = recordsPerRequest / 20

type TopicRequest = ControllerRequests['restoreMetadata']['request']['topics'][number]

function* splitIntoRequests<T>(
  items: Iterable<T>,
  recordCountOf = (_item: T): number => 1,
): Generator<T[]> {
  let request: T[] = []
  let count = 0
  for (const item of items) {
    request.push(item)
    count += recordCountOf(item)
    if (count < recordsPerRequest) continue
    yield request
    request = []
    count = 0
  }
  if (request.length > 0) yield request
}

/**
 * Returns the records to restore. Deny ACLs come first, so that a partial restore never grants more
 * access than the complete one.
 */
function* restorableRecords(access: AccessPlan): Steps<MetadataRecord[]> {
  const denials: MetadataRecord[] = []
  const others: MetadataRecord[] = []
  for (const record of snapshotRecords(access.source)) {
    if (
      record.kind === 'scramCredential' &&
      access.keptUsers.includes(record.user) &&
      access.target.scramCredentials.get(record.user)?.has(record.mechanism) === true
    )
      continue
    // A DENY for a subnet has no effect without this level, which precedes the ACLs in a snapshot.
    if (record.kind === 'featureLevel' && record.name === subnetAclsFeature) denials.push(record)
    else if (record.kind === 'acl' && record.permissionType === aclPermissions.deny)
      denials.push(record)
    else if (isRestorable(record)) others.push(record)
    yield
  }
  return [...denials, ...others, ...accessRemovals(access)]
}

/**
 * Splits large topics into parts. Every part but the last fills a request, so no request has two
 * parts of the same topic.
 */
function* topicParts(
  { topics }: RestoreJob,
  source: Image,
): Generator<{ topic: TopicRequest; recordCount: number }> {
  for (const { id: topicId, name, replicationFactor, leaderEpoch, partitions, configs } of topics) {
    const recorded = source.topicsById.get(topicId)
    // A topic keeps a factor that the operator has capped for the restore, or had lowered in all of
    // its partitions. One factor is restored per topic, so a partial choice yields to the default.
    const hasDefaultFactor =
      recorded?.hasDefaultFactor === true &&
      recorded.partitions.some(each => each.hasChosenFactor !== true) &&
      recorded.partitions.every(each => targetReplicationFactor(each) <= replicationFactor)
    const entries = Object.entries(configs).map(([key, value]) => ({ name: key, value }))
    for (let from = 0; from < partitions.length; from += recordsPerRequest) {
      const partitionCount = Math.min(from + recordsPerRequest, partitions.length)
      const topic = {
        topicId,
        name,
        partitionCount,
        replicationFactor,
        leaderEpoch,
        configs: entries,
        hasDefaultFactor,
      }
      yield { topic, recordCount: 1 + entries.length + partitionCount - from }
    }
  }
}

/** Restores security, then topics, then remote logs. The controller skips what it already has. */
export async function applyMetadata(
  context: TierContext,
  tierId: string,
  job: RestoreJob,
): Promise<void> {
  const { controller, store, clock } = context
  const send = async (
    records: readonly MetadataRecord[],
    topics: readonly TopicRequest[],
  ): Promise<void> => {
    const request = { ...brokerIdentity(context), tierId, records: encodeRecords(records), topics }
    requireAccepted(await controller.request('restoreMetadata', request), 'restore the metadata')
  }
  const image = withSchemaIdMargin(await readImage(store, job.backup, clock))
  const target = context.image()
  const { keptUsers = [...target.scramCredentials.keys()] } = job
  const access = { source: image, target, hadAuthorizer: job.backup.hasAuthorizer, keptUsers }
  for (const records of splitIntoRequests(
    await schedulerOf(clock).run({ name: 'restore' }, restorableRecords(access)),
  ))
    await send(records, [])
  for (const parts of splitIntoRequests(topicParts(job, image), part => part.recordCount))
    await send(
      [],
      parts.map(({ topic }) => topic),
    )
  const pending = job.topics.flatMap(({ leaderEpoch, partitions }) =>
    partitions.flatMap(({ remoteLog: log, isTruncated, abortedTransactions: partial = [] }) =>
      log ? { log, partial, leaderEpoch, needsManifest: isTruncated ?? partial.length > 0 } : [],
    ),
  )
  for (const part of splitIntoRequests(pending, each =>
    each.needsManifest ? manifestWeight : 1,
  )) {
    const logs: RemoteLog[] = await Promise.all(
      part
        .filter(
          ({ log }) => !context.image().remoteLogs.has(partitionKey(log.topicId, log.partition)),
        )
        .map(async ({ log, partial, leaderEpoch, needsManifest }) =>
          needsManifest ? writeRestoredManifest(store, { tierId, leaderEpoch }, log, partial) : log,
        ),
    )
    const response = await controller.request('adoptRemoteLogs', {
      ...brokerIdentity(context),
      tierId,
      logs,
    })
    requireAccepted(response, 'restore the remote logs')
  }
}
