/**
 * The health rules for tiered storage. A tier is a cluster's key prefix in the bucket. A cluster is
 * `adopting` while it rebuilds its tiered storage metadata from the bucket after a quorum recovery.
 */
import type { NodeId } from '@trimaran/common'
import type { TierFailure, TierStatus } from '@trimaran/tiering/tier-status'
import { activeConditions, type ClusterState } from '../cluster-state.ts'
import { isTierConflict, tierOperationText, tierReasonText } from '../descriptions/tier.ts'
import type { Remedies, Remedy } from '../remedies.ts'
import {
  capitalizeFirst,
  pluralize,
  displayName,
  formatDuration,
  formatNodeList,
  formatSize,
} from '../format.ts'
import { startEventsOf, type Finding, type HealthRule } from './finding.ts'

type NodeFailure = Omit<TierFailure, 'sinceMs'> & { readonly node: NodeId }

/** Allows for an upload or a retry that is in progress when the target is reached. */
const lagGraceMs = 60_000
const messageLengthMax = 500

/** The age of the oldest change on a broker that a restore from the bucket would lose. */
export const recoveryPointAgeMs = (status: TierStatus): number =>
  Math.max(status.pendingAgeMs, status.backupAgeMs)

const tierStatuses = ({ snapshot, downNodes }: ClusterState) =>
  (snapshot?.nodes ?? []).flatMap(({ id: node, tier }) =>
    tier == null || downNodes.includes(node) ? [] : { ...tier, node },
  )

/** Prefers the nodes' current state, and falls back to events if there is no snapshot. */
function persistentFailures(cluster: ClusterState): NodeFailure[] {
  if (cluster.snapshot !== null)
    return tierStatuses(cluster).flatMap(({ node, failures }) =>
      failures.filter(each => each.isPersistent).map(each => ({ ...each, node })),
    )
  const unknown = { partitionCount: 0, topic: null, partition: -1, message: null }
  return activeConditions(cluster.history, 'tierFailing').flatMap(({ node, latest }) =>
    latest.kind === 'tier.failing' && !cluster.downNodes.includes(node)
      ? { ...latest.facts, ...unknown, isPersistent: true, node }
      : [],
  )
}

export const tierFailureText = (
  { operation, reason }: Pick<TierFailure, 'operation' | 'reason'>,
  ids: readonly NodeId[],
): string =>
  `${capitalizeFirst(tierOperationText(operation))} fail on ${formatNodeList(ids)}: ${tierReasonText(reason)}.`

/** Returns the error that a node reports, or null if it is hidden from the caller. */
export function tierErrorText(failure: Omit<NodeFailure, 'node'>): string | null {
  const { topic, partition, partitionCount, message } = failure
  const others =
    partitionCount > 1 ? ` and ${pluralize(partitionCount - 1, 'other partition')}` : ''
  const parts = [
    topic === null ? [] : `${displayName(topic)}-${partition}${others}`,
    message === null ? [] : displayName(message, messageLengthMax).replace(/\.$/, ''),
  ]
  return parts.flat().join(': ') || null
}

const checkConnection =
  "Check the object store, and the brokers' network path to it. Requests are retried automatically."
const repairObject =
  'Restore the object from a version or a backup of the bucket, and check that no lifecycle rule expires objects.'

const fixes = new Map([
  ['unavailable', checkConnection],
  ['timeout', checkConnection],
  [
    'throttled',
    "Raise the object store's request limit, or lower remote.log.manager.copy.max.bytes.per.second.",
  ],
  [
    'denied',
    "Check that the brokers' credentials are valid, and may get, put, list and delete objects.",
  ],
  [
    'misconfigured',
    'Check that the bucket or directory exists, and that rsm.config.* is correct on every broker. Changing those settings needs a restart.',
  ],
  ['missing', repairObject],
  ['corrupt', repairObject],
  ['controller', 'Check that the controller quorum has a leader, and that the node can reach it.'],
  ['localLog', "Check the node's disk. Its log has the error."],
  [
    'incompleteLog',
    'Compaction or a salvage left the leader with fewer records than were uploaded. Restore the objects, or make another replica the leader: put it first with "trimaran reassign", and run "trimaran elect".',
  ],
])

const showStatus = (remedies: Remedies): Remedy => ({
  text: 'Show the state of each tiered topic.',
  command: remedies.clientCommand('tier status', null),
})

const checkLocation =
  "The cluster's owner object is missing, so the settings may name the wrong location. Check the bucket and rsm.config.key.prefix on every broker, and restart those that you correct."

const isOwnerMissing = (cluster: ClusterState): boolean =>
  tierStatuses(cluster)
    .flatMap(({ failures }) => failures)
    .some(({ operation, reason }) => operation === 'ownership' && reason === 'missing')

function fixesFor({ operation, reason }: NodeFailure, cluster: ClusterState): Remedy[] {
  // Under a wrong prefix, intact records look lost, and truncating would still delete them.
  if (reason === 'missing' && isOwnerMissing(cluster))
    return [{ text: checkLocation, command: null }]
  const isLost = ['read', 'integrity'].includes(operation) && fixes.get(reason) === repairObject
  const offset = operation === 'read' ? 'from the error message' : 'after the last lost one'
  const skip = `If it cannot be restored, "trimaran topics truncate TOPIC -p PARTITION --before OFFSET", with the offset ${offset}, lets consumers continue. That deletes its records and all earlier ones.`
  return [fixes.get(reason) ?? [], isLost ? skip : []].flat().map(text => ({ text, command: null }))
}

/** Describes the first failure, together with those like it on other nodes. */
function describeFailures(
  first: NodeFailure,
  cluster: ClusterState,
  remedies: Remedies,
): Pick<Finding, 'sentence' | 'why' | 'symptoms' | 'remedies'> {
  const { operation, reason, node } = first
  const ids = persistentFailures(cluster)
    .filter(each => each.operation === operation && each.reason === reason)
    .map(each => each.node)
  const error = tierErrorText(first)
  return {
    sentence: tierFailureText(first, ids),
    why: error && `Node ${node} reports: ${error}.`,
    symptoms: startEventsOf(activeConditions(cluster.history, 'tierFailing')).filter(
      event =>
        event.kind === 'tier.failing' &&
        event.facts.operation === operation &&
        ids.includes(event.node),
    ),
    remedies: [...fixesFor(first, cluster), showStatus(remedies)],
  }
}

const affectsClients = ({ operation }: NodeFailure): boolean =>
  operation === 'read' || operation === 'bootstrap' || operation === 'integrity'

function inactiveTier(cluster: ClusterState, remedies: Remedies) {
  const states = new Set(tierStatuses(cluster).map(({ state }) => state))
  if (states.has('restoring')) {
    const text = 'If the restore was interrupted, run it again to resume it.'
    return {
      sentence: 'A restore from tiered storage has not finished.',
      remedies: [
        ...persistentFailures(cluster).flatMap(each => fixesFor(each, cluster)),
        { text, command: remedies.clientCommand('restore', null) },
      ],
    }
  }
  if (!states.has('adopting')) return null
  return {
    sentence: 'The cluster is reading the state of tiered storage after a quorum recovery.',
    remedies: [
      ...persistentFailures(cluster).flatMap(each => fixesFor(each, cluster)),
      showStatus(remedies),
    ],
  }
}

export const tierUnavailable: HealthRule = (cluster, remedies) => {
  const common = { rule: 'tierUnavailable', severity: 'bad', label: 'Tier unavailable' } as const
  const inactive = inactiveTier(cluster, remedies)
  if (inactive !== null)
    return { ...common, ...inactive, symptoms: [], note: 'Tiered partitions are unavailable.' }
  const first = persistentFailures(cluster).find(affectsClients)
  if (first === undefined) return null
  return {
    ...common,
    ...describeFailures(first, cluster, remedies),
    note:
      first.operation === 'integrity'
        ? 'Records that a replica still has are kept and uploaded again. Consumers of the others retry, and skip nothing. After restoring objects, run "trimaran verify".'
        : first.operation === 'read'
          ? 'Consumers of the affected records retry, and skip nothing. Local records remain available.'
          : 'The affected replicas cannot join the ISR or serve as leaders.',
  }
}

export const tierConflict: HealthRule = (cluster, remedies) => {
  const first = persistentFailures(cluster).find(isTierConflict)
  if (first === undefined) return null
  return {
    ...describeFailures(first, cluster, remedies),
    rule: 'tierConflict',
    severity: 'bad',
    label: 'Tier conflict',
    sentence: 'Another cluster uses the same tier in the object store.',
    note: 'Both use one prefix in the bucket. Deletions from the bucket have stopped, and only one of the clusters uploads.',
    remedies: [
      {
        text: 'Find the cluster that was cloned or restored from the other, and stop the one that should not run. To keep both, run "trimaran tier fork" on the copy. It then uploads under a new prefix in the bucket, and leaves the existing data to the original.',
        command: null,
      },
      {
        text: 'If the disks were rolled back to a snapshot instead, stop the nodes and run "trimaran quorum recover". Until then, partitions with later uploads reject writes, and the registry rejects new schemas.',
        command: null,
      },
      showStatus(remedies),
    ],
  }
}

function uploadLagText(cluster: ClusterState): string | null {
  const statuses = tierStatuses(cluster)
  const pendingBytes = statuses.reduce((sum, each) => sum + each.pendingBytes, 0)
  if (pendingBytes === 0) return null
  const ageMs = Math.max(...statuses.map(each => each.pendingAgeMs))
  return `The upload lag is ${formatSize(pendingBytes)} and ${formatDuration(ageMs)}. Local retention keeps these records, so disk usage grows.`
}

function unconfirmedMove(failure: NodeFailure, cluster: ClusterState, remedies: Remedies): Finding {
  return {
    ...describeFailures(failure, cluster, remedies),
    rule: 'tierFailing',
    severity: 'warn',
    label: 'Move unconfirmed',
    sentence: 'The cluster started from copied files, so deletions from the bucket are suspended.',
    why: 'If the original still exists, it may need those objects.',
    note: 'Uploads and local retention continue, but the bucket grows.',
    remedies: [
      {
        text: 'If the cluster has moved, and the original will never start again, confirm that.',
        command: remedies.clientCommand('tier confirm-move', null),
      },
      {
        text: 'If this cluster is a clone, give it its own prefix in the bucket.',
        command: remedies.clientCommand('tier fork', null),
      },
    ],
  }
}

export const tierFailing: HealthRule = (cluster, remedies) => {
  const all = persistentFailures(cluster)
  const hasConflict = all.some(isTierConflict)
  // Only the ownership check notices a confirmed move at once. Deletions are retried much later.
  const copied = all.find(each => each.operation === 'ownership' && each.reason === 'copied')
  const failures = all.filter(
    each =>
      !affectsClients(each) &&
      each.reason !== 'copied' &&
      !(hasConflict && each.reason === 'notOwner'),
  )
  const first = failures.find(({ operation }) => operation === 'upload') ?? failures[0]
  if (first === undefined) return copied ? unconfirmedMove(copied, cluster, remedies) : null
  return {
    rule: 'tierFailing',
    severity: 'warn',
    label: 'Tier errors',
    ...describeFailures(first, cluster, remedies),
    note:
      first.operation === 'upload'
        ? uploadLagText(cluster)
        : failures.some(({ operation }) => operation === 'confirm')
          ? 'Local retention keeps segments until the bucket confirms them, so disk usage grows.'
          : null,
  }
}

function lagCause(
  status: TierStatus & { readonly node: NodeId },
  cluster: ClusterState,
  remedies: Remedies,
): { readonly cause: string; readonly remedies: readonly Remedy[] } {
  const { node, failures, delayedBy } = status
  const operation = status.backupAgeMs > status.pendingAgeMs ? 'backup' : 'upload'
  const failure = failures.find(each => each.operation === operation)
  if (failure !== undefined)
    return {
      cause: tierReasonText(failure.reason),
      remedies: fixesFor({ ...failure, node }, cluster),
    }
  if (operation === 'upload' && delayedBy === 'openTransaction') {
    const command = remedies.clientCommand('transactions list', null, '--open')
    return {
      cause: 'uploads stop at an open transaction',
      remedies: [{ text: 'Find the transaction, and complete or abort it.', command }],
    }
  }
  const [cause, text] =
    delayedBy === 'copyQuota'
      ? [
          `the copy quota throttles ${operation}s`,
          'Raise remote.log.manager.copy.max.bytes.per.second.',
        ]
      : [
          `${operation}s have not caught up`,
          'If the lag does not fall, raise remote.log.manager.copier.thread.pool.size, or check the bandwidth and latency to the object store. With many partitions, raise remote.log.recovery.point.ms.',
        ]
  return { cause, remedies: [{ text, command: null }] }
}

export const tierLag: HealthRule = (cluster, remedies) => {
  const [worst] = tierStatuses(cluster)
    .filter(each => recoveryPointAgeMs(each) > each.recoveryPointTargetMs + lagGraceMs)
    .sort((a, b) => recoveryPointAgeMs(b) - recoveryPointAgeMs(a))
  if (worst === undefined) return null
  const { cause, remedies: found } = lagCause(worst, cluster, remedies)
  return {
    rule: 'tierLag',
    severity: 'warn',
    label: 'Upload lag',
    sentence: `Tiered storage is ${formatDuration(recoveryPointAgeMs(worst))} behind on node ${worst.node}: ${cause}.`,
    why: `The target (remote.log.recovery.point.ms) is ${formatDuration(worst.recoveryPointTargetMs)}.`,
    symptoms: [],
    note: uploadLagText(cluster),
    remedies: [...found, showStatus(remedies)],
  }
}
