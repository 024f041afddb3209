import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { pluralize } from '../format.ts'
import { ActionDialog, Field, Notice } from '../kit/index.ts'
import { navigateTo, href } from '../location.ts'

interface ClosableProps {
  readonly onClose: () => void
}

interface CountProps {
  readonly label: string
  readonly value: string
  readonly placeholder?: string
  readonly onChange: (value: string) => void
}

const CountField = ({ label, value, placeholder, onChange }: CountProps): VNode => (
  <Field label={label}>
    <input
      inputmode="numeric"
      autocomplete="off"
      value={value}
      placeholder={placeholder}
      onInput={event => onChange(event.currentTarget.value)}
    />
  </Field>
)

/** Non-numeric text is sent as 0, which the API rejects with a validation message. */
const parseCount = (text: string): number | undefined =>
  text.trim() === '' ? undefined : Number(text) || 0

export function CreateTopic({ onClose }: ClosableProps): VNode {
  const [name, setName] = useState('')
  const [partitions, setPartitions] = useState('')
  const [replicas, setReplicas] = useState('')
  const [text, setText] = useState('')
  const lines = text
    .split('\n')
    .map(line => line.trim())
    .filter(line => line !== '')
  const invalidLine = lines.find(line => line.indexOf('=') < 1)
  const settings = Object.fromEntries(
    lines.map(line => [
      line.slice(0, line.indexOf('=')).trim(),
      line.slice(line.indexOf('=') + 1).trim(),
    ]),
  )
  const topic = name.trim()
  const input = {
    topic,
    partitions: parseCount(partitions),
    replicationFactor: parseCount(replicas),
    settings,
  }
  return (
    <ActionDialog
      title="Create a topic"
      action="actions/create-topic"
      input={topic === '' || invalidLine !== undefined ? null : input}
      submitLabel="Create topic"
      onDone={() => navigateTo(href(['topics', topic]))}
      onClose={onClose}
    >
      <Field label="Name">
        <input
          autocomplete="off"
          spellcheck={false}
          value={name}
          onInput={event => setName(event.currentTarget.value)}
        />
      </Field>
      <div class="fields">
        <CountField
          label="Partitions"
          placeholder="cluster default"
          value={partitions}
          onChange={setPartitions}
        />
        <CountField
          label="Replication factor"
          placeholder="cluster default"
          value={replicas}
          onChange={setReplicas}
        />
      </div>
      <Field label="Settings" hint="One key=value per line.">
        <textarea
          rows={2}
          spellcheck={false}
          placeholder="retention.ms=86400000"
          value={text}
          onInput={event => setText(event.currentTarget.value)}
        />
      </Field>
      {invalidLine !== undefined && (
        <Notice>{`"${invalidLine}" is not of the form key=value.`}</Notice>
      )}
    </ActionDialog>
  )
}

interface AddPartitionsProps extends ClosableProps {
  readonly topics: readonly { readonly name: string; readonly partitionCount: number }[]
  readonly onDone?: () => void
}

export function AddPartitions({ topics, onClose, onDone = () => {} }: AddPartitionsProps): VNode {
  const [total, setTotal] = useState(
    String(Math.max(...topics.map(each => each.partitionCount)) + 1),
  )
  const partitions = parseCount(total)
  return (
    <ActionDialog
      title={`Add partitions to ${topics.length === 1 ? topics[0]?.name : pluralize(topics.length, 'topic')}`}
      action="actions/add-partitions"
      input={
        partitions === undefined ? null : { topics: topics.map(each => each.name), partitions }
      }
      submitLabel="Add partitions"
      onDone={onDone}
      onClose={onClose}
    >
      <CountField label="Total partitions" value={total} onChange={setTotal} />
    </ActionDialog>
  )
}

export const DeleteTopic = ({
  topic,
  onClose,
}: ClosableProps & { readonly topic: string }): VNode => (
  <ActionDialog
    title={`Delete ${topic}`}
    action="actions/delete-topic"
    input={{ topic }}
    submitLabel="Delete topic"
    onDone={() => navigateTo(href(['topics']))}
    onClose={onClose}
  />
)
