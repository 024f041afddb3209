/**
 * AlterConfigs v0–2: replaces all overrides of a resource (KIP-133), so omitted keys revert to
 * their defaults. Clients since 2.3 use IncrementalAlterConfigs. The request is forwarded to the
 * controller as a diff against this broker's metadata.
 *
 * A null value is INVALID_REQUEST, as is a duplicate resource or key (to which a Kafka broker sends
 * no response). As in Kafka, broker loggers need IncrementalAlterConfigs.
 */
import { type Steps } from '@trimaran/common'
import { configKey, describeBrokerConfigs, minIsrKey, storedMinIsr } from '@trimaran/metadata'
import { apis, type RequestOf } from '@trimaran/protocol'
import { authorizeEach } from '../access/rules.ts'
import {
  alterResources,
  authorizeConfigResource,
  failedResources,
  configResourceType,
  rejectedPlan,
  resourceTypes,
  type RequestedResource,
  type ConfigChange,
} from '../admin/alter-configs.ts'
import { findDuplicateKeys } from '../dispatch/duplicates.ts'
import type { AdminContext } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'

type Resource = RequestOf<typeof apis.alterConfigs>['resources'][number]

export const alterConfigs = handler({
  api: apis.alterConfigs,
  versions: { min: 0, max: 2 },
  access: (request, context) =>
    authorizeEach(request, 'resources', 'responses', resource =>
      authorizeConfigResource('alterConfigs', resource, context),
    ),
  *handle(request, context: AdminContext) {
    const requested: RequestedResource[] = []
    for (const resource of request.resources) {
      requested.push({ ...resource, plan: yield* planChanges(resource, context) })
      yield
    }
    return yield* alterResources(requested, request.validateOnly, context)
  },
  errorResponse: failedResources,
})

/**
 * A request must repeat `min.insync.replicas` to keep it. Forwarding that would record the value as
 * an administrator's choice, and a default of 1 would then stay when brokers join.
 */
function repeatsMinIsr(
  resourceType: number,
  resourceName: string,
  value: string,
  context: AdminContext,
): boolean {
  const image = context.image()
  if (storedMinIsr(image, resourceName).value !== value) return false
  const kind = configResourceType(resourceType)
  if (kind !== 'broker' || resourceName !== '') return kind === 'topic'
  // The default is stored as 1 even where 2 applies, and a 1 is then a change.
  const described = describeBrokerConfigs(image, context.config.properties, null)
  return described.some(config => config.name === minIsrKey && config.value === value)
}

function* planChanges(
  { resourceType, resourceName, configs }: Resource,
  context: AdminContext,
): Steps<RequestedResource['plan']> {
  if (resourceType === resourceTypes.brokerLogger)
    return rejectedPlan(`Unknown resource type ${resourceType}`)
  const duplicateKeys = yield* findDuplicateKeys(configs, config => config.name)
  if (duplicateKeys.size > 0)
    return rejectedPlan(`Error due to duplicate config keys: ${[...duplicateKeys].join(', ')}`)
  const changes: ConfigChange[] = []
  for (const { name, value } of configs) {
    if (value === null) return rejectedPlan(`Null value not supported for ${name}`)
    if (name === minIsrKey && repeatsMinIsr(resourceType, resourceName, value, context)) continue
    changes.push({ name, operation: 'set', value })
  }
  const requestedKeys = new Set(configs.map(config => config.name))
  const kind = configResourceType(resourceType)
  const overrides =
    kind === null ? undefined : context.image().configs.get(configKey(kind, resourceName))
  for (const name of overrides?.keys() ?? []) {
    if (!requestedKeys.has(name)) changes.push({ name, operation: 'delete', value: null })
  }
  return { kind: 'changes', changes }
}
