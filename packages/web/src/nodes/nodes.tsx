/**
 * The Nodes screen: the node list, the links between nodes, and the quorum. In the API's response,
 * `replicas.refuses` counts the leaders that reject writes, and a voter's `isWithLeader` is true if
 * it is the quorum leader or is fetching from it.
 */
import type { QuorumSummary } from '@trimaran/console/nodes/quorum'
import type { NodeRow } from '@trimaran/console/nodes/rows'
import type { VNode } from 'preact'
import { useApi, type ResponseOf } from '../api.ts'
import {
  formatSize,
  formatByteRate,
  formatTime,
  formatNumber,
  pluralize,
  formatPercent,
  formatCoarseDuration,
  unknownText,
} from '../format.ts'
import {
  BusyNotice,
  Card,
  Empty,
  lazy,
  Loaded,
  Notice,
  Sparkline,
  StatusLabel,
  Table,
  Tabs,
  Tag,
  Title,
  type Column,
} from '../kit/index.ts'
import { href, useQuery } from '../location.ts'
import { QuorumCard } from './quorum.tsx'

const Settings = lazy(async () => (await import('../settings/settings.tsx')).Settings)
const MetadataTree = lazy(async () => (await import('./metadata-tree.tsx')).MetadataTree)

export function NodeState({
  node: { state, uptimeMs, lastHeardMs },
}: {
  readonly node: NodeRow
}): VNode {
  const since =
    state.health === 'up' && uptimeMs !== null
      ? ` ${formatCoarseDuration(uptimeMs)}`
      : lastHeardMs === null
        ? ''
        : `, last seen ${formatTime(lastHeardMs)}`
  return <StatusLabel tone={state.tone}>{state.text + since}</StatusLabel>
}

export const Roles = ({ node }: { readonly node: NodeRow }): VNode => (
  <>
    {!node.isBroker && <Tag>not a broker</Tag>} {node.isVoter && <Tag>voter</Tag>}{' '}
    {node.isActiveController && <Tag tone="good">controller</Tag>}
  </>
)

export function Disk({ node: { disk, state } }: { readonly node: NodeRow }): VNode {
  return <DiskUsage disk={disk} isFull={state.health === 'diskFull'} />
}

export function DiskUsage({
  disk,
  isFull,
}: {
  readonly disk: NodeRow['disk']
  readonly isFull: boolean
}): VNode {
  if (disk === null || disk.totalBytes <= 0) return <>{unknownText}</>
  const used = 1 - disk.usableBytes / disk.totalBytes
  return (
    <span title={`${formatSize(disk.usableBytes)} free`}>
      <svg class="meter" width="48" height="6" aria-hidden="true">
        <rect class="older" width="48" height="6" rx="3" />
        <rect
          class={isFull ? 'refuses' : used > 0.9 ? 'warning-fill' : 'leads'}
          width={48 * used}
          height="6"
          rx="3"
        />
      </svg>
      {formatPercent(used)} of {formatSize(disk.totalBytes)}
    </span>
  )
}

const buildColumns = (rows: readonly NodeRow[]): (Column<NodeRow> | false)[] => [
  {
    title: 'Node',
    cell: node => (
      <>
        <a href={href(['nodes', node.nodeId])}>Node {node.nodeId}</a> <Roles node={node} />
      </>
    ),
  },
  { title: 'State', cell: node => <NodeState node={node} /> },
  { title: 'Address', cell: node => node.address ?? unknownText },
  rows.some(node => node.rack !== null) && { title: 'Rack', cell: node => node.rack },
  new Set(rows.flatMap(node => node.version ?? [])).size > 1 && {
    title: 'Version',
    cell: node => node.version,
  },
  {
    title: 'Leaders',
    isNumber: true,
    cell: ({ replicas }) => formatNumber(replicas.leads + replicas.refuses),
  },
  { title: 'Followers', isNumber: true, cell: ({ replicas }) => formatNumber(replicas.follows) },
  {
    title: 'Out of sync',
    isNumber: true,
    cell: ({ replicas }) => formatNumber(replicas.outOfSync),
  },
  rows.some(node => node.curve.length > 0) && {
    title: 'In, last 15 min',
    cell: node => <Sparkline values={node.curve} />,
  },
  { title: 'In', isNumber: true, cell: node => formatByteRate(node.rates.bytesIn) },
  { title: 'Out', isNumber: true, cell: node => formatByteRate(node.rates.bytesOut) },
  { title: 'Disk', cell: node => <Disk node={node} /> },
]

interface LinksProps {
  readonly rows: readonly NodeRow[]
  readonly quorum: QuorumSummary
}

/** The state of the connection from one node to another, as one cell of the links table. */
function Link({
  from,
  target,
  quorum,
}: Pick<LinksProps, 'quorum'> & Readonly<Record<'from' | 'target', NodeRow>>): VNode | null {
  const to = target.nodeId
  if (from.nodeId === to) return null
  if (from.uptimeMs === null) return <span class="soft">unknown</span>
  const failure = from.unreachable.find(({ nodeId }) => nodeId === to)
  if (failure !== undefined)
    return (
      <span title={`${failure.address && `${failure.address}: `}${failure.reason}`}>
        <StatusLabel tone="bad">{`Down for ${formatCoarseDuration(failure.forMs)}`}</StatusLabel>
      </span>
    )
  // A node that has lost all its links reports none, which is also what older nodes report.
  if (target.state.health === 'down' || target.state.health === 'silent')
    return <StatusLabel tone="bad">{target.state.text}</StatusLabel>
  const link = from.links.find(({ nodeId }) => nodeId === to)
  if (link === undefined && from.links.length > 0) return <span class="soft">not in use</span>
  if (link !== undefined && link.state !== 'connected')
    return (
      <StatusLabel tone="warn">
        {link.state === 'unresponsive' ? 'Unresponsive' : 'Disconnected'}
      </StatusLabel>
    )
  // Older nodes do not report an unresponsive link, but missing quorum fetches reveal it.
  const ends = [from.nodeId, to]
  if (
    quorum.leaderId === null ||
    !quorum.voters.some(voter => !voter.isWithLeader && ends.includes(voter.nodeId))
  )
    return (
      <span title={link && pluralize(link.reconnectionCount, 'reconnection')}>
        <StatusLabel>
          {link && link.roundTripMs >= 0 ? `OK, ${Math.ceil(link.roundTripMs)} ms` : 'OK'}
        </StatusLabel>
      </span>
    )
  return ends.includes(quorum.leaderId) ? (
    <StatusLabel tone="bad">No quorum fetches</StatusLabel>
  ) : (
    <span class="soft">unknown</span>
  )
}

const Links = ({ rows, quorum }: LinksProps): VNode => (
  <Card
    title="Inter-node links"
    note="state and round trip, as reported by each node"
    foot="A link is considered down after several seconds without a response. Links are shown only for brokers that respond to the console."
  >
    <Table
      label="Inter-node links"
      rows={rows}
      rowKey={node => node.nodeId}
      columns={[
        { title: 'From', cell: node => `Node ${node.nodeId}` },
        ...rows.map(target => ({
          title: `To node ${target.nodeId}`,
          cell: (node: NodeRow) => <Link from={node} target={target} quorum={quorum} />,
        })),
      ]}
    />
  </Card>
)

const NodeList = ({ rows, quorum, seesCluster }: ResponseOf<'nodes'>): VNode => (
  <>
    {!seesCluster && (
      <Notice>
        Viewing roles, traffic, disk usage and links requires DESCRIBE on the cluster.
      </Notice>
    )}
    {rows.flatMap(node =>
      node.warnings.map(warning => (
        <Notice tone="warn">{`Node ${node.nodeId}: ${warning}`}</Notice>
      )),
    )}
    <Card>
      <Table label="Nodes" rows={rows} rowKey={node => node.nodeId} columns={buildColumns(rows)} />
    </Card>
    {quorum !== null && (
      <div class="split">
        {rows.length > 1 && rows.some(node => node.uptimeMs !== null) && (
          <Links rows={rows} quorum={quorum} />
        )}
        <QuorumCard quorum={quorum} />
      </div>
    )}
  </>
)

const tabs = [
  ['nodes', 'Nodes'],
  ['settings', 'Cluster-wide settings'],
  ['metadata', 'Metadata'],
] as const

export function Nodes(): VNode {
  const [tab] = useQuery('tab', 'nodes')
  const query = useApi('nodes', {})
  const { data } = query
  return (
    <>
      <Title
        name="Nodes"
        note={
          data &&
          `${formatNumber(data.rows.filter(node => node.state.health === 'up').length)} of ${pluralize(data.rows.length, 'node')} up${data.clusterId === null ? '' : ` · cluster ${data.clusterId}`}`
        }
      />
      <Tabs
        label="Nodes"
        current={tab}
        tabs={tabs.map(([id, label]) => ({
          id,
          label,
          href: href(['nodes'], { tab: id === 'nodes' ? null : id }),
        }))}
      />
      {tab === 'nodes' && <BusyNotice nodes={data?.busy ?? []} />}
      {tab === 'nodes' && <Loaded query={query}>{nodes => <NodeList {...nodes} />}</Loaded>}
      {tab === 'settings' && <Settings of="node" name="default" />}
      {tab === 'metadata' && <MetadataTree />}
      {!tabs.some(([id]) => id === tab) && <Empty title={`Unknown tab "${tab}"`} />}
    </>
  )
}
