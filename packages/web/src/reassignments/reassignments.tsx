/** The Reassignments screen: reassignments in progress, replica distribution and leader balance. */
import type { VNode } from 'preact'
import { useApi, type ResponseOf, type InputOf } from '../api.ts'
import {
  formatSize,
  formatByteRate,
  formatTime,
  formatNumber,
  pluralize,
  formatDuration,
  formatNodeList,
  unknownText,
} from '../format.ts'
import { byteRateOptions, useNumberField } from '../inputs.tsx'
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
  Title,
  UserText,
} from '../kit/index.ts'
import { href, setQuery, useQuery } from '../location.ts'
import { usePaged } from '../paged.tsx'
import { AssignManually, ElectPreferred, Replicas, ReassignTopics } from './plan.tsx'

type Status = ResponseOf<'moves'>
type ReassignmentRow = Status['rows'][number]

const Cancel = ({
  label,
  scope,
}: {
  readonly label: string
  readonly scope: InputOf<'actions/cancel-moves'>
}): VNode => (
  <DialogButton label={label} class="small">
    {close => (
      <ActionDialog
        title="Cancel reassignment"
        action="actions/cancel-moves"
        input={scope}
        submitLabel="Cancel reassignment"
        // "Cancel" would seem to do the same as the other button.
        closeLabel="Close"
        onClose={close}
      />
    )}
  </DialogButton>
)

function ChangeThrottle({
  currentRate,
  onClose,
}: {
  readonly currentRate: number | undefined
  readonly onClose: () => void
}): VNode {
  const rate = useNumberField({
    ...byteRateOptions('MB/s per node', currentRate),
    placeholder: 'none',
  })
  const throttle = rate.value ?? null
  return (
    <ActionDialog
      title="Reassignment throttle"
      action="actions/throttle-moves"
      input={rate.isValid ? { throttle } : null}
      submitLabel={throttle === null && rate.isValid ? 'Remove throttle' : 'Set throttle'}
      onClose={onClose}
    >
      {rate.field}
    </ActionDialog>
  )
}

const partitionLink = ({
  topic,
  partition,
}: {
  readonly topic: string
  readonly partition: number
}): VNode => (
  <a href={href(['topics', topic, 'replicas'], { partition })}>
    <UserText>{`${topic}-${partition}`}</UserText>
  </a>
)

function ReassignmentState({ down, waitsFor, lacksLeader }: ReassignmentRow): VNode {
  if (lacksLeader) return <StatusLabel tone="bad">Waiting for a leader to copy from</StatusLabel>
  if (down.length > 0)
    return (
      <StatusLabel tone="warn">{`Waiting for ${formatNodeList(down)}, which ${down.length === 1 ? 'is' : 'are'} down`}</StatusLabel>
    )
  return (
    <StatusLabel>
      {waitsFor.length === 0 ? 'Completing' : `Replicating to ${formatNodeList(waitsFor)}`}
    </StatusLabel>
  )
}

const reassignmentColumns: Column<ReassignmentRow>[] = [
  { title: 'Partition', cell: partitionLink },
  { title: 'From', cell: row => <Replicas ids={row.from} /> },
  { title: 'To', cell: row => <Replicas ids={row.to} absent={row.waitsFor} /> },
  { title: 'State', cell: row => <ReassignmentState {...row} /> },
  {
    title: 'Progress',
    cell: row => (
      <progress aria-label="Copied" max={row.totalBytes || 1} value={row.copiedBytes ?? 0} />
    ),
  },
  {
    title: 'Copied',
    isNumber: true,
    cell: row =>
      row.totalBytes === null
        ? unknownText
        : `${formatSize(row.copiedBytes)} of ${formatSize(row.totalBytes)}`,
  },
  {
    title: 'Cancel',
    hidesTitle: true,
    isNumber: true,
    cell: ({ topic, partition }) => <Cancel label="Cancel…" scope={{ topic, partition }} />,
  },
]

function InProgress({ status, pager }: { readonly status: Status; readonly pager: VNode }): VNode {
  const { total, copiedBytes, totalBytes, areSizesKnown } = status
  const throttle = status.nodes.find(node => node.throttle !== null)?.throttle ?? undefined
  const buttons = (
    <>
      {(total > 0 || throttle !== undefined) && (
        <DialogButton label={total > 0 ? 'Throttle…' : 'Remove throttle…'} class="small">
          {close => (
            <ChangeThrottle currentRate={total > 0 ? throttle : undefined} onClose={close} />
          )}
        </DialogButton>
      )}
      {total > 1 && <Cancel label="Cancel all…" scope={{}} />}
    </>
  )
  return (
    <Card
      title="In progress"
      note={
        total > 0 &&
        `${pluralize(total, 'partition')}, ${formatSize(copiedBytes)} of ${areSizesKnown ? formatSize(totalBytes) : 'an unknown total'} copied`
      }
      end={buttons}
    >
      {total === 0 && throttle !== undefined && (
        <Notice tone="warn">{`A throttle of ${formatByteRate(throttle)} is still set. It also slows throttled replicas that are catching up after a restart.`}</Notice>
      )}
      <Table
        label="Reassignments"
        rows={status.rows}
        rowKey={row => `${row.topic}-${row.partition}`}
        columns={reassignmentColumns}
        empty={
          <Empty title="No reassignments in progress">
            A reassignment moves replicas to other nodes without interrupting clients. The plan
            shows how much data will be copied before you start.
          </Empty>
        }
      />
      {pager}
    </Card>
  )
}

const Nodes = ({ nodes }: Status): VNode => (
  <Card title="Replica distribution" note="for the topics visible to you">
    <Table
      label="Replicas and leaders per node"
      rows={nodes}
      rowKey={row => row.id}
      columns={[
        { title: 'Node', cell: row => <a href={href(['nodes', row.id])}>Node {row.id}</a> },
        {
          title: 'State',
          cell: row => <StatusLabel tone={row.state.tone}>{row.state.text}</StatusLabel>,
        },
        nodes.some(row => row.rack !== null) && { title: 'Rack', cell: row => row.rack },
        { title: 'Replicas', isNumber: true, cell: row => formatNumber(row.replicas) },
        { title: 'Leaders', isNumber: true, cell: row => formatNumber(row.leaders) },
        {
          title: 'Preferred leaders',
          hint: 'Partitions for which this node is the preferred leader',
          isNumber: true,
          cell: row => formatNumber(row.preferred),
        },
        { title: 'Throttle', isNumber: true, cell: row => formatByteRate(row.throttle) },
      ]}
    />
  </Card>
)

function scheduleText(schedule: Status['schedule']): string {
  if (schedule === null)
    return 'Viewing the automatic election schedule requires DESCRIBE_CONFIGS on the cluster.'
  return schedule.isOn
    ? `The controller elects preferred leaders every ${formatDuration(schedule.intervalMs)} (leader.imbalance.check.interval.seconds).`
    : 'Automatic preferred leader election is disabled (auto.leader.rebalance.enable=false).'
}

function LastElection(): VNode | null {
  const election = useApi('moves/last-election', {}, { pollIntervalMs: 30_000 }).data?.election
  if (!election) return null
  return (
    <a href={href(['why'], { event: election.event })}>
      <UserText>{`Last election at ${formatTime(election.atMs)}: ${election.sentence} →`}</UserText>
    </a>
  )
}

const Leaders = ({ leaders, schedule }: Status): VNode => (
  <Card
    title="Preferred leaders"
    note={`${formatNumber(leaders.partitionCount - leaders.unpreferredCount)} of ${formatNumber(leaders.partitionCount)} partitions`}
    end={<LastElection />}
    foot={scheduleText(schedule)}
  >
    <div class="excerpt">
      <Table
        label="Partitions not led by their preferred leader"
        rows={leaders.rows}
        rowKey={row => `${row.topic}-${row.partition}`}
        columns={[
          { title: 'Partition', cell: partitionLink },
          { title: 'Leader', cell: row => (row.leader < 0 ? 'none' : `node ${row.leader}`) },
          {
            title: 'Preferred leader',
            cell: row => (
              <StatusLabel
                tone={row.isElectable ? 'good' : 'warn'}
              >{`node ${row.replicas[0]}, ${row.isDown ? 'down' : row.isElectable ? 'in sync' : 'out of sync'}`}</StatusLabel>
            ),
          },
        ]}
        empty={<Empty title="Every partition is led by its preferred leader" />}
      />
    </div>
  </Card>
)

/** `#/moves?topic=NAME` opens with a plan for that topic. */
export function Reassignments(): VNode {
  const { page, pager } = usePaged()
  const [topic] = useQuery('topic', '')
  const query = useApi('moves', page, { keepsPreviousData: true })
  const disabledReason = query.data?.whyNot
  return (
    <>
      <Title name="Reassignments">
        <DialogButton label="Elect preferred leaders…" disabledReason={disabledReason}>
          {close => <ElectPreferred onClose={close} />}
        </DialogButton>
        <DialogButton label="Assign manually…" disabledReason={disabledReason}>
          {close => <AssignManually onClose={close} />}
        </DialogButton>
        <DialogButton label="Reassign partitions…" disabledReason={disabledReason} class="main">
          {close => <ReassignTopics onClose={close} />}
        </DialogButton>
      </Title>
      {topic !== '' && <ReassignTopics topic={topic} onClose={() => setQuery({ topic: null })} />}
      <Loaded query={query}>
        {status => (
          <>
            <UnresponsiveNotice nodes={status.silent} />
            <InProgress status={status} pager={pager(status.total)} />
            <div class="halves">
              <Nodes {...status} />
              <Leaders {...status} />
            </div>
          </>
        )}
      </Loaded>
    </>
  )
}
