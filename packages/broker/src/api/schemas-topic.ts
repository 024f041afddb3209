/** How a broker protects the schema registry's IDs and topic. */
import { type ControllerRequests, groupsFormatVersion, schemaIdsOf } from '@trimaran/metadata'
import { errorCodes, type privateApis, type RequestOf } from '@trimaran/protocol'
import { forward } from '../forward.ts'
import { awaitFormatVersion } from './cluster-format.ts'
import type { AdminContext } from './handler.ts'

/** Shorter than the registry's request timeout, so that it learns the cause. */
const forwardTimeoutMs = 2500

export async function forwardSchemaIds(
  schemaIds: RequestOf<typeof privateApis.updateSchemaIds>,
  context: AdminContext,
) {
  if (await awaitFormatVersion(context, groupsFormatVersion)) {
    const request = { validateOnly: false, updates: [], schemaIds, asker: null }
    const forwarded = await forward(context.controller, 'updateFeatures', request, forwardTimeoutMs)
    if (forwarded.kind === 'failed') return forwarded
    const { schemaIds: result, ...outcome } = forwarded.response
    if (result || outcome.errorCode !== errorCodes.NONE) return { ...outcome, ...result }
  }
  // Until a rolling upgrade reaches the controller, conditional appends alone keep IDs unique.
  // That requires a topic that has lost nothing.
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
 * Returns the reason to reject a destructive change, or null if no registered broker's registry
 * uses the topic. The registry cannot use a topic with several partitions, so such a topic can be
 * deleted.
 */
export function schemasTopicProblem(
  name: string | undefined,
  change: string,
  context: AdminContext,
): string | null {
  const { brokers, topicsByName } = context.image()
  if (name === undefined || topicsByName.get(name)?.partitions.length !== 1) return null
  // A controller of an earlier release omits the topic from this broker's registration.
  if (![context.config, ...brokers.values()].some(each => each.schemasTopic === name)) return null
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
