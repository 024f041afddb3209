import type { Writable } from 'node:stream'

/**
 * Output is written in chunks of this many characters, since a write costs more than formatting a
 * line.
 */
const chunkLength = 64 * 1024

/** The output pipe was closed, as by `| head`. The dump then stops without an error. */
export class OutputClosedError extends Error {
  override readonly name = 'OutputClosedError'
}

/**
 * Collects lines for a stream. Memory stays bounded because the caller awaits `flush` while
 * `isFull`.
 */
export class TextOutput {
  #text = ''
  readonly #stream: Writable

  constructor(stream: Writable) {
    this.#stream = stream
  }

  get isFull(): boolean {
    return this.#text.length >= chunkLength
  }

  line(text: string): void {
    this.#text += `${text}\n`
  }

  /** @throws OutputClosedError if the pipe is closed */
  async flush(): Promise<void> {
    if (this.#text === '') return
    const text = this.#text
    this.#text = ''
    await new Promise<void>((resolve, reject) => {
      this.#stream.write(text, error => {
        if (!error) resolve()
        else if ((error as NodeJS.ErrnoException).code === 'EPIPE') reject(new OutputClosedError())
        else reject(error)
      })
    })
  }
}
