import { zeroUuid } from '@trimaran/common'
import { apis, type IncomingResponseOf } from '@trimaran/protocol'
import type { ClusterClient } from './cluster-client.ts'

const requestTimeoutMs = 30_000

/** Returns one result per topic, since some deletions may fail while others succeed. */
export async function deleteTopics(
  client: ClusterClient,
  names: readonly string[],
): Promise<IncomingResponseOf<typeof apis.deleteTopics>['responses']> {
  const { responses } = await client.administer(
    apis.deleteTopics,
    {
      topics: names.map(name => ({ name, topicId: zeroUuid })),
      topicNames: names,
      timeoutMs: requestTimeoutMs,
    },
    response => response.responses.map(({ errorCode }) => errorCode),
  )
  return responses
}
