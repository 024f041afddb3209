/** Reads key store and trust store files, and computes digests to detect when they change. */
import { createHash } from 'node:crypto'
import { readFile, realpath, stat } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { printable } from '@trimaran/common/printable'
import { removeByteOrderMark } from '@trimaran/common/text-file'
import { configError, type Setting } from './settings.ts'

/** The maximum size of a key store or trust store. A bundle of all public CAs is about 250 kB. */
const storeBytesMax = 8 * 1024 * 1024

const advice: Readonly<Record<string, string>> = {
  ENOENT: 'does not exist; check the path and, in a container, the mount',
  EACCES: 'is not readable by the user of this process; change its owner or permissions',
}

/**
 * Matches a Windows path whose backslashes a properties file has read as escapes: a drive letter
 * without a separator, or a control character such as the `\n` of `\node.pem`.
 */
const unescapedWindowsPath = /^[a-z]:[^\\/]|[\t\n\f\r]/i

function describeReadError(path: string, code: string): string {
  if (code === 'ENOENT' && unescapedWindowsPath.test(path))
    return 'does not exist; in a properties file, double each backslash or use forward slashes'
  return advice[code] ?? `cannot be read (${code})`
}

const cached = new Map<string, Buffer>()

/** Caches the contents of a file that the process will no longer have permission to read. */
export const cacheStoreFile = (path: string, bytes: Buffer): void => void cached.set(path, bytes)

/** Reads the file that the setting names. Throws BAD_CONFIG. */
export async function readStoreFile(location: Setting): Promise<Buffer> {
  const path = location.value
  const bytes = cached.get(path)
  if (bytes !== undefined) return bytes
  const fail = ({ code = 'unknown error' }: NodeJS.ErrnoException): never => {
    throw configError(location, `${printable(path)} ${describeReadError(path, code)}`)
  }
  const status = await stat(path).catch(fail)
  const pair = status.isDirectory() ? await readKubernetesTlsSecret(location) : null
  if (pair !== null) return pair
  if (!status.isFile()) {
    const hint = status.isDirectory()
      ? '; Docker creates a directory if the mounted file does not exist'
      : ''
    throw configError(location, `${path} is not a file${hint}`)
  }
  if (status.size > storeBytesMax) {
    throw configError(
      location,
      `${path} is too large for a key or trust store (${status.size} bytes)`,
    )
  }
  return readFile(path).catch(fail)
}

/**
 * Reads `tls.key` and `tls.crt`, as Kubernetes mounts a TLS secret. Returns null if the directory
 * has no such key.
 */
async function readKubernetesTlsSecret(location: Setting): Promise<Buffer | null> {
  const key = await realpath(join(location.value, 'tls.key')).catch(() => null)
  if (key === null) return null
  // Kubernetes updates both files by swapping a symlink, so the certificate next to the key's real
  // path is from the same version.
  const siblingPath = join(dirname(key), 'tls.crt')
  const certificate = await realpath(siblingPath).catch(() => join(location.value, 'tls.crt'))
  const read = (value: string): Promise<string> =>
    readStoreFile({ ...location, value }).then(bytes =>
      decodePemFile(bytes, value, message => configError(location, message)),
    )
  return Buffer.from(`${await read(key)}\n${await read(certificate)}`)
}

/**
 * The text between PEM blocks is ignored, so it need not be valid UTF-8. The blocks are ASCII, and
 * an invalid byte in one is reported when the block is parsed.
 */
export const decodePemFile = (
  bytes: Buffer,
  path: string,
  toError: (message: string) => Error,
): string => removeByteOrderMark(bytes, path, toError).toString()

export const computeDigest = (bytes: Uint8Array): string =>
  createHash('sha256').update(bytes).digest('hex')

/** Returns the digest of the file's current contents, or the empty string if it cannot be read. */
export const readFileDigest = (path: string): Promise<string> =>
  readStoreFile({ key: '', value: path }).then(computeDigest, () => '')
