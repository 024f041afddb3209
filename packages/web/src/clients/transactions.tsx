/**
 * The Transactions tab of the Clients screen, and the Producers tab of a topic. In the API's
 * responses, `holds` are the open transactions that block a partition's last stable offset, and
 * `silent` lists the unresponsive nodes.
 */
import { transactionStateLabel } from '@trimaran/common/table-filter'
import type { VNode } from 'preact'
import { useApi, type ResponseOf } from '../api.ts'
import {
  formatNumber,
  pluralize,
  formatDuration,
  joinWithAnd,
  formatCoarseDuration,
  unknownText,
} from '../format.ts'
import {
  ActionDialog,
  Card,
  type Column,
  Empty,
  Loaded,
  Notice,
  DialogButton,
  UnresponsiveNotice,
  StatusLabel,
  Table,
  Time,
  UserText,
} from '../kit/index.ts'
import { href } from '../location.ts'
import { usePaged } from '../paged.tsx'

type TransactionsResponse = ResponseOf<'transactions'>
type Producer = ResponseOf<'producers'>['rows'][number]

interface OpenTransaction {
  readonly topic: string
  readonly partition: number
  readonly startOffset: number | null
  readonly transactionalId: string | null
  /** True for a hanging transaction (KIP-664), which no coordinator will complete. */
  readonly hangs: boolean
}

const AbortById = ({ id }: { readonly id: string }): VNode => (
  <DialogButton label="Abort…" class="small">
    {close => (
      <ActionDialog
        title={`Abort the transaction of ${id}`}
        action="actions/abort-transaction"
        input={{ id }}
        submitLabel="Abort"
        onClose={close}
      />
    )}
  </DialogButton>
)

function Abort({
  topic,
  partition,
  startOffset,
  transactionalId,
  hangs,
}: OpenTransaction): VNode | null {
  if (startOffset === null) return null
  if (!hangs) return transactionalId === null ? null : <AbortById id={transactionalId} />
  return (
    <DialogButton label="Abort…" class="small">
      {close => (
        <ActionDialog
          title="Abort a hanging transaction"
          action="actions/abort-hanging"
          input={{ topic, partition, startOffset }}
          submitLabel="Abort"
          onClose={close}
        />
      )}
    </DialogButton>
  )
}

const abortColumn: Column<OpenTransaction> = {
  title: 'Abort',
  hidesTitle: true,
  isNumber: true,
  cell: row => <Abort {...row} />,
}
const hanging = <StatusLabel tone="bad">Hanging: no coordinator will complete it</StatusLabel>

const OfflineNotice = ({ partitions }: { readonly partitions: string }): VNode | null =>
  partitions === '' ? null : (
    <Notice tone="warn">{`There is no leader for ${partitions}, so the producers and transactions there are unknown.`}</Notice>
  )

function openText(
  { producerId, transactionalId }: TransactionsResponse['holds'][number],
  isComplete: boolean,
): string {
  if (producerId === null) return 'Open; producer details require READ'
  if (transactionalId !== null) return 'Open'
  return isComplete
    ? 'Open; no matching transactional ID is visible to you'
    : 'Open; its transactional ID is unknown'
}

function blockingText({ blockingCount, blockedPartitionCount }: TransactionsResponse): string {
  const subject = blockingCount === null ? 'Transactions' : pluralize(blockingCount, 'transaction')
  return `${subject} blocking read_committed consumers in ${pluralize(blockedPartitionCount, 'partition')}`
}

const BlockingTransactions = (response: TransactionsResponse): VNode => (
  <Card title="Open transactions" note={blockingText(response)}>
    <div class="excerpt">
      <Table
        label="Open transactions by partition"
        rows={response.holds}
        rowKey={row => `${row.topic}-${row.partition} ${row.startOffset}`}
        columns={[
          {
            title: 'Partition',
            cell: row => (
              <a href={href(['topics', row.topic, 'producers'])}>
                <UserText>{`${row.topic}-${row.partition}`}</UserText>
              </a>
            ),
          },
          {
            title: 'State',
            cell: row =>
              row.hangs ? (
                hanging
              ) : (
                <StatusLabel tone="plain">{openText(row, response.isComplete)}</StatusLabel>
              ),
          },
          { title: 'Transactional ID', cell: row => row.transactionalId ?? unknownText },
          {
            title: 'Producer ID',
            isNumber: true,
            cell: row => String(row.producerId ?? unknownText),
          },
          { title: 'Start offset', isNumber: true, cell: row => formatNumber(row.startOffset) },
          {
            title: 'Blocked offsets',
            isNumber: true,
            cell: row => pluralize(row.heldOffsets, 'offset'),
          },
          {
            title: 'Last write',
            cell: row =>
              (row.lastWriteMs ?? -1) < 0 ? unknownText : <Time ms={row.lastWriteMs ?? 0} />,
          },
          abortColumn,
        ]}
      />
    </div>
  </Card>
)

function idColumns(atMs: number): Column<TransactionsResponse['rows'][number]>[] {
  return [
    { title: 'Transactional ID', cell: row => row.transactionalId },
    {
      title: 'State',
      cell({ state, startedMs, timeoutMs }) {
        if (state !== 'Ongoing')
          return <StatusLabel tone="plain">{transactionStateLabel(state)}</StatusLabel>
        const openMs = atMs - (startedMs ?? atMs)
        return (
          <StatusLabel
            tone={openMs > (timeoutMs ?? 0) / 2 ? 'warn' : 'good'}
          >{`${transactionStateLabel(state)} for ${formatCoarseDuration(openMs)}`}</StatusLabel>
        )
      },
    },
    {
      title: 'Partitions',
      cell: ({ partitions, partitionCount }) =>
        joinWithAnd([
          ...partitions,
          ...(partitionCount > partitions.length
            ? [`${partitionCount - partitions.length} more`]
            : []),
        ]),
    },
    { title: 'Timeout', isNumber: true, cell: row => formatDuration(row.timeoutMs) },
    { title: 'Producer ID', isNumber: true, cell: row => String(row.producerId) },
    { title: 'Coordinator', cell: row => `node ${row.coordinator}` },
    {
      title: 'Abort',
      hidesTitle: true,
      isNumber: true,
      cell: row => row.state === 'Ongoing' && <AbortById id={row.transactionalId} />,
    },
  ]
}

export function Transactions(): VNode {
  const { search, page, filter, pager } = usePaged()
  const query = useApi('transactions', { search, ...page }, { keepsPreviousData: true })
  return (
    <Loaded query={query}>
      {data => (
        <>
          <UnresponsiveNotice nodes={data.silent} />
          <OfflineNotice partitions={data.offline} />
          {!data.isComplete && (
            <Notice tone="warn">
              A transaction coordinator is not responding. Its transactional IDs are missing, and
              hanging transactions cannot be distinguished from active ones.
            </Notice>
          )}
          {data.holdCount > 0 && <BlockingTransactions {...data} />}
          <Card
            title={`${data.isComplete ? '' : 'At least '}${pluralize(data.total, 'transactional ID')}`}
            note="oldest open transaction first"
            end={filter('Filter IDs')}
          >
            <Table
              label="Transactional IDs"
              rows={data.rows}
              rowKey={row => row.transactionalId}
              columns={idColumns(data.atMs)}
              empty={
                !data.isComplete ? (
                  <Empty title="None found on the nodes that respond" />
                ) : search === '' ? (
                  <Empty title="No transactional IDs">
                    A producer appears here once it initializes a transactional.id that you are
                    authorized to describe.
                  </Empty>
                ) : (
                  <Empty title={`No transactional ID matches "${search}"`} />
                )
              }
            />
            {pager(data.total)}
          </Card>
        </>
      )}
    </Loaded>
  )
}

const producerColumns: Column<Producer>[] = [
  { title: 'Partition', cell: row => String(row.partition), sortBy: row => row.partition },
  {
    title: 'Producer ID',
    isNumber: true,
    cell: row => String(row.producerId),
    sortBy: row => row.producerId,
  },
  { title: 'Epoch', isNumber: true, cell: row => formatNumber(row.producerEpoch) },
  { title: 'Last sequence', isNumber: true, cell: row => formatNumber(row.lastSequence) },
  {
    title: 'Last write',
    cell: row => (row.lastTimestampMs < 0 ? unknownText : <Time ms={row.lastTimestampMs} />),
  },
  { title: 'Transactional ID', cell: row => row.transactionalId ?? unknownText },
  {
    title: 'Transaction',
    cell: row =>
      row.hangs
        ? hanging
        : row.startOffset !== null && (
            <StatusLabel>{`Open from offset ${formatNumber(row.startOffset)}`}</StatusLabel>
          ),
  },
  abortColumn,
]

/** The Producers tab of a topic page. */
export function TopicProducers({ topic }: { readonly topic: string }): VNode {
  const { page, pager } = usePaged()
  const query = useApi('producers', { topic, ...page })
  return (
    <Card title="Producers" note="tracked by the partition leaders, most recent write first">
      <Loaded query={query}>
        {({ rows, total, silent, offline }) => (
          <>
            <UnresponsiveNotice nodes={silent} />
            <OfflineNotice partitions={offline} />
            <Table
              label="Producers"
              rows={rows}
              rowKey={row => `${row.partition} ${row.producerId}`}
              columns={producerColumns}
              empty={
                silent.length > 0 || offline !== '' ? (
                  <Empty title="None found on the nodes that respond" />
                ) : (
                  <Empty title="No active producers">
                    Leaders track only idempotent and transactional producers, by default for one
                    day after their last write.
                  </Empty>
                )
              }
            />
            {pager(total)}
          </>
        )}
      </Loaded>
    </Card>
  )
}
