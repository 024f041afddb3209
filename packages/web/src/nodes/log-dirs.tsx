import type { VNode } from 'preact'
import type { ResponseOf } from '../api.ts'
import { formatSize, formatNumber, unknownText } from '../format.ts'
import { Card, type Column, StatusLabel, Table, Tag } from '../kit/index.ts'
import { DiskUsage } from './nodes.tsx'

type LogDir = NonNullable<ResponseOf<'node'>['facts']>['logDirs'][number]

const stateLabels: Readonly<Record<string, string>> = {
  online: 'Online',
  full: 'Full',
  exhausted: 'Full, reserve exhausted',
  hung: 'Hung',
  offline: 'Offline',
}

const size = (sizeBytes: number): string => (sizeBytes < 0 ? unknownText : formatSize(sizeBytes))

function movesText({
  incomingMoveCount,
  incomingBytesRemaining,
  outgoingMoveCount,
}: LogDir): string {
  const parts = [
    incomingMoveCount > 0 &&
      `${formatNumber(incomingMoveCount)} incoming (${formatSize(incomingBytesRemaining)} remaining)`,
    outgoingMoveCount > 0 && `${formatNumber(outgoingMoveCount)} outgoing`,
  ]
  return parts.filter(Boolean).join(', ') || 'None'
}

const columns: readonly Column<LogDir>[] = [
  { title: 'Path', cell: dir => dir.path },
  {
    title: 'State',
    cell: ({ state, isCordoned }) => (
      <>
        <StatusLabel tone={state === 'online' ? 'good' : 'bad'}>
          {stateLabels[state] ?? state}
        </StatusLabel>{' '}
        {isCordoned && <Tag>cordoned</Tag>}
      </>
    ),
  },
  { title: 'Replicas', isNumber: true, cell: dir => formatNumber(dir.replicaCount) },
  { title: 'Size', isNumber: true, cell: dir => size(dir.sizeBytes) },
  { title: 'Free', isNumber: true, cell: dir => size(dir.usableBytes) },
  {
    title: 'Volume',
    cell: dir => (
      <DiskUsage disk={dir} isFull={dir.state === 'full' || dir.state === 'exhausted'} />
    ),
  },
  { title: 'Moves', cell: movesText },
]

export const LogDirs = ({ rows }: { readonly rows: readonly LogDir[] }): VNode => (
  <Card title="Log directories">
    <Table label="Log directories" columns={columns} rows={rows} rowKey={dir => dir.id} />
  </Card>
)
