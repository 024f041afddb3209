import { printableLines } from '@trimaran/common/printable'

/** Enough for a Java stack trace with its cause, and for a JSON log entry. */
const linesMax = 30
const lineLengthMax = 500

// oxlint-disable-next-line no-control-regex
const colorCode = /\x1b\[[\d;]*m/g

export const stripColors = (text: string): string => text.replaceAll(colorCode, '')

/** The last lines of a command's output, with notes about its restarts. */
export class RecentOutput {
  #lines: string[] = []
  #omittedCount = 0
  #previousProcess: readonly string[] = []
  /** By stream, so that a line on stderr does not split one on stdout. */
  readonly #partialLines = new Map<string, string>()

  append(stream: string, text: string): void {
    const lines = `${this.#partialLines.get(stream) ?? ''}${text}`.split('\n').map(truncate)
    this.#partialLines.set(stream, lines.pop() ?? '')
    this.#add(lines)
  }

  note(text: string): void {
    this.#add([...this.#unfinishedLines(), `[trimaran: ${text}]`])
    this.#partialLines.clear()
  }

  /** Keeps the end of the previous process, which a verbose startup would otherwise displace. */
  noteRestart(): void {
    this.note('restarting')
    this.#previousProcess = this.#currentProcess()
    this.#lines = []
    this.#omittedCount = 0
  }

  /** Returns a paragraph without control characters. */
  describe(title = 'Output'): string {
    const lines = [...this.#previousProcess, ...this.#currentProcess()]
    if (lines.length === 0) return `${title}: none.`
    return [
      `${title}:`,
      ...lines.map(line => `  | ${printableLines(stripColors(line).trimEnd().toWellFormed())}`),
    ].join('\n')
  }

  #currentProcess(): string[] {
    const gap = this.#omittedCount === 0 ? [] : [`[trimaran: lines omitted: ${this.#omittedCount}]`]
    return [...gap, ...this.#lines, ...this.#unfinishedLines()]
  }

  #unfinishedLines(): string[] {
    return [...this.#partialLines.values()].filter(line => line !== '')
  }

  #add(lines: readonly string[]): void {
    const all = this.#lines.concat(lines)
    this.#lines = all.slice(-linesMax)
    this.#omittedCount += all.length - this.#lines.length
  }
}

const truncate = (line: string): string =>
  line.length > lineLengthMax ? `${line.slice(0, lineLengthMax)}…` : line
