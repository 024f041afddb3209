/**
 * ElectLeaders v0–2: runs preferred leader elections, or unclean elections from v1 (KIP-460).
 * Forwarded to the controller. Null partitions means all partitions, and those that needed no
 * election are omitted from the response.
 *
 * An unknown election type is INVALID_REQUEST. v0 has no top-level error, so every partition
 * carries it.
 */
import { apis, errorCodes, type RequestOf, type ResponseOf } from '@trimaran/protocol'
import { requireClusterAccess } from '../access/rules.ts'
import { forwardChange } from './forward-change.ts'
import type { AdminContext } from './context.ts'
import { handler } from './handler.ts'
import { successfulResults, logChange } from './audit-log.ts'

type Request = RequestOf<typeof apis.electLeaders>
type Response = ResponseOf<typeof apis.electLeaders>
interface Result {
  readonly topic: string
  readonly partition: number
  readonly errorCode: number
  readonly errorMessage: string | null
}

const electionKinds = ['preferred', 'unclean'] as const

export const electLeaders = handler({
  api: apis.electLeaders,
  versions: { min: 0, max: 2 },
  access: requireClusterAccess('alter'),
  handle: async (request, context: AdminContext) => {
    const kind = electionKinds[request.electionType]
    const partitions = listRequestedPartitions(request)
    if (kind === undefined) {
      return failed(
        partitions,
        errorCodes.INVALID_REQUEST,
        `Unknown election type ${request.electionType}.`,
      )
    }
    const forwarded = await forwardChange(
      context,
      'electLeaders',
      { kind, partitions },
      request.timeoutMs,
    )
    if (forwarded.kind === 'failed')
      return failed(partitions, forwarded.errorCode, forwarded.errorMessage)
    const { errorCode, errorMessage, partitions: results } = forwarded.response
    if (errorCode !== errorCodes.NONE) return failed(partitions, errorCode, errorMessage)
    logChange(
      context,
      'leaders elected',
      successfulResults(results).map(({ topic, partition }) => `${topic}-${partition}`),
      { electionType: kind },
    )
    await context.propagation.waitForAllBrokers()
    const listed =
      partitions === null
        ? results.filter(result => result.errorCode !== errorCodes.ELECTION_NOT_NEEDED)
        : results
    return { errorCode, replicaElectionResults: byTopic(listed) }
  },
  errorResponse: (request, errorCode) => failed(listRequestedPartitions(request), errorCode, null),
})

const listRequestedPartitions = ({
  topicPartitions,
}: Request): { topic: string; partition: number }[] | null =>
  topicPartitions?.flatMap(({ topic, partitions }) =>
    [...new Set(partitions)].map(partition => ({ topic, partition })),
  ) ?? null

const failed = (
  partitions: readonly { topic: string; partition: number }[] | null,
  errorCode: number,
  errorMessage: string | null,
): Response => ({
  errorCode,
  replicaElectionResults: byTopic(
    (partitions ?? []).map(requested => ({ ...requested, errorCode, errorMessage })),
  ),
})

function byTopic(results: readonly Result[]): Response['replicaElectionResults'] {
  const topics = Map.groupBy(results, ({ topic }) => topic)
  return Array.from(topics, ([topic, topicItems]) => ({
    topic,
    partitionResult: topicItems.map(({ partition, errorCode, errorMessage }) => ({
      partitionId: partition,
      errorCode,
      errorMessage,
    })),
  }))
}
