/** The status line above the record list, which shows the progress of a search or a live tail. */
import type { VNode } from 'preact'
import { bytes, count, counted, duration } from '../format.ts'
import { State } from '../kit/index.ts'
import type { Search } from './choices.ts'
import { Histogram } from './histogram.tsx'
import { type TailResults, type SearchResults, rowsMax } from './reading.ts'

/** A histogram is not useful for a few rows, or for rows within the same second. */
const isWorthDrawing = ({ rows }: SearchResults): boolean =>
  rows.length >= 5 && rows.some(row => Math.abs(row.timeMs - (rows[0]?.timeMs ?? 0)) >= 1000)

const isComplete = ({ pause }: SearchResults): boolean => pause === null

function summaryText(
  found: SearchResults,
  search: Search,
): readonly [strong: string, rest: string] {
  const { rows, records, pause, coverage, isRunning } = found
  const side = search.order === 'newest' ? 'newest' : 'first'
  if (search.filter === undefined) {
    if (isComplete(found)) return [counted(rows.length, 'record'), 'and no more in this range.']
    const remaining = coverage?.offsetsLeft ?? 0
    return [
      `The ${side} ${counted(rows.length, 'record')}`,
      remaining === 0 ? '' : `of up to ${count(rows.length + remaining)}.`,
    ]
  }
  const matches = rows.length === 0 ? 'No match' : counted(rows.length, 'match', 'matches')
  const where = `in ${isComplete(found) ? 'all' : `the ${side}`} ${counted(records, 'record')}`
  if (isRunning) return [matches, `so far, ${where} (${bytes(found.bytes)}).`]
  if (pause === 'bytes' || pause === 'time')
    return [
      matches,
      `${where}. The search paused after ${bytes(coverage?.bytes)} and ${duration(coverage?.tookMs)}.`,
    ]
  return [matches, `${where}${pause === undefined ? '. The search was stopped' : ''}.`]
}

function continueLabel({ pause }: SearchResults, { filter, order }: Search): string {
  if (pause === 'unread') return 'Try again'
  if (filter === undefined) return order === 'newest' ? 'Show older' : 'Show newer'
  return order === 'newest' ? 'Search further back' : 'Search further'
}

interface SearchSummaryProps {
  readonly found: SearchResults
  readonly search: Search
  readonly resume: () => void
  readonly stop: () => void
}

export function SearchSummary({ found, search, resume, stop }: SearchSummaryProps): VNode {
  const [strong, rest] = summaryText(found, search)
  const canContinue = !isComplete(found) && found.rows.length < rowsMax
  return (
    <div class="scan">
      <div class="row">
        <p role="status" aria-busy={found.isRunning}>
          <b>{strong}</b> <span class="soft">{rest}</span>
        </p>
        {(found.isRunning || canContinue) && (
          <button
            type="button"
            class={found.isRunning ? 'end' : 'main end'}
            onClick={found.isRunning ? stop : resume}
          >
            {found.isRunning ? 'Stop' : continueLabel(found, search)}
          </button>
        )}
      </div>
      {isWorthDrawing(found) && <Histogram found={found} search={search} />}
    </div>
  )
}

interface FollowSummaryProps {
  readonly followed: TailResults
  readonly isPaused: boolean
  readonly setPaused: (isPaused: boolean) => void
}

export const FollowSummary = ({ followed, isPaused, setPaused }: FollowSummaryProps): VNode => (
  <div class="scan">
    <div class="row">
      <State tone={isPaused || followed.error ? 'plain' : 'good'}>
        {isPaused ? 'Paused' : followed.error ? 'Waiting' : 'Following'}
      </State>
      <p>
        <b>{counted(followed.records, 'new record')}</b>{' '}
        <span class="soft">
          read{followed.rows.length < followed.records && `, ${count(followed.rows.length)} shown`}.
          {followed.skipped > 0 &&
            ` Up to ${count(followed.skipped)} were skipped because the rate exceeded 200 rows or 4 MB per second.`}
        </span>
      </p>
      <button type="button" class="end" onClick={() => setPaused(!isPaused)}>
        {isPaused ? 'Resume' : 'Pause'}
      </button>
    </div>
  </div>
)
