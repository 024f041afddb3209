/** What a run has seen so far, and the summary with which it ends. */
export interface Tally {
  passed: number
  readonly skipped: string[]
  /** The summary names each failure again, since an early one is hard to find in the output. */
  readonly failures: string[]
  /** Tests that passed at the second try: each is a mistake of the test or of the product. */
  readonly flaky: string[]
  readonly stages: { readonly name: string; readonly ms: number; readonly ok: boolean }[]
}

export const emptyTally = (): Tally => ({
  passed: 0,
  skipped: [],
  failures: [],
  flaky: [],
  stages: [],
})

export function durationText(ms: number): string {
  const seconds = Math.round(ms / 1000)
  if (seconds < 60) return `${(ms / 1000).toFixed(1)} s`
  return `${Math.floor(seconds / 60)} min ${String(seconds % 60).padStart(2)} s`
}

export function summaryText({ passed, skipped, failures, flaky, stages }: Tally): string {
  const row = (mark: string, name: string, ms: number): string =>
    `${mark} ${name.padEnd(16)}${durationText(ms).padStart(12)}`
  const totalMs = stages.reduce((sum, { ms }) => sum + ms, 0)
  const list = (title: string, mark: string, items: readonly string[]): string[] =>
    items.length === 0 ? [] : [title, ...items.map(item => `${mark} ${item}`), '']
  return [
    ...list('Failed once, and passed when tried again:', '!', flaky),
    ...list('Skipped:', '-', skipped),
    ...list('Failed:', '✗', failures),
    ...stages.map(({ name, ms, ok }) => row(ok ? '✓' : '✗', name, ms)),
    row(' ', 'together', totalMs),
    '',
    `${passed} passed, ${failures.length} failed, ${skipped.length} skipped`,
  ].join('\n')
}
