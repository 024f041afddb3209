import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

/**
 * This file has the process id of the last `cluster up` that stayed in its terminal, where Ctrl-C stops the cluster.
 * Once `cluster down` has removed the file, or another `up` has replaced it, Ctrl-C there stops nothing.
 */
const terminalFile = (directory: string): string => join(directory, 'terminal.pid')

export const takeOver = (directory: string): void =>
  writeFileSync(terminalFile(directory), `${process.pid}\n`)

export const leaveAlone = (directory: string): void =>
  rmSync(terminalFile(directory), { force: true })

export function isInCharge(directory: string): boolean {
  try {
    return Number(readFileSync(terminalFile(directory), 'utf8')) === process.pid
  } catch {
    return false
  }
}
