/**
 * The node cards of the Overview screen. Each card draws the node's replicas as a grid of squares.
 */
import type { NodeRow, ReplicaCounts } from '@trimaran/console/nodes/rows'
import type { VNode } from 'preact'
import type { ResponseOf } from '../api.ts'
import {
  formatSize,
  formatByteRate,
  formatTime,
  formatNumber,
  formatPercent,
  formatCoarseDuration,
} from '../format.ts'
import {
  Card,
  classes,
  type LabeledValue,
  Legend,
  StatRow,
  StatusLabel,
  Tag,
} from '../kit/index.ts'
import { href } from '../location.ts'

type Cluster = ResponseOf<'overview/cluster'>

const rows = 3
const columnsMax = 35
/** The distance between the origins of adjacent squares, in pixels. */
const squareSpacingPx = 12
/** The number of squares that fit in a card. */
const squaresMax = rows * columnsMax

/** For each replica category: its key in `ReplicaCounts`, its CSS class, and its label. */
const kinds = [
  ['refuses', 'refuses', 'leader, rejecting writes'],
  ['leads', 'leads', 'leader'],
  ['follows', 'follows', 'in-sync follower'],
  ['outOfSync', 'absent', 'out of sync'],
] as const

const buildReplicaSquares = (replicas: ReplicaCounts, perSquare: number): string[] =>
  kinds.flatMap(([kind, cssClass]) =>
    Array<string>(Math.ceil(replicas[kind] / perSquare)).fill(cssClass),
  )

/**
 * Returns how many replicas one square represents: 1, 2, 5, 10, 20 and so on. Counts are rounded
 * up, so a single unhealthy replica is still visible.
 */
function replicasPerSquare(nodes: readonly NodeRow[]): number {
  const squaresNeeded = (perSquare: number, { replicas }: NodeRow): number =>
    kinds.reduce((sum, [kind]) => sum + Math.ceil(replicas[kind] / perSquare), 0)
  for (let power = 1; ; power *= 10) {
    const fitting = [1, 2, 5].find(step =>
      nodes.every(node => squaresNeeded(step * power, node) <= squaresMax),
    )
    if (fitting !== undefined) return fitting * power
  }
}

function Squares({
  replicas,
  perSquare,
}: {
  readonly replicas: ReplicaCounts
  readonly perSquare: number
}): VNode {
  const label = kinds
    .map(([kind, , description]) => `${description}: ${formatNumber(replicas[kind])}`)
    .join('; ')
  const squares = buildReplicaSquares(replicas, perSquare)
  return (
    <svg
      class="squares"
      viewBox={`0 0 ${columnsMax * squareSpacingPx - 2} ${rows * squareSpacingPx - 2}`}
      role="img"
      aria-label={label}
    >
      {squares.length === 0 && <text y="20">No visible replicas</text>}
      {squares.map((className, index) => {
        const inset = className === 'absent' ? 0.5 : 0
        const [x, y] = [
          Math.floor(index / rows) * squareSpacingPx + inset,
          (index % rows) * squareSpacingPx + inset,
        ]
        return (
          <rect
            class={className}
            x={x}
            y={y}
            width={10 - 2 * inset}
            height={10 - 2 * inset}
            rx="2"
          />
        )
      })}
    </svg>
  )
}

const isDown = ({ state }: NodeRow): boolean => state.health === 'down' || state.health === 'silent'

function renderDiskUsage(node: NodeRow): VNode | null {
  if (node.disk === null || node.disk.totalBytes <= 0) return null
  const { totalBytes, usableBytes } = node.disk
  const used = 1 - usableBytes / totalBytes
  if (used >= 0.9 || node.state.health === 'diskFull')
    return (
      <span class={used >= 0.98 || node.state.health === 'diskFull' ? 'bad' : 'warn'}>
        {formatSize(usableBytes)} free
      </span>
    )
  return (
    <>
      {formatPercent(used)} of {formatSize(totalBytes)}
    </>
  )
}

function nodeStats(node: NodeRow): LabeledValue[] {
  const { replicas, rates, lastHeardMs } = node
  const leads: LabeledValue = ['Leaders', formatNumber(replicas.leads + replicas.refuses)]
  if (isDown(node))
    return [
      leads,
      ['Out of sync', formatNumber(replicas.outOfSync)],
      ['Last seen', formatTime(lastHeardMs)],
      ['Disk (last known)', renderDiskUsage(node)],
    ]
  return [
    leads,
    ['In', formatByteRate(rates.bytesIn)],
    ['Out', formatByteRate(rates.bytesOut)],
    renderDiskUsage(node) === null
      ? ['Connections', formatNumber(node.connectionCount)]
      : ['Disk', renderDiskUsage(node)],
  ]
}

function stateText(node: NodeRow, nowMs: number): string {
  const { state, uptimeMs, lastHeardMs } = node
  if (state.health === 'up' && uptimeMs !== null) return `Up ${formatCoarseDuration(uptimeMs)}`
  return state.health === 'down' && lastHeardMs !== null
    ? `Down ${formatCoarseDuration(nowMs - lastHeardMs)}`
    : state.text
}

function QuorumState({ quorum, nodes, busy, seesCluster }: Cluster): VNode | null {
  if (quorum === null)
    return seesCluster && busy.length > 0 ? (
      <StatusLabel tone="plain">Quorum: unknown</StatusLabel>
    ) : null
  const all = quorum.voters.length
  // The quorum leader still counts a voter for several seconds after its last fetch, so exclude
  // nodes known to be down.
  const downNodes = new Set(nodes.filter(isDown).map(({ nodeId }) => nodeId))
  const present = quorum.voters.filter(
    voter => voter.isWithLeader && !downNodes.has(voter.nodeId),
  ).length
  const tolerableFailures = present - (Math.floor(all / 2) + 1)
  if (quorum.leaderId === null || tolerableFailures < 0)
    return <StatusLabel tone="bad">Quorum: no leader</StatusLabel>
  if (all === 1) return <StatusLabel tone="plain">Quorum: one voter</StatusLabel>
  return (
    <StatusLabel tone={tolerableFailures === 0 || present < all ? 'warn' : 'good'}>
      Quorum: {present} of {all} voters, {tolerableFailures === 0 ? 'none' : tolerableFailures} to
      spare
    </StatusLabel>
  )
}

const cardsMax = 9

export function NodeCards(cluster: Cluster): VNode {
  const { nodes, sampledMs } = cluster
  const unhealthyFirst = nodes.toSorted(
    (a, b) => Number(a.state.tone === 'good') - Number(b.state.tone === 'good'),
  )
  const shown = nodes.length > cardsMax ? unhealthyFirst.slice(0, cardsMax) : nodes
  const perSquare = replicasPerSquare(shown)
  const [rejecting, ...usual] = kinds.map(
    ([, cssClass, description]) => [cssClass, description] as const,
  )
  return (
    <>
      <div class="nodes">
        {shown.map(node => (
          <Card
            key={node.nodeId}
            class={classes('node', isDown(node) && 'down')}
            title={<a href={href(['nodes', node.nodeId])}>Node {node.nodeId}</a>}
            tags={[
              node.isVoter && <Tag>voter</Tag>,
              node.isActiveController && !isDown(node) && <Tag tone="good">controller</Tag>,
            ]}
            end={<StatusLabel tone={node.state.tone}>{stateText(node, sampledMs)}</StatusLabel>}
            padded
          >
            <Squares replicas={node.replicas} perSquare={perSquare} />
            <StatRow facts={nodeStats(node)} />
          </Card>
        ))}
      </div>
      <div class="row">
        <Legend
          lead={
            perSquare === 1
              ? 'One square is one replica:'
              : `One square is up to ${formatNumber(perSquare)} replicas:`
          }
          keys={rejecting ? [...usual, rejecting] : usual}
        />
        <span class="row end">
          {shown.length < nodes.length && <a href={href(['nodes'])}>All {nodes.length} nodes →</a>}
          <QuorumState {...cluster} />
        </span>
      </div>
    </>
  )
}
