import { closeSync, fstatSync, openSync, readSync } from 'node:fs'

/**
 * A node reports a metadata backup that takes 10 s, and the faults delay a node for longer. It
 * also reports uploads that an outage of the controller blocks. The verdict after recovery shows
 * whether both have completed.
 */
const provokedError =
  /("error":"The metadata backup is overdue\.|"reason":"controller",).*"msg":"tiered storage keeps failing"/

/** Anything but a record below the error level, so that crash output and warnings count too. */
const isError = (line: string): boolean =>
  !/^\{"level":[1-4]0,/.test(line) && !provokedError.test(line)

/**
 * Follows the logs of running nodes. Internal errors are logged at the error level, and each file
 * covers all incarnations of its node, unlike the node's metrics.
 */
export class LoggedErrors {
  readonly #positionByPath: Map<string, number>
  readonly #errors: string[] = []

  constructor(paths: readonly string[]) {
    this.#positionByPath = new Map(paths.map(path => [path, 0]))
  }

  /** Returns all errors so far. An incomplete line is left for the next call. */
  read(): readonly string[] {
    for (const [path, position] of this.#positionByPath) {
      const file = openSync(path, 'r')
      const bytes = Buffer.alloc(fstatSync(file).size - position)
      readSync(file, bytes, 0, bytes.length, position)
      closeSync(file)
      const length = bytes.lastIndexOf('\n') + 1
      this.#positionByPath.set(path, position + length)
      for (const line of bytes.toString('utf8', 0, length).split('\n'))
        if (line !== '' && isError(line)) this.#errors.push(line)
    }
    return this.#errors
  }
}
