import { createHash } from 'node:crypto'
import { readFile, realpath, stat } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { printable } from '@trimaran/common/printable'
import { textOfFile } from '@trimaran/common/text-file'
import { badSetting, type Setting } from './settings.ts'

/** A bundle of all public authorities has a quarter of a megabyte. */
const storeBytesMax = 8 * 1024 * 1024

const advice: Readonly<Record<string, string>> = {
  ENOENT: 'does not exist; check the path, and in a container the mount',
  EACCES: 'may not be read by the user of this process; change its owner or its mode',
}

/** A drive letter without a separator, or a control character such as the `\n` of `\node.pem`. */
const unescapedWindowsPath = /^[a-z]:[^\\/]|[\t\n\f\r]/i

function problemOf(path: string, code: string): string {
  if (code === 'ENOENT' && unescapedWindowsPath.test(path))
    return 'does not exist; in a properties file, double each backslash or use forward slashes'
  return advice[code] ?? `cannot be read (${code})`
}

const kept = new Map<string, Buffer>()

/** Lets these bytes stand for a file that the process has lost the right to read. */
export const keepStoreFile = (path: string, bytes: Buffer): void => void kept.set(path, bytes)

/** Reads the file that the setting names. Throws BAD_CONFIG. */
export async function readStoreFile(location: Setting): Promise<Buffer> {
  const path = location.value
  const bytes = kept.get(path)
  if (bytes !== undefined) return bytes
  const fail = ({ code = 'unknown error' }: NodeJS.ErrnoException): never => {
    throw badSetting(location, `${printable(path)} ${problemOf(path, code)}`)
  }
  const status = await stat(path).catch(fail)
  const pair = status.isDirectory() ? await readPair(location) : null
  if (pair !== null) return pair
  if (!status.isFile()) {
    const hint = status.isDirectory() ? '; Docker mounts a directory where a file is missing' : ''
    throw badSetting(location, `${path} is not a file${hint}`)
  }
  if (status.size > storeBytesMax) {
    throw badSetting(
      location,
      `${path} has ${status.size} bytes, too many for keys or certificates`,
    )
  }
  return readFile(path).catch(fail)
}

/** Reads `tls.key` and `tls.crt`, as Kubernetes mounts a TLS secret. Returns null if the directory has no such key. */
async function readPair(location: Setting): Promise<Buffer | null> {
  const key = await realpath(join(location.value, 'tls.key')).catch(() => null)
  if (key === null) return null
  // Kubernetes renews both by turning a link, so the certificate beside the key's real file is of the same moment.
  const beside = join(dirname(key), 'tls.crt')
  const certificate = await realpath(beside).catch(() => join(location.value, 'tls.crt'))
  const read = (value: string): Promise<string> =>
    readStoreFile({ ...location, value }).then(textOfFile)
  return Buffer.from(`${await read(key)}\n${await read(certificate)}`)
}

export const digestOf = (bytes: Uint8Array): string =>
  createHash('sha256').update(bytes).digest('hex')

/** Returns the digest of what the file holds now, or the empty text if it cannot be read. */
export const presentDigestOf = (path: string): Promise<string> =>
  readStoreFile({ key: '', value: path }).then(digestOf, () => '')
