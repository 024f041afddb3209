import type { Cost } from './meter.ts'

export interface Row {
  readonly title: string
  readonly size: number
  readonly base: Cost
  readonly tenfold: Cost
}

/** Ten times the job may cost this many times as much. */
export const ratioMax = 13
/** CPU time has a resolution of 10 ms, and the subtracted idle time is an estimate. */
const cpuTimeMsMin = 50
/** V8 grows and shrinks its young generation by this much, whatever the job. */
const megabytesMin = 16

/** Costs below the noise threshold are rounded up to it. */
const ratiosOf = ({ base, tenfold }: Row): readonly [time: number, memory: number] => [
  Math.max(tenfold.cpuTimeMs, cpuTimeMsMin) / Math.max(base.cpuTimeMs, cpuTimeMsMin),
  Math.max(tenfold.megabytes, megabytesMin) / Math.max(base.megabytes, megabytesMin),
]

export const isLinear = (row: Row): boolean => ratiosOf(row).every(ratio => ratio <= ratioMax)

export function ratiosMarkdown(rows: readonly Row[]): string {
  const ratioText = (ratio: number): string =>
    `**${ratio.toFixed(1)}**${ratio > ratioMax ? ' ✗' : ''}`
  const lines = rows.map(row => {
    const [time, memory] = ratiosOf(row)
    const costs = [row.base, row.tenfold]
    const seconds = costs.map(({ cpuTimeMs }) => (cpuTimeMs / 1000).toFixed(2)).join(' → ')
    const megabytes = costs.map(cost => Math.round(cost.megabytes)).join(' → ')
    const cells = [
      row.title,
      row.size.toLocaleString('en-US'),
      seconds,
      ratioText(time),
      megabytes,
      ratioText(memory),
    ]
    return `| ${cells.join(' | ')} |`
  })
  return [
    '| job | base size | CPU seconds | ratio | memory growth, MB | ratio |',
    '| --- | ---: | ---: | ---: | ---: | ---: |',
    ...lines,
  ].join('\n')
}
