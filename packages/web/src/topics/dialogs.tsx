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

/** Parses `key=value` lines. The problem is null if all of them are valid. */
function parseSettings(text: string) {
  const settings = new Map<string, string>()
  let problem: string | null = null
  for (const line of text.split('\n').map(each => each.trim())) {
    if (line === '') continue
    const at = line.indexOf('=')
    const key = line.slice(0, at).trim()
    if (at < 1) problem ??= `"${line}" is not of the form key=value.`
    else if (settings.has(key)) problem ??= `${key} is set twice. Remove one of its lines.`
    else settings.set(key, line.slice(at + 1).trim())
  }
  return { settings: Object.fromEntries(settings), problem }
}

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
  const { settings, problem } = parseSettings(text)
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
        topic !== '' && problem === null && partitions.isValid && replicas.isValid ? input : null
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
      {problem !== null && <Notice>{problem}</Notice>}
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
