/** The output of commands: tables for people, one JSON document with `--json`, errors on stderr with an exit code. */
import { textTable } from '@trimaran/common/text-table'

/** 0 done · 1 refused or failed · 2 wrong usage · 3 no cluster reached · 4 done in part (some items failed). */
export const exitCodes = { done: 0, failed: 1, usage: 2, unreachable: 3, partly: 4 } as const
export type ExitCode = (typeof exitCodes)[keyof typeof exitCodes]

/** An error whose message is meant for the person at the terminal: what is wrong, where, and what to do. */
export class CliError extends Error {
  override readonly name = 'CliError'
  readonly exitCode: ExitCode

  constructor(message: string, exitCode: ExitCode = exitCodes.failed) {
    super(message)
    this.exitCode = exitCode
  }
}

export const printLine = (text = ''): void => {
  process.stdout.write(`${text}\n`)
}

/** Resolves when the text is written; to false if the reader of stdout is gone. */
export const writeOut = (text: string | Uint8Array): Promise<boolean> =>
  new Promise(settle => {
    process.stdout.write(text, error => settle(error === null || error === undefined))
  })

export const printJson = (value: unknown): void => printLine(JSON.stringify(value, null, 2))

const useColour = process.stdout.isTTY === true && process.env['NO_COLOR'] === undefined
const paint =
  (code: number) =>
  (text: string): string =>
    useColour ? `\u001b[${code}m${text}\u001b[0m` : text
export const bold = paint(1)
export const dim = paint(2)
export const red = paint(31)
export const green = paint(32)
export const yellow = paint(33)

export const table = (
  head: readonly string[],
  rows: readonly (readonly (string | number)[])[],
): string => textTable(head, rows, { paintTitle: bold }).join('\n')

export const count = (amount: number, singular: string, plural = `${singular}s`): string =>
  `${amount.toLocaleString('en-US')} ${amount === 1 ? singular : plural}`
