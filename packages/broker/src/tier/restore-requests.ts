/**
 * Serves RestoreCluster, with which `trimaran restore` rebuilds a cluster from tiered storage. A
 * tier ID names the key prefix in the bucket under which the original cluster wrote.
 */
import { emptyBytes } from '@trimaran/common'
import { errorCodes, type privateApis, type RequestOf, type ResponseOf } from '@trimaran/protocol'
import { utf8 } from '@trimaran/protocol/sasl/encodings'
import { isOperationalError } from '@trimaran/tiering/operational-error'
import { RestoreError } from '@trimaran/tiering/restore/plan'
import type { Restores } from '@trimaran/tiering/restore/restores'
import { logChange } from '../admin/audit-log.ts'
import type { HandlerContext } from '../dispatch/context.ts'

type Request = RequestOf<typeof privateApis.restoreCluster>
type Response = ResponseOf<typeof privateApis.restoreCluster>

const failed = (errorCode: number, errorMessage: string): Response => ({
  errorCode,
  errorMessage,
  result: emptyBytes,
})

export async function handleRestore(request: Request, context: HandlerContext): Promise<Response> {
  const restores = context.replicas.tiering?.restores
  if (restores === undefined) {
    return failed(
      errorCodes.INVALID_CONFIG,
      `Tiered storage is disabled on broker ${context.nodeId}. Start every broker with the same ` +
        'remote.log.storage.system.enable and rsm.config.* settings as the cluster to be restored.',
    )
  }
  try {
    const result = utf8(JSON.stringify(await run(restores, request, context)))
    return { errorCode: errorCodes.NONE, errorMessage: null, result }
  } catch (error) {
    if (error instanceof RestoreError) return failed(errorCodes.INVALID_REQUEST, error.message)
    if (!isOperationalError(error)) throw error
    return failed(errorCodes.KAFKA_STORAGE_ERROR, (error as Error).message)
  }
}

async function run(restores: Restores, request: Request, context: HandlerContext): Promise<object> {
  const { action, tierId, excludedTopics, maxReplicationFactor } = request
  if (action === 'plan') {
    const replicationFactorMax = maxReplicationFactor > 0 ? maxReplicationFactor : null
    return restores.plan({
      tierId,
      excludedTopics,
      replicationFactorMax,
      allowsNoAuthorizer: request.allowNoAuthorizer,
      excludedPartitions: request.excludedPartitions,
      allowsIncomplete: request.allowIncomplete,
      usesLatestOffsets: request.latestOffsets,
      keptUsers: request.keptUsers,
      hashing: context.hashing,
      caller: context.connection.principal?.replace(/^User:/, ''),
    })
  }
  if (action === 'begin' && tierId !== null) {
    if (restores.progress().state === 'new') await requireEmpty(context, request.emptyTopicIds)
    await restores.begin(tierId, request.emptyTopicIds)
    logChange(context, 'restore requested', [tierId])
  } else if (action !== 'progress') {
    throw new RestoreError('The action must be plan, progress, or begin with a tier ID.')
  }
  return restores.progress()
}

/** The restore deletes these topics, so the caller's claim that they are empty is not enough. */
async function requireEmpty(context: HandlerContext, topicIds: readonly string[]): Promise<void> {
  for (const topicId of new Set(topicIds)) {
    const { name, partitions = [] } = context.image().topicsById.get(topicId) ?? {}
    const queries = partitions.map(({ partition }) => ({ topicId, partition, checkpoint: null }))
    if ((await context.shareState.fetchLogEnds(queries)).some(({ offset }) => offset !== 0))
      throw new RestoreError(
        `A restore needs a new cluster, but topic ${name} has records or is offline. Nothing was changed.`,
      )
  }
}
