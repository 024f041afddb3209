import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { removePathSync } from '@trimaran/runtime/platform/busy-files'

/**
 * The file with the PID of the foreground `cluster up` process, where Ctrl-C stops the nodes. Once
 * `cluster down` removes the file or another `cluster up` replaces it, Ctrl-C in the original
 * process leaves the nodes running.
 */
const foregroundPidFile = (directory: string): string => join(directory, 'terminal.pid')

export const claimForeground = (directory: string): void =>
  writeFileSync(foregroundPidFile(directory), `${process.pid}\n`)

export const releaseForeground = (directory: string): void =>
  removePathSync(foregroundPidFile(directory), { force: true })

export function ownsForeground(directory: string): boolean {
  try {
    return Number(readFileSync(foregroundPidFile(directory), 'utf8')) === process.pid
  } catch {
    return false
  }
}
