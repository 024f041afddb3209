import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

/**
 * The file with the PID of the foreground `cluster up` process, where Ctrl-C stops the nodes. Once
 * `cluster down` removes the file or another `cluster up` replaces it, Ctrl-C in the original
 * process leaves the nodes running.
 */
const terminalFile = (directory: string): string => join(directory, 'terminal.pid')

export const claimForeground = (directory: string): void =>
  writeFileSync(terminalFile(directory), `${process.pid}\n`)

export const releaseForeground = (directory: string): void =>
  rmSync(terminalFile(directory), { force: true })

export function ownsForeground(directory: string): boolean {
  try {
    return Number(readFileSync(terminalFile(directory), 'utf8')) === process.pid
  } catch {
    return false
  }
}
