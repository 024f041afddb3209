/** Dialogs that produce and delete records. */
import { parseQuantity } from '@trimaran/common/quantity'
import type { RecordDetail } from '@trimaran/console/records/one-record'
import type { Excerpt } from '@trimaran/console/records/rows'
import { signal } from '@preact/signals'
import type { VNode } from 'preact'
import { useRef, useState } from 'preact/hooks'
import { formatTimeZone } from '../format.ts'
import { ActionDialog, Checkbox, SegmentedControl, Field } from '../kit/index.ts'
import { decodeBase64 } from './json-layout.ts'

/** Incremented after each change, which reloads the record list. */
export const recordChanges = signal(0)
const notifyChange = (): void => void recordChanges.value++

interface DialogProps {
  readonly topic: string
  readonly onClose: () => void
}

interface EncodedText {
  readonly text: string
  readonly encoding: 'text' | 'hex' | 'base64'
}

interface Draft {
  readonly key: EncodedText | null
  readonly value: EncodedText | null
  readonly headers: readonly { readonly name: string; readonly value: EncodedText | null }[]
}

const blank: EncodedText = { text: '', encoding: 'text' }

interface EncodedFieldProps {
  readonly label: string
  readonly typed: EncodedText | null
  /** The label for a null value, such as `Tombstone`. */
  readonly none: string
  readonly rows?: number
  readonly onChange: (typed: EncodedText | null) => void
}

function EncodedField({ label, typed, none, rows = 1, onChange }: EncodedFieldProps): VNode {
  const options = [
    ['text', 'Text'],
    ['hex', 'Hex'],
    ['base64', 'Base64'],
    [null, none],
  ] as const
  // Keeps the text while null is selected, so that switching back restores it.
  const lastTyped = useRef(blank)
  if (typed !== null) lastTyped.current = typed
  return (
    <div class="typed">
      <Field label={label}>
        <textarea
          rows={rows}
          spellcheck={false}
          placeholder={typed === null ? none : ''}
          value={typed?.text ?? ''}
          onInput={event => onChange({ ...(typed ?? blank), text: event.currentTarget.value })}
        />
      </Field>
      <SegmentedControl<EncodedText['encoding'] | null>
        label={`${label} encoding`}
        value={typed?.encoding ?? null}
        options={options}
        onChange={encoding => onChange(encoding && { ...lastTyped.current, encoding })}
      />
    </div>
  )
}

function DraftFields({
  draft,
  onChange,
}: {
  readonly draft: Draft
  readonly onChange: (draft: Draft) => void
}): VNode {
  const { headers } = draft
  const setHeaders = (next: Draft['headers']): void => onChange({ ...draft, headers: next })
  return (
    <>
      <EncodedField
        label="Key"
        none="None"
        typed={draft.key}
        onChange={key => onChange({ ...draft, key })}
      />
      <EncodedField
        label="Value"
        none="Tombstone"
        rows={6}
        typed={draft.value}
        onChange={value => onChange({ ...draft, value })}
      />
      {headers.map((header, at) => (
        <div class="row header">
          <input
            aria-label={`Name of header ${at + 1}`}
            placeholder="Name"
            value={header.name}
            onInput={event =>
              setHeaders(headers.with(at, { ...header, name: event.currentTarget.value }))
            }
          />
          <input
            aria-label={`Value of header ${at + 1}`}
            placeholder={header.value === null ? 'null' : 'Value'}
            value={header.value?.text ?? ''}
            onInput={event =>
              setHeaders(
                headers.with(at, {
                  ...header,
                  value: { ...(header.value ?? blank), text: event.currentTarget.value },
                }),
              )
            }
          />
          {header.value?.encoding === 'hex' && <small>hex</small>}
          <button type="button" onClick={() => setHeaders(headers.toSpliced(at, 1))}>
            Remove
          </button>
        </div>
      ))}
      <div class="row">
        <button
          type="button"
          class="small"
          onClick={() => setHeaders([...headers, { name: '', value: blank }])}
        >
          Add a header
        </button>
      </div>
    </>
  )
}

const parseCount = (text: string, label = '') =>
  parseQuantity(text, { label, unit: 'count', min: 0 })

/** Returns undefined for an empty field, and null for text that is not a whole number. */
const numberIn = (text: string): number | undefined | null =>
  text.trim() === '' ? undefined : (parseCount(text).value ?? null)

interface NumberProps {
  readonly label: string
  readonly placeholder: string
  readonly text: string
  readonly onChange: (text: string) => void
}

const NumberField = ({ label, placeholder, text, onChange }: NumberProps): VNode => (
  <Field label={label} hint={numberIn(text) === null && parseCount(text, label).problem}>
    <input
      inputMode="numeric"
      placeholder={placeholder}
      value={text}
      onInput={event => onChange(event.currentTarget.value)}
    />
  </Field>
)

export function Produce({ topic, onClose }: DialogProps): VNode {
  const [draft, setDraft] = useState<Draft>({ key: null, value: blank, headers: [] })
  const [text, setText] = useState('')
  const partition = numberIn(text)
  // A row that was added and left blank is not meant as a header with an empty name.
  const headers = draft.headers.filter(({ name, value }) => name !== '' || value?.text !== '')
  const input = partition === null ? null : { topic, partition, ...draft, headers }
  return (
    <ActionDialog
      title={`Produce to ${topic}`}
      action="actions/produce"
      submitLabel="Produce"
      input={input}
      onDone={notifyChange}
      onClose={onClose}
    >
      <DraftFields draft={draft} onChange={setDraft} />
      <NumberField label="Partition" placeholder="chosen by key" text={text} onChange={setText} />
    </ActionDialog>
  )
}

const toHex = (bytes: Uint8Array): string =>
  Array.from(bytes, byte => byte.toString(16).padStart(2, '0')).join('')

/**
 * Converts a key or value to editable form, or returns undefined if it was truncated. Text with a
 * carriage return becomes hex, since a text area would drop that character.
 */
function toEditable(
  part: (Excerpt & { base64?: string; schema?: string | null }) | null,
): EncodedText | null | undefined {
  if (part === null) return null
  const isText = (part.format === 'text' || part.format === 'json') && !part.schema
  const encoded = new TextEncoder().encode(part.text)
  if (isText && encoded.length === part.bytes && !part.text.includes('\ufffd'))
    return part.text.includes('\r')
      ? { text: toHex(encoded), encoding: 'hex' }
      : { text: part.text, encoding: 'text' }
  const text =
    part.base64 === undefined
      ? part.format === 'binary' && part.text
      : toHex(decodeBase64(part.base64))
  return text !== false && text.length === 2 * part.bytes ? { text, encoding: 'hex' } : undefined
}

function toRecordDraft(record: RecordDetail): Draft | null {
  const [key, value] = [toEditable(record.key), toEditable(record.value)]
  const headers = record.headers.flatMap(({ name, value: stored, isNameCut }) => {
    const typed = toEditable(stored)
    return typed === undefined || isNameCut ? [] : [{ name, value: typed }]
  })
  return key === undefined || value === undefined || headers.length < record.headerCount
    ? null
    : { key, value, headers }
}

export function ProduceAgain({
  topic,
  record,
  onClose,
}: DialogProps & { readonly record: RecordDetail }): VNode {
  const [target, setTarget] = useState(topic)
  const [text, setText] = useState('')
  const [draft, setDraft] = useState<Draft | null>(null)
  const editable = toRecordDraft(record)
  const partition = numberIn(text)
  const destination = partition === null || target === '' ? null : { topic: target, partition }
  const from = { topic, partition: record.partition, offset: record.offset }
  return (
    <ActionDialog<'actions/produce' | 'actions/produce-again'>
      title="Produce again"
      submitLabel="Produce"
      action={draft === null ? 'actions/produce-again' : 'actions/produce'}
      input={
        destination && (draft === null ? { ...destination, from } : { ...destination, ...draft })
      }
      onDone={notifyChange}
      onClose={onClose}
    >
      <div class="fields">
        <Field label="Topic">
          <input
            value={target}
            spellcheck={false}
            onInput={event => setTarget(event.currentTarget.value.trim())}
          />
        </Field>
        <NumberField label="Partition" placeholder="chosen by key" text={text} onChange={setText} />
      </div>
      {editable && (
        <Checkbox checked={draft !== null} onChange={isOn => setDraft(isOn ? editable : null)}>
          Edit before producing
        </Checkbox>
      )}
      {draft && <DraftFields draft={draft} onChange={setDraft} />}
    </ActionDialog>
  )
}

export function DeleteRecords({ topic, onClose }: DialogProps): VNode {
  const [which, setWhich] = useState<'all' | 'time' | 'offset'>('time')
  const [partitionText, setPartition] = useState('')
  const [offsetText, setOffset] = useState('')
  const [time, setTime] = useState('')
  const partition = numberIn(partitionText)
  const [beforeOffset, beforeMs] = [numberIn(offsetText) ?? null, Date.parse(time)]
  const limit = {
    all: {},
    time: beforeMs >= 0 ? { beforeMs } : null,
    offset: beforeOffset === null ? null : { beforeOffset },
  }[which]
  const input =
    limit === null || partition === null
      ? null
      : { topic, partitions: partition === undefined ? undefined : [partition], ...limit }
  const options = [
    ['time', 'Before a time'],
    ['offset', 'Before an offset'],
    ['all', 'All'],
  ] as const
  return (
    <ActionDialog
      title={`Delete records of ${topic}`}
      action="actions/delete-records"
      submitLabel="Delete records"
      input={input}
      onDone={notifyChange}
      onClose={onClose}
    >
      <SegmentedControl<typeof which>
        label="Records to delete"
        value={which}
        options={options}
        onChange={setWhich}
      />
      <div class="fields">
        <NumberField
          label="Partition"
          placeholder="all"
          text={partitionText}
          onChange={setPartition}
        />
        {which === 'offset' && (
          <NumberField
            label="First offset to keep"
            placeholder=""
            text={offsetText}
            onChange={setOffset}
          />
        )}
        {which === 'time' && (
          <Field label={`Time (${formatTimeZone()})`}>
            <input
              type="datetime-local"
              step="1"
              value={time}
              onInput={event => setTime(event.currentTarget.value)}
            />
          </Field>
        )}
      </div>
    </ActionDialog>
  )
}
