/** Reads Kafka client properties from files and from the command line. */
import { existsSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { resolveClientProperties } from '@trimaran/client/provider-references'
import {
  clientSecurityOf,
  isSecurityProperty,
  type ClientSecurity,
} from '@trimaran/client/security'
import { UsageError } from '@trimaran/common/tool'
import { parseProperties } from '@trimaran/security/properties-file'
import { printWarning } from './output.ts'
import { readText } from './read-text.ts'

export type ClientProperties = ReadonlyMap<string, string>

/** Returns true for properties that set the bootstrap servers, TLS or authentication. */
export const isConnectionProperty = (key: string): boolean =>
  key === 'bootstrap.servers' || isSecurityProperty(key)

/** Returns true for Confluent's properties for the connection to a schema registry. */
export const isRegistryProperty = (key: string): boolean =>
  /^(?:schema\.registry|basic\.auth|bearer\.auth)\./.test(key)

const isSecurityOrRegistryProperty = (key: string): boolean =>
  isSecurityProperty(key) || isRegistryProperty(key)

/** Resolves keystore paths against the first directory in which they exist. */
export const withAbsolutePaths = (
  properties: ClientProperties,
  directories: readonly string[],
): ClientProperties =>
  new Map(
    [...properties].map(([key, value]) => {
      const isPath = isSecurityOrRegistryProperty(key) && key.endsWith('.location') && value !== ''
      const paths = isPath ? directories.map(directory => resolve(directory, value)) : []
      return [key, paths.find(path => existsSync(path)) ?? value]
    }),
  )

/**
 * Matches a key that only librdkafka uses, which identifies a file as a librdkafka config instead
 * of a Java one.
 */
const librdkafkaKey =
  /^[ \t]*(?:sasl\.(?:username|password|mechanisms|oauthbearer\.client\.(?:id|secret))|ssl\.(?:ca|key|certificate)\.(?:location|pem)|metadata\.broker\.list)[ \t]*=/m
const credentialLine =
  /^[ \t]*(?:sasl\.(?:username|password|oauthbearer\.client\.(?:id|secret))|ssl\.key(?:store)?\.password)[ \t]*=.*/gm

function readProperties(file: string): ClientProperties {
  const text = readText(file)
  // librdkafka files have no escape sequences, so backslashes in their credentials are literal.
  // Other values are still parsed with Java's escapes, which inline PEM text needs.
  const escaped = librdkafkaKey.test(text)
    ? text.replaceAll(credentialLine, line => line.replaceAll('\\', '\\\\'))
    : text
  // Resolve config provider references such as `${env:NAME}`, except in security properties. Those
  // are resolved on use, so that a saved context never stores a resolved secret.
  return resolveClientProperties(
    parseProperties(escaped, file),
    key => !isSecurityOrRegistryProperty(key) && !key.startsWith('listener.name.'),
  )
}

/**
 * Reads a user-specified file. Relative paths resolve against the working directory, as in Kafka,
 * and then against the file's directory.
 */
export const readClientProperties = (file: string): ClientProperties =>
  withAbsolutePaths(readProperties(file), ['.', dirname(file)])

/** Reads the properties file of a discovered cluster. `file` is null if the cluster has none. */
export const readClusterClientProperties = (file: string | null): ClientProperties =>
  file === null ? new Map() : withAbsolutePaths(readProperties(file), [dirname(file), '.'])

/**
 * Parses the values of `--command-property`. Errors never quote a value, since it may be a
 * password.
 */
export const parseClientProperties = (lines: readonly string[]): ClientProperties =>
  new Map(
    lines.map(line => {
      const index = line.indexOf('=')
      if (index < 1) throw new UsageError('A client property must have the form key=value.')
      return [line.slice(0, index).trim(), line.slice(index + 1)]
    }),
  )

/**
 * Lists keys for a message, hiding malformed ones: a line of a private key or password with a
 * missing `\` continuation is parsed as a key.
 */
export function formatPropertyKeys(keys: readonly string[]): string {
  const shown = keys.map(key =>
    /^[a-z]+$|^[a-z][\w-]*(\.[\w-]+)+$/.test(key) ? key : '(invalid key)',
  )
  return [...new Set(shown)].join(', ')
}

/**
 * The security properties that cause no warning: the client either applies them, or can ignore them
 * without weakening security.
 */
const recognizedKeys: readonly RegExp[] = [
  /^config\.providers(?:\.|$)/,
  /^security\.(?:protocol|providers|inter\.broker\.protocol)$/,
  /^ssl\.(?:key|trust)store\.(?:location|password|type|key|certificates|certificate\.chain)$/,
  /^(?:ssl\.(?:ca|key|certificate)|https\.ca)\.(?:location|pem)$/,
  /^ssl\.(?:key\.password|cipher\.suites|enabled\.protocols|protocol|provider|client\.auth)$/,
  /^ssl\.(?:endpoint\.identification\.algorithm|engine\.factory\.class)$/,
  /^enable\.(?:ssl\.certificate\.verification|sasl\.oauthbearer\.unsecure\.jwt)$/,
  /^sasl\.(?:mechanisms?|username|password|jaas\.config|(?:client|login|oauthbearer)\..+)$/,
]

/** Like `clientSecurityOf`, by default with this process's KAFKA_OPTS, and prints warnings. */
export async function loadClientSecurity(
  properties: ClientProperties,
  environment = process.env,
): Promise<ClientSecurity> {
  const security = await clientSecurityOf(properties, environment)
  warnAboutSecurity(properties, security)
  return security
}

export function warnAboutSecurity(properties: ClientProperties, security: ClientSecurity): void {
  for (const text of security.warnings ?? []) printWarning(text)
  const unused = [...properties.keys()].filter(
    key =>
      (key.startsWith('ssl.') && security.tls === undefined) ||
      (key.startsWith('sasl.') && security.sasl === undefined),
  )
  if (unused.length > 0) {
    const protocol = properties.get('security.protocol') ?? 'PLAINTEXT'
    printWarning(`Ignored because security.protocol is ${protocol}: ${formatPropertyKeys(unused)}.`)
  }
  const ignored = [...properties.keys()]
    .filter(key => isSecurityProperty(key) && !unused.includes(key))
    .filter(key => !recognizedKeys.some(pattern => pattern.test(key)))
  if (ignored.length > 0)
    printWarning(
      `Unknown or unsupported security properties are ignored: ${formatPropertyKeys(ignored)}.`,
    )
}
