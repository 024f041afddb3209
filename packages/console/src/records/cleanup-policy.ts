import { describeConfigs, topicResource } from '@trimaran/admin/configs'
import { firstDeniedPermission, isWithinPermissionLimit } from '../permissions.ts'
import type { RequestContext } from '../route.ts'

/**
 * Returns the topic's `cleanup.policy`, or null if the user cannot read its configs. Callers then
 * skip their own checks of the policy, and leave them to the broker.
 */
export async function fetchCleanupPolicy(
  { client, permissionLimit }: RequestContext,
  topic: string,
): Promise<string | null> {
  const permission = ['describeConfigs', 'topic', topic] as const
  if (!isWithinPermissionLimit(permissionLimit, permission)) return null
  // A denied request would appear in the audit log as an attempt by the user. This query does not.
  if ((await firstDeniedPermission(client, [permission])) !== null) return null
  const [result] = await describeConfigs(client, [topicResource(topic)], {
    keys: ['cleanup.policy'],
  })
  return result?.configs[0]?.value ?? null
}
