/** The record browser's detail pane, which shows one record's key, value and headers. */
import type { RecordDetail, RecordPart } from '@trimaran/console/records/one-record'
import type { GroupNames } from '@trimaran/console/records/group-progress'
import type { Column, Excerpt } from '@trimaran/console/records/rows'
import type { ComponentChildren, VNode } from 'preact'
import { useMemo, useState } from 'preact/hooks'
import { asApiError, download, readStream, useApi } from '../api.ts'
import { formatSize, formatTime, formatNumber, pluralize } from '../format.ts'
import {
  Card,
  SegmentedControl,
  CopyButton,
  Empty,
  DescriptionList,
  Loading,
  Notice,
  DialogButton,
  toast,
  UserText,
} from '../kit/index.ts'
import { ResetGroup } from '../groups/reset.tsx'
import { href, hrefWith } from '../location.ts'
import { ProduceAgain } from './dialogs.tsx'
import { decodeBase64, hexLines, layOutJson } from './json-layout.ts'

type Part = 'key' | 'value'
type View = 'json' | 'text' | 'hex'

const formatNames: Readonly<Record<string, string>> = {
  avro: 'Avro',
  protobuf: 'Protobuf',
  kafka: 'Fields',
  binary: 'Protobuf (guess)',
}
/** Tokens beyond this limit are rendered without syntax highlighting. */
const highlightedMax = 6000

function Json({
  text,
  highlights,
}: {
  readonly text: string
  readonly highlights: readonly Column[]
}): VNode {
  return useMemo(() => {
    const pieces = [
      ...layOutJson(
        text,
        highlights.map(column => column.steps),
      ),
    ]
    const highlighted = pieces.slice(0, highlightedMax).map(piece => {
      const shown = /^[ -~\n]*$/.test(piece.text) ? piece.text : <UserText>{piece.text}</UserText>
      if (piece.isMarked) return <mark>{shown}</mark>
      return piece.kind === 'plain' ? (
        shown
      ) : (
        <span class={piece.kind === 'name' ? 'soft' : 'sea'}>{shown}</span>
      )
    })
    const rest = pieces.slice(highlightedMax).map(piece => piece.text)
    return (
      <>
        {highlighted}
        <UserText keepsLines>{rest.join('')}</UserText>
      </>
    )
  }, [text, highlights.map(column => column.text).join()])
}

function Content({
  shown,
  part,
  highlights,
}: {
  readonly shown: RecordPart
  readonly part: Part
  readonly highlights: readonly Column[]
}): VNode {
  const [selectedView, setSelectedView] = useState<View | null>(null)
  const { format, schema } = shown
  const json = format === 'binary' ? shown.guess : format === 'text' ? null : shown.text
  const views: (readonly [View, string])[] = [
    ...(json === null ? [] : [['json', formatNames[format] ?? 'JSON'] as const]),
    ['text', 'Text'],
    ['hex', 'Hex'],
  ]
  const view =
    views.find(([id]) => id === selectedView)?.[0] ??
    (format === 'binary' ? 'hex' : json === null ? 'text' : 'json')
  const stored = decodeBase64(shown.base64)
  const isRawText = schema === null && (format === 'text' || format === 'json')
  const isCut =
    view === 'json' || (view === 'text' && isRawText) ? shown.isCut : stored.length < shown.bytes
  const size = shown.bytes < 10_000 ? pluralize(shown.bytes, 'byte') : formatSize(shown.bytes)
  const note =
    schema ?? (view === 'json' && format === 'json' ? 'numbers shown exactly as stored' : null)
  return (
    <>
      <div class="row">
        <SegmentedControl
          label={`Show the ${part} as`}
          value={view}
          options={views}
          onChange={setSelectedView}
        />
        <small class="end">
          <UserText>
            {[part === 'key' && 'the key', size, note].filter(Boolean).join(' · ')}
          </UserText>
        </small>
      </div>
      {shown.problem !== null && <Notice tone="warn">{shown.problem}</Notice>}
      <pre class="content" tabIndex={0} role="group" aria-label={`The ${part}`}>
        {view === 'json' && (
          <Json text={json ?? ''} highlights={highlights.filter(column => column.root === part)} />
        )}
        {view === 'text' && (
          <UserText keepsLines>
            {isRawText ? shown.text : new TextDecoder().decode(stored)}
          </UserText>
        )}
        {view === 'hex' && hexLines(stored)}
      </pre>
      {isCut && (
        <Notice>{`The ${part} is ${size}, so only its beginning is shown. Download it to see the rest.`}</Notice>
      )}
    </>
  )
}

const inlineText = ({ text, format, isCut }: Excerpt): string =>
  `${format === 'binary' ? '0x' : ''}${text.slice(0, 300)}${isCut || text.length > 300 ? '…' : ''}`

/** Returns null if the key cannot be expressed in a filter. */
function filterForKey({ text, format, isCut }: RecordPart): string | null {
  const literal =
    format === 'binary'
      ? `0x${text}`
      : text.startsWith('"') && format !== 'text'
        ? text
        : JSON.stringify(text)
  return isCut || literal.length > 1900 ? null : `key = ${literal}`
}

const transactionLabels = {
  committed: 'Committed',
  aborted: 'Aborted. Consumers with read_committed skip it.',
  open: 'Pending: the transaction is open, or follows an open one. Consumers with read_committed do not receive it yet.',
} as const

function producedText({ timeMs, timestampType, producerId, compression }: RecordDetail): string {
  const time = `${formatTime(timeMs, 'ms')}${timestampType === 'logAppendTime' ? ' (log append time)' : ''}`
  return `${time}${producerId === null ? '' : ` by producer ${producerId}`}${compression === 'none' ? '' : `, ${compression}`}`
}

const Headers = ({
  record: { headers, headerCount },
}: {
  readonly record: RecordDetail
}): VNode => (
  <>
    {headers.map(({ name, value }) => (
      <code class="header">
        <span class="soft">
          <UserText>{name}</UserText>
        </span>{' '}
        {value === null ? <i class="soft">null</i> : <UserText>{inlineText(value)}</UserText>}
      </code>
    ))}
    {headerCount > headers.length && `and ${formatNumber(headerCount - headers.length)} more`}
  </>
)

function readersText(
  { groups, total }: GroupNames,
  singular: string,
  plural: string,
): ComponentChildren {
  const names = groups.map(id => (
    <a href={href(['groups', id])}>
      <UserText>{id}</UserText>
    </a>
  ))
  const parts =
    total > groups.length ? [...names, `${formatNumber(total - groups.length)} more`] : names
  const joined = parts.flatMap((part, at) => [
    at === 0 ? '' : at < parts.length - 1 ? ', ' : ' and ',
    part,
  ])
  return (
    total > 0 && (
      <p>
        {joined} {total === 1 ? singular : plural}.
      </p>
    )
  )
}

async function saveBytes(
  topic: string,
  { partition, offset }: RecordDetail,
  part: Part,
): Promise<void> {
  const pieces: Uint8Array<ArrayBuffer>[] = []
  try {
    await readStream('record/bytes', { topic, partition, offset, part }, lines =>
      pieces.push(...lines.map(line => decodeBase64(line.base64))),
    )
    download(`${topic}-${partition}-${offset}.${part}`, ...pieces)
  } catch (error) {
    toast(asApiError(error).message, 'bad')
  }
}

interface RecordProps {
  readonly topic: string
  readonly highlights: readonly Column[]
}

type LoadedRecordProps = RecordProps & { readonly record: RecordDetail }

function Record({ topic, record, highlights }: LoadedRecordProps): VNode {
  const [showsKey, showKey] = useState(false)
  const { key, transaction, partition, offset } = record
  const input = { topic, partition, offset }
  const readers = useApi('record/groups', input, { pollIntervalMs: null }).data
  const hasReaders = readers !== undefined && readers.past.total + readers.before.total > 0
  const part = showsKey && key !== null ? 'key' : 'value'
  const shown = record[part]
  const filter = key && filterForKey(key)
  const keyFact: ComponentChildren = key && (
    <>
      <code>
        <UserText>{inlineText(key)}</UserText>
      </code>{' '}
      {filter !== null && (
        <a href={href(['topics', topic, 'records'], { filter })}>Search for this key</a>
      )}{' '}
      {(key.format !== 'text' || key.bytes > 300 || showsKey) && (
        <button type="button" class="plain" onClick={() => showKey(!showsKey)}>
          {showsKey ? 'Show the value' : 'Show the key'}
        </button>
      )}
    </>
  )
  return (
    <>
      {shown === null ? (
        <Notice>
          This is a tombstone: it has no value. In a compacted topic it deletes its key.
        </Notice>
      ) : (
        <Content shown={shown} part={part} highlights={highlights} />
      )}
      <DescriptionList
        facts={[
          ['Key', keyFact ?? 'None'],
          ['Headers', record.headerCount > 0 && <Headers record={record} />],
          ['Produced', producedText(record)],
          ['Transaction', transaction && transactionLabels[transaction]],
          [
            'Groups',
            hasReaders && (
              <>
                {readersText(readers.past, 'has consumed it', 'have consumed it')}
                {readersText(readers.before, 'has not consumed it yet', 'have not consumed it yet')}
              </>
            ),
          ],
        ]}
      />
      <div class="row">
        {shown !== null && (
          <button type="button" onClick={() => void saveBytes(topic, record, part)}>
            Download
          </button>
        )}
        <DialogButton label="Produce again…">
          {close => <ProduceAgain topic={topic} record={record} onClose={close} />}
        </DialogButton>
        {hasReaders && (
          <DialogButton label="Reset offsets…">
            {close => <ResetGroup topics={[topic]} record={record} onClose={close} />}
          </DialogButton>
        )}
      </div>
    </>
  )
}

/** The detail pane of one record. `at` identifies the record as `PARTITION-OFFSET`. */
export function Detail({ topic, at, highlights }: RecordProps & { readonly at: string }): VNode {
  const [partition = 0, offset = 0] = at.split('-').map(Number)
  const { data, error } = useApi('record', { topic, partition, offset }, { pollIntervalMs: null })
  const link = new URL(hrefWith({ at, mode: null }), location.href).href
  return (
    <Card
      padded
      class="record"
      title={`Partition ${partition}, offset ${formatNumber(offset)}`}
      end={
        <CopyButton text={link} class="plain">
          Copy link
        </CopyButton>
      }
    >
      {data !== undefined ? (
        <Record topic={topic} record={data} highlights={highlights} />
      ) : error ? (
        <Empty title={error.message} />
      ) : (
        <Loading />
      )}
    </Card>
  )
}
