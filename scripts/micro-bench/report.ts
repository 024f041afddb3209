import { textTable } from '@trimaran/common/text-table'
import type { Outcome } from './contest.ts'

const bytesPerMb = 1e6

/** Formats MB per second of CPU time, or the time of a step if it moves no bytes. */
const speed = (us: number, stepBytes: number): string =>
  stepBytes > 0
    ? `${Math.round(stepBytes / bytesPerMb / (us / 1e6))} MB/s`
    : `${us >= 100 ? us.toFixed(0) : us.toFixed(2)} µs`

const header = ['name', 'ours', 'baseline', 'ratio', 'minimum', '', 'baseline implementation']

export function textReport(outcomes: readonly Outcome[]): string {
  const rows = outcomes.map(
    ({ name, naive, oursUs, naiveUs, stepBytes, ratio, speedupMin, holds }) => [
      name,
      speed(oursUs, stepBytes),
      speed(naiveUs, stepBytes),
      ratio.toFixed(2),
      `≥ ${speedupMin}`,
      holds ? '✓' : '✗',
      naive,
    ],
  )
  const lines = textTable(header, rows, { rightAligned: /^[\d≥]/ })
  return `${lines.join('\n')}\n`
}

export const jsonReport = (outcomes: readonly Outcome[]): string =>
  `${JSON.stringify({ allHold: outcomes.every(({ holds }) => holds), outcomes }, null, 2)}\n`
