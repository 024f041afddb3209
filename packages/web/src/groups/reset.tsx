import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { useApi, type PreviewOf } from '../api.ts'
import { count, zone } from '../format.ts'
import { ListField, numberIn, TextField } from '../inputs.tsx'
import { ActionDialog, Table } from '../kit/index.ts'

const targets = [
  ['earliest', 'Earliest'],
  ['latest', 'Latest'],
  ['time', 'Timestamp'],
  ['offset', 'Offset'],
  ['by', 'Shift by'],
] as const
type Target = (typeof targets)[number][0]

const rowsShownMax = 200

interface Goal {
  readonly target: Target
  readonly value: string
}

function positionOf({ target, value }: Goal) {
  if (target === 'earliest' || target === 'latest') return { to: target }
  if (value.trim() === '') return null
  if (target === 'by') return { by: numberIn(value) }
  return { to: target === 'time' ? (new Date(value).toJSON() ?? value) : String(numberIn(value)) }
}

function PositionFields({
  chosen: { target, value },
  onChange,
}: {
  readonly chosen: Goal
  readonly onChange: (goal: Goal) => void
}): VNode {
  const labels = { time: `Time (${zone()})`, offset: 'Offset', by: 'Shift by (negative rewinds)' }
  return (
    <div class="fields">
      <ListField
        label="Reset to"
        value={target}
        options={targets}
        onChange={next => onChange({ target: next, value: '' })}
      />
      {target !== 'earliest' && target !== 'latest' && (
        <TextField
          label={labels[target]}
          type={target === 'time' ? 'datetime-local' : 'text'}
          value={value}
          onChange={next => onChange({ target, value: next })}
        />
      )}
    </div>
  )
}

const NewOffsets = ({ offsets }: PreviewOf<'actions/reset-group'>): VNode => (
  <div class="excerpt">
    <Table
      label="New offsets"
      rows={offsets.slice(0, rowsShownMax)}
      rowKey={row => `${row.topic}-${row.partition}`}
      columns={[
        { title: 'Partition', cell: row => `${row.topic}-${row.partition}` },
        { title: 'Current offset', isNumber: true, cell: row => count(row.current) },
        { title: 'New offset', isNumber: true, cell: row => count(row.offset) },
      ]}
    />
  </div>
)

interface ResetProps {
  /** If omitted, the dialog lets the user choose among the topic's groups. */
  readonly group?: string
  readonly topics: readonly string[]
  /** The record to rewind to. */
  readonly record?: { readonly partition: number; readonly offset: number }
  readonly onClose: () => void
}

export function ResetGroup({ group: given, topics, record, onClose }: ResetProps): VNode {
  const [topic, setTopic] = useState(topics.length === 1 ? topics[0] : undefined)
  const readers = useApi(
    'groups',
    given === undefined ? { topic, order: 'name', limit: 500 } : null,
    { everyMs: null },
  )
  const groups = readers.data?.rows.map(row => row.id) ?? []
  const [chosen, setGroup] = useState(given)
  const group = chosen ?? groups[0]
  const [partition, setPartition] = useState(String(record?.partition ?? ''))
  const [goal, setGoal] = useState<Goal>({
    target: record === undefined ? 'earliest' : 'offset',
    value: String(record?.offset ?? ''),
  })
  const position = positionOf(goal)
  const place = topic === undefined ? {} : { topic, partition: numberIn(partition) }
  return (
    <ActionDialog
      title={given === undefined ? 'Reset offsets' : `Reset the offsets of ${given}`}
      action="actions/reset-group"
      input={group === undefined || position === null ? null : { group, ...place, ...position }}
      submitLabel="Reset offsets"
      details={NewOffsets}
      onClose={onClose}
    >
      {given === undefined && (
        <ListField
          label="Group"
          value={group}
          options={groups.map(id => [id, id])}
          onChange={setGroup}
        />
      )}
      {readers.data?.total === 0 && <p>No group has offsets in this topic.</p>}
      <div class="fields">
        <ListField
          label="Topic"
          value={topic}
          options={[
            ...(topics.length === 1 ? [] : [[undefined, "All of the group's topics"] as const]),
            ...topics.map(each => [each, each] as const),
          ]}
          onChange={setTopic}
        />
        {topic !== undefined && (
          <TextField
            label="Partition"
            placeholder="all"
            value={partition}
            onChange={setPartition}
          />
        )}
      </div>
      <PositionFields chosen={goal} onChange={setGoal} />
    </ActionDialog>
  )
}
