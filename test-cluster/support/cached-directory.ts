import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
} from 'node:fs'
import { dirname } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'

/** The holder of a lock touches it this often, and the others check it. */
const heartbeatMs = 500
/** Long enough for a holder that is copying files synchronously on a busy machine. */
const lockExpiryMs = 30_000

/**
 * Returns `path`, after calling `fill` with an empty directory if it does not exist. Concurrent
 * processes wait for the first one. The lock only avoids duplicate work: the directory appears by
 * an atomic rename, so it is complete even if a process was killed or lost its lock.
 */
export async function cachedDirectory(
  path: string,
  fill: (directory: string) => Promise<void>,
): Promise<string> {
  const lock = `${path}.lock`
  mkdirSync(dirname(path), { recursive: true })
  while (!existsSync(path)) {
    if (!tryLock(lock)) {
      await sleep(heartbeatMs)
      continue
    }
    const heartbeat = setInterval(() => touch(lock), heartbeatMs)
    try {
      if (!existsSync(path)) await create(path, fill)
    } finally {
      clearInterval(heartbeat)
      rmSync(lock, { recursive: true, force: true })
    }
  }
  return path
}

function touch(lock: string): void {
  if (existsSync(lock)) utimesSync(lock, new Date(), new Date())
}

function tryLock(lock: string): boolean {
  const touchedMs = statSync(lock, { throwIfNoEntry: false })?.mtimeMs ?? Infinity
  if (Date.now() - touchedMs > lockExpiryMs) rmSync(lock, { recursive: true, force: true })
  // The result is undefined if the directory exists.
  return mkdirSync(lock, { recursive: true }) !== undefined
}

async function create(path: string, fill: (directory: string) => Promise<void>): Promise<void> {
  const partial = mkdtempSync(`${path}.partial-`)
  try {
    await fill(partial)
    renameSync(partial, path)
  } catch (error) {
    rmSync(partial, { recursive: true, force: true })
    // Another process may have stored the same contents first.
    if (!existsSync(path)) throw error
  }
}
