/**
 * ElectLeaders v0–2: runs preferred leader elections, or unclean elections from v1 (KIP-460).
 * Forwarded to the controller. Null partitions means all partitions, and those that needed no
 * election are omitted from the response.
 *
 * An unknown election type is INVALID_REQUEST. v0 has no top-level error, so every partition
 * carries it.
 */
import {
  distinctInSteps,
  groupInSteps,
  mapInSteps,
  runToCompletion,
  type Steps,
} from '@trimaran/common'
import { apis, errorCodes, type RequestOf, type ResponseOf } from '@trimaran/protocol'
import { requireClusterAccess } from '../access/rules.ts'
import { forwardChange } from '../admin/forward-change.ts'
import type { AdminContext } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'
import { successfulResults, logChange } from '../admin/audit-log.ts'

type Request = RequestOf<typeof apis.electLeaders>
type Response = ResponseOf<typeof apis.electLeaders>
interface Partition {
  readonly topic: string
  readonly partition: number
}
interface Result extends Partition {
  readonly errorCode: number
  readonly errorMessage: string | null
}

const electionKinds = ['preferred', 'unclean'] as const

export const electLeaders = handler({
  api: apis.electLeaders,
  versions: { min: 0, max: 2 },
  access: requireClusterAccess('alter'),
  *handle(request, context: AdminContext) {
    const kind = electionKinds[request.electionType]
    if (kind !== undefined)
      return elect(request, kind, yield* listRequestedPartitions(request), context)
    const errorMessage = `Unknown election type ${request.electionType}.`
    return yield* failed(request, errorCodes.INVALID_REQUEST, errorMessage)
  },
  errorResponse: (request, errorCode) => runToCompletion(failed(request, errorCode, null)),
})

async function elect(
  request: Request,
  kind: (typeof electionKinds)[number],
  partitions: readonly Partition[] | null,
  context: AdminContext,
): Promise<Steps<Response>> {
  const forwarded = await forwardChange(
    context,
    'electLeaders',
    { kind, partitions },
    request.timeoutMs,
  )
  if (forwarded.kind === 'failed')
    return failed(request, forwarded.errorCode, forwarded.errorMessage)
  const { errorCode, errorMessage, partitions: results } = forwarded.response
  if (errorCode !== errorCodes.NONE) return failed(request, errorCode, errorMessage)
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
  return respond(errorCode, listed)
}

function* listRequestedPartitions({ topicPartitions }: Request): Steps<Partition[] | null> {
  if (topicPartitions === null) return null
  const requested: Partition[] = []
  for (const { topic, partitions } of topicPartitions) {
    for (const partition of yield* distinctInSteps(partitions)) requested.push({ topic, partition })
    yield
  }
  return requested
}

function* failed(
  request: Request,
  errorCode: number,
  errorMessage: string | null,
): Steps<Response> {
  const partitions = (yield* listRequestedPartitions(request)) ?? []
  const results = yield* mapInSteps(partitions, ({ topic, partition }) => ({
    topic,
    partition,
    errorCode,
    errorMessage,
  }))
  return yield* respond(errorCode, results)
}

function* respond(errorCode: number, results: readonly Result[]): Steps<Response> {
  const topics = yield* groupInSteps(results, ({ topic }) => topic)
  const replicaElectionResults = yield* mapInSteps(topics, ([topic, topicItems]) => ({
    topic,
    partitionResult: topicItems.map(result => ({
      partitionId: result.partition,
      errorCode: result.errorCode,
      errorMessage: result.errorMessage,
    })),
  }))
  return { errorCode, replicaElectionResults }
}
