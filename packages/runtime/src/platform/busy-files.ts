/**
 * Renames and deletes files that may be open. NTFS can neither replace an open file nor rename a
 * directory that contains one, and virus scanners and indexers open new files for a moment. The
 * retries apply on every platform, because WSL, Docker Desktop and SMB mounts have the same rules.
 */
import * as fs from 'node:fs'
import { formatDuration } from '@trimaran/common/duration'
import { realTimers } from '../real-timers.ts'
import { errorCodeOf, isWindows, sleepSync } from './system.ts'

/** Long enough for a scan of a large segment, and shorter than the default hung disk timeout. */
const busyTimeoutMs = 10_000
const retryDelayMaxMs = 200

/** Windows reports a sharing violation as EBUSY, and other conflicts as a denied access. */
export function isBusy(error: unknown): boolean {
  const code = errorCodeOf(error)
  if (code === 'EBUSY') return true
  if (isWindows()) return code === 'EPERM' || code === 'EACCES' || code === 'ENOTEMPTY'
  return code === 'EPERM' && (error as NodeJS.ErrnoException).syscall !== 'open'
}

/** Returns the delay before the next attempt, or throws if there is none. */
function retryDelayMs(error: unknown, waitedMs: number): number {
  if (!isBusy(error)) throw error
  if (waitedMs < busyTimeoutMs) return Math.min(waitedMs + 5, retryDelayMaxMs)
  if (error instanceof Error)
    error.message +=
      ` (retried for ${formatDuration(busyTimeoutMs)}; check the permissions, close any program that ` +
      'has the file open, and exclude the directory from virus scans)'
  throw error
}

/** `beforeRetry` closes the caller's own handles. Its duration is not part of the timeout. */
export async function retryWhileBusy<T>(
  attempt: () => Promise<T>,
  beforeRetry?: () => Promise<unknown>,
): Promise<T> {
  const { setTimeout } = realTimers
  for (let waitedMs = 0; ;) {
    try {
      return await attempt()
    } catch (error) {
      const delayMs = retryDelayMs(error, waitedMs)
      await new Promise(resolve => setTimeout(resolve, delayMs))
      waitedMs += delayMs
      await beforeRetry?.()
    }
  }
}

/** Blocks while it waits, so a node that serves clients must use `retryWhileBusy`. */
export function retryWhileBusySync<T>(attempt: () => T, beforeRetry?: () => void): T {
  for (let waitedMs = 0; ;) {
    try {
      return attempt()
    } catch (error) {
      const delayMs = retryDelayMs(error, waitedMs)
      beforeRetry?.()
      sleepSync(delayMs)
      waitedMs += delayMs
    }
  }
}

export const renamePath = (from: string, to: string): Promise<void> =>
  retryWhileBusy(() => fs.promises.rename(from, to))

export const renamePathSync = (from: string, to: string): void =>
  retryWhileBusySync(() => fs.renameSync(from, to))

export const removePath = (path: string, options?: fs.RmOptions): Promise<void> =>
  retryWhileBusy(() => fs.promises.rm(path, options))

export const removePathSync = (path: string, options?: fs.RmOptions): void =>
  retryWhileBusySync(() => fs.rmSync(path, options))
