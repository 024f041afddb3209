import { expect, test } from 'vitest'
import { progressReporter } from '../../src/copy/progress.ts'

/** Reports once a second. A partition is its copied, last stable and end offsets. */
function linesOf(...samples: number[][][]): string[] {
  const lines = []
  let nowMs = 0
  const copier = { stopped: [], syncProblems: [], missed: [], copiedBytes: 0, partitions: [] }
  const context = { clock: { monotonicMs: () => nowMs }, onEvent: each => lines.push(each.message) }
  const report = progressReporter(context, copier)
  for (const sample of samples) {
    nowMs += 1000
    copier.partitions = sample.map(([offset, stable, end]) => ({
      stop: null,
      position: { offset, source: { stable, end } },
    }))
    report()
  }
  return lines.map(line => line.slice(line.indexOf('Lag')))
}

const blocked = [0, 0, 1000]

test('no time is estimated while most of the lag waits for a transaction', () => {
  expect(linesOf([blocked, [0, 5, 5]], [blocked, [4, 8, 8]]).at(-1)).toBe(
    'Lag: 1,004 offsets. 1 partition waiting for a transaction.',
  )
})

test('the wait does not lower the rate that is assumed afterwards', () => {
  const waiting = Array.from({ length: 20 }, () => [blocked])
  const lines = linesOf(...waiting, [[100, 1000, 1000]], [[400, 1000, 1000]])
  expect(lines.at(-1)).toMatch(/^Lag: 600 offsets, about 2 s/)
})

test('a short transaction does not hide the estimate for a backlog', () => {
  const short = [0, 0, 10]
  const lines = linesOf([short, [0, 990, 990]], [short, [500, 990, 990]])
  expect(lines.at(-1)).toMatch(/^Lag: 500 offsets, about 1 s/)
})
