import * as fs from 'node:fs'
import { promisify } from 'node:util'

/** Yarn Plug'n'Play replaces Node's file handles with its own, which do not implement `sync`. */
export const syncHandle = (handle: fs.promises.FileHandle): Promise<void> =>
  promisify(fs.fsync)(handle.fd)

/** Windows cannot fsync a directory that is open for reading. Kafka also skips the step there. */
const syncsDirectories = (): boolean => process.platform !== 'win32'

export function syncDirectoryAt(path: string): void {
  if (!syncsDirectories()) return
  const fd = fs.openSync(path, 'r')
  try {
    fs.fsyncSync(fd)
  } finally {
    fs.closeSync(fd)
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
