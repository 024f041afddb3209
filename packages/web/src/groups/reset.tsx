/** The dialog that resets a consumer group's offsets. */
import { parseQuantity } from '@trimaran/common/quantity'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { useApi, type PreviewOf } from '../api.ts'
import { formatNumber, formatTimeZone } from '../format.ts'
import { problemHint, SelectField, TextField, useNumberField } from '../inputs.tsx'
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

interface ResetTarget {
  readonly target: Target
  readonly value: string
}

const parseOffset = ({ target, value }: ResetTarget) =>
  parseQuantity(
    value,
    target === 'by'
      ? { label: 'Shift by', unit: 'count' }
      : { label: 'Offset', unit: 'count', min: 0 },
  )

function toResetPosition({ target, value }: ResetTarget) {
  if (target === 'earliest' || target === 'latest') return { to: target }
  if (value.trim() === '') return null
  const offset = parseOffset({ target, value }).value
  if (target !== 'time' && offset === undefined) return null
  if (target === 'by') return { by: offset }
  return {
    to: target === 'time' ? (new Date(value).toJSON() ?? value) : String(offset),
  }
}

function PositionFields({
  chosen: { target, value },
  onChange,
}: {
  readonly chosen: ResetTarget
  readonly onChange: (resetTarget: ResetTarget) => void
}): VNode {
  const labels = {
    time: `Time (${formatTimeZone()})`,
    offset: 'Offset',
    by: 'Shift by (negative rewinds)',
  }
  return (
    <div class="fields">
      <SelectField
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
          hint={
            target !== 'time' && value !== '' && problemHint(parseOffset({ target, value }).problem)
          }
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
        { title: 'Current offset', isNumber: true, cell: row => formatNumber(row.current) },
        { title: 'New offset', isNumber: true, cell: row => formatNumber(row.offset) },
      ]}
    />
  </div>
)

const partitionOptions = {
  label: 'Partition',
  unit: 'id',
  min: 0,
  max: 0x7fffffff,
  placeholder: 'all',
} as const

interface ResetProps {
  /** If omitted, the dialog lets the user choose among the topic's groups. */
  readonly group?: string
  readonly topics: readonly string[]
  /** The record to rewind to. */
  readonly record?: { readonly partition: number; readonly offset: number }
  readonly onClose: () => void
}

export function ResetGroup({ group: fixedGroup, topics, record, onClose }: ResetProps): VNode {
  const [topic, setTopic] = useState(topics.length === 1 ? topics[0] : undefined)
  const groupsQuery = useApi(
    'groups',
    fixedGroup === undefined ? { topic, order: 'name', limit: 500 } : null,
    { pollIntervalMs: null },
  )
  const groups = groupsQuery.data?.rows.map(row => row.id) ?? []
  const [chosen, setGroup] = useState(fixedGroup)
  const group = chosen ?? groups[0]
  const initial = String(record?.partition ?? '')
  const partition = useNumberField({ ...partitionOptions, initial })
  const [resetTarget, setResetTarget] = useState<ResetTarget>({
    target: record === undefined ? 'earliest' : 'offset',
    value: String(record?.offset ?? ''),
  })
  const position = topic === undefined || partition.isValid ? toResetPosition(resetTarget) : null
  const scope = topic === undefined ? {} : { topic, partition: partition.value }
  return (
    <ActionDialog
      title={fixedGroup === undefined ? 'Reset offsets' : `Reset the offsets of ${fixedGroup}`}
      action="actions/reset-group"
      input={group === undefined || position === null ? null : { group, ...scope, ...position }}
      submitLabel="Reset offsets"
      details={NewOffsets}
      onClose={onClose}
    >
      {fixedGroup === undefined && (
        <SelectField
          label="Group"
          value={group}
          options={groups.map(id => [id, id])}
          onChange={setGroup}
        />
      )}
      {groupsQuery.data?.total === 0 && (
        <p>No group that you are authorized to describe has offsets in this topic.</p>
      )}
      <div class="fields">
        <SelectField
          label="Topic"
          value={topic}
          options={[
            ...(topics.length === 1 ? [] : [[undefined, "All of the group's topics"] as const]),
            ...topics.map(each => [each, each] as const),
          ]}
          onChange={setTopic}
        />
        {topic !== undefined && partition.field}
      </div>
      <PositionFields chosen={resetTarget} onChange={setResetTarget} />
    </ActionDialog>
  )
}
