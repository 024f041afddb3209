import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { pluralize } from '../format.ts'
import { useNumberField } from '../inputs.tsx'
import { ActionDialog, Field, Notice } from '../kit/index.ts'
import { navigateTo, href } from '../location.ts'

interface ClosableProps {
  readonly onClose: () => void
}

const count = { unit: 'count', min: 1, max: 0x7fffffff } as const

export function CreateTopic({ onClose }: ClosableProps): VNode {
  const [name, setName] = useState('')
  const placeholder = 'cluster default'
  const partitions = useNumberField({ ...count, label: 'Partitions', placeholder })
  const replicas = useNumberField({
    ...count,
    label: 'Replication factor',
    max: 0x7fff,
    placeholder,
  })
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
    partitions: partitions.value,
    replicationFactor: replicas.value,
    settings,
  }
  return (
    <ActionDialog
      title="Create a topic"
      action="actions/create-topic"
      input={
        topic !== '' && invalidLine === undefined && partitions.isValid && replicas.isValid
          ? input
          : null
      }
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
        {partitions.field}
        {replicas.field}
      </div>
      <Field label="Settings" hint="One key=value per line.">
        <textarea
          rows={2}
          spellcheck={false}
          placeholder="retention.ms=2d"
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
  const initial = String(Math.max(...topics.map(each => each.partitionCount)) + 1)
  const { value: partitions, field } = useNumberField({
    ...count,
    label: 'Total partitions',
    initial,
  })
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
      {field}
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
