/** How a broker protects the schema registry's IDs and topic. */
import { type ControllerRequests, groupsFormatVersion, schemaIdsOf } from '@trimaran/metadata'
import {
  errorCodes,
  type privateApis,
  type RequestOf,
  trimaranSoftwareName,
} from '@trimaran/protocol'
import { forward } from './forward.ts'
import { awaitFormatVersion } from '../metadata/cluster-format.ts'
import type { AdminContext, HandlerContext } from '../dispatch/context.ts'

/** Shorter than the registry's request timeout, so that it learns the cause. */
const forwardTimeoutMs = 2500

export async function forwardSchemaIds(
  schemaIds: RequestOf<typeof privateApis.updateSchemaIds>,
  context: AdminContext,
) {
  if (await awaitFormatVersion(context, groupsFormatVersion)) {
    const request = { validateOnly: false, updates: [], schemaIds, formatVersion: 0, asker: null }
    const forwarded = await forward(context.controller, 'updateFeatures', request, forwardTimeoutMs)
    if (forwarded.kind === 'failed') return forwarded
    const { schemaIds: result, ...outcome } = forwarded.response
    return { ...outcome, ...result }
  }
  // A cluster that was stored in format 1 keeps it until all its nodes have started. Until then,
  // conditional appends alone keep IDs unique. That requires a topic that has lost nothing.
  const { floor, gap, lostIdMax, missingCount, highestId } = schemaIdsOf(context.image())
  const mayHaveLostIds = gap > 0 || missingCount > 0 || schemaIds.highestId < highestId
  if (mayHaveLostIds && (schemaIds.allocates || schemaIds.importedId > 0))
    return {
      errorCode: errorCodes.COORDINATOR_NOT_AVAILABLE,
      errorMessage: 'Schemas may have been lost. Upgrade and start all nodes to assign new IDs.',
    }
  const usedIdMax = Math.max(floor, schemaIds.highestId)
  return { errorCode: errorCodes.NONE, floor: usedIdMax + Number(schemaIds.allocates), lostIdMax }
}

/**
 * The topics that a registered broker's registry uses. The registry cannot use a topic with several
 * partitions, so such a topic is not protected.
 */
export function protectedSchemasTopics(context: AdminContext): Set<string> {
  const { brokers, topicsByName } = context.image()
  // This broker's own registration may not be in the metadata yet.
  const names = [context.config, ...brokers.values()].map(each => each.schemasTopic ?? '')
  return new Set(names.filter(name => topicsByName.get(name)?.partitions.length === 1))
}

/**
 * MirrorMaker 2 puts `SOURCE->TARGET|CONNECTOR` into its client IDs. A regular expression would
 * take quadratic time on an ID with many arrows.
 */
function isMirrorMaker(clientId: string | null): boolean {
  const id = clientId ?? ''
  const arrow = id.indexOf('->')
  return arrow >= 0 && id.includes('|', arrow)
}

/**
 * Decides whether the list of all topics marks a protected topic as internal. The Java client hides
 * internal topics by default, so its cleanup code does not fail on a topic that it cannot delete.
 * For the same reason the mark would hide the only copy of the schemas from replicators and
 * backups, so it is left off for a caller that cannot be cleanup code. Trimaran's tools recognize
 * the topic by the mark.
 */
export function isListedAsInternal(
  name: string,
  { caller, connection, header, config }: HandlerContext,
): boolean {
  if (connection.clientSoftware?.name === trimaranSoftwareName) return true
  if (config.isSchemasTopicListed || isMirrorMaker(header.clientId)) return false
  return caller.isAllowed('delete', 'cluster') || caller.isAllowed('delete', 'topic', name)
}

/** Returns the reason to reject a destructive change, or null if the topic is not protected. */
export function schemasTopicProblem(
  name: string | undefined,
  change: string,
  context: AdminContext,
): string | null {
  if (name === undefined || !protectedSchemasTopics(context).has(name)) return null
  return `The schema registry stores its schemas in ${name}, and records cannot be decoded without them. To ${change}, first remove schema.registry.listener from all brokers.`
}

export function schemasConfigProblem(
  resource: ControllerRequests['alterConfigs']['request']['resources'][number],
  context: AdminContext,
): string | null {
  // Without an override, the topic has the brokers' policy, which is `delete` by default.
  const mayEnableRetention = resource.changes.some(
    ({ name, operation, value }) =>
      name === 'cleanup.policy' && operation !== 'subtract' && (value?.includes('delete') ?? true),
  )
  return resource.resourceType === 'topic' && mayEnableRetention
    ? schemasTopicProblem(resource.resourceName, 'change its cleanup.policy', context)
    : null
}
