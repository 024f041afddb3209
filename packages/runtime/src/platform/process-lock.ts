/** Locks that the operating system releases when their process exits, however it exits. */
import { createHash } from 'node:crypto'
import { closeSync, constants, openSync } from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { CliError } from '@trimaran/common/tool'
import { errorCodeOf, isWindows, sleepSync } from './system.ts'

/** libuv's UV_FS_O_EXLOCK on Windows: the file cannot be opened again until it is closed. */
const exclusiveFlag = 0x1000_0000

/**
 * Windows has no fast way to inspect a process, so a node holds a file open exclusively. Returns a
 * descriptor that a child can inherit, or null on other platforms.
 */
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

/** O_EXLOCK of macOS and the BSDs, which Node does not export. */
const exclusiveLockFlag = 0x20

/**
 * Takes a named lock until this process exits, or returns false if it is held. On Linux, each
 * network namespace has its own locks, just as it has its own loopback addresses.
 */
export async function tryMachineLock(name: string): Promise<boolean> {
  const id = `trimaran-${createHash('sha256').update(name).digest('hex').slice(0, 32)}`
  try {
    if (isWindows()) await listenUntilExit(`\\\\.\\pipe\\${id}`)
    else if (process.platform === 'linux') await listenUntilExit(`\0${id}`)
    else {
      const { O_RDONLY, O_CREAT, O_NONBLOCK } = constants
      openSync(join(tmpdir(), `${id}.lock`), O_RDONLY | O_CREAT | O_NONBLOCK | exclusiveLockFlag)
    }
    return true
  } catch (error) {
    if (['EADDRINUSE', 'EAGAIN'].includes(errorCodeOf(error) ?? '')) return false
    throw error
  }
}

const listenUntilExit = (path: string): Promise<void> =>
  new Promise((resolve, reject) => {
    createServer(socket => socket.destroy())
      .on('error', reject)
      .listen(path, resolve)
      .unref()
  })
