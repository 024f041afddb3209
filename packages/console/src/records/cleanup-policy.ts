import { describeConfigs, topicResource } from '@trimaran/admin/configs'
import { isBelowCeiling } from '../rights.ts'
import type { Visit } from '../route.ts'

/** Returns null if the user may not see the settings of the topic. The broker then has the last word. */
export async function cleanupPolicyOf(
  { client, ceiling }: Visit,
  topic: string,
): Promise<string | null> {
  if (!isBelowCeiling(ceiling, ['describeConfigs', 'topic', topic])) return null
  const [result] = await describeConfigs(client, [topicResource(topic)], {
    keys: ['cleanup.policy'],
  })
  return result?.configs[0]?.value ?? null
}
