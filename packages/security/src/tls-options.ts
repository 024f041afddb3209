/** Converts Kafka's `ssl.*` configs into options for `node:tls`. */
import { constants, type X509Certificate } from 'node:crypto'
import { createSecureContext, type SecureContextOptions } from 'node:tls'
import {
  type CertificateValidity,
  formatExpiryWarning,
  listValidities,
  selectIdentity,
  findValidityProblem,
  warnAboutServerCertificate,
} from './certificate-checks.ts'
import { type ClientAuth, parseClientAuth } from './client-auth.ts'
import { loadKeyStore, loadTrustStore, type StoreReader } from './key-stores.ts'
import { configError, nonBlank, type Settings } from './settings.ts'
import { computeDigest, readFileDigest, readStoreFile } from './store-files.ts'
import { parseVersionsAndSuites } from './tls-versions.ts'

export interface TlsMaterial {
  /**
   * For `tls.createSecureContext`. `key`, `cert` and `ca` are PEM. Without `ca`, the public CAs are
   * trusted.
   */
  readonly options: SecureContextOptions & {
    readonly key?: string
    readonly cert?: string
    readonly ca?: string[]
  }
  readonly clientAuth: ClientAuth
  /** Whether the connecting side verifies the host name against the certificate. */
  readonly verifiesHostNames: boolean
  /** This side's certificate; null for a client without one. */
  readonly certificate: X509Certificate | null
  /** The certificates that must stay valid; empty for a client without a certificate. */
  readonly validities: readonly CertificateValidity[]
  /** The digest of each file that was read, by path. */
  readonly files: ReadonlyMap<string, string>
  /** Warnings for the user. Each starts with its config key. */
  readonly warnings: readonly string[]
}

/**
 * Keys that name Java classes, each with its default. Any other value is rejected, because Java
 * classes cannot be loaded.
 */
const builtInClasses: Readonly<Record<string, string | null>> = {
  'ssl.engine.factory.class': 'org.apache.kafka.common.security.ssl.DefaultSslEngineFactory',
  'ssl.provider': 'SunJSSE',
  'security.providers': null,
}

interface LoadOptions {
  /** Returns true if this certificate is loaded, with a warning, outside its validity period. */
  readonly allowsInvalidDates?: (certificate: X509Certificate) => boolean
}

/**
 * Loads and validates Kafka's `ssl.*` settings. A server needs a key store. Throws BAD_CONFIG,
 * naming the invalid key.
 */
export async function loadTls(
  settings: Settings,
  side: 'server' | 'client',
  { allowsInvalidDates }: LoadOptions = {},
): Promise<TlsMaterial> {
  const files = new Map<string, string>()
  const warnings: string[] = []
  const reader: StoreReader = {
    settings,
    warn: ({ key }, text) => void warnings.push(`${key}: ${text}`),
    read: async location => {
      const bytes = await readStoreFile(location)
      files.set(location.value, computeDigest(bytes))
      return bytes
    },
  }
  rejectJavaClasses(settings)
  const clientAuth = parseClientAuth(settings)
  const verifiesHostNames = isHostnameVerificationEnabled(settings)
  const trust = await loadTrustStore(reader)
  if (trust?.certificates.length === 0) {
    throw configError(
      trust.source,
      `${trust.name} contains no certificate; add the certificates of the CAs to trust`,
    )
  }
  const options = {
    ...parseVersionsAndSuites(reader),
    // As in Java, each certificate of a trust store is trusted, not only a root.
    ...(trust && { ca: trust.certificates.map(String), allowPartialTrustChain: true }),
    secureOptions: constants.SSL_OP_NO_RENEGOTIATION,
  }
  const common = { clientAuth, verifiesHostNames, files, warnings }
  const store = await loadKeyStore(reader)
  if (store === null) {
    if (side === 'client') return { ...common, options, certificate: null, validities: [] }
    const hint = 'set it to a PEM, PKCS12 or JKS file with the private key and the certificate'
    throw configError({ key: 'ssl.keystore.location' }, `it is not set, and TLS needs it; ${hint}`)
  }
  const identity = selectIdentity(store)
  const problem = findValidityProblem(identity.certificate, Date.now())
  if (problem !== null && allowsInvalidDates?.(identity.certificate) !== true)
    throw configError(store.source, problem)
  const expiry = problem ?? formatExpiryWarning(identity.certificate, Date.now())
  if (expiry !== null) reader.warn(store.source, expiry)
  if (side === 'server') warnAboutServerCertificate(reader, store, identity, trust?.certificates)
  const key = identity.key.export({ type: 'pkcs8', format: 'pem' }).toString()
  const fullOptions = { ...options, key, cert: identity.chain.join('') }
  try {
    createSecureContext(fullOptions)
  } catch (error) {
    const { reason = 'no reason given' } = error as { reason?: string }
    const hint = 'use a P-256 key or an RSA key of 2048 bits, signed with SHA-256'
    throw configError(store.source, `OpenSSL rejected ${store.name} (${reason}); ${hint}`)
  }
  const validities = listValidities(identity, trust?.certificates ?? [], clientAuth !== 'none')
  return { ...common, options: fullOptions, certificate: identity.certificate, validities }
}

/** Returns whether any file's contents have changed since it was read. */
export async function haveFilesChanged({ files }: Pick<TlsMaterial, 'files'>): Promise<boolean> {
  for (const [path, digest] of files) if ((await readFileDigest(path)) !== digest) return true
  return false
}

function rejectJavaClasses(settings: Settings): void {
  for (const [key, builtIn] of Object.entries(builtInClasses)) {
    const setting = nonBlank(settings(key))
    if (setting === undefined || setting.value === builtIn) continue
    throw configError(
      setting,
      `${setting.value} is a Java class and cannot be loaded; first configure a trust store with only the certificates to accept, and only then remove the key`,
    )
  }
}

function isHostnameVerificationEnabled(settings: Settings): boolean {
  const setting = settings('ssl.endpoint.identification.algorithm')
  if (setting === undefined) return true
  const algorithm = setting.value.trim().toLowerCase()
  if (algorithm === 'https') return true
  // `none` is librdkafka's spelling.
  if (algorithm === '' || algorithm === 'none') return false
  throw configError(setting, `'${setting.value}' is not valid; use https`)
}
