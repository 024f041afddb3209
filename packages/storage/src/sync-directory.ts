import * as fs from 'node:fs'
import { promisify } from 'node:util'
import { isWindows } from '@trimaran/runtime/platform/system'
import type { BlockingFs } from './blocking-fs.ts'

/** Yarn Plug'n'Play replaces Node's file handles with its own, which do not implement `sync`. */
export const syncHandle = (handle: fs.promises.FileHandle): Promise<void> =>
  promisify(fs.fsync)(handle.fd)

/** Windows cannot fsync a directory that is open for reading. Kafka also skips the step there. */
const syncsDirectories = (): boolean => !isWindows()

export function syncDirectoryAt(path: string, calls: BlockingFs = fs): void {
  if (!syncsDirectories()) return
  const fd = calls.openSync(path, 'r')
  try {
    calls.fsyncSync(fd)
  } finally {
    calls.closeSync(fd)
  }
}

export async function syncDirectoryAsyncAt(path: string): Promise<void> {
  if (!syncsDirectories()) return
  const handle = await fs.promises.open(path, 'r')
  try {
    await syncHandle(handle)
  } finally {
    await handle.close()
  }
}
