/** The record browser's Export menu, which saves records as JSON Lines or CSV. */
import type { SearchEnd } from '@trimaran/console/records/search'
import type { VNode } from 'preact'
import { useEffect, useRef, useState } from 'preact/hooks'
import { asApiError, download, readStream, type InputOf } from '../api.ts'
import { formatSize, formatNumber, pluralize } from '../format.ts'
import { Dialog, Menu, Notice } from '../kit/index.ts'
import type { Search } from './search-options.ts'
import { type SearchResults, rowsMax } from './use-records.ts'

type Job = InputOf<'records/export'>

interface Progress {
  readonly rows: number
  readonly bytes: number
  readonly notices: readonly string[]
  readonly isDone: boolean
}

/** The browser buffers the whole file until it is saved. */
const fileBytesMax = 1_000_000_000

/**
 * Pages through the export by cursor and saves the result, even a partial one after a stop or a
 * failure.
 */
async function save(
  job: Job,
  abort: AbortSignal,
  onProgress: (progress: Progress) => void,
): Promise<void> {
  const parts: Blob[] = []
  const notices = new Set<string>()
  const state = { rows: 0, bytes: 0, end: undefined as SearchEnd | undefined }
  const report = (isDone: boolean): void =>
    onProgress({ ...state, notices: [...notices].slice(0, 25), isDone })
  try {
    do {
      const input = { ...job, cursor: state.end?.cursor, limit: rowsMax - state.rows }
      await readStream(
        'records/export',
        input,
        lines => {
          for (const line of lines) {
            if (line.kind === 'end') {
              state.end = line
              for (const notice of line.notices) notices.add(notice)
              continue
            }
            const part = new Blob([line.text])
            parts.push(part)
            state.rows += line.rows
            state.bytes += part.size
          }
          report(false)
        },
        abort,
      )
    } while (
      (state.end?.pause === 'bytes' || state.end?.pause === 'time') &&
      state.bytes < fileBytesMax
    )
    if (state.end?.pause != null && state.end.pause !== 'unread')
      notices.add(
        `Exports are limited to ${formatNumber(rowsMax)} rows or ${formatSize(fileBytesMax)}. Use trimaran consume -f json for more.`,
      )
  } catch (error) {
    notices.add(
      `${abort.aborted ? 'The export was stopped.' : asApiError(error).message} The file is incomplete.`,
    )
  }
  // Excel reads CSV as UTF-8 only if it starts with a byte order mark.
  if (state.rows > 0 && abort.reason !== 'closed')
    download(`${job.topic}.${job.format}`, job.format === 'csv' ? '\ufeff' : '', ...parts)
  report(true)
}

function Exporting({ job, onClose }: { readonly job: Job; readonly onClose: () => void }): VNode {
  const [progress, setProgress] = useState<Progress>({
    rows: 0,
    bytes: 0,
    notices: [],
    isDone: false,
  })
  const abort = useRef(new AbortController()).current
  useEffect(() => {
    void save(job, abort.signal, setProgress)
    return () => abort.abort('closed')
  }, [])
  const amount = `${pluralize(progress.rows, 'record')}, ${formatSize(progress.bytes)}`
  const outcome = progress.rows === 0 ? 'No records were exported.' : `Saved ${amount}.`
  return (
    <Dialog title="Export" onClose={onClose}>
      <div class="body stack">
        <p role="status">{progress.isDone ? outcome : `Reading: ${amount} so far.`}</p>
        {progress.notices.map(notice => (
          <Notice tone="warn">{notice}</Notice>
        ))}
        <div class="row">
          <button
            type="button"
            class="end"
            onClick={() => (progress.isDone ? onClose() : abort.abort())}
          >
            {progress.isDone ? 'Close' : 'Stop and save'}
          </button>
        </div>
      </div>
    </Dialog>
  )
}

/** A set of records that the menu offers. `found` is the cursor that limits it. */
interface Scope {
  readonly label: string
  readonly found?: string | undefined
  readonly isEmpty: boolean
}

function ExportMenu({
  search,
  scopes,
  note,
}: {
  readonly search: Search
  readonly scopes: readonly (Scope | false)[]
  readonly note?: string
}): VNode {
  const [job, setJob] = useState<Job | null>(null)
  const { order: _order, ...range } = search
  const items = ({ label, found, isEmpty }: Scope): VNode[] =>
    (['jsonl', 'csv'] as const).map(format => (
      <button type="button" disabled={isEmpty} onClick={() => setJob({ ...range, format, found })}>
        {label} as {format === 'csv' ? 'CSV' : 'JSON Lines'}
      </button>
    ))
  return (
    <>
      <Menu label="Export">
        {scopes.map(scope => scope && items(scope))}
        {note !== undefined && <p class="note">{note}</p>}
        <p class="note">JSON Lines exports are lossless and can be produced again.</p>
      </Menu>
      {job && <Exporting job={job} onClose={() => setJob(null)} />}
    </>
  )
}

export function SearchExport({
  search,
  found,
}: {
  readonly search: Search
  readonly found: SearchResults
}): VNode {
  const { rows, coverage, pause } = found
  const isEmpty = found.whyEmpty !== null
  const everything = search.filter === undefined ? 'Entire range' : 'All matches'
  return (
    <ExportMenu
      search={search}
      scopes={[
        rows.length > 0 && {
          label: pluralize(rows.length, 'row'),
          found: coverage?.cursor,
          isEmpty,
        },
        (pause !== null || rows.length === 0) && { label: everything, isEmpty },
      ]}
    />
  )
}

/** Exports all that arrived while following, including records that the list skipped or dropped. */
export function FollowExport({
  search,
  cursor,
}: {
  readonly search: Search
  readonly cursor: string | undefined
}): VNode {
  const label = search.filter === undefined ? 'New records' : 'New matches'
  return (
    <ExportMenu
      search={search}
      scopes={[{ label, found: cursor, isEmpty: cursor === undefined }]}
      note="While paused, an export ends where the pause began."
    />
  )
}
