import { zeroUuid } from '@trimaran/common'
import type { ClusterClient } from '@trimaran/client'
import { UsageError } from '@trimaran/common/tool'
import { printLine } from '@trimaran/terminal/output'
import { selectSubcommand } from '../actions.ts'
import { clusterOptions, controllerOption, withCluster } from '../cluster.ts'
import { flag, single, type ScriptOptions } from '../options.ts'
import type { Script } from '../script.ts'
import { tabbedTable } from './columns.ts'
import { describeQuorum, type Quorum, type QuorumMember } from '@trimaran/admin/quorum'

const commands = {
  describe: { optional: ['status', 'replication', 'human-readable'] },
  'add-controller': { optional: ['controller-id', 'dry-run'] },
  'remove-controller': {
    required: ['controller-id'],
    optional: ['controller-directory-id', 'dry-run', 'unregister'],
  },
}

/**
 * kafka-metadata-quorum.sh shows the leader, voters and observers of the metadata quorum, and
 * changes its voters.
 */
export const metadataQuorum: Script = {
  purpose: 'Shows the metadata quorum, and changes its voters.',
  lastValueWins: true,
  commands,
  options: {
    ...clusterOptions,
    ...controllerOption,
    status: flag('With describe: a summary.'),
    replication: flag('With describe: the replication progress of each node.'),
    'human-readable': flag('With --replication: times as “12 ms ago”.'),
    'controller-id': { ...single('The controller to add or remove.'), shortName: 'i' },
    'controller-directory-id': { ...single('The directory id of the controller.'), shortName: 'd' },
    unregister: flag('With remove-controller: also unregister the controller.'),
    'dry-run': flag('Show the changes without applying them.'),
  },
  run: async (options, context) => {
    const command = selectSubcommand(options, commands)
    if (command === 'describe') checkDescribe(options)
    await withCluster(options, context, async client => {
      if (command !== 'describe') {
        const { changeVoters } = await import('./quorum-changes.ts')
        return changeVoters(client, command, options)
      }
      const quorum = await describeQuorum(client)
      return options.has('status')
        ? printStatus(client, quorum)
        : printReplication(quorum, options.has('human-readable'))
    })
  },
}

function checkDescribe(options: ScriptOptions): void {
  const [status, replication] = [options.has('status'), options.has('replication')]
  if (status === replication)
    throw new UsageError(
      status
        ? 'Only one of --status or --replication should be specified with describe sub-command'
        : 'One of --status or --replication must be specified with describe sub-command',
    )
  if (status && options.has('human-readable'))
    throw new UsageError('The option --human-readable is only supported along with --replication')
}

async function printStatus(client: ClusterClient, quorum: Quorum): Promise<void> {
  const { clusterId } = await client.metadata([])
  const { leaderId, leaderEpoch, highWatermark, observers } = quorum
  const voters = leaderFirst(quorum)
  // The leader sorts first, so if no voter is behind, it is compared with itself and the time lag
  // is 0.
  const [slowestVoter] = voters.toSorted((a, b) => a.logEndOffset - b.logEndOffset)
  const [leader] = voters
  const lag = (leader?.logEndOffset ?? 0) - (slowestVoter?.logEndOffset ?? 0)
  const lagMs =
    (leader?.lastCaughtUpTimestampMs ?? 0) - (slowestVoter?.lastCaughtUpTimestampMs ?? 0)
  const rows = {
    ClusterId: clusterId,
    LeaderId: leaderId,
    LeaderEpoch: leaderEpoch,
    HighWatermark: highWatermark,
    MaxFollowerLag: lag,
    MaxFollowerLagTimeMs: lagMs,
    CurrentVoters: `[${voters.map(memberText).join(', ')}]`,
    CurrentObservers: `[${observers.map(memberText).join(', ')}]`,
  }
  for (const [name, value] of Object.entries(rows)) printLine(`${`${name}:`.padEnd(23)} ${value}`)
}

const leaderFirst = ({ leaderId, voters }: Quorum): QuorumMember[] =>
  voters.toSorted((a, b) => Number(b.id === leaderId) - Number(a.id === leaderId))

function memberText({ id, directoryId, address }: QuorumMember): string {
  // In Apache Kafka, statically configured voters have no directory id.
  const directory = directoryId === zeroUuid ? '' : `, "directoryId": "${directoryId}"`
  const endpoints =
    address === null ? '' : `, "endpoints": ["CONTROLLER://${address.host}:${address.port}"]`
  return `{"id": ${id}${directory}${endpoints}}`
}

function printReplication(quorum: Quorum, isHumanReadable: boolean): void {
  const nowMs = Date.now()
  const timeText = (timestampMs: number): string =>
    isHumanReadable && timestampMs >= 0
      ? `${Math.max(0, nowMs - timestampMs)} ms ago`
      : `${timestampMs}`
  const voters = leaderFirst(quorum)
  const end = voters[0]?.logEndOffset ?? 0
  const formatMemberRow = (member: QuorumMember, status: string): string[] => [
    String(member.id),
    member.directoryId,
    String(member.logEndOffset),
    String(end - member.logEndOffset),
    timeText(member.lastFetchTimestampMs),
    timeText(member.lastCaughtUpTimestampMs),
    status,
  ]
  const head =
    'NodeId DirectoryId LogEndOffset Lag LastFetchTimestamp LastCaughtUpTimestamp Status'.split(' ')
  const rows = [
    head,
    ...voters.map(each =>
      formatMemberRow(each, each.id === quorum.leaderId ? 'Leader' : 'Follower'),
    ),
    ...quorum.observers.map(each => formatMemberRow(each, 'Observer')),
  ]
  printLine(tabbedTable(rows))
}
