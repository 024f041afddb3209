import { requireSuccess } from '@trimaran/admin/client'
import { brokerResource, describeConfigs, topicResource } from '@trimaran/admin/configs'
import type { ClusterClient } from '@trimaran/client'
import { deadLetterTopicProblem } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'

/**
 * Like Kafka, brokers accept a dead-letter topic that cannot be written yet. Without this warning,
 * a mistake would show only when the group first rejects a record.
 */
export async function deadLetterWarning(
  client: ClusterClient,
  topicName: string,
): Promise<string | null> {
  const { nodeId } = (await client.metadata([])).brokers[0]!
  const resources = [brokerResource(String(nodeId)), topicResource(topicName)]
  const results = await describeConfigs(await client.broker(nodeId), resources)
  const found = results.filter(each => each.errorCode !== errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
  for (const result of found) requireSuccess(result)
  const configs = found.flatMap(each => each.configs)
  const problem = deadLetterTopicProblem(
    { name: topicName, exists: found.length === resources.length },
    key => configs.find(each => each.name === key)?.value,
  )
  if (problem === null) return null
  return `Records cannot be written to ${topicName}: ${problem}. Until that is corrected, records that are rejected or reach the delivery limit wait for the queue, which eventually pauses the group.`
}
