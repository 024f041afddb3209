/** The dialogs that start a partition reassignment or a preferred leader election. */
import { parseQuantity } from '@trimaran/common/quantity'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { useApi, useDebounced, type PreviewOf } from '../api.ts'
import { formatSize, formatNumber } from '../format.ts'
import {
  byteRateOptions,
  SelectField,
  useNumberField,
  TextField,
  CheckboxGroup,
} from '../inputs.tsx'
import { ActionDialog, Notice, SearchBox, Pager, Table, escapeInvisible } from '../kit/index.ts'
import { navigateTo, href } from '../location.ts'

const limit = 100

interface NodesProps {
  readonly ids: readonly number[]
  /** The nodes whose replicas are drawn as missing: not yet copied, or already removed. */
  readonly absent?: readonly number[]
}

export const Replicas = ({ ids, absent = [] }: NodesProps): VNode => (
  <>
    {ids.map((id, at) => (
      <span key={id} class={`replica ${absent.includes(id) ? 'out' : at === 0 ? 'leader' : ''}`}>
        {id}
      </span>
    ))}
  </>
)

const Changes = ({ changes, changeCount }: PreviewOf<'actions/move-partitions'>): VNode => (
  <>
    <div class="excerpt">
      <Table
        label="Reassignment plan"
        rows={changes}
        rowKey={row => `${row.topic}-${row.partition}`}
        columns={[
          { title: 'Partition', cell: row => `${row.topic}-${row.partition}` },
          { title: 'Current replicas', cell: row => <Replicas ids={row.from} /> },
          { title: 'Proposed replicas', cell: row => <Replicas ids={row.to} /> },
          { title: 'Adding', cell: row => row.adding.join(', ') },
          {
            title: 'Data to copy',
            isNumber: true,
            cell: row => formatSize(row.bytes === null ? null : row.bytes * row.adding.length),
          },
        ]}
      />
    </div>
    {changeCount > changes.length && (
      <small>And {formatNumber(changeCount - changes.length)} more partitions.</small>
    )}
  </>
)

const throttleOptions = { ...byteRateOptions('Throttle (MB/s per node)'), placeholder: 'none' }
const factorOptions = {
  label: 'Replication factor',
  unit: 'count',
  min: 1,
  max: 1000,
  placeholder: 'unchanged',
} as const

interface PlanProps {
  /** The initially selected topic. */
  readonly topic?: string | undefined
  readonly onClose: () => void
}

const showReassignments = (): void => navigateTo(href(['moves']))

const useChoices = (searchText: string) =>
  useApi(
    'moves/choices',
    { search: useDebounced(searchText), limit: 500 },
    { pollIntervalMs: null, keepsPreviousData: true },
  ).data

/** Generates a plan that spreads topics evenly over nodes. */
export function ReassignTopics({ topic, onClose }: PlanProps): VNode {
  const [searchText, setSearchText] = useState('')
  const data = useChoices(searchText)
  const [topics, setTopics] = useState(topic === undefined ? [] : [topic])
  const [chosenNodes, setNodes] = useState<number[]>()
  const factor = useNumberField(factorOptions)
  const throttle = useNumberField(throttleOptions)
  const available = data?.topics.rows ?? []
  const nodes = (chosenNodes ?? data?.nodes ?? []).toSorted((a, b) => a - b)
  const input = {
    topics: topics.toSorted(),
    nodes,
    replicationFactor: factor.value,
    throttle: throttle.value,
  }
  return (
    <ActionDialog
      title="Reassign partitions"
      action="actions/spread-topics"
      input={
        topics.length > 0 && nodes.length > 0 && factor.isValid && throttle.isValid ? input : null
      }
      submitLabel="Start reassignment"
      details={Changes}
      onDone={showReassignments}
      onClose={onClose}
      isLarge
    >
      <CheckboxGroup
        label={`Topics: ${formatNumber(topics.length)} selected`}
        available={available}
        selected={topics}
        onChange={setTopics}
      >
        <div class="row">
          <SearchBox label="Filter topics" value={searchText} onChange={setSearchText} />
          <button
            type="button"
            class="small"
            onClick={() => setTopics([...new Set([...topics, ...available])])}
          >
            All {formatNumber(available.length)} shown
          </button>
          <button type="button" class="small" onClick={() => setTopics([])}>
            None
          </button>
        </div>
      </CheckboxGroup>
      <CheckboxGroup
        label="Target nodes"
        available={data?.nodes ?? []}
        selected={nodes}
        onChange={setNodes}
      />
      <div class="fields">
        {factor.field}
        {throttle.field}
      </div>
    </ActionDialog>
  )
}

/** The replica list entered for each partition. */
type Edits = Readonly<Record<number, string>>

interface InputsProps {
  readonly topic: string
  readonly edits: Edits
  readonly onChange: (edits: Edits) => void
}

function ReplicaInputs({ topic, edits, onChange }: InputsProps): VNode {
  const [offset, setOffset] = useState(0)
  const { data } = useApi(
    'moves/choices',
    { topic, offset, limit },
    {
      pollIntervalMs: null,
    },
  )
  return (
    <div class="excerpt">
      <Table
        label="Partitions"
        rows={data?.partitions.rows ?? []}
        rowKey={row => row.partition}
        columns={[
          { title: 'Partition', cell: row => String(row.partition) },
          { title: 'Current replicas', cell: row => <Replicas ids={row.replicas} /> },
          {
            title: 'New replicas (preferred leader first)',
            cell: ({ partition, replicas }) => (
              <input
                aria-label={`New replicas of ${escapeInvisible(topic)}-${partition}`}
                placeholder={replicas.join(',')}
                value={edits[partition] ?? ''}
                onInput={event => onChange({ ...edits, [partition]: event.currentTarget.value })}
              />
            ),
          },
        ]}
      />
      <Pager
        offset={offset}
        limit={limit}
        total={data?.partitions.total ?? 0}
        onChange={setOffset}
      />
    </div>
  )
}

const parseNodeIds = (text: string) =>
  (text.match(/[^\s,]+/g) ?? []).map(each =>
    parseQuantity(each, { label: 'A node ID', unit: 'id', min: 0, max: 0x7fffffff }),
  )

export function AssignManually({ topic: initialTopic, onClose }: PlanProps): VNode {
  const [searchText, setSearchText] = useState('')
  const names = useChoices(searchText)?.topics
  const [chosen, setTopic] = useState(initialTopic)
  const topic = chosen ?? names?.rows.find(name => !name.startsWith('__')) ?? names?.rows[0]
  const [edits, setEdits] = useState<Edits>({})
  const throttle = useNumberField(throttleOptions)
  const moves = Object.entries(edits).flatMap(([partition, text]) => {
    const replicas = parseNodeIds(text).flatMap(({ value }) => value ?? [])
    return topic === undefined || replicas.length === 0
      ? []
      : { topic, partition: Number(partition), replicas }
  })
  const problem = Object.values(edits)
    .flatMap(parseNodeIds)
    .find(each => each.problem)?.problem
  const isComplete = moves.length > 0 && problem === undefined && throttle.isValid
  const choose = (next: string | undefined): void => {
    setTopic(next)
    setEdits({})
  }
  const filter = (text: string): void => {
    setTopic(topic)
    setSearchText(text)
  }
  const available = [...new Set([topic ?? [], names?.rows ?? []].flat())].toSorted()
  return (
    <ActionDialog
      title="Assign replicas manually"
      action="actions/move-partitions"
      input={isComplete ? { moves, throttle: throttle.value } : null}
      submitLabel="Start reassignment"
      onDone={showReassignments}
      onClose={onClose}
      isLarge
    >
      <div class="fields">
        {(searchText !== '' || (names?.total ?? 0) > 500) && (
          <TextField label="Filter topics" value={searchText} onChange={filter} />
        )}
        <SelectField
          label="Topic"
          value={topic}
          options={available.map(name => [name, name])}
          onChange={choose}
        />
        {throttle.field}
      </div>
      {topic !== undefined && (
        <ReplicaInputs key={topic} topic={topic} edits={edits} onChange={setEdits} />
      )}
      {problem !== undefined && <Notice tone="bad">{problem}</Notice>}
    </ActionDialog>
  )
}

export const ElectPreferred = ({ topic, onClose }: PlanProps): VNode => (
  <ActionDialog
    title="Elect preferred leaders"
    action="actions/elect-preferred"
    input={{ topic }}
    submitLabel="Elect"
    onClose={onClose}
  />
)
