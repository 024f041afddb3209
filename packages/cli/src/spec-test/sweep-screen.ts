/** The progress and results of `trimaran test`, for a terminal or a CI log. */
import { printable } from '@trimaran/common/printable'
import { formatCount } from '@trimaran/common/tool'
import { formatDuration } from '@trimaran/common/duration'
import { bold, dim, green, red, sanitize } from '@trimaran/terminal/output'
import type { TestReport } from '@trimaran/testkit/runners/command/spec-sweep'
import { type Output, StatusLine } from '../status-line.ts'
import { testName } from './sweep-verdict.ts'

const colours = {
  passed: green,
  untested: red,
  inapplicable: dim,
  'not-run': dim,
  failed: red,
}
const statusIntervalMs = { terminal: 250, log: 10_000 }

const formatOutcome = (outcome: string): string => outcome.replace('-', ' ')

export class SweepScreen {
  readonly #output: Output
  readonly #statusLine: StatusLine
  readonly #statuses = new Map<string | null, string>()
  /** A fault is reported again if its first result was discarded. */
  readonly #finished = new Set<string | null>()
  readonly #startMs = performance.now()
  #timer: NodeJS.Timeout | undefined
  #testCount = 0

  constructor(output: Output) {
    this.#output = output
    this.#statusLine = new StatusLine(output)
  }

  start(name: string, testCount: number): void {
    this.#testCount = testCount
    this.print(bold(`Testing ${printable(name)} under ${formatCount(testCount - 1, 'fault')}`))
    const intervalMs = statusIntervalMs[this.#statusLine.isLive ? 'terminal' : 'log']
    this.#timer = setInterval(() => this.#showStatus(), intervalMs)
  }

  stop(): void {
    clearInterval(this.#timer)
    this.#statusLine.clear()
  }

  setStatus(fault: string | null, status: string): void {
    if (status === '') this.#statuses.delete(fault)
    else this.#statuses.set(fault, printable(status.split('\n', 1).join()))
  }

  printReport({ fault, outcome, message, scenarios, durationMs }: TestReport): void {
    this.#timer?.refresh()
    const position = `${this.#finished.add(fault).size}/${this.#testCount}`.padStart(5)
    const label = colours[outcome](formatOutcome(outcome).padEnd(12))
    const heading = `${position}  ${label}  ${testName(fault)}`
    if (outcome === 'inapplicable')
      return this.print(
        `${heading} ${dim(`(${message.replace(/^.*?, because |\.($|\n.*)/gs, '')})`)}`,
      )
    const count = fault === null ? '' : `${formatCount(scenarios.length, 'scenario')}, `
    const hasRun = fault === null || scenarios.length > 0
    this.print(hasRun ? `${heading} ${dim(`(${count}${formatDuration(durationMs)})`)}` : heading)
    // Wrapping would break the rerun command.
    if (message !== '') this.print(`\n${message.replaceAll(/^(?=.)/gm, '    ')}\n`)
  }

  printSummary(reports: readonly TestReport[], verdict: string): void {
    const counts = [...Map.groupBy(reports, ({ outcome }) => outcome)].map(
      ([outcome, all]) => `${all.length} ${formatOutcome(outcome)}`,
    )
    const elapsed = formatDuration(performance.now() - this.#startMs)
    this.print(`\n${counts.join(', ')} (${elapsed})\n${bold(verdict)}`)
  }

  printSuggestion(faults: readonly string[]): void {
    if (faults.length > 0)
      this.print(`Opt-in faults that did not run: ${faults.join(', ')}. Add --all-faults.`)
  }

  #showStatus(): void {
    if (this.#statuses.size === 0) return
    const elapsed = `${Math.round((performance.now() - this.#startMs) / 1000)} s`.padStart(5)
    const statuses = [...this.#statuses].map(([fault, status]) => `${testName(fault)}: ${status}`)
    const line = `${elapsed}  ${statuses.join('; ')}`
    if (this.#statusLine.isLive)
      this.#statusLine.show(line.slice(0, (this.#output.columns || 80) - 1))
    else for (const status of statuses) this.print(`${elapsed}  ${status}`)
  }

  print(text: string): void {
    this.#statusLine.clear()
    this.#output.write(`${sanitize(text)}\n`)
  }
}
