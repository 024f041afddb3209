/**
 * The page of one node. In the API's response, `facts` is the status that the node reports about
 * itself, and `replicas.refuses` counts its leaders that reject writes.
 */
import type { VNode } from 'preact'
import { useApi, type ResponseOf } from '../api.ts'
import {
  formatSize,
  formatNumber,
  pluralize,
  formatDuration,
  formatCoarseDuration,
} from '../format.ts'
import {
  BusyNotice,
  Card,
  Empty,
  DescriptionList,
  lazy,
  Loaded,
  Notice,
  Tabs,
  Title,
} from '../kit/index.ts'
import { href } from '../location.ts'
import { Charts, Meters } from '../topics/traffic.tsx'
import { LogDirs } from './log-dirs.tsx'
import { Disk, NodeState, Roles } from './nodes.tsx'

type NodeDetails = ResponseOf<'node'>

const TopicList = lazy(async () => (await import('../topics/topics.tsx')).TopicList)
const Settings = lazy(async () => (await import('../settings/settings.tsx')).Settings)
const WhyTab = lazy(async () => (await import('../why/why.tsx')).WhyTab)

function NodeFactsCard({ node }: { readonly node: NodeDetails }): VNode {
  const { facts, replicas, disk } = node
  const isMetadataBehind = facts !== null && facts.quorum.highWatermark > facts.metadataOffset
  return (
    <Card title="Details" padded>
      <DescriptionList
        facts={[
          ['Address', node.address],
          ['Rack', node.rack],
          ['Version', node.version],
          [
            'Replicas',
            node.isBroker &&
              `${formatNumber(replicas.leads + replicas.refuses)} leader, ${formatNumber(replicas.follows)} in-sync follower, ${formatNumber(replicas.outOfSync)} out of sync`,
          ],
          [
            'Rejecting writes',
            replicas.refuses > 0 && `on ${pluralize(replicas.refuses, 'partition')}`,
          ],
          [
            facts === null && node.lastHeardMs !== null ? 'Disk (last known)' : 'Disk',
            disk && <Disk node={node} />,
          ],
          [
            'Free space',
            disk &&
              `${formatSize(disk.usableBytes)}${facts === null || facts.logDirs.length > 1 ? '' : `; writes are rejected below ${formatSize(facts.disk.reserveBytes)}`}`,
          ],
          [
            'Oldest pending write',
            facts !== null &&
              facts.disk.waitMs > 100 &&
              `waiting for the disk for ${formatDuration(facts.disk.waitMs)}`,
          ],
          [
            'Quorum',
            facts &&
              `${node.isVoter ? facts.quorum.role : 'observer'} in epoch ${facts.quorum.epoch}`,
          ],
          [
            'Metadata',
            facts &&
              `applied up to offset ${formatNumber(facts.metadataOffset)}${isMetadataBehind ? ` of ${formatNumber(facts.quorum.highWatermark)}` : ''}`,
          ],
          [
            'Connections',
            facts && (
              <a href={href(['clients'])}>{pluralize(facts.connectionCount, 'connection')}</a>
            ),
          ],
        ]}
      />
    </Card>
  )
}

const Summary = ({ node }: { readonly node: NodeDetails }): VNode => (
  <>
    {!node.seesCluster && (
      <Notice>
        Viewing roles, traffic, disk usage and links requires DESCRIBE on the cluster.
      </Notice>
    )}
    {node.warnings.map(warning => (
      <Notice key={warning} tone="warn">
        {warning}
      </Notice>
    ))}
    {node.unreachable.map(({ nodeId, address, reason, forMs }) => (
      <Notice
        key={nodeId}
        tone="warn"
      >{`Node ${node.nodeId} cannot reach node ${nodeId}${address && ` at ${address}`}: ${reason}. The link has been down for ${formatCoarseDuration(forMs)}.`}</Notice>
    ))}
    {node.facts !== null && node.facts.logDirs.length > 0 && <LogDirs rows={node.facts.logDirs} />}
    <div class="halves">
      <NodeFactsCard node={node} />
      {node.meters.length > 0 && <Meters rows={node.meters} />}
    </div>
    {node.seesCluster && node.isBroker && <Charts {...node} />}
  </>
)

const tabs: readonly (readonly [id: string, label: string, draw: (node: NodeDetails) => VNode])[] =
  [
    ['summary', 'Summary', node => <Summary node={node} />],
    ['topics', 'Topics', ({ nodeId }) => <TopicList node={nodeId} />],
    ['settings', 'Settings', ({ nodeId }) => <Settings of="node" name={String(nodeId)} />],
    ['why', 'Why', ({ nodeId }) => <WhyTab node={nodeId} />],
  ]

export function Node({
  id,
  tab = 'summary',
}: {
  readonly id: string
  readonly tab?: string
}): VNode {
  const query = useApi('node', { node: Number(id) })
  const { data } = query
  const render =
    tabs.find(([each]) => each === tab)?.[2] ?? (() => <Empty title={`Unknown tab "${tab}"`} />)
  const note = data && (
    <span class="row">
      <Roles node={data} />
      <NodeState node={data} />
    </span>
  )
  return (
    <>
      <Title name={`Node ${id}`} parent={{ label: 'Nodes', href: href(['nodes']) }} note={note} />
      <Tabs
        label="Node"
        current={tab}
        tabs={tabs.map(([each, label]) => ({ id: each, label, href: href(['nodes', id, each]) }))}
      />
      {/* The topic list has its own notice. */}
      {tab !== 'topics' && <BusyNotice nodes={data?.busy ?? []} />}
      <Loaded key={id} query={query}>
        {render}
      </Loaded>
    </>
  )
}
