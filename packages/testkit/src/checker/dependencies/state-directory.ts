import { readdir, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { errorCodeOf } from '@trimaran/runtime/platform/system'
import { runCommand } from '../process/run-command.ts'

const sqliteHeader = 'SQLite format 3'
const pageBytesMin = 512
const readTimeoutMs = 30_000

/** A running application may delete or lock its files, and a container may own them. */
const inaccessibleCodes = ['ENOENT', 'EACCES', 'EPERM', 'EBUSY']

/** Closing the file in the test's process would release the locks of the test's own connection. */
const printHeader = `
fs.createReadStream(process.argv[1], { end: ${sqliteHeader.length - 1} })
  .on('error', error => {
    if (!${JSON.stringify(inaccessibleCodes)}.includes(error.code)) throw error
  })
  .pipe(process.stdout)`

function skipInaccessible(error: unknown): null {
  if (inaccessibleCodes.includes(errorCodeOf(error) ?? '')) return null
  throw error
}

/** Yields the relative path and a version of each file that has content. */
async function* listFiles(root: string, folder = ''): AsyncGenerator<[string, string]> {
  const entries = await readdir(join(root, folder), { withFileTypes: true }).catch(skipInaccessible)
  for (const entry of entries ?? []) {
    const name = join(folder, entry.name)
    if (entry.isDirectory()) yield* listFiles(root, name)
    // A SQLite reader also changes the shared memory file.
    if (!entry.isFile() || name.endsWith('-shm')) continue
    const stats = await stat(join(root, name)).catch(skipInaccessible)
    if (stats?.size) yield [name, `${stats.size} ${stats.mtimeMs}`]
  }
}

/** Returns a function that lists the files written since. A SQLite WAL counts as its database. */
export async function watchWrites(root: string): Promise<() => Promise<string[]>> {
  const before = new Map<string, string>()
  for await (const [name, version] of listFiles(root)) before.set(name, version)
  return async () => {
    const written = new Set<string>()
    for await (const [name, version] of listFiles(root))
      if (before.get(name) !== version) written.add(name.replace(/-wal$/, ''))
    return [...written].sort()
  }
}

export async function isSqliteDatabase(path: string): Promise<boolean> {
  const stats = await stat(path).catch(skipInaccessible)
  if (stats === null || stats.size % pageBytesMin !== 0) return false
  const command = [process.execPath, '-e', printHeader, path]
  const options = { brokers: [], timeoutMs: readTimeoutMs }
  return (await runCommand({ command, env: { NODE_OPTIONS: undefined } }, options)) === sqliteHeader
}
