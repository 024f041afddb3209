/**
 * IncrementalAlterConfigs v0–1: sets, deletes, appends to or subtracts from individual configs
 * (KIP-339). Forwarded to the controller, which validates the values.
 *
 * A duplicate resource or key, an unknown operation or a missing value is INVALID_REQUEST for that
 * resource. The other resources are still changed.
 *
 * The node that receives the request changes its own loggers (KIP-412).
 *
 * Not supported: client metrics resources (INVALID_REQUEST).
 */
import { type Steps } from '@trimaran/common'
import { apis, type RequestOf } from '@trimaran/protocol'
import { authorizeEach } from '../access/rules.ts'
import {
  alterResources,
  authorizeConfigResource,
  failedResources,
  rejectedPlan,
  type RequestedResource,
  type ConfigChange,
} from '../admin/alter-configs.ts'
import { findDuplicateKeys } from '../dispatch/duplicates.ts'
import type { AdminContext } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'

type Resource = RequestOf<typeof apis.incrementalAlterConfigs>['resources'][number]

const operations = ['set', 'delete', 'append', 'subtract'] as const

export const incrementalAlterConfigs = handler({
  api: apis.incrementalAlterConfigs,
  versions: { min: 0, max: 1 },
  access: (request, context) =>
    authorizeEach(request, 'resources', 'responses', resource =>
      authorizeConfigResource('alterConfigs', resource, context),
    ),
  *handle(request, context: AdminContext) {
    const requested: RequestedResource[] = []
    for (const resource of request.resources) {
      requested.push({ ...resource, plan: yield* planChanges(resource) })
      yield
    }
    return yield* alterResources(requested, request.validateOnly, context)
  },
  errorResponse: failedResources,
})

function* planChanges({ configs }: Resource): Steps<RequestedResource['plan']> {
  const duplicateKeys = yield* findDuplicateKeys(configs, config => config.name)
  if (duplicateKeys.size > 0)
    return rejectedPlan(`Error due to duplicate config keys: ${[...duplicateKeys].join(', ')}`)
  const changes: ConfigChange[] = []
  for (const { name, configOperation, value } of configs) {
    const operation = operations[configOperation]
    if (operation === undefined)
      return rejectedPlan(`Unknown operation type ${configOperation} for ${name}`)
    if (operation !== 'delete' && value === null)
      return rejectedPlan(`Null value not supported for ${name}`)
    changes.push({ name, operation, value: operation === 'delete' ? null : value })
  }
  return { kind: 'changes', changes }
}
