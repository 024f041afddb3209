/** The console's routes for partition reassignments, throttles and preferred leader elections. */
import { requireSuccess } from '@trimaran/admin/client'
import { comparePartitions, electLeaders } from '@trimaran/admin/partitions'
import {
  planJson,
  proposeAssignments,
  type PartitionAssignment,
} from '@trimaran/admin/reassign-plan'
import { applyCancellations, planCancellations } from '@trimaran/admin/reassignment-control'
import { listReassignments, targetReplicas } from '@trimaran/admin/reassignments'
import {
  releaseThrottle,
  removeThrottle,
  setThrottles,
  distinctTopics,
} from '@trimaran/admin/replication-throttles'
import type { ClusterClient } from '@trimaran/client'
import { toPartitionName } from '@trimaran/client/partition-name'
import { shellQuote } from '@trimaran/common'
import { tableFilter } from '@trimaran/common/table-filter'
import {
  pluralize,
  formatNodeList as nodesText,
  formatSize,
  abbreviatedList,
} from '@trimaran/diagnostics/format'
import { errorCodes } from '@trimaran/protocol'
import { equivalentCommand } from '../equivalent-command.ts'
import {
  integer,
  listOf,
  long,
  nullable,
  optional,
  paginate,
  paging,
  shape,
  text,
  type Input,
} from '../input.ts'
import { HttpError } from '../http-error.ts'
import type { Permission } from '../permissions.ts'
import { action, get, type RequestContext } from '../route.ts'
import { lastElection } from './last-election.ts'
import { readAssignments, requireTopics, previewReassignment, startReassignment } from './plan.ts'
import {
  reassignmentStatus,
  nodeIdsOf,
  listPartitionPlacements,
  withNonPreferredLeader,
} from './status.ts'

const nodeIds = listOf(integer(), { min: 1, max: 1000 })
/** The rate in bytes per second at which each node may send and fetch reassignment traffic. */
const throttleField = optional(long({ min: 1 }))
const scopeFields = { topic: optional(text()), partition: optional(integer()) }

const altersCluster: Permission = ['alter', 'cluster']
const throttlePermissions: readonly Permission[] = [
  ['alterConfigs', 'cluster'],
  ['alterConfigs', 'topic'],
]
const reassignmentPermissions = ({
  throttle,
}: {
  readonly throttle: number | undefined
}): readonly Permission[] => [altersCluster, ...(throttle === undefined ? [] : throttlePermissions)]

const reassignFromStdinCommand = (context: RequestContext, throttle: number | undefined): string =>
  equivalentCommand(context, 'reassign', [], { file: '/dev/stdin', throttle, 'no-wait': true })

const startedResult = (count: number) => ({
  sentence: `Started reassigning ${pluralize(count, 'partition')}.`,
})

const generatedPlanFields = {
  topics: listOf(text(), { min: 1, max: 5000 }),
  /** Defaults to all running nodes. */
  nodes: optional(nodeIds),
  replicationFactor: optional(integer({ min: 1, max: 1000 })),
  throttle: throttleField,
}

async function generatePlan(client: ClusterClient, input: Input<typeof generatedPlanFields>) {
  const topics = [...new Set(input.topics)]
  const assignments = await readAssignments(client, topics)
  const { metadata, targets: current } = assignments
  const nodes = [...new Set(input.nodes ?? nodeIdsOf(metadata))]
  const factor =
    input.replicationFactor ??
    current.reduce((most, each) => Math.max(most, each.replicas.length), 0)
  if (factor > nodes.length) {
    const advice = 'Select more nodes or a lower replication factor.'
    throw new HttpError(400, `Cannot place ${factor} replicas on ${nodesText(nodes)}. ${advice}`)
  }
  return {
    topics,
    nodes,
    assignments,
    moves: proposeAssignments(current, nodes, metadata, input.replicationFactor),
  }
}

const reassignTopics = action({
  input: generatedPlanFields,
  permissions: reassignmentPermissions,
  async preview(context, input) {
    const { topics, nodes, assignments, moves } = await generatePlan(context.client, input)
    const generate = equivalentCommand(context, 'reassign', topics, {
      generate: true,
      brokers: nodes.join(),
      'replication-factor': input.replicationFactor,
    })
    return {
      ...(await previewReassignment(context.client, moves, assignments, input.throttle)),
      command: `${generate} | ${reassignFromStdinCommand(context, input.throttle)}`,
    }
  },
  async run({ client }, input, { basis, changeCount }) {
    await startReassignment(client, basis.state.moves, input.throttle)
    return startedResult(changeCount)
  },
})

function reassignCommand(
  context: RequestContext,
  moves: readonly PartitionAssignment[],
  throttle: number | undefined,
): string {
  const [only] = moves
  if (only === undefined || moves.length > 1)
    return `echo ${shellQuote(planJson(moves))} | ${reassignFromStdinCommand(context, throttle)}`
  const { topic, partition, replicas } = only
  const options = { partition, replicas: replicas.join(), throttle, 'no-wait': true }
  return equivalentCommand(context, 'reassign', [topic], options)
}

const reassignPartitions = action({
  input: {
    moves: listOf(shape({ topic: text(), partition: integer(), replicas: nodeIds }), { min: 1 }),
    throttle: throttleField,
  },
  permissions: reassignmentPermissions,
  async preview(context, { moves, throttle }) {
    const assignments = await readAssignments(context.client, distinctTopics(moves))
    return {
      ...(await previewReassignment(context.client, moves, assignments, throttle)),
      command: reassignCommand(context, moves, throttle),
    }
  },
  async run({ client }, { moves, throttle }, { changeCount }) {
    await startReassignment(client, moves, throttle)
    return startedResult(changeCount)
  },
})

function filterByScope<P extends { readonly topic: string; readonly partition: number }>(
  { topic, partition }: Input<typeof scopeFields>,
  all: Iterable<P>,
): P[] {
  if (partition !== undefined && topic === undefined)
    throw new HttpError(400, 'A partition requires a topic.')
  return [...all].filter(
    each =>
      each.topic === (topic ?? each.topic) && each.partition === (partition ?? each.partition),
  )
}

const cancelAction = action({
  input: scopeFields,
  permissions: () => [altersCluster],
  async preview(context, scope) {
    const { topic, partition } = scope
    const { inProgress, metadata } = await readAssignments(context.client, null)
    const reassignments = filterByScope(scope, inProgress.values()).toSorted(comparePartitions)
    if (reassignments.length === 0)
      throw new HttpError(409, 'No matching reassignment is in progress.')
    const cancellations = planCancellations(reassignments, metadata.topics)
    const restored = cancellations.map(
      each => `${each.restored.join()} for ${toPartitionName(each)}`,
    )
    const operands = topic === undefined ? [] : [topic]
    return {
      sentences: [
        `Cancels the reassignment of ${abbreviatedList(reassignments.map(toPartitionName))} and deletes the data copied so far.`,
        `The original replicas are kept, with the preferred leader first: ${abbreviatedList(restored)}.`,
        'A reassignment that completes before you confirm is not reverted. The throttle is removed once no reassignment is in progress.',
      ],
      command: equivalentCommand(context, 'reassign', operands, { cancel: true, partition }),
      // Completed reassignments may drop out. Otherwise a large plan, whose partitions complete one
      // after another, could never be cancelled.
      basis: {
        subject: 'The assignment',
        items: cancellations.map(each => [
          toPartitionName(each),
          targetReplicas(each),
          each.restored,
        ]),
      },
      cancellations,
    }
  },
  async run({ client }, _scope, { cancellations }) {
    const cancelled = await applyCancellations(client, cancellations)
    for (const each of cancelled) requireSuccess(each)
    await releaseThrottle(client, distinctTopics(cancellations))
    return {
      sentence: `Cancelled the reassignment of ${pluralize(cancelled.length, 'partition')}.`,
    }
  },
})

const throttleAction = action({
  /** Null removes the throttle. */
  input: { throttle: nullable(long({ min: 1 })) },
  permissions: () => throttlePermissions,
  async preview(context, { throttle }) {
    const { size } = await listReassignments(context.client, null)
    // The count falls as reassignments complete, which does not change what the throttle does.
    const basis = { subject: 'The state of the reassignments', state: size > 0 }
    if (throttle === null) {
      return {
        sentences: [
          'Removes the throttle rates of all running nodes and the throttled replica lists.',
        ],
        warnings:
          size === 0 ? [] : [`${pluralize(size, 'reassignment')} will continue unthrottled.`],
        command: equivalentCommand(context, 'reassign', [], { unthrottle: true }),
        basis,
      }
    }
    if (size === 0)
      throw new HttpError(409, 'No reassignment is in progress, so there is nothing to throttle.')
    return {
      sentences: [
        `Limits each node to sending and fetching ${formatSize(throttle)}/s for ${pluralize(size, 'reassignment')}.`,
      ],
      warnings: ['A reassignment never completes if producers write faster than the throttle.'],
      command: equivalentCommand(context, 'reassign', [], { throttle }),
      basis,
    }
  },
  async run({ client }, { throttle }) {
    await (throttle === null ? removeThrottle(client) : setThrottles(client, [], throttle))
    const now = throttle === null ? 'removed' : `${formatSize(throttle)}/s`
    return { sentence: `The throttle is ${now}.` }
  },
})

async function partitionsIn(client: ClusterClient, scope: Input<typeof scopeFields>) {
  const { topic, partition } = scope
  const { topics } = await (topic === undefined
    ? client.metadata(null)
    : requireTopics(client, [topic]))
  const partitions = filterByScope(scope, listPartitionPlacements(topics))
  if (partition !== undefined && partitions.length === 0)
    throw new HttpError(404, `${topic} has no partition ${partition}.`)
  return partitions
}

const electPreferred = action({
  input: scopeFields,
  permissions: () => [altersCluster],
  async preview(context, scope) {
    const unpreferred = withNonPreferredLeader(await partitionsIn(context.client, scope))
    const electable = unpreferred.filter(each => each.isElectable).map(toPartitionName)
    const outOfSync = unpreferred.filter(each => !each.isElectable).map(toPartitionName)
    return {
      sentences:
        electable.length === 0
          ? [
              `No leader changes${outOfSync.length === 0 ? ': all partitions are already led by their preferred leader' : ''}.`,
            ]
          : [
              `Transfers leadership of ${abbreviatedList(electable)} to the preferred leader.`,
              'No committed records are lost. Clients discover the new leaders automatically.',
            ],
      warnings:
        outOfSync.length === 0
          ? []
          : [`The preferred leader of ${abbreviatedList(outOfSync)} is not in sync.`],
      command: equivalentCommand(context, 'elect', [], scope),
      basis: {
        subject: 'The list of leaders to elect',
        state: unpreferred
          .filter(each => each.isElectable)
          .map(each => [toPartitionName(each), each.replicas[0]]),
      },
    }
  },
  async run({ client }, scope) {
    const partitions = scope.topic === undefined ? null : await partitionsIn(client, scope)
    const response = await electLeaders(client, false, partitions)
    requireSuccess(response)
    const needed = response.outcomes.filter(
      each => each.errorCode !== errorCodes.ELECTION_NOT_NEEDED,
    )
    const failed = needed.filter(each => each.errorCode !== errorCodes.NONE)
    for (const each of failed)
      if (each.errorCode !== errorCodes.PREFERRED_LEADER_NOT_AVAILABLE) requireSuccess(each)
    const rest =
      failed.length === 0
        ? ''
        : ` The preferred leader of ${abbreviatedList(failed.map(toPartitionName))} is not available yet.`
    return { sentence: `Elected ${pluralize(needed.length - failed.length, 'leader')}.${rest}` }
  },
})

export const reassignmentRoutes = {
  moves: get({
    input: paging,
    permissions: () => [['describe', 'cluster']],
    handle: reassignmentStatus,
  }),
  'moves/last-election': get({ input: {}, handle: lastElection }),
  /** The options for the reassignment forms: topic names, or the current replicas of one topic. */
  'moves/choices': get({
    input: { topic: optional(text()), search: optional(text({ mayBeEmpty: true }), ''), ...paging },
    async handle({ client }, { topic, search, ...page }) {
      const metadata = await (topic === undefined
        ? client.metadata(null)
        : requireTopics(client, [topic]))
      const matches = tableFilter(search)
      const names = metadata.topics.map(({ name }) => name ?? '').filter(name => matches([name]))
      return {
        nodes: nodeIdsOf(metadata),
        topics: paginate(names.toSorted(), page),
        partitions: paginate(
          topic === undefined ? [] : listPartitionPlacements(metadata.topics),
          page,
        ),
      }
    },
  }),
  'actions/spread-topics': reassignTopics,
  'actions/move-partitions': reassignPartitions,
  'actions/cancel-moves': cancelAction,
  'actions/throttle-moves': throttleAction,
  'actions/elect-preferred': electPreferred,
}
