/** The accumulated results of a test run. */
export interface Tally {
  passed: number
  readonly skipped: string[]
  /** Tests that lack root or the release fixtures, with the reason. They are not in `skipped`. */
  readonly acceptedSkips: string[]
  readonly files: { readonly name: string; readonly ms: number }[]
  /** Repeated in the summary, because an early failure is hard to find in the output. */
  readonly failures: string[]
  /** Tests that passed only on retry. Each indicates a problem in the test or the product. */
  readonly flaky: string[]
  /** Caveats about the run, which the summary prints above the totals. */
  readonly notices: string[]
  readonly nearTimeout: string[]
  readonly stages: { readonly name: string; readonly ms: number; readonly ok: boolean }[]
}

export const emptyTally = (): Tally => ({
  passed: 0,
  skipped: [],
  acceptedSkips: [],
  files: [],
  failures: [],
  flaky: [],
  notices: [],
  nearTimeout: [],
  stages: [],
})

const slowestFilesMax = 15

function durationText(ms: number): string {
  const seconds = Math.round(ms / 1000)
  if (seconds < 60) return `${(ms / 1000).toFixed(1)} s`
  return `${Math.floor(seconds / 60)} min ${String(seconds % 60).padStart(2)} s`
}

export function summaryText(tally: Tally): string {
  const { passed, skipped, acceptedSkips, files, failures, flaky, nearTimeout, stages } = tally
  const row = (mark: string, name: string, ms: number): string =>
    `${mark} ${name.padEnd(20)}${durationText(ms).padStart(12)}`
  const totalMs = stages.reduce((sum, { ms }) => sum + ms, 0)
  const list = (title: string, mark: string, items: readonly string[]): string[] =>
    items.length === 0 ? [] : [title, ...items.map(item => `${mark} ${item}`), '']
  const slowest = files
    .toSorted((a, b) => b.ms - a.ms)
    .slice(0, slowestFilesMax)
    .map(({ name, ms }) => `${durationText(ms).padStart(11)}  ${name}`)
  return [
    ...list('Slowest files:', ' ', slowest),
    ...list('Used more than half of the timeout:', '!', nearTimeout),
    ...list('Passed on retry:', '!', flaky),
    ...list('Skipped, as expected on this machine:', '-', acceptedSkips),
    ...list('Skipped:', '-', skipped),
    ...list('Failed:', '✗', failures),
    ...stages.map(({ name, ms, ok }) => row(ok ? '✓' : '✗', name, ms)),
    row(' ', 'total', totalMs),
    '',
    ...tally.notices,
    `${passed} passed, ${failures.length} failed, ${skipped.length + acceptedSkips.length} skipped`,
  ].join('\n')
}
