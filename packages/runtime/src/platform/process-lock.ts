/**
 * Windows has no fast way to inspect a process, so a node holds a file open exclusively. Windows
 * releases the lock when the node exits, however it exits.
 */
import { closeSync, constants, openSync } from 'node:fs'
import { CliError } from '@trimaran/common/tool'
import { errorCodeOf, isWindows, sleepSync } from './system.ts'

/** libuv's UV_FS_O_EXLOCK on Windows: the file cannot be opened again until it is closed. */
const exclusiveFlag = 0x1000_0000

/** Returns a descriptor that a child can inherit, or null on other platforms. */
export function openLock(file: string): number | null {
  if (!isWindows()) return null
  // Another command or a virus scanner may have the file open for a moment.
  for (let attemptsLeft = 100; ; attemptsLeft--) {
    try {
      return openSync(file, constants.O_RDWR | constants.O_CREAT | exclusiveFlag)
    } catch (error) {
      if (errorCodeOf(error) !== 'EBUSY') throw error
      if (attemptsLeft === 0)
        throw new CliError(`${file} is locked, so the node is already running. Stop it first.`)
      sleepSync(10)
    }
  }
}

export function isLockHeld(file: string): boolean {
  if (!isWindows()) return false
  try {
    closeSync(openSync(file, 'r'))
    return false
  } catch (error) {
    if (errorCodeOf(error) === 'EBUSY') return true
    if (errorCodeOf(error) === 'ENOENT') return false
    throw error
  }
}
