import { join, resolve } from 'node:path'
import { ClusterClient, type ClientSecurity } from '@trimaran/client'
import { isSecurityError } from '@trimaran/client/errors'
import { isDenial, outcomeText } from '@trimaran/client/outcome'
import type { LocalNodes } from '@trimaran/local-cluster/processes/local-nodes'
import { stopNodes } from '@trimaran/local-cluster/processes/processes'
import { nodeDirectory } from '@trimaran/local-cluster/processes/state'
import { ClusterError, type Voter } from '@trimaran/common'
import { CliError, count, parseOverrides, UsageError } from '@trimaran/common/tool'
import { apis } from '@trimaran/protocol'
import { loadConfig } from '@trimaran/config/server-config'
import {
  carryOut,
  compareSurvivors,
  planRecovery,
  type RecoveryPlan,
} from '@trimaran/server/recovery/recovery-plan'
import {
  isLockedDown,
  liftLockdownCommand,
  lockdownAcls,
} from '@trimaran/server/recovery/recovery-lockdown'
import { askForRecovery } from '@trimaran/server/recovery/recovery-request'
import { readConfigFile } from '@trimaran/server/run-node'
import { confirmed } from '@trimaran/terminal/confirm'
import { requireLocalNodes, securityFor } from '../find-cluster.ts'
import { bold, printJson, printLine } from '@trimaran/terminal/output'
import type { ClusterVerbOptions } from '../program/options.ts'
import type { PropertyOptions } from '../program/typed-properties.ts'
import { countedNames, named } from './name-lists.ts'

interface RecoverOptions extends ClusterVerbOptions, PropertyOptions {
  readonly config?: string
  readonly override: readonly string[]
  readonly id?: number
  readonly from?: string
  readonly force?: boolean
  readonly dryRun?: boolean
  readonly yes?: boolean
}

/** A voter with a leader answers within milliseconds. One without lets the request wait. */
const probeTimeoutMs = 2000

/** Founds the quorum anew from what one node has. */
export async function recover(
  directory: string | undefined,
  options: RecoverOptions,
): Promise<void> {
  const isOneNode =
    directory !== undefined || options.config !== undefined || options.override.length > 0
  if (isOneNode && options.id !== undefined) {
    throw new UsageError('--id chooses a node of a local cluster. A data directory has its own id.')
  }
  const local = isOneNode ? null : await localCluster(options)
  const planAnew = (): Promise<RecoveryPlan> =>
    local === null ? planOfNode(directory, options) : bestOf(local, options)
  let plan = await planAnew()
  const { nodeId } = plan.identity
  const say = options.json === true ? () => {} : printLine
  say(planText(plan))
  if (options.force !== true) await requireNoLeader(plan.otherVoters, options)
  if (options.dryRun === true) {
    if (options.json === true) printJson({ ...jsonOf(plan), isDone: false })
    return
  }
  const question = `This founds the quorum anew on node ${nodeId}.`
  if (options.yes !== true && !(await confirmed(question)))
    throw new CliError('Nothing was changed.')
  if (local !== null) {
    await stopNodes(local.directory, [nodeId])
    // The node may have fetched more since it was read.
    plan = await bestOf(local, { ...options, id: nodeId })
  }
  let runs = local !== null
  const former = await carryOut(plan).catch((error: unknown) => {
    if (!(error instanceof ClusterError) || error.code !== 'WRONG_DIRECTORY') throw error
    runs = true
    return recoverRunning(plan, options.from)
  })
  if (former !== null) say(`Its former metadata log is in ${former}.`)
  await local?.restart(nodeId)
  const next = runs ? `Node ${nodeId} leads it.` : `Start node ${nodeId} with the role controller.`
  say(`${bold('The quorum is founded anew.')} ${next} The other nodes follow it by themselves.`)
  if (options.json === true) printJson({ ...jsonOf(plan), isDone: true, formerLog: former })
}

/** Has the node do the work itself, and returns where its former log is. */
async function recoverRunning(
  { place, identity: { nodeId } }: RecoveryPlan,
  from: string | undefined,
): Promise<string | null> {
  const outcome = await askForRecovery(place.metadataDirectory, from && resolve(from))
  if (outcome === null) {
    throw new CliError(
      `Node ${nodeId} runs. Stop it first; nothing was changed. A node recovers while it runs only if it knows no leader of the quorum.`,
    )
  }
  if ('failure' in outcome)
    throw new CliError(`Node ${nodeId} has not recovered: ${outcome.failure}`)
  return outcome.formerLog
}

const localCluster = ({ dir }: RecoverOptions): Promise<LocalNodes> =>
  requireLocalNodes(
    dir,
    compose =>
      `Stop the survivor, such as trimaran-1, and run: ${compose} run --rm trimaran-1 trimaran quorum recover /var/lib/trimaran`,
  )

function planOfNode(directory: string | undefined, options: RecoverOptions): Promise<RecoveryPlan> {
  const overrides = Object.fromEntries(parseOverrides(options.override))
  const config = loadConfig({
    ...(options.config !== undefined && { file: readConfigFile(options.config) }),
    // A directory is enough by itself, and the variables of a container may need its entry point.
    ...(directory === undefined && { environment: process.env }),
    overrides: { ...overrides, ...(directory !== undefined && { 'log.dirs': directory }) },
  })
  return planRecovery(config, options.from)
}

async function bestOf(local: LocalNodes, options: RecoverOptions): Promise<RecoveryPlan> {
  const plans: RecoveryPlan[] = []
  for (const { id } of local.nodes) {
    if (options.id !== undefined && id !== options.id) continue
    const file = readConfigFile(join(nodeDirectory(local.directory, id), 'server.properties'))
    try {
      plans.push(await planRecovery(loadConfig({ file }), options.from))
    } catch (error) {
      // A node whose disk is lost has no directory.
      const isLost = error instanceof ClusterError && error.code === 'WRONG_DIRECTORY'
      if (!isLost || options.id !== undefined || options.from !== undefined) throw error
    }
  }
  const [best] = plans.toSorted(compareSurvivors)
  if (best !== undefined) return best
  const which = options.id === undefined ? 'No node' : `No node ${options.id}`
  throw new CliError(`${which} of the cluster in ${local.directory} has data to recover from.`)
}

/** Nodes follow a recovery, or stand aside for it. So it would end a quorum that works. */
async function requireNoLeader(voters: readonly Voter[], options: PropertyOptions): Promise<void> {
  const security = await securityFor(null, options)
  const leaders = await Promise.all(voters.map(voter => leaderKnownTo(voter, security)))
  const at = leaders.findIndex(leaderId => leaderId !== null)
  if (at < 0) return
  throw new CliError(
    `Nothing was changed, because node ${voters[at]?.nodeId} is in a quorum that has a leader, node ${leaders[at]}. ` +
      'A node that has lost its data gets them from there when it starts empty. ' +
      'To give up that quorum, and what only it knows, add --force.',
  )
}

async function leaderKnownTo(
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
  const unknown = (why: string): CliError =>
    new CliError(
      `Nothing was changed, because node ${nodeId} runs and may be in a quorum that works. ${why} Give its client properties with --command-config, or add --force.`,
    )
  const response = await client
    .request(apis.describeQuorum, {
      topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }],
    })
    .catch((error: unknown) => {
      if (isSecurityError(error)) throw unknown(error.message)
      return null
    })
    .finally(() => client.close())
  if (response !== null && isDenial(response.errorCode))
    throw unknown(outcomeText(response.errorCode))
  const quorum = response?.topics[0]?.partitions[0]
  return quorum?.errorCode === 0 && quorum.leaderId >= 0 ? quorum.leaderId : null
}

/** Partitions of which the metadata do not count on this node to have every record. */
function partitionsElsewhere({ survivor, identity: { nodeId } }: RecoveryPlan): string[] {
  return [...survivor.image.topicsByName.values()]
    .flatMap(({ name, partitions }) =>
      partitions
        .filter(({ isr, elr = [] }) => !isr.includes(nodeId) && !elr.includes(nodeId))
        .map(({ partition }) => `${name}-${partition}`),
    )
    .toSorted()
}

function jsonOf(plan: RecoveryPlan) {
  const { identity, survivor, problem, knownOffset, rebuiltTopics, otherVoters } = plan
  const { history, lastEpoch, endOffset, image } = survivor
  return {
    nodeId: identity.nodeId,
    history,
    lastEpoch,
    endOffset,
    knownOffset,
    problem,
    topics: [...image.topicsByName.keys()].toSorted(),
    rebuiltTopics,
    users: [...image.scramCredentials.keys()].toSorted(),
    aclCount: image.acls.size - lockdownAcls.filter(({ id }) => image.acls.has(id)).length,
    isLockedDown: isLockedDown(image),
    partitionsElsewhere: partitionsElsewhere(plan),
    otherVoters: otherVoters.map(({ nodeId }) => nodeId),
  }
}

const lockdownLines = [
  'Access: with an authorizer, only super.users have access afterwards, because revocations may be lost.',
  '        initial.acls is not applied again, and of the initial users only those in super.users are.',
  `        Review the users and ACLs, and then run: ${liftLockdownCommand}`,
]

function planText(plan: RecoveryPlan): string {
  const { nodeId, lastEpoch, endOffset, knownOffset, problem, topics, rebuiltTopics, ...rest } =
    jsonOf(plan)
  const { partitionsElsewhere: elsewhere, otherVoters } = rest
  const lines = [
    lastEpoch === 0
      ? bold(`Node ${nodeId} has no metadata log.`)
      : `${bold(`Node ${nodeId} has the metadata up to offset ${endOffset}, epoch ${lastEpoch}.`)} The best survivor has the highest epoch, then the highest offset.`,
    problem !== null && `The rest of its log is damaged: ${problem}.`,
    `Keeps:  ${countedNames(topics, 'topic')}, ${countedNames(rest.users, 'user')}, ${count(rest.aclCount, 'ACL')}, and the records on every disk.`,
    rebuiltTopics.length > 0 &&
      `        Only their folders tell of ${named(rebuiltTopics)}. They get this one replica and keep records for ever; set their settings again, and add last partitions that had no records.`,
    `Loses:  topics, settings, users, ACLs, quotas, delegation tokens and moves of partitions that only other nodes know of${knownOffset > endOffset ? `, among them ${count(knownOffset - endOffset, 'entry', 'entries')} that this node once had` : ''}. Folders of such topics are set aside: trimaran strays list`,
    lastEpoch > 0 &&
      '        Deletions and password changes that this node has missed are undone. Check: trimaran users list, trimaran acls list',
    otherVoters.length > 0 &&
      '        If this node has missed ISR changes, an outdated replica may lead, and the others quarantine their newer records. Check within a week: trimaran strays restore --all --dry-run',
    ...(rest.isLockedDown ? lockdownLines : []),
    elsewhere.length > 0 &&
      `Waits:  ${count(elsewhere.length, 'partition')} (${named(elsewhere)}) for other nodes, or for: trimaran elect --type unclean`,
    `Voters: node ${nodeId} alone${otherVoters.length > 0 ? `; ${named(otherVoters)} get their places back when they have caught up` : ''}.`,
  ]
  return lines.filter(line => line !== false).join('\n')
}
