import { readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { newSecret } from '@trimaran/security/link-codes'

export const keyFileOf = (dataDirectory: string): string => join(dataDirectory, 'console.key')

/** Returns null unless the file holds a whole key. Rejects if it is there and cannot be read. */
export async function readKey(dataDirectory: string): Promise<string | null> {
  const text = await readFile(keyFileOf(dataDirectory), 'utf8').catch(
    (error: NodeJS.ErrnoException) => {
      if (error.code === 'ENOENT') return ''
      throw error
    },
  )
  return /^[\w-]{43,}$/.exec(text.trim())?.[0] ?? null
}

/** Returns the node's key, and makes one if there is none. A key that is lost or cut short is simply replaced. */
export async function keepKey(dataDirectory: string): Promise<string> {
  const known = await readKey(dataDirectory)
  if (known !== null) return known
  const key = newSecret()
  // The mode counts only for a new file.
  await rm(keyFileOf(dataDirectory), { force: true })
  await writeFile(keyFileOf(dataDirectory), `${key}\n`, { mode: 0o600, flag: 'wx' })
  return key
}
