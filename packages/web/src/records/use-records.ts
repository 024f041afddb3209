/** Hooks that load records: a search that pages by cursor, and a live tail of a topic. */
import type { Column, RecordRow } from '@trimaran/console/records/rows'
import type { Coverage, SearchEnd, SearchLine } from '@trimaran/console/records/search'
import { useEffect, useRef, useState } from 'preact/hooks'
import { type ApiError, asApiError, readStream, type InputOf, useStream } from '../api.ts'
import type { Search } from './search-options.ts'

export interface RecordList {
  readonly rows: readonly RecordRow[]
  readonly columns: readonly Column[]
  readonly notices: readonly string[]
  /** The number of records scanned. */
  readonly records: number
  readonly error?: ApiError | undefined
}

export interface SearchResults extends RecordList {
  readonly isRunning: boolean
  /** The reason why the selected range has no records, or null if it has some. */
  readonly whyEmpty: string | null
  /** `coverage` and `pause` describe the last request; `bytes` is the total of all requests. */
  readonly coverage?: Coverage
  readonly pause?: SearchEnd['pause'] | undefined
  readonly bytes: number
}

const emptyResults: SearchResults = {
  rows: [],
  columns: [],
  notices: [],
  records: 0,
  bytes: 0,
  isRunning: true,
  whyEmpty: null,
}

const browsePageRows = 100
const searchPageRows = 500
export const rowsMax = 100_000
const followedRowsMax = 2000

/** Adds a response line to the results. `before` holds the results from before this request. */
function withLine(results: SearchResults, before: SearchResults, line: SearchLine): SearchResults {
  if (line.kind === 'begin') return { ...results, columns: line.columns, whyEmpty: line.whyEmpty }
  // Unreadable partitions are retried, so keep only the latest request's notices about them.
  const earlier = before.notices.filter(notice => !notice.startsWith('Partition'))
  return {
    ...results,
    rows: line.kind === 'rows' ? [...results.rows, ...line.rows] : results.rows,
    pause: line.kind === 'end' ? line.pause : undefined,
    coverage: line,
    records: before.records + line.records,
    bytes: before.bytes + line.bytes,
    notices: [...new Set([...earlier, ...line.notices])].slice(-25),
  }
}

/** Restarts the search whenever the identity of `search` changes. */
export function useSearch(search: Search) {
  const [results, setFound] = useState(emptyResults)
  const running = useRef<AbortController | null>(null)
  const resume = async (before: SearchResults): Promise<void> => {
    running.current?.abort()
    const stop = (running.current = new AbortController())
    let now: SearchResults = { ...before, isRunning: true, pause: undefined, error: undefined }
    setFound(now)
    // After a pause, a partition may return records that sort between those already shown, so the
    // rows must be sorted again. `sign` is the sort direction, or 0 if no sorting is needed.
    const sign =
      before.pause === 'rows' || before.rows.length === 0 ? 0 : search.order === 'newest' ? -1 : 1
    const handleLines = (lines: readonly SearchLine[]): void => {
      now = lines.reduce((each, line) => withLine(each, before, line), now)
      if (sign !== 0)
        now = { ...now, rows: now.rows.toSorted((a, b) => sign * (a.timeMs - b.timeMs)) }
      setFound(now)
    }
    const { filter, timeZone, todayMs, ...range } = { ...search, cursor: before.coverage?.cursor }
    const reading =
      filter === undefined
        ? readStream('records', { ...range, limit: browsePageRows }, handleLines, stop.signal)
        : readStream(
            'records/search',
            { ...range, filter, timeZone, todayMs, limit: searchPageRows },
            handleLines,
            stop.signal,
          )
    const error = await reading.then(() => undefined, asApiError)
    if (running.current === stop)
      setFound({ ...now, isRunning: false, error: stop.signal.aborted ? undefined : error })
  }
  useEffect(() => {
    void resume(emptyResults)
    return () => {
      running.current?.abort()
      running.current = null
    }
  }, [search])
  return {
    found: results,
    resume: () => void resume(results),
    stop: () => running.current?.abort(),
  }
}

export interface TailResults extends RecordList {
  readonly skipped: number
  /** Messages about partitions that are currently unreadable. */
  readonly unread: readonly string[]
  /** The offsets that the tail has covered; undefined until it has started. */
  readonly cursor?: string
}

const emptyTail: TailResults = { ...emptyResults, skipped: 0, unread: [] }

/**
 * Tails a topic, and continues where it stopped after a pause, a hidden tab or a lost connection.
 * The calling component must be remounted when the input changes.
 */
export function useTail(
  input: InputOf<'records/follow'>,
  isPaused: boolean,
): TailResults & { readonly isRunning: boolean } {
  const [tail, setFollowed] = useState(emptyTail)
  const cursor = useRef<string | undefined>(undefined)
  const { error, isRunning } = useStream('records/follow', isPaused ? null : input, {
    restarts: true,
    resume: first => ({ ...first, cursor: cursor.current }),
    onLines(lines) {
      cursor.current = lines.at(-1)?.cursor
      for (const line of lines)
        setFollowed(last => {
          if (line.kind === 'begin') return { ...last, columns: line.columns, cursor: line.cursor }
          return {
            ...last,
            rows: [...line.rows.toReversed(), ...last.rows].slice(0, followedRowsMax),
            records: last.records + line.records,
            skipped: last.skipped + line.skipped,
            unread: line.unread,
            cursor: line.cursor,
            notices: [...new Set([...last.notices, ...line.notices])].slice(-3),
          }
        })
    },
  })
  // The cursor of a deleted topic is rejected forever, so the next connection must start afresh.
  const isRecreated = error?.status === 409
  useEffect(() => {
    if (!isRecreated) return
    cursor.current = undefined
    const notice = `${input.topic} was deleted and recreated. Following restarted at its end.`
    setFollowed({ ...emptyTail, notices: [notice] })
  }, [error])
  return { ...tail, error: isRecreated ? undefined : error, isRunning }
}
