/**
 * AlterPartitionReassignments v0–1: starts reassignments, or cancels them when replicas is null
 * (KIP-455). v1 can forbid replication factor changes (KIP-860). Forwarded to the controller, which
 * handles each partition independently.
 *
 * - A duplicate partition is INVALID_REQUEST, because the request is ambiguous.
 * - The response does not wait for the reassignment to complete. It waits briefly until every live
 *   broker has the change, so that ListPartitionReassignments shows it on any broker.
 * - If the controller does not respond, the affected partitions fail. If nothing was applied, the
 *   whole request fails.
 */
import {
  filterInSteps,
  mapInSteps,
  runToCompletion,
  type Steps,
  abbreviateName,
} from '@trimaran/common'
import { apis, errorCodes, type RequestOf, type ResponseOf } from '@trimaran/protocol'
import { requireClusterAccess } from '../access/rules.ts'
import { type Forwarded, splitByPartitionCount } from '../admin/forward.ts'
import { createPartForwarder } from '../admin/forward-change.ts'
import { findDuplicateKeys } from '../dispatch/duplicates.ts'
import type { AdminContext } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'
import { successfulResults, logChange } from '../admin/audit-log.ts'

type Request = RequestOf<typeof apis.alterPartitionReassignments>
type Response = ResponseOf<typeof apis.alterPartitionReassignments>
type TopicResponse = Response['responses'][number]
type Failure = Extract<Forwarded<'alterPartitionReassignments'>, { kind: 'failed' }>

interface Reassignment {
  readonly topic: string
  readonly partition: number
  readonly replicas: readonly number[] | null
}
interface PartitionResponse {
  readonly topic: string
  readonly partition: number
  readonly errorCode: number
  readonly errorMessage: string | null
}

export const alterPartitionReassignments = handler({
  api: apis.alterPartitionReassignments,
  versions: { min: 0, max: 1 },
  access: requireClusterAccess('alter'),
  *handle(request, context: AdminContext) {
    const requested = yield* toReassignments(request)
    const duplicates = yield* findDuplicateKeys(requested, toPartitionKey)
    const isDuplicate = (each: Reassignment): boolean => duplicates.has(toPartitionKey(each))
    const validReassignments = yield* filterInSteps(requested, each => !isDuplicate(each))
    const rejected = yield* mapInSteps(yield* filterInSteps(requested, isDuplicate), duplicateError)
    return reassign(validReassignments, request, context).then(function* ({
      responses,
      failure,
    }): Steps<Response> {
      return {
        allowReplicationFactorChange: request.allowReplicationFactorChange,
        errorCode: failure?.errorCode ?? errorCodes.NONE,
        errorMessage: failure?.errorMessage ?? null,
        responses: failure === null ? yield* byTopic(request, responses.concat(rejected)) : [],
      }
    })
  },
  errorResponse: (request, errorCode) => {
    const responses = runToCompletion(toReassignments(request)).map(({ topic, partition }) => ({
      topic,
      partition,
      errorCode,
      errorMessage: null,
    }))
    return {
      allowReplicationFactorChange: request.allowReplicationFactorChange,
      errorCode,
      errorMessage: null,
      responses: runToCompletion(byTopic(request, responses)),
    }
  },
})

function* toReassignments({ topics }: Request): Steps<Reassignment[]> {
  const reassignments: Reassignment[] = []
  for (const { name: topic, partitions } of topics) {
    for (const { partitionIndex: partition, replicas } of partitions) {
      reassignments.push({ topic, partition, replicas })
      yield
    }
  }
  return reassignments
}

const duplicateError = ({ topic, partition }: Reassignment): PartitionResponse => ({
  topic,
  partition,
  errorCode: errorCodes.INVALID_REQUEST,
  errorMessage: `${abbreviateName(topic)}-${partition} appears more than once in the request.`,
})

const toPartitionKey = ({ topic, partition }: Pick<Reassignment, 'topic' | 'partition'>): string =>
  `${topic}/${partition}`

/** `failure` is the top-level error, set if the controller responded to no part of the request. */
async function reassign(
  validReassignments: readonly Reassignment[],
  { timeoutMs, allowReplicationFactorChange }: Request,
  context: AdminContext,
): Promise<{ responses: PartitionResponse[]; failure: Failure | null }> {
  const { propagation } = context
  const forwardPart = createPartForwarder(context, 'alterPartitionReassignments', timeoutMs)
  const responses: PartitionResponse[] = []
  const applied: Reassignment[] = []
  let failure: Failure | null = null
  for (const partitions of splitByPartitionCount(validReassignments, () => 1)) {
    const forwarded: Forwarded<'alterPartitionReassignments'> =
      failure ?? (await forwardPart({ allowReplicationFactorChange, partitions }))
    if (forwarded.kind === 'responded') {
      responses.push(...forwarded.response.partitions)
      const succeeded = new Set(
        successfulResults(forwarded.response.partitions).map(toPartitionKey),
      )
      applied.push(...partitions.filter(each => succeeded.has(toPartitionKey(each))))
      continue
    }
    if (responses.length === 0) return { responses, failure: forwarded }
    // The controller is not responding or the request has timed out, so fail the remaining parts.
    failure = forwarded
    const { errorCode, errorMessage } = forwarded
    for (const each of partitions) responses.push({ ...each, errorCode, errorMessage })
  }
  logChange(
    context,
    'partitions reassigned',
    applied.map(({ topic, partition, replicas }) =>
      replicas === null
        ? `${topic}-${partition} cancelled`
        : `${topic}-${partition} to ${replicas.join(',')}`,
    ),
  )
  if (failure === null) await propagation.waitForAllBrokers()
  return { responses, failure: null }
}

function* byTopic(
  request: Request,
  responses: readonly PartitionResponse[],
): Steps<TopicResponse[]> {
  const topics = new Map<string, TopicResponse['partitions'][number][]>()
  for (const { name } of request.topics) {
    topics.set(name, [])
    yield
  }
  for (const { topic, partition, errorCode, errorMessage } of responses) {
    topics.get(topic)?.push({ partitionIndex: partition, errorCode, errorMessage })
    yield
  }
  return yield* mapInSteps(topics, ([name, partitions]) => ({ name, partitions }))
}
