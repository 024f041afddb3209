/** Reads Confluent's client properties for authentication and TLS with a schema registry. */
import { buildTlsOptions } from '@trimaran/client/open-socket'
import { resolveClientProperties } from '@trimaran/client/provider-references'
import { clientSecurityOf, type ClientSecurity, type ClientTls } from '@trimaran/client/security'
import { ClientError } from '@trimaran/client/errors'
import { UsageError } from '@trimaran/common/tool'
import type { HttpTransportOptions } from '@trimaran/registry/rest-client'
import { isProviderKey } from '@trimaran/security/config-providers'
import {
  isRegistryProperty,
  formatPropertyKeys,
  loadClientSecurity,
  type ClientProperties,
} from '@trimaran/terminal/client-properties'
import { printWarning } from '@trimaran/terminal/output'
import type { SelectedRegistry } from './registry-selection.ts'

const prefix = 'schema.registry.'
const userInfoKey = 'basic.auth.user.info'
const sourceKey = 'basic.auth.credentials.source'

const isTlsKey = (key: string): boolean => key.startsWith(`${prefix}ssl.`)
const withoutPrefix = (key: string): string =>
  key.startsWith(prefix) ? key.slice(prefix.length) : key

export async function registrySecurity(
  { urls, properties, isBuiltIn }: SelectedRegistry,
  environment = process.env,
): Promise<HttpTransportOptions> {
  const usesTls = urls.some(url => /^https:/i.test(url))
  warnAboutIgnoredKeys([...properties.keys()].filter(isRegistryProperty), usesTls)
  const kafka = isBuiltIn && usesTls ? await clientSecurityOf(properties, environment) : {}
  const hasTlsKeys = [...properties.keys()].some(isTlsKey)
  const tls = usesTls && hasTlsKeys ? await loadTls(properties, environment) : kafka.tls
  return {
    userInfo: await readUserInfo(properties, kafka, environment),
    tls: tls && buildTlsOptions(tls),
  }
}

function warnAboutIgnoredKeys(keys: readonly string[], usesTls: boolean): void {
  const unused = usesTls ? [] : keys.filter(isTlsKey)
  if (unused.length > 0)
    printWarning(
      `Ignored because the registry URL does not use HTTPS: ${formatPropertyKeys(unused)}.`,
    )
  const unknown = keys.filter(
    key => !isTlsKey(key) && !['url', userInfoKey, sourceKey].includes(withoutPrefix(key)),
  )
  if (unknown.length > 0)
    printWarning(
      `Unknown or unsupported registry properties are ignored: ${formatPropertyKeys(unknown)}.`,
    )
}

async function loadTls(
  properties: ClientProperties,
  environment: NodeJS.ProcessEnv,
): Promise<ClientTls | undefined> {
  const entries = [...properties]
    .filter(([key]) => isTlsKey(key) || isProviderKey(key))
    .map(([key, value]) => [withoutPrefix(key), value] as const)
  try {
    return (
      await loadClientSecurity(new Map([...entries, ['security.protocol', 'SSL']]), environment)
    ).tls
  } catch (error) {
    if (!(error instanceof ClientError)) throw error
    throw new UsageError(error.message.replaceAll(/(?<=^|\s)ssl\./g, `${prefix}ssl.`))
  }
}

/** Errors never quote a value, because a password could be under the wrong key. */
async function readUserInfo(
  properties: ClientProperties,
  kafka: ClientSecurity,
  environment: NodeJS.ProcessEnv,
): Promise<string | undefined> {
  const isSelected = (key: string): boolean => [userInfoKey, sourceKey].includes(withoutPrefix(key))
  const resolved = resolveClientProperties(properties, isSelected, { isStrict: true })
  const read = (key: string): string | undefined =>
    (resolved.get(prefix + key) ?? resolved.get(key))?.trim() || undefined
  const userInfo = read(userInfoKey)
  switch (read(sourceKey)?.toUpperCase() ?? (userInfo && 'USER_INFO')) {
    case undefined:
      return saslUserInfo(kafka)
    case 'URL':
      return undefined
    case 'USER_INFO':
      if (userInfo?.includes(':')) return userInfo
      throw new UsageError(`${userInfoKey} must have the form user:password.`)
    case 'SASL_INHERIT': {
      const inherited = saslUserInfo(await clientSecurityOf(properties, environment))
      if (inherited !== undefined) return inherited
      throw new UsageError(`${sourceKey}=SASL_INHERIT requires PLAIN or SCRAM credentials.`)
    }
    default:
      throw new UsageError(`${sourceKey} must be USER_INFO, URL or SASL_INHERIT.`)
  }
}

const saslUserInfo = ({ sasl }: ClientSecurity): string | undefined =>
  sasl === undefined || sasl.mechanism === 'OAUTHBEARER'
    ? undefined
    : `${sasl.username}:${sasl.password}`
