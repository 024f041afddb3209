/**
 * The Replicas tab of a topic page. In the API's responses, `copies` holds the state of each
 * replica, `lacks` the lag of the out-of-sync replicas, and `isSilent` marks an unresponsive node.
 */
import type { PartitionRow, PartitionSnapshot } from '@trimaran/console/topics/partitions'
import type { VNode } from 'preact'
import { useRef, useState } from 'preact/hooks'
import { useApi, useStream, type ResponseOf } from '../api.ts'
import {
  formatSize,
  formatNumber,
  pluralize,
  formatCoarseDuration,
  unknownText,
} from '../format.ts'
import {
  Card,
  SegmentedControl,
  Empty,
  Legend,
  Loaded,
  Pager,
  StatusLabel,
  Table,
  type Column,
} from '../kit/index.ts'
import { href, setQuery, useQuery } from '../location.ts'
import { QuorumCard } from '../nodes/quorum.tsx'
import { ReplicaDiagram, type GroupOffset } from './replica-diagram.tsx'
import { partitionSummaryText } from './log-labels.ts'

const limit = 50
type Changes = ResponseOf<'topic/changes'>

const ReplicaChips = ({
  row: { replicas, isr, leaderId },
}: {
  readonly row: PartitionRow
}): VNode => (
  <>
    {replicas.map(id => {
      const [className, role] =
        id === leaderId
          ? ['leader', 'leader']
          : leaderId !== null && isr.includes(id)
            ? ['', 'in sync']
            : ['out', 'out of sync']
      return (
        <span key={id} class={`replica ${className}`} title={`Node ${id}: ${role}`}>
          {id}
          <span class="unseen"> {role}, </span>
        </span>
      )
    })}
  </>
)

function LastChange({
  changes,
  partition,
}: {
  readonly changes: Changes | undefined
  readonly partition: number
}): VNode | null {
  const change = changes?.partitions.find(each => each.partition === partition)
  if (changes === undefined || change === undefined) return null
  return (
    <>
      <a href={href(['why'], { event: change.eventId })}>{change.what}</a>
      <span class="soft">
        {change.because !== null && ` ${change.because}`},{' '}
        {formatCoarseDuration(changes.nowMs - change.timeMs)} ago
      </span>
    </>
  )
}

function buildColumns(
  rows: readonly PartitionRow[],
  changes: Changes | undefined,
): (Column<PartitionRow> | false)[] {
  const laggingNodes = [
    ...new Set(rows.flatMap(row => row.lacks.map(({ nodeId }) => nodeId))),
  ].sort((a, b) => a - b)
  const formatLagCell =
    (nodeId: number) =>
    (row: PartitionRow): string => {
      const lag = row.lacks.find(each => each.nodeId === nodeId)
      return lag === undefined
        ? ''
        : lag.records === null
          ? unknownText
          : pluralize(lag.records, 'record')
    }
  return [
    { title: 'Partition', cell: row => formatNumber(row.partition) },
    { title: 'Replicas', cell: row => <ReplicaChips row={row} /> },
    {
      title: 'State',
      cell: ({ state }) => <StatusLabel tone={state.tone}>{state.text}</StatusLabel>,
    },
    {
      title: 'Leader epoch',
      isNumber: true,
      cell: row => (row.leaderEpoch < 0 ? unknownText : formatNumber(row.leaderEpoch)),
    },
    { title: 'Start offset', isNumber: true, cell: row => formatNumber(row.logStartOffset) },
    { title: 'High watermark', isNumber: true, cell: row => formatNumber(row.highWatermark) },
    rows.some(row => row.uncommitted !== null) && {
      title: 'Uncommitted',
      isNumber: true,
      cell: row => formatNumber(row.uncommitted),
    },
    rows.some(row => row.sizeBytes !== null) && {
      title: 'Size',
      isNumber: true,
      cell: row => formatSize(row.sizeBytes),
    },
    ...laggingNodes
      .filter(nodeId =>
        rows.some(row => row.lacks.some(each => each.nodeId === nodeId && each.records !== null)),
      )
      .slice(0, 3)
      .map(nodeId => ({
        title: `Node ${nodeId} lag`,
        isNumber: true,
        cell: formatLagCell(nodeId),
      })),
    (changes?.partitions.length ?? 0) > 0 && {
      title: 'Last change',
      cell: row => <LastChange changes={changes} partition={row.partition} />,
    },
  ]
}

function Logs({
  snapshot,
  readers,
}: {
  readonly snapshot: PartitionSnapshot
  readonly readers: readonly GroupOffset[]
}): VNode {
  const [fact, rest] = partitionSummaryText(snapshot)
  const isDrawn = snapshot.copies.some(({ replica }) => replica !== null)
  return (
    <>
      <div class="body">
        <p class="summary steady">
          <b>{fact}</b> {rest}
        </p>
        {isDrawn && <ReplicaDiagram snapshot={snapshot} readers={readers} />}
      </div>
      {isDrawn ? (
        <div class="foot">
          <Legend
            lead="A cell is one record (or ×N), labeled with its leader epoch:"
            keys={[
              ['older', 'committed earlier'],
              ['leads', 'committed in this epoch'],
              ['pending', 'awaiting replication'],
              ['divergent', 'will be truncated'],
            ]}
          />
        </div>
      ) : (
        <Empty title="No replica state is available">
          {snapshot.copies.every(({ isSilent }) => isSilent)
            ? 'None of the nodes that host a replica is responding.'
            : 'These brokers do not support the request that reports log end offsets.'}
        </Empty>
      )}
    </>
  )
}

function Live({
  topic,
  partition,
  changes,
}: {
  readonly topic: string
  readonly partition: number
  readonly changes: Changes | undefined
}): VNode {
  const [isLive, setLive] = useState(true)
  const input = isLive ? { topic, partition } : null
  const snapshots = useStream('topic/replicas', input, { restarts: true })
  const { data: groupOffsets } = useApi('topic/readers', input, { pollIntervalMs: 1000 })
  const readers = useRef<readonly GroupOffset[]>([])
  if (isLive) readers.current = groupOffsets?.rows ?? readers.current
  const quorum = snapshots.data?.quorum ?? null
  return (
    <div id="partition" class={quorum === null ? undefined : 'split'}>
      <Card
        title={`Partition ${partition}`}
        note="the log tail of each replica"
        end={
          <SegmentedControl
            label="Updates"
            value={isLive}
            options={[
              [true, 'Live'],
              [false, 'Paused'],
            ]}
            onChange={setLive}
          />
        }
      >
        <Loaded query={snapshots}>
          {snapshot => <Logs snapshot={snapshot} readers={readers.current} />}
        </Loaded>
      </Card>
      {quorum !== null && (
        <QuorumCard
          quorum={quorum}
          election={
            changes?.election && {
              ...changes.election,
              agoMs: changes.nowMs - changes.election.timeMs,
            }
          }
        />
      )}
    </div>
  )
}

export function Replicas({ topic }: { readonly topic: string }): VNode {
  const [chosen] = useQuery('partition', '0')
  const partition = /^\d{1,9}$/.test(chosen) ? Number(chosen) : 0
  const page = { topic, offset: partition - (partition % limit), limit }
  const query = useApi('topic/partitions', page, { pollIntervalMs: 1000, keepsPreviousData: true })
  const { data: changes } = useApi('topic/changes', page, { pollIntervalMs: 3000 })
  return (
    <>
      <Live key={partition} topic={topic} partition={partition} changes={changes} />
      <Card title="All partitions" note="replicas in preferred order">
        <Loaded query={query}>
          {({ rows, total, offset }) => (
            <>
              <Table
                label="Partitions"
                rows={rows}
                rowKey={row => row.partition}
                columns={buildColumns(rows, changes)}
                selectedKey={partition}
                onSelect={row => setQuery({ partition: row.partition })}
                detailsSelector="#partition"
              />
              <Pager
                offset={offset}
                limit={limit}
                total={total}
                onChange={first => setQuery({ partition: first })}
              />
            </>
          )}
        </Loaded>
      </Card>
    </>
  )
}
