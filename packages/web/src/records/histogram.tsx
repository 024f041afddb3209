import type { VNode } from 'preact'
import { formatTime } from '../format.ts'
import { useWidth } from '../kit/index.ts'
import type { Search } from './search-options.ts'
import type { SearchResults } from './use-records.ts'

const barPx = 10
const heightPx = 34
/** The maximum share of the width given to the unsearched range when its time span is unknown. */
const unsearchedShareMax = 0.4
const labelPx = 130

/**
 * Counts the rows in each bar. `unsearchedBars` are reserved for the range that has not been
 * searched yet, which extends back to `startMs` if that is known.
 */
function countRowsPerBar(results: SearchResults, search: Search, bars: number) {
  const { offsets = 0, offsetsLeft = 0, reachedMs = null } = results.coverage ?? {}
  const times = results.rows.map(row => row.timeMs)
  const known = [...times, ...(reachedMs === null ? [] : [reachedMs])]
  const startMs = search.order === 'newest' ? search.sinceMs : undefined
  const firstMs = known.reduce((a, b) => Math.min(a, b), (offsetsLeft === 0 && startMs) || Infinity)
  const lastMs = known.reduce((a, b) => Math.max(a, b))
  const byTime = startMs !== undefined && startMs < firstMs
  const share =
    offsetsLeft === 0
      ? 0
      : byTime
        ? Math.min(0.8, (firstMs - startMs) / (lastMs - startMs))
        : Math.min(unsearchedShareMax, offsetsLeft / offsets)
  const unsearchedBars = Math.ceil(share * bars)
  const counts = Array.from({ length: Math.max(1, bars - unsearchedBars) }, () => 0)
  for (const timeMs of times) {
    const at = Math.floor(((timeMs - firstMs) / (lastMs - firstMs + 1)) * counts.length)
    counts[at] = (counts[at] ?? 0) + 1
  }
  return { counts, unsearchedBars, firstMs, lastMs, startMs: byTime ? startMs : null }
}

/** A histogram of matches over time, alongside the range that has not been searched yet. */
export function Histogram({
  results,
  search,
}: {
  readonly results: SearchResults
  readonly search: Search
}): VNode {
  const [frame, width] = useWidth()
  const bars = Math.max(2, Math.floor(width / barPx))
  const { counts, unsearchedBars, firstMs, lastMs, startMs } = countRowsPerBar(
    results,
    search,
    bars,
  )
  const top = Math.max(1, ...counts)
  const step = width / bars
  const [searchedAt, unsearchedAt] =
    search.order === 'newest' ? [unsearchedBars, 0] : [0, counts.length]
  const bar = (at: number, className: string, height = 2): VNode => (
    <rect
      class={className}
      x={at * step}
      y={heightPx - height}
      width={Math.max(0, step - 2.5)}
      height={height}
      rx="1"
    />
  )
  const label = (timeMs: number): string =>
    formatTime(timeMs, lastMs - firstMs > 600_000 ? 'min' : lastMs - firstMs > 10_000 ? 's' : 'ms')
  const busiestMs = firstMs + (counts.indexOf(top) / counts.length) * (lastMs - firstMs)
  return (
    <div ref={frame}>
      <svg
        width="100%"
        height={heightPx + 18}
        role="img"
        aria-label={`Records over time; most are near ${label(busiestMs)}`}
      >
        {Array.from({ length: unsearchedBars }, (_, at) => bar(unsearchedAt + at, 'older'))}
        {counts.map((count, at) =>
          count === 0
            ? bar(searchedAt + at, 'follows')
            : bar(searchedAt + at, 'leads', 3 + (count / top) * (heightPx - 3)),
        )}
        {unsearchedBars * step > labelPx && (
          <text
            x={(unsearchedAt + unsearchedBars / 2) * step}
            y={heightPx - 12}
            text-anchor="middle"
          >
            {search.filter === undefined ? 'not read yet' : 'not searched yet'}
          </text>
        )}
        {startMs !== null && unsearchedBars * step > labelPx && (
          <text y={heightPx + 16}>{label(startMs)}</text>
        )}
        {counts.length * step > 1.5 * labelPx && (
          <text x={searchedAt * step} y={heightPx + 16}>
            {label(firstMs)}
          </text>
        )}
        <text x={(searchedAt + counts.length) * step} y={heightPx + 16} text-anchor="end">
          {label(lastMs)}
        </text>
      </svg>
    </div>
  )
}
