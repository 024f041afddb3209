import type { VNode } from 'preact'
import type { ResponseOf } from '../api.ts'
import { bytes, count, unknown } from '../format.ts'
import { Card, type Column, State, Table, Tag } from '../kit/index.ts'
import { DiskUsage } from './nodes.tsx'

type LogDir = NonNullable<ResponseOf<'node'>['facts']>['logDirs'][number]

const stateLabels: Readonly<Record<string, string>> = {
  online: 'Online',
  full: 'Full',
  exhausted: 'Full, reserve exhausted',
  hung: 'Hung',
  offline: 'Offline',
}

const size = (sizeBytes: number): string => (sizeBytes < 0 ? unknown : bytes(sizeBytes))

function movesText({
  incomingMoveCount,
  incomingBytesRemaining,
  outgoingMoveCount,
}: LogDir): string {
  const parts = [
    incomingMoveCount > 0 &&
      `${count(incomingMoveCount)} incoming (${bytes(incomingBytesRemaining)} remaining)`,
    outgoingMoveCount > 0 && `${count(outgoingMoveCount)} outgoing`,
  ]
  return parts.filter(Boolean).join(', ') || 'None'
}

const columns: readonly Column<LogDir>[] = [
  { title: 'Path', cell: dir => dir.path },
  {
    title: 'State',
    cell: ({ state, isCordoned }) => (
      <>
        <State tone={state === 'online' ? 'good' : 'bad'}>{stateLabels[state] ?? state}</State>{' '}
        {isCordoned && <Tag>cordoned</Tag>}
      </>
    ),
  },
  { title: 'Replicas', isNumber: true, cell: dir => count(dir.replicaCount) },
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
