import { columnsMax, type Screen } from '@trimaran/chaos/progress'
import { dim, screened, wrap } from '@trimaran/terminal/output'

export interface Output {
  readonly isTTY?: boolean
  readonly columns?: number
  write(text: string): unknown
}

const eraseLine = '\r\u001b[K'

/** In a terminal the state of the moment is one line that is rewritten. A pipe or a file gets every line. */
export class ChaosScreen implements Screen {
  readonly #output: Output
  readonly #isLive: boolean
  #isShowing = false

  constructor(output: Output) {
    this.#output = output
    this.#isLive = output.isTTY === true && process.env['TERM'] !== 'dumb'
  }

  say(line: string): void {
    this.clear()
    this.#output.write(`${wrap(screened(line), columnsMax).join('\n')}\n`)
  }

  show(line: string): void {
    if (!this.#isLive) return this.say(line)
    // A line that the terminal has wrapped cannot be erased. Its end says what is waited for, so that is kept.
    const room = this.#output.columns || columnsMax
    this.#output.write(`${eraseLine}${dim(screened(line).slice(-room))}`)
    this.#isShowing = true
  }

  /** Removes the state of the moment, so that other output begins on an empty line. */
  clear(): void {
    if (this.#isShowing) this.#output.write(eraseLine)
    this.#isShowing = false
  }
}
