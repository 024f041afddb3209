/** The object store of tiered storage. Its keys have the names that Aiven's Kafka plugin uses. */
import { join, resolve, sep } from 'node:path'
import { ClusterError } from '@trimaran/common'
import { type ConfigDef, parseConfigValue, parseTable, Settings } from '@trimaran/metadata'
import { memoryBudgets } from '@trimaran/runtime/memory-budgets'
import { findClosestMatch, objectStoreKeyPrefix } from './keys/known-keys.ts'
import { isLoopbackHost } from './network/listeners.ts'
import { canonicalPath, defaultLogDirTimeoutMs } from './directories/log-dirs.ts'
import type { MergedSources } from './sources/merge-sources.ts'
import { badConfig, type ConfigNotice } from './notices.ts'

export interface DirectoryStoreConfig {
  readonly kind: 'directory'
  readonly root: string
  /** Prepended to every key, without adding a `/`. */
  readonly prefix: string
}

const credentialSources = [
  'EnvironmentVariable',
  'WebIdentityTokenFile',
  'Container',
  'InstanceProfile',
] as const
/** The name of a provider class in the AWS SDK for Java, without `CredentialsProvider`. */
export type CredentialSource = (typeof credentialSources)[number]

export interface S3StoreConfig {
  readonly kind: 's3'
  readonly bucket: string
  /** Prepended to every key, without adding a `/`. */
  readonly prefix: string
  readonly region: string
  /** Null for Amazon S3. */
  readonly endpoint: string | null
  readonly isPathStyle: boolean
  /** Null selects the AWS SDK's default credential chain. */
  readonly credentials: {
    readonly accessKeyId: string
    readonly secretAccessKey: string
    readonly sessionToken?: string
  } | null
  /** Restricts the default credential chain to one source. */
  readonly credentialSource?: CredentialSource | undefined
  readonly verifiesCertificate: boolean
  readonly storageClass: string | null
  readonly timeoutMs: number
  readonly attemptTimeoutMs: number
}

export type ObjectStoreConfig = (DirectoryStoreConfig | S3StoreConfig) & {
  /** The read-only store from which a restore reads, set by `rsm.config.source.*`. */
  readonly source?: DirectoryStoreConfig | S3StoreConfig
}

/**
 * The definitions of the object store keys. They are kept out of the node's properties, so that no
 * config listing can reveal a credential.
 */
export const objectStoreConfigs: ReadonlyMap<string, ConfigDef> = parseTable(
  `
rsm.config.key.prefix | string | null | R |  | Prefix of all object keys, such as production/.
rsm.config.storage.aws.access.key.id | password | null | R |  | Access key ID. Without one, the AWS SDK's default credential chain applies.
rsm.config.storage.aws.certificate.check.enabled | boolean | true | R |  | Whether the endpoint's TLS certificate is verified.
rsm.config.storage.aws.credentials.provider.class | string | null | R |  | The only source of credentials if no access key is set: a class name that ends in EnvironmentVariable, WebIdentityTokenFile, Container, InstanceProfile or Default, followed by CredentialsProvider.
rsm.config.storage.aws.secret.access.key | password | null | R |  | Secret access key.
rsm.config.storage.aws.session.token | password | null | R |  | Session token of a temporary access key.
rsm.config.storage.backend.class | string | null | R |  | A class name that ends in S3Storage or FileSystemStorage. It is needed only if both a bucket and a directory are set.
rsm.config.storage.root | string | null | R |  | Existing directory to use instead of a bucket. All brokers must share it.
rsm.config.storage.s3.api.call.attempt.timeout | int | 20000 | R | >=1 | How long one attempt at a request may make no progress, in milliseconds.
rsm.config.storage.s3.api.call.timeout | int | 60000 | R | >=1 | How long a request, including its retries, may make no progress, in milliseconds.
rsm.config.storage.s3.bucket.name | string | null | R |  | Name of an existing bucket.
rsm.config.storage.s3.endpoint.url | string | null | R |  | URL of an S3-compatible store. Defaults to Amazon S3.
rsm.config.storage.s3.path.style.access.enabled | boolean | null | R |  | Whether the bucket is named in the path instead of the host name. Defaults to true if an endpoint is set.
rsm.config.storage.s3.region | string | null | R |  | Region of the bucket. It is required for Amazon S3, and defaults to us-east-1 if an endpoint is set.
rsm.config.storage.s3.storage.class | string | null | R |  | Storage class of new segment chunks of 128 KiB or more. It must allow immediate reads.
`,
  'broker',
)

const sourceInfix = 'source.'
const enableKey = 'remote.log.storage.system.enable'
/**
 * The minimum memory with tiered storage: 192 MiB for the node, plus the S3 client's thread and the
 * transfer buffers.
 */
const memoryMibMin = 384

/**
 * Matches unsupported keys about encryption or credentials. Ignoring one would upload unencrypted
 * data, or use the wrong identity.
 */
const securityKey = /encrypt(?!ion\.key)|\bsse\b|\bkms\b|credential|\brole\b/
/** The default credential chain includes the equivalents of these Java classes. */
const standardProvider =
  /\.(?:Default|EnvironmentVariable|WebIdentityTokenFile|Container|InstanceProfile)CredentialsProvider$/

interface NodeContext {
  /** Modified: defaults may be lowered, and a controller without a store resets the enable flag. */
  readonly properties: Map<string, string>
  readonly isBroker: boolean
  readonly logDirs: readonly string[]
  readonly notices: ConfigNotice[]
}

interface ResolvedObjectStore {
  /** Null if the node uses no store. */
  readonly objectStore: ObjectStoreConfig | null
}

/**
 * Throws BAD_CONFIG if a broker's settings are invalid, because it would otherwise run without
 * uploads and backups. This does not contact the store, so an outage never prevents startup.
 */
export function resolveObjectStore(
  sources: MergedSources,
  { properties, isBroker, logDirs, notices }: NodeContext,
): ResolvedObjectStore {
  const keys = new ObjectStoreKeys(sources)
  const warn = (message: string, fields: ConfigNotice['fields']): void =>
    void notices.push({ level: 'warn', message, fields })
  if (properties.get(enableKey)?.trim().toLowerCase() !== 'true') {
    const fields = { keys: keys.names.map(name => keys.keyOf(name)), hint: `set ${enableKey}=true` }
    if (keys.names.length > 0)
      warn('configuration keys without effect: tiered storage is not enabled', fields)
    return { objectStore: null }
  }
  try {
    for (const fields of keys.checkUnknown()) warn('unsupported object store key ignored', fields)
    const config = readObjectStoreConfig(keys, logDirs)
    const source = readSourceConfig(sources, config, logDirs, warn)
    if (!isBroker) return { objectStore: null }
    notices.push(...fitTieringToMemory(properties))
    if (config.kind === 's3' && config.credentials !== null && config.credentialSource)
      warn('configuration keys without effect: an access key is configured', {
        keys: [keys.keyOf('storage.aws.credentials.provider.class')],
      })
    const hint = config.kind === 's3' ? transportHint(config, keys) : null
    if (hint !== null)
      warn('records and credentials sent to the object store can be intercepted', { hint })
    return { objectStore: source === null ? config : { ...config, source } }
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error
    if (isBroker)
      throw badConfig(
        `the object store settings are invalid: ${error.message}. Correct them, or set ${enableKey}=false to run without uploads and backups`,
      )
    // A dedicated controller needs no store, and learns of tiered storage from the brokers.
    properties.set(enableKey, 'false')
    return { objectStore: null }
  }
}

/** The source inherits no setting, so that no credential is sent to the wrong endpoint. */
function readSourceConfig(
  sources: MergedSources,
  own: ObjectStoreConfig,
  logDirs: readonly string[],
  warn: (message: string, fields: ConfigNotice['fields']) => void,
): ObjectStoreConfig | null {
  const keys = new ObjectStoreKeys(sources, sourceInfix)
  if (keys.names.length === 0) return null
  for (const fields of keys.checkUnknown()) warn('unsupported object store key ignored', fields)
  const source = readObjectStoreConfig(keys, logDirs)
  const locate = (each: ObjectStoreConfig): string =>
    `${each.kind === 's3' ? `${each.endpoint}/${each.bucket}` : canonicalPath(each.root)}/${each.prefix}`
  if (locate(source) === locate(own))
    throw keys.invalid('*', 'must name another bucket or prefix than the one that is written to')
  const hint = source.kind === 's3' ? transportHint(source, keys) : null
  if (hint !== null)
    warn('records and credentials sent to the object store can be intercepted', { hint })
  return source
}

/** Lowers the defaults that do not fit within the node's memory limit. */
function fitTieringToMemory(properties: Map<string, string>): ConfigNotice[] {
  const settings = new Settings(properties)
  const { limitBytes } = memoryBudgets(settings)
  const budgetBytes = limitBytes / 16
  const lowerDefault = (key: string, value: number): void => {
    if (!properties.has(key) && value < settings.number(key))
      properties.set(key, String(Math.max(Math.floor(value), 1)))
  }
  lowerDefault('remote.log.cache.bytes', budgetBytes)
  // An upload holds the chunk that it reads, the one that it sends, and the S3 client's copy.
  const uploadBytes = 3 * settings.number('remote.log.chunk.bytes')
  lowerDefault('remote.log.manager.copier.thread.pool.size', budgetBytes / uploadBytes)
  if (limitBytes >= memoryMibMin * 1024 * 1024) return []
  const hint = `give a node with tiered storage ${memoryMibMin} MiB or more`
  return [{ level: 'warn', message: 'memory limit may be too low', fields: { hint } }]
}

/** Reads keys by their names after the prefix. Errors omit values, which may be secrets. */
class ObjectStoreKeys {
  readonly names: readonly string[]
  readonly #sources: MergedSources
  readonly #prefix: string

  constructor(sources: MergedSources, infix = '') {
    this.#sources = sources
    this.#prefix = objectStoreKeyPrefix(sources.resolved) + infix
    this.names = [...sources.original]
      .filter(([key, text]) => key.startsWith(this.#prefix) && text.trim() !== '')
      .map(([key]) => key.slice(this.#prefix.length))
  }

  keyOf(name: string): string {
    return this.#prefix + name
  }

  invalid(name: string, problem: string): ClusterError {
    return badConfig(`${this.keyOf(name)} ${problem}`)
  }

  text(name: string): string | null {
    const def = objectStoreConfigs.get(`rsm.config.${name}`)
    if (!this.names.includes(name)) return def?.defaultValue ?? null
    const { original, resolver } = this.#sources
    const key = this.keyOf(name)
    const text = resolver.credential(key, original.get(key) ?? '').trim()
    if (text === '') throw this.invalid(name, 'is empty after resolving its config provider')
    if (/\$\{.*\}/.test(text)) throw this.invalid(name, 'contains an unresolved placeholder')
    if (def === undefined || parseConfigValue(def, text).ok) return text
    const expected = def.type === 'boolean' ? 'true or false' : 'a positive 32-bit integer'
    throw this.invalid(name, `must be ${expected}`)
  }

  boolean(name: string): boolean | null {
    const text = this.text(name)
    return text === null ? null : text.toLowerCase() === 'true'
  }

  /** Returns the log fields for each ignored key. Throws if ignoring one is unsafe. */
  checkUnknown(): ConfigNotice['fields'][] {
    const knownNames = [...objectStoreConfigs.keys()].map(key => key.slice('rsm.config.'.length))
    return this.names.flatMap(name => {
      if (knownNames.includes(name) || name.startsWith(sourceInfix)) return []
      if (!securityKey.test(name)) {
        const nearest = findClosestMatch(name, knownNames)
        // Without the endpoint, requests for a private store would go to Amazon S3.
        if (
          nearest === 'storage.s3.endpoint.url' &&
          name.includes('s3') &&
          !this.names.includes(nearest)
        )
          throw this.invalid(name, `is unknown; rename it to ${this.keyOf(nearest)}`)
        return { key: this.keyOf(name), ...(nearest && { didYouMean: this.keyOf(nearest) }) }
      }
      const text = this.text(name) ?? ''
      if (text.toLowerCase() === 'false' || standardProvider.test(text)) return []
      const alternative = /credential|role/.test(name)
        ? "an S3 access key or the AWS SDK's default credential chain"
        : "the bucket's default encryption"
      throw this.invalid(name, `is not supported; remove it and use ${alternative}`)
    })
  }
}

function readObjectStoreConfig(
  keys: ObjectStoreKeys,
  logDirs: readonly string[],
): ObjectStoreConfig {
  const backend = keys.text('storage.backend.class')?.split('.').at(-1)
  if (backend !== undefined && backend !== 'S3Storage' && backend !== 'FileSystemStorage')
    throw keys.invalid('storage.backend.class', 'must be S3Storage or FileSystemStorage')
  const root = backend === 'S3Storage' ? null : keys.text('storage.root')
  const bucket = backend === 'FileSystemStorage' ? null : keys.text('storage.s3.bucket.name')
  const prefix = keys.text('key.prefix') ?? ''
  if (/(?:^|\/)[./]|[\\\p{Cc}]/u.test(prefix))
    throw keys.invalid('key.prefix', "must be a relative path whose names do not start with '.'")
  if (bucket !== null && root === null) return readS3(keys, bucket, prefix)
  if (bucket !== null || root === null)
    throw badConfig(
      `set either ${keys.keyOf('storage.s3.bucket.name')} or ${keys.keyOf('storage.root')}` +
        (backend === undefined ? '' : `, whichever ${backend} uses`),
    )
  const asPrefix = (path: string): string =>
    join(canonicalPath(resolve(path), defaultLogDirTimeoutMs), sep)
  if (logDirs.some(logDir => asPrefix(root).startsWith(asPrefix(logDir))))
    throw keys.invalid('storage.root', 'must be outside log.dirs')
  return { kind: 'directory', root: resolve(root), prefix }
}

function readS3(keys: ObjectStoreKeys, bucket: string, prefix: string): S3StoreConfig {
  if (!/^\w[\w.-]*$/.test(bucket))
    throw keys.invalid('storage.s3.bucket.name', 'must be a bucket name, without s3:// or a path')
  const endpoint = keys.text('storage.s3.endpoint.url')
  if (endpoint !== null && !(/^https?:\/\/[^@?#\s]+$/i.test(endpoint) && URL.canParse(endpoint)))
    throw keys.invalid(
      'storage.s3.endpoint.url',
      'must be an http:// or https:// URL without credentials or a query',
    )
  const region = keys.text('storage.s3.region') ?? (endpoint === null ? '' : 'us-east-1')
  if (!/^[a-z\d][a-z\d-]*$/i.test(region))
    throw keys.invalid('storage.s3.region', "must be the bucket's region, such as eu-west-1")
  const storageClass = keys.text('storage.s3.storage.class')?.toUpperCase() ?? null
  if (storageClass === 'GLACIER' || storageClass === 'DEEP_ARCHIVE')
    throw keys.invalid('storage.s3.storage.class', 'must allow immediate reads')
  return {
    kind: 's3',
    bucket,
    prefix,
    region,
    endpoint,
    isPathStyle: keys.boolean('storage.s3.path.style.access.enabled') ?? endpoint !== null,
    credentials: readCredentials(keys),
    credentialSource: readCredentialSource(keys),
    verifiesCertificate: keys.boolean('storage.aws.certificate.check.enabled') !== false,
    storageClass,
    timeoutMs: Number(keys.text('storage.s3.api.call.timeout')),
    attemptTimeoutMs: Number(keys.text('storage.s3.api.call.attempt.timeout')),
  }
}

function readCredentialSource(keys: ObjectStoreKeys): CredentialSource | undefined {
  const name = 'storage.aws.credentials.provider.class'
  const className = keys.text(name)?.split('.').at(-1)
  if (className === undefined || className === 'DefaultCredentialsProvider') return undefined
  const source = credentialSources.find(each => className === `${each}CredentialsProvider`)
  if (source !== undefined) return source
  const supported = credentialSources.map(each => `${each}CredentialsProvider`).join(', ')
  throw keys.invalid(name, `is not supported; remove it, or use one of ${supported}`)
}

function readCredentials(keys: ObjectStoreKeys): S3StoreConfig['credentials'] {
  const [idName, secretName] = ['storage.aws.access.key.id', 'storage.aws.secret.access.key']
  const [accessKeyId, secretAccessKey] = [keys.text(idName), keys.text(secretName)]
  const sessionToken = keys.text('storage.aws.session.token')
  if ((accessKeyId ?? secretAccessKey ?? sessionToken) === null) return null
  if (accessKeyId === null || secretAccessKey === null)
    throw keys.invalid(idName, `and ${keys.keyOf(secretName)} must both be set`)
  return { accessKeyId, secretAccessKey, ...(sessionToken !== null && { sessionToken }) }
}

/** Returns how to secure the connection to the store, or null if it is secure. */
function transportHint(config: S3StoreConfig, keys: ObjectStoreKeys): string | null {
  const url = config.endpoint === null ? null : new URL(config.endpoint)
  if (url !== null && isLoopbackHost(url.hostname.replaceAll(/[[\]]/g, ''))) return null
  if (url?.protocol === 'http:') return `use https:// in ${keys.keyOf('storage.s3.endpoint.url')}`
  if (config.verifiesCertificate) return null
  const key = keys.keyOf('storage.aws.certificate.check.enabled')
  return `remove ${key}, and trust a private CA with NODE_EXTRA_CA_CERTS`
}
