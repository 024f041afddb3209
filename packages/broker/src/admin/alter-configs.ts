/**
 * Helpers shared by AlterConfigs and IncrementalAlterConfigs. They validate the requested resources
 * and forward the changes to the controller.
 */
import { awaited, type Steps, type Task } from '@trimaran/common'
import {
  type CallOutcome,
  type ConfigResourceType,
  type ControllerRequests,
  groupsFormatVersion,
  untilAllAreUpgraded,
} from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import { alterLoggers } from '../broker-loggers.lazy.ts'
import { awaitFormatVersion } from '../metadata/cluster-format.ts'
import { authorizeDeadLetterChanges } from '../access/dead-letter-access.ts'
import { forwardChange } from './forward-change.ts'
import { findDuplicateKeys } from '../dispatch/duplicates.ts'
import type { AdminContext } from '../dispatch/context.ts'
import { logConfigChange } from './audit-log.ts'
import { schemasConfigProblem } from './schemas-topic.ts'
import { changesTlsStores, validateTlsStores } from './tls-store-changes.ts'

export const resourceTypes = {
  topic: 2,
  broker: 4,
  brokerLogger: 8,
  clientMetrics: 16,
  group: 32,
} as const

type ResourceChange = ControllerRequests['alterConfigs']['request']['resources'][number]
export type ConfigChange = ResourceChange['changes'][number]

export interface RequestedResource {
  readonly resourceType: number
  readonly resourceName: string
  readonly plan:
    | { readonly kind: 'changes'; readonly changes: readonly ConfigChange[] }
    | { readonly kind: 'rejected'; readonly errorCode: number; readonly errorMessage: string }
}
export interface ResourceResponse {
  readonly errorCode: number
  readonly errorMessage: string | null
  readonly resourceType: number
  readonly resourceName: string
}
interface Response {
  readonly responses: readonly ResourceResponse[]
}

export const rejectedPlan = (
  errorMessage: string,
  errorCode: number = errorCodes.INVALID_REQUEST,
): RequestedResource['plan'] => ({
  kind: 'rejected',
  errorCode,
  errorMessage,
})

/**
 * Returns NONE or the denial response. Broker, broker logger and client metrics resources are
 * authorized against the cluster. As in Kafka, changing a logger through a controller listener
 * needs CLUSTER_ACTION instead of ALTER_CONFIGS.
 */
export function authorizeConfigResource(
  operation: 'describeConfigs' | 'alterConfigs',
  { resourceType, resourceName }: Omit<RequestedResource, 'plan'>,
  { caller, isControllerListener = false }: AdminContext,
): ResourceResponse | typeof errorCodes.NONE {
  const altersLoggers = operation === 'alterConfigs' && resourceType === resourceTypes.brokerLogger
  const clusterOperation = altersLoggers && isControllerListener ? 'clusterAction' : operation
  const [kind, errorCode] =
    resourceType === resourceTypes.topic
      ? ['Topic', caller.check(operation, 'topic', resourceName)]
      : resourceType === resourceTypes.group
        ? ['Group', caller.check(operation, 'group', resourceName)]
        : ['Cluster', caller.check(clusterOperation, 'cluster')]
  if (errorCode === errorCodes.NONE) return errorCodes.NONE
  return { errorCode, errorMessage: `${kind} authorization failed.`, resourceType, resourceName }
}

const toResourceKey = (resource: {
  readonly resourceType: number
  readonly resourceName: string
}): string => `${resource.resourceType} ${resource.resourceName}`

function authorizePlan(
  { resourceType, resourceName, plan }: RequestedResource,
  context: AdminContext,
): RequestedResource['plan'] {
  if (resourceType !== resourceTypes.group || plan.kind === 'rejected') return plan
  const outcome = authorizeDeadLetterChanges(resourceName, plan.changes, context)
  return 'changes' in outcome
    ? { ...plan, ...outcome }
    : rejectedPlan(outcome.errorMessage ?? '', outcome.errorCode)
}

/** Returns one response per resource. Duplicate resources are rejected. */
export function* alterResources(
  requested: readonly RequestedResource[],
  validateOnly: boolean,
  context: AdminContext,
): Task<Response | Promise<Steps<Response>>> {
  const duplicates = yield* findDuplicateKeys(requested, toResourceKey)
  const responses = new Map<string, ResourceResponse>()
  const resources: ResourceChange[] = []
  const areGroupsUnsupported =
    requested.some(({ resourceType }) => resourceType === resourceTypes.group) &&
    context.image().formatVersion < groupsFormatVersion &&
    !(yield* awaited(awaitFormatVersion(context, groupsFormatVersion)))
  for (const resource of requested) {
    const { resourceType, resourceName } = resource
    const plan = duplicates.has(toResourceKey(resource))
      ? rejectedPlan('Each resource must appear at most once.')
      : areGroupsUnsupported && resourceType === resourceTypes.group
        ? rejectedPlan(
            `Group configs are not supported ${untilAllAreUpgraded}.`,
            errorCodes.UNSUPPORTED_VERSION,
          )
        : authorizePlan(resource, context)
    const kind = configResourceType(resourceType)
    const respond = (outcome: CallOutcome): void =>
      void responses.set(toResourceKey(resource), { ...outcome, resourceType, resourceName })
    const errorCode = errorCodes.INVALID_REQUEST
    if (plan.kind === 'rejected') respond(plan)
    else if (resourceType === resourceTypes.brokerLogger)
      respond(alterLoggers(resourceName, plan.changes, validateOnly, context))
    else if (kind === null) {
      const errorMessage = `Configurations of resource type ${resourceType} are not supported.`
      respond({ errorCode, errorMessage })
    } else {
      const change = { resourceType: kind, resourceName, changes: plan.changes }
      const errorMessage = changesTlsStores(change)
        ? yield* awaited(validateTlsStores(change, context))
        : schemasConfigProblem(change, context)
      if (errorMessage === null) resources.push(change)
      else respond({ errorCode, errorMessage })
    }
    yield
  }
  if (resources.length === 0) return { responses: [...responses.values()] }
  return send(resources, validateOnly, context).then(function* (results): Steps<Response> {
    for (const result of results) {
      responses.set(toResourceKey(result), result)
      yield
    }
    return { responses: [...responses.values()] }
  })
}

async function send(
  resources: readonly ResourceChange[],
  validateOnly: boolean,
  context: AdminContext,
): Promise<ResourceResponse[]> {
  const { requestTimeoutMs } = context.config
  const before = context.image()
  const forwarded = await forwardChange(
    context,
    'alterConfigs',
    { validateOnly, resources },
    requestTimeoutMs,
  )
  const outcomes =
    forwarded.kind === 'responded'
      ? forwarded.response.resources
      : resources.map(resource => ({
          ...resource,
          errorCode: forwarded.errorCode,
          errorMessage: forwarded.errorMessage,
        }))
  for (const [index, { errorCode }] of outcomes.entries()) {
    const resource = resources[index]
    if (errorCode !== errorCodes.NONE || validateOnly || resource === undefined) continue
    logConfigChange(context, before, resource)
  }
  if (forwarded.kind === 'responded' && !validateOnly) await context.propagation.waitForAllBrokers()
  return outcomes.map(({ errorCode, errorMessage, resourceType, resourceName }) => ({
    errorCode,
    errorMessage,
    resourceType: resourceTypes[resourceType],
    resourceName,
  }))
}

const kinds: readonly ConfigResourceType[] = ['topic', 'broker', 'group']

/** Returns null for an unsupported resource type. */
export const configResourceType = (resourceType: number): ConfigResourceType | null =>
  kinds.find(kind => resourceTypes[kind] === resourceType) ?? null

export const failedResources = (
  { resources }: { readonly resources: readonly Omit<RequestedResource, 'plan'>[] },
  errorCode: number,
): Response => ({
  responses: resources.map(({ resourceType, resourceName }) => ({
    errorCode,
    errorMessage: null,
    resourceType,
    resourceName,
  })),
})
