/**
 * `trimaran quorum recover`: recovers from quorum loss by bootstrapping a new quorum from the
 * metadata of one surviving node (the survivor).
 */
import { join, resolve } from 'node:path'
import { ClusterClient, type ClientSecurity } from '@trimaran/client'
import { isSecurityError } from '@trimaran/client/errors'
import { isAuthorizationErrorCode, formatKafkaError } from '@trimaran/client/outcome'
import type { LocalNodes } from '@trimaran/local-cluster/processes/local-nodes'
import { stopNodes } from '@trimaran/local-cluster/processes/processes'
import { nodeDirectory } from '@trimaran/local-cluster/processes/state'
import { ClusterError, type Voter } from '@trimaran/common'
import { CliError, formatCount, parseOverrides, UsageError } from '@trimaran/common/tool'
import { apis } from '@trimaran/protocol'
import { loadConfig } from '@trimaran/config/server-config'
import {
  executeRecovery,
  compareRecoveryPlans,
  planRecovery,
  requireAllLogDirs,
  type RecoveryPlan,
} from '@trimaran/quorum-recovery/recovery-plan'
import {
  isLockedDown,
  liftLockdownCommand,
  lockdownAcls,
} from '@trimaran/quorum-recovery/recovery-lockdown'
import { type MirrorState, Settings, stateAfterRecovery } from '@trimaran/metadata'
import { requestRecovery } from '@trimaran/quorum-recovery/recovery-request'
import { readConfigFile } from '@trimaran/server/run-node'
import { missingLogDirText } from '@trimaran/config/stored-log-dirs'
import { requireConfirmation } from '@trimaran/terminal/confirm'
import { requireLocalNodes, resolveClientSecurity } from '../find-cluster.ts'
import { bold, printJson, printLine } from '@trimaran/terminal/output'
import type { ClusterCommandOptions } from '../program/options.ts'
import type { PropertyOptions } from '../program/command-line-properties.ts'
import { formatCountAndNames, formatNameList } from './name-lists.ts'

interface RecoverOptions extends ClusterCommandOptions, PropertyOptions {
  readonly config?: string
  readonly override: readonly string[]
  readonly id?: number
  readonly from?: string
  readonly force?: boolean
  readonly dryRun?: boolean
  readonly yes?: boolean
}

/**
 * The timeout for asking a voter for its leader. A voter that knows a leader responds within
 * milliseconds, and one without a leader does not respond.
 */
const probeTimeoutMs = 2000

export async function recover(
  directory: string | undefined,
  options: RecoverOptions,
): Promise<void> {
  const isOneNode =
    directory !== undefined || options.config !== undefined || options.override.length > 0
  if (isOneNode && options.id !== undefined) {
    throw new UsageError(
      '--id selects a node of a local cluster and cannot be combined with a directory, --config or --override.',
    )
  }
  const local = isOneNode ? null : await localCluster(options)
  const createPlan = (): Promise<RecoveryPlan> =>
    local === null ? planForNode(directory, options) : planFromBestNode(local, options)
  let plan = await createPlan()
  const { nodeId } = plan.identity
  const print = options.json === true ? () => {} : printLine
  print(planText(plan))
  requireAllLogDirs(plan)
  if (options.force !== true) await requireNoLeader(plan.otherVoters, options)
  if (options.dryRun === true) {
    if (options.json === true) printJson({ ...toPlanJson(plan), isDone: false })
    return
  }
  const question = `This creates a new quorum with node ${nodeId} as its only voter.`
  await requireConfirmation(question, options)
  if (local !== null) {
    await stopNodes(local.directory, [nodeId])
    // The node may have fetched more metadata since the plan was made.
    plan = await planFromBestNode(local, { ...options, id: nodeId })
  }
  let isRunning = local !== null
  const previous = await executeRecovery(plan).catch((error: unknown) => {
    if (!(error instanceof ClusterError) || error.code !== 'WRONG_DIRECTORY') throw error
    isRunning = true
    return recoverRunning(plan, options.from)
  })
  if (previous !== null) print(`Its previous metadata log is kept in ${previous}.`)
  await local?.restart(nodeId)
  const next = isRunning
    ? `Node ${nodeId} is the leader.`
    : `Start node ${nodeId} with the controller role.`
  print(`${bold('The quorum is recovered.')} ${next} The other nodes rejoin automatically.`)
  if (options.json === true) printJson({ ...toPlanJson(plan), isDone: true, formerLog: previous })
}

/**
 * Asks the running node to perform the recovery, and returns the path of its previous metadata log.
 */
async function recoverRunning(
  { nodeConfig, identity: { nodeId } }: RecoveryPlan,
  from: string | undefined,
): Promise<string | null> {
  const outcome = await requestRecovery(nodeConfig.metadataDirectory, from && resolve(from))
  if (outcome === null) {
    throw new CliError(
      `Node ${nodeId} is running. Stop it first; nothing was changed. A running node can only be recovered while it has no quorum leader.`,
    )
  }
  if ('failure' in outcome)
    throw new CliError(`Recovery failed on node ${nodeId}: ${outcome.failure}`)
  return outcome.formerLog
}

const localCluster = ({ dir }: RecoverOptions): Promise<LocalNodes> =>
  requireLocalNodes(
    dir,
    compose =>
      `Stop the surviving node, such as trimaran-1, and run: ${compose} run --rm trimaran-1 trimaran quorum recover /var/lib/trimaran`,
  )

function planForNode(
  directory: string | undefined,
  options: RecoverOptions,
): Promise<RecoveryPlan> {
  const overrides = Object.fromEntries(parseOverrides(options.override))
  const config = loadConfig({
    ...(options.config !== undefined && { file: readConfigFile(options.config) }),
    // Ignore the environment if a directory is given: a container's variables may only be valid
    // after its entry point has processed them.
    ...(directory === undefined && { environment: process.env }),
    overrides: { ...overrides, ...(directory !== undefined && { 'log.dirs': directory }) },
  })
  return planRecovery(config, options.from)
}

async function planFromBestNode(local: LocalNodes, options: RecoverOptions): Promise<RecoveryPlan> {
  const plans: RecoveryPlan[] = []
  for (const { id } of local.nodes) {
    if (options.id !== undefined && id !== options.id) continue
    const file = readConfigFile(join(nodeDirectory(local.directory, id), 'server.properties'))
    try {
      plans.push(await planRecovery(loadConfig({ file }), options.from))
    } catch (error) {
      // A node that lost its disk has no data directory.
      const isLost = error instanceof ClusterError && error.code === 'WRONG_DIRECTORY'
      if (!isLost || options.id !== undefined || options.from !== undefined) throw error
    }
  }
  const [best] = plans.toSorted(compareRecoveryPlans)
  if (best !== undefined) return best
  const which = options.id === undefined ? 'No node' : `No node ${options.id}`
  throw new CliError(`${which} of the cluster in ${local.directory} has data to recover from.`)
}

/**
 * Throws if another voter is still in a working quorum. Nodes abandon their quorum in favor of a
 * recovered one, so a recovery would destroy it.
 */
async function requireNoLeader(voters: readonly Voter[], options: PropertyOptions): Promise<void> {
  const security = await resolveClientSecurity(null, options)
  const leaders = await Promise.all(voters.map(voter => queryLeaderId(voter, security)))
  const index = leaders.findIndex(leaderId => leaderId !== null)
  if (index < 0) return
  throw new CliError(
    `Nothing was changed, because node ${voters[index]?.nodeId} is in a working quorum led by node ${leaders[index]}. ` +
      'A node that lost its data replicates it from that quorum when started with an empty directory. ' +
      'To abandon that quorum and lose the metadata that only it has, add --force.',
  )
}

async function queryLeaderId(
  { nodeId, host, port }: Voter,
  security: ClientSecurity,
): Promise<number | null> {
  const client = new ClusterClient({
    bootstrapServers: `${host.includes(':') ? `[${host}]` : host}:${port}`,
    clientId: 'trimaran',
    security,
    retryTimeoutMs: 0,
    queryTimeoutMs: probeTimeoutMs,
    requestTimeoutMs: probeTimeoutMs,
  })
  const unverifiedError = (reason: string): CliError =>
    new CliError(
      `Nothing was changed, because node ${nodeId} is running and may be in a working quorum. ${reason} Pass client properties with --command-config so that this can be checked, or add --force to recover anyway and abandon any such quorum.`,
    )
  const response = await client
    .request(apis.describeQuorum, {
      topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }],
    })
    .catch((error: unknown) => {
      if (isSecurityError(error)) throw unverifiedError(error.message)
      return null
    })
    .finally(() => client.close())
  if (response !== null && isAuthorizationErrorCode(response.errorCode))
    throw unverifiedError(formatKafkaError(response.errorCode))
  const quorum = response?.topics[0]?.partitions[0]
  return quorum?.errorCode === 0 && quorum.leaderId >= 0 ? quorum.leaderId : null
}

/**
 * Returns the partitions for which this node is in neither the ISR nor the ELR, and so may be
 * missing records.
 */
function partitionsElsewhere({ survivingMetadata, identity: { nodeId } }: RecoveryPlan): string[] {
  return [...survivingMetadata.image.topicsByName.values()]
    .flatMap(({ name, partitions }) =>
      partitions
        .filter(({ isr, elr = [] }) => !isr.includes(nodeId) && !elr.includes(nodeId))
        .map(({ partition }) => `${name}-${partition}`),
    )
    .toSorted()
}

/**
 * Returns the plan for `--json`. `history` identifies the quorum that wrote the metadata,
 * `knownOffset` is the highest offset that the node is known to have had, and `problem` describes
 * any corruption of its metadata log. `partitionsElsewhere` are the partitions that only other
 * nodes can lead.
 */
function toPlanJson(plan: RecoveryPlan) {
  const { identity, survivingMetadata, problem, knownOffset, rebuiltTopics, otherVoters } = plan
  const { history, lastEpoch, endOffset, image } = survivingMetadata
  const mirrorsThatBecome = (state: MirrorState): string[] =>
    [...image.topicsByName.values()]
      .filter(({ mirror }) => mirror && stateAfterRecovery(mirror.state) === state)
      .map(({ name }) => name)
      .toSorted()
  return {
    nodeId: identity.nodeId,
    history,
    lastEpoch,
    endOffset,
    knownOffset,
    problem,
    topics: [...image.topicsByName.keys()].toSorted(),
    rebuiltTopics,
    unconfirmedMirrors: mirrorsThatBecome('unconfirmed'),
    suspendedMirrors: mirrorsThatBecome('suspended'),
    missingLogDirs: plan.missingLogDirs,
    users: [...image.scramCredentials.keys()].toSorted(),
    aclCount: image.acls.size - lockdownAcls.filter(({ id }) => image.acls.has(id)).length,
    isLockedDown: isLockedDown(image),
    inheritedTierId: image.tier?.id ?? null,
    partitionsElsewhere: partitionsElsewhere(plan),
    otherVoters: otherVoters.map(({ nodeId }) => nodeId),
  }
}

/**
 * Printed if the recovery adds deny-all ACLs (a lockdown) because ACL changes may have been lost.
 */
const lockdownLines = [
  'Access: with an authorizer, only super.users have access afterwards, because revocations may be lost.',
  '        initial.acls is not reapplied, and initial users are recreated only if they are in super.users.',
  `        Review the users and ACLs, and then run: ${liftLockdownCommand}`,
]

/**
 * Describes the effect on tiered storage. A tier is one cluster's prefix in the tiered storage
 * bucket, named after its tier ID. The recovered cluster gets a new tier, and can only read its
 * earlier one.
 */
function tierLines({ survivingMetadata, nodeConfig }: RecoveryPlan): (string | false)[] {
  const { tier } = survivingMetadata.image
  const isEnabled = new Settings(nodeConfig.properties).boolean('remote.log.storage.system.enable')
  if (tier === null && !isEnabled) return []
  return [
    tier === null
      ? 'Tier:   this metadata has no tier ID (the prefix of the cluster in the tiered storage bucket), so the brokers will search the bucket for the objects of its topics.'
      : `Tier:   the cluster gets a new tier ID (its prefix in the tiered storage bucket) and still reads the objects under ${tier.id}.`,
    '        Tiered partitions are unavailable until their lists of remote segments have been read from the bucket.',
    '        The existing objects are read-only, so retention cannot delete them. Once no other cluster needs them, allow that with: trimaran tier take-over',
    tier?.state === 'restoring' &&
      '        A restore was in progress and cannot be resumed. Unless it had finished, restore into a new cluster.',
  ]
}

function planText(plan: RecoveryPlan): string {
  const { nodeId, lastEpoch, endOffset, knownOffset, problem, topics, rebuiltTopics, ...rest } =
    toPlanJson(plan)
  const { partitionsElsewhere: partitionsLedElsewhere, otherVoters } = rest
  const lines = [
    lastEpoch === 0
      ? bold(`Node ${nodeId} has no metadata log.`)
      : `${bold(`Node ${nodeId} has the metadata up to offset ${endOffset}, epoch ${lastEpoch}.`)} Recover from the node with the highest epoch, then the highest offset.`,
    problem !== null && `The rest of its log is corrupt: ${problem}.`,
    `Keeps:  ${formatCountAndNames(topics, 'topic')}, ${formatCountAndNames(rest.users, 'user')}, ${formatCount(rest.aclCount, 'ACL')}, and the records on every disk.`,
    rebuiltTopics.length > 0 &&
      `        Rebuilt from partition directories: ${formatNameList(rebuiltTopics)}. These topics get one replica and unlimited retention. Reapply their configs, and check their partition counts: if the highest-numbered partitions were empty or had no replica on this node, they are not recovered and must be added again.`,
    `Loses:  topics, configs, users, ACLs, quotas, delegation tokens and reassignments known only to other nodes${knownOffset > endOffset ? `, including ${formatCount(knownOffset - endOffset, 'entry', 'entries')} that this node previously had` : ''}. The data of lost topics is quarantined: trimaran strays list`,
    lastEpoch > 0 &&
      '        Deletions and password changes that this node has missed are undone. Check: trimaran users list, trimaran acls list',
    otherVoters.length > 0 &&
      '        If this node has missed ISR changes, an outdated replica may lead, and the others quarantine their newer records. Those can expire after a week. To check for them: trimaran strays restore --all --dry-run',
    ...(rest.isLockedDown ? lockdownLines : []),
    ...tierLines(plan),
    rest.unconfirmedMirrors.length > 0 &&
      `Mirror: a promotion may be lost, so ${formatNameList(rest.unconfirmedMirrors)} will accept neither writes nor copies until you run: trimaran mirror recover`,
    rest.suspendedMirrors.length > 0 &&
      `Mirror: a return to the source may be lost, so ${formatNameList(rest.suspendedMirrors)} will be read-only until you run trimaran mirror recover. If the source is retired, run instead: trimaran mirror finish`,
    partitionsLedElsewhere.length > 0 &&
      `Waits:  ${formatCount(partitionsLedElsewhere.length, 'partition')} (${formatNameList(partitionsLedElsewhere)}) will be offline until other nodes return. To elect out-of-sync replicas instead, which can lose records: trimaran elect --type unclean`,
    ...plan.missingLogDirs.map(
      each => `Disk:   some replicas are offline. ${missingLogDirText(each)}`,
    ),
    `Voters: node ${nodeId} alone${otherVoters.length > 0 ? `; ${formatNameList(otherVoters)} will rejoin after catching up` : ''}.`,
  ]
  return lines.filter(line => line !== false).join('\n')
}
