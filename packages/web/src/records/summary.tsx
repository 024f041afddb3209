/** The status line above the record list, which shows the progress of a search or a live tail. */
import type { VNode } from 'preact'
import { formatSize, formatNumber, pluralize, formatDuration } from '../format.ts'
import { StatusLabel } from '../kit/index.ts'
import type { Search } from './search-options.ts'
import { Histogram } from './histogram.tsx'
import { type TailResults, type SearchResults, rowsMax } from './use-records.ts'

/** A histogram is not useful for a few rows, or for rows within the same second. */
const isWorthDrawing = ({ rows }: SearchResults): boolean =>
  rows.length >= 5 && rows.some(row => Math.abs(row.timeMs - (rows[0]?.timeMs ?? 0)) >= 1000)

const isComplete = ({ pause }: SearchResults): boolean => pause === null

function summaryText(
  results: SearchResults,
  search: Search,
): readonly [strong: string, rest: string] {
  const { rows, records, pause, coverage, isRunning } = results
  const side = search.order === 'newest' ? 'newest' : 'first'
  if (search.filter === undefined) {
    if (isComplete(results)) return [pluralize(rows.length, 'record'), 'and no more in this range.']
    if (rows.length === 0) return ['Nothing read so far', '']
    const remaining = coverage?.offsetsLeft ?? 0
    return [
      `The ${side} ${pluralize(rows.length, 'record')}`,
      remaining === 0 ? '' : `of up to ${formatNumber(rows.length + remaining)}.`,
    ]
  }
  const matches = rows.length === 0 ? 'No match' : pluralize(rows.length, 'match', 'matches')
  const where = `in ${isComplete(results) ? 'all' : `the ${side}`} ${pluralize(records, 'record')}`
  if (isRunning) return [matches, `so far, ${where} (${formatSize(results.bytes)}).`]
  if (pause === 'bytes' || pause === 'time')
    return [
      matches,
      `${where}. The search paused after ${formatSize(coverage?.bytes)} and ${formatDuration(coverage?.tookMs)}.`,
    ]
  return [matches, `${where}${pause === undefined ? '. The search was stopped' : ''}.`]
}

function continueLabel({ pause }: SearchResults, { filter, order }: Search): string {
  if (pause === 'unread') return 'Try again'
  if (filter === undefined) return order === 'newest' ? 'Show older' : 'Show newer'
  return order === 'newest' ? 'Search further back' : 'Search further'
}

interface SearchSummaryProps {
  readonly results: SearchResults
  readonly search: Search
  readonly resume: () => void
  readonly stop: () => void
}

export function SearchSummary({ results, search, resume, stop }: SearchSummaryProps): VNode {
  const [strong, rest] = summaryText(results, search)
  const canContinue = !isComplete(results) && results.rows.length < rowsMax
  return (
    <div class="scan">
      <div class="row">
        <p role="status" aria-busy={results.isRunning}>
          <b>{strong}</b> <span class="soft">{rest}</span>
        </p>
        {(results.isRunning || canContinue) && (
          <button
            type="button"
            class={results.isRunning ? 'end' : 'main end'}
            onClick={results.isRunning ? stop : resume}
          >
            {results.isRunning ? 'Stop' : continueLabel(results, search)}
          </button>
        )}
      </div>
      {isWorthDrawing(results) && <Histogram results={results} search={search} />}
    </div>
  )
}

const isWaiting = ({ error, cursor }: TailResults): boolean =>
  error !== undefined || cursor === undefined

interface FollowSummaryProps {
  readonly followed: TailResults
  readonly isPaused: boolean
  readonly setPaused: (isPaused: boolean) => void
}

export const FollowSummary = ({ followed, isPaused, setPaused }: FollowSummaryProps): VNode => (
  <div class="scan">
    <div class="row">
      <StatusLabel tone={isPaused || isWaiting(followed) ? 'plain' : 'good'}>
        {isPaused ? 'Paused' : isWaiting(followed) ? 'Waiting' : 'Following'}
      </StatusLabel>
      <p>
        <b>{pluralize(followed.records, 'new record')}</b>{' '}
        <span class="soft">
          read
          {followed.rows.length < followed.records &&
            `, ${formatNumber(followed.rows.length)} shown`}
          .
          {followed.skipped > 0 &&
            ` Skipped up to ${pluralize(followed.skipped, 'record')} because the rate exceeded 200 rows or 4 MB per second.`}
        </span>
      </p>
      <button type="button" class="end" onClick={() => setPaused(!isPaused)}>
        {isPaused ? 'Resume' : 'Pause'}
      </button>
    </div>
  </div>
)
