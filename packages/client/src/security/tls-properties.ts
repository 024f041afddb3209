/** Converts Java and librdkafka `ssl.*` client properties to TLS settings. */
import { readdir, readFile, stat } from 'node:fs/promises'
import { join } from 'node:path'
import type { ConfigProviders } from '@trimaran/security/config-providers'
import { readJvmTrustStore, withJvmTrustStore } from '@trimaran/security/jvm-trust-store'
import { nonBlank, type Setting, type Settings } from '@trimaran/security/settings'
import { decodePemFile } from '@trimaran/security/store-files'
import { ClientError } from '../errors.ts'
import type { ClientTls } from './security.ts'

export interface PropertyReader {
  readonly settings: Settings
  /** The Java system properties (`-D`) in KAFKA_OPTS. */
  readonly systemProperties: ReadonlyMap<string, string>
  readonly providers: ConfigProviders
  readonly warnings: string[]
  readonly supplyToken?: TokenSupplier | undefined
}

/** Returns a new OAUTHBEARER token. Only code can provide one: no property does. */
export type TokenSupplier = () => Promise<string>

export const invalidProperty = (key: string, text: string): ClientError =>
  new ClientError(`${key}: ${text}`, { kind: 'badOption' })

/** Returns the first of the keys that is set. */
export const firstSetting = (settings: Settings, ...keys: readonly string[]): Setting | undefined =>
  keys.map(key => nonBlank(settings(key))).find(setting => setting !== undefined)

export function parseBooleanSetting(setting: Setting | undefined, defaultValue = false): boolean {
  const normalized = setting?.value.trim().toLowerCase() ?? String(defaultValue)
  if (normalized === 'true' || normalized === 'false') return normalized === 'true'
  throw invalidProperty(setting?.key ?? '', `it must be true or false, not "${normalized}".`)
}

/**
 * Each row has the Java key for inline PEM, then librdkafka's keys for inline PEM and for a PEM
 * file.
 */
const pemKeys = [
  ['ssl.truststore.certificates', 'ssl.ca.pem', 'ssl.ca.location'],
  ['ssl.keystore.certificate.chain', 'ssl.certificate.pem', 'ssl.certificate.location'],
  ['ssl.keystore.key', 'ssl.key.pem', 'ssl.key.location'],
] as const

/** Reads the `ssl.*` properties. */
export async function loadClientTls(reader: PropertyReader): Promise<ClientTls> {
  const { settings, systemProperties } = reader
  if (nonBlank(settings('ssl.crl.location')) !== undefined)
    throw invalidProperty(
      'ssl.crl.location',
      'certificate revocation lists are not supported; first configure a trust store with only the certificates to accept, and only then remove this property.',
    )
  const translated = new Map<string, Setting | undefined>()
  for (const [key, inlineKey, fileKey] of pemKeys)
    translated.set(
      key,
      firstSetting(settings, key, inlineKey) ?? (await readPem(settings(fileKey))),
    )
  const clientSettings: Settings = key => translated.get(key) ?? trimSetting(settings(key))
  const { loadTls } = await import('@trimaran/security/tls-options')
  const material = await loadTls(
    withJvmTrustStore(clientSettings, readJvmTrustStore(systemProperties)),
    'client',
  )
  reader.warnings.push(...material.warnings)
  const isVerified = parseBooleanSetting(
    nonBlank(settings('enable.ssl.certificate.verification')),
    true,
  )
  const verifies = material.verifiesHostNames ? 'hostName' : 'authority'
  return { context: material.options, verifies: isVerified ? verifies : 'nothing' }
}

/** Kafka trims every value, and properties files often have trailing whitespace. */
const trimSetting = (setting: Setting | undefined): Setting | undefined =>
  setting && { ...setting, value: setting.value.trim() }

/**
 * Reads a PEM file or a directory of certificates. Returns undefined if the location is unset or is
 * `probe`, librdkafka's value for the default CAs.
 */
export async function readPem(location: Setting | undefined): Promise<Setting | undefined> {
  const path = location?.value.trim() ?? ''
  if (location === undefined || path === '' || path === 'probe') return undefined
  let contents: (readonly [file: string, bytes: Buffer])[]
  try {
    const files = (await stat(path)).isDirectory()
      ? (await readdir(path))
          .filter(name => /\.(pem|crt|\d)$/.test(name))
          .map(name => join(path, name))
      : [path]
    contents = await Promise.all(files.map(async file => [file, await readFile(file)] as const))
  } catch (error) {
    // Do not print a private key that was pasted in place of a path.
    const name = path.includes('-----') ? 'expected a file path, not inline PEM; the value' : path
    throw invalidProperty(
      location.key,
      `${name} cannot be read (${(error as NodeJS.ErrnoException).code}).`,
    )
  }
  const invalid = (message: string): Error => invalidProperty(location.key, message)
  const value = contents.map(([file, bytes]) => decodePemFile(bytes, file, invalid)).join('\n')
  if (value.includes('-----BEGIN ')) return { key: location.key, value }
  throw invalid(`${path} contains no PEM data.`)
}
