/** Opens JKS and PKCS12 files in a worker thread, and translates failures into config errors. */
import { createPrivateKey, X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { Worker } from 'node:worker_threads'
import { siblingModuleUrl } from '@trimaran/common'
import type { KeyStore, StorePasswords } from './key-stores.ts'
import { configError } from './settings.ts'
import { computeDigest } from './store-files.ts'

export interface JavaStoreRequest {
  readonly format: 'JKS' | 'PKCS12'
  readonly bytes: Uint8Array
  readonly storePassword: string
  /** Null for a trust store. */
  readonly keyPassword: string | null
}

type Problem = 'store password' | 'key password' | 'algorithm' | 'corrupt'

export type JavaStoreResult =
  /** Both are DER, the keys in PKCS8 format. */
  | { readonly keys: readonly Uint8Array[]; readonly certificates: readonly Uint8Array[] }
  | { readonly problem: Problem }

/** Cached because a node's listeners and links usually share the same two files. */
const cache = new Map<string, JavaStoreResult>()
const cacheSizeMax = 8

const conversionHint = "convert it with 'keytool -importkeystore -deststoretype PKCS12'"

/** Opens a file that is not PEM. Throws BAD_CONFIG. */
export async function openJavaStore(
  origin: Pick<KeyStore, 'source' | 'name'>,
  bytes: Buffer,
  passwords: StorePasswords,
): Promise<KeyStore> {
  const { store, key } = passwords
  const storePassword = store?.value ?? ''
  const keyPassword = key === null ? null : (key?.value ?? storePassword)
  const result = await openInWorker({
    format: detectFormat(origin, bytes),
    bytes,
    storePassword,
    keyPassword,
  })
  if ('problem' in result) throw toConfigError(result.problem, origin, passwords)
  try {
    const certificates = result.certificates.map(der => new X509Certificate(der))
    const keys = result.keys.map(der =>
      createPrivateKey({ key: Buffer.from(der), format: 'der', type: 'pkcs8' }),
    )
    return { ...origin, keys, certificates }
  } catch {
    throw toConfigError('corrupt', origin, passwords)
  }
}

function detectFormat(
  { source, name }: Pick<KeyStore, 'source' | 'name'>,
  bytes: Buffer,
): JavaStoreRequest['format'] {
  const magic = bytes.toString('hex', 0, 12)
  if (magic.startsWith('feedfeed')) return 'JKS'
  // PKCS12 is an ASN.1 sequence that starts with its version, 3.
  if (/^30(?:..){1,5}020103/.test(magic)) return 'PKCS12'
  if (magic.startsWith('cececece'))
    throw configError(source, `${name} is a JCEKS file; ${conversionHint}`)
  if (bytes.length === 0) throw configError(source, `${name} is empty; copy it again`)
  const hint =
    "to convert a DER certificate to PEM, use 'openssl x509 -inform DER', " +
    'and save a UTF-16 file as UTF-8'
  throw configError(source, `${name} is not a PEM, PKCS12 or JKS file; ${hint}`)
}

async function openInWorker(request: JavaStoreRequest): Promise<JavaStoreResult> {
  const id = computeDigest(
    Buffer.from(JSON.stringify({ ...request, bytes: computeDigest(request.bytes) })),
  )
  const cached = cache.get(id)
  if (cached !== undefined) return cached
  const thread = new Worker(new URL(siblingModuleUrl(import.meta, 'key-store-thread')), {
    workerData: request,
    execArgv: [],
  })
  const [result] = (await once(thread, 'message')) as [JavaStoreResult]
  const [oldest = ''] = cache.keys()
  if (cache.size >= cacheSizeMax) cache.delete(oldest)
  cache.set(id, result)
  return result
}

function toConfigError(
  problem: Problem,
  { source, name }: Pick<KeyStore, 'source' | 'name'>,
  { storeKey, store, key }: StorePasswords,
): Error {
  if (problem === 'corrupt')
    return configError(source, `${name} is truncated or corrupt; copy it again`)
  if (problem === 'algorithm') {
    return configError(
      source,
      `${name} uses an unsupported cipher or MAC; export it again with the defaults of keytool or OpenSSL, or use PEM`,
    )
  }
  if (problem === 'key password') {
    return key
      ? configError(key, `the password is incorrect for the private key in ${name}`)
      : configError(
          source,
          `the private key in ${name} has a separate password; set ssl.key.password`,
        )
  }
  return store === undefined
    ? configError(source, `${name} needs a password; set ${storeKey}`)
    : configError(store, `the password is incorrect for ${name}, or the file is corrupt`)
}
