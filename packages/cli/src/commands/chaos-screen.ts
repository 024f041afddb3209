/** The terminal output of `trimaran chaos run`. */
import { columnsMax, type ProgressOutput } from '@trimaran/chaos/progress'
import { dim, sanitize, wrapWords } from '@trimaran/terminal/output'

export interface Output {
  readonly isTTY?: boolean
  readonly columns?: number
  write(text: string): unknown
}

const eraseLine = '\r\u001b[K'

/**
 * Shows progress on a single, updating status line in a terminal. Pipes and files receive every
 * update as a separate line.
 */
export class ChaosScreen implements ProgressOutput {
  readonly #output: Output
  readonly #isLive: boolean
  #isShowing = false

  constructor(output: Output) {
    this.#output = output
    this.#isLive = output.isTTY === true && process.env['TERM'] !== 'dumb'
  }

  /** Prints a permanent line. */
  printLine(line: string): void {
    this.clear()
    this.#output.write(`${wrapWords(sanitize(line), columnsMax).join('\n')}\n`)
  }

  /** Replaces the status line. */
  showStatus(line: string): void {
    if (!this.#isLive) return this.printLine(line)
    // A wrapped line cannot be erased, so truncate it. Keep the end, which says what the run is
    // waiting for.
    const width = this.#output.columns || columnsMax
    this.#output.write(`${eraseLine}${dim(sanitize(line).slice(-width))}`)
    this.#isShowing = true
  }

  /** Erases the status line so that other output starts on an empty line. */
  clear(): void {
    if (this.#isShowing) this.#output.write(eraseLine)
    this.#isShowing = false
  }
}
