import { printNotice } from '@trimaran/terminal/output'

const logEveryMs = 10_000

/** Shows progress on stderr: redrawn in place on a terminal, and otherwise logged periodically. */
export class ProgressLine {
  #loggedMs = performance.now()

  update(text: string): void {
    if (process.stderr.isTTY === true) return draw(text)
    if (performance.now() - this.#loggedMs < logEveryMs) return
    this.#loggedMs = performance.now()
    printNotice(text)
  }

  clear(): void {
    if (process.stderr.isTTY === true) draw('')
  }
}

function draw(text: string): void {
  process.stderr.write(`\r\u001b[K${text.slice(0, (process.stderr.columns || 80) - 1)}`)
}
