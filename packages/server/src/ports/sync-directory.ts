import * as fs from 'node:fs'

/** Windows refuses to sync a directory that is open for reading. Kafka leaves the step out there, too. */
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
    await handle.sync()
  } finally {
    await handle.close()
  }
}
