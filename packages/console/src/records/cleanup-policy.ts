import { describeConfigs, topicResource } from '@trimaran/admin/configs'
import { isBelowCeiling } from '../permissions.ts'
import type { RequestContext } from '../route.ts'

/**
 * Returns null if the user cannot read the topic's configs. Validation is then left to the broker.
 */
export async function fetchCleanupPolicy(
  { client, ceiling }: RequestContext,
  topic: string,
): Promise<string | null> {
  if (!isBelowCeiling(ceiling, ['describeConfigs', 'topic', topic])) return null
  const [result] = await describeConfigs(client, [topicResource(topic)], {
    keys: ['cleanup.policy'],
  })
  return result?.configs[0]?.value ?? null
}
