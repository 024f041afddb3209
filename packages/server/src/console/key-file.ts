/**
 * The web console's access key. It is stored in the data directory and signs login links, so
 * whoever can read that directory can log in.
 */
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { generateSecret } from '@trimaran/security/login-codes'
import { removePath } from '@trimaran/runtime/platform/busy-files'

export const consoleKeyPath = (dataDirectory: string): string => join(dataDirectory, 'console.key')

/**
 * Returns null unless the file holds a complete key. Rejects if the file exists but is unreadable.
 */
export async function readConsoleKey(dataDirectory: string): Promise<string | null> {
  const text = await readFile(consoleKeyPath(dataDirectory), 'utf8').catch(
    (error: NodeJS.ErrnoException) => {
      if (error.code === 'ENOENT') return ''
      throw error
    },
  )
  return /^[\w-]{43,}$/.exec(text.trim())?.[0] ?? null
}

/** Returns the node's console key. A missing or truncated key is replaced with a new one. */
export async function ensureConsoleKey(dataDirectory: string): Promise<string> {
  const storedKey = await readConsoleKey(dataDirectory)
  if (storedKey !== null) return storedKey
  const key = generateSecret()
  // `mode` applies only to a newly created file.
  await removePath(consoleKeyPath(dataDirectory), { force: true })
  await writeFile(consoleKeyPath(dataDirectory), `${key}\n`, { mode: 0o600, flag: 'wx' })
  return key
}
