import { usesTls } from '@trimaran/common'
import type { Environment } from '../sources/environment.ts'
import { hasHttpTls, httpListenerName } from './http-tls.ts'
import type { ListenerProtocols } from '../network/listener-protocols.ts'
import { badConfig, type ConfigNotice } from '../notices.ts'
import { tlsServiceNames } from '../network/http-services.ts'

/** Strimzi's builder names the same principals. It only attaches the token, for its authorizers. */
const builtInPrincipalBuilders = [
  'org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder',
  'io.strimzi.kafka.oauth.server.OAuthKafkaPrincipalBuilder',
]
const listenerKey = /^(?:listener\.name\.(?<listener>[^.]+)\.)?(?<name>.*)$/s

/**
 * Translates the TLS variables of Bitnami's image to config keys. As in that image, they override
 * KAFKA_CFG_SSL_….
 */
export function translateBitnamiTls(environment: Environment): ReadonlyMap<string, string> {
  const keys = new Map<string, string>()
  for (const [name, value = ''] of Object.entries(environment)) {
    const found = /^KAFKA_TLS_(?:(\w+)_)?CLIENT_AUTH$/.exec(name)
    if (found === null || value === '') continue
    const prefix = found[1] === undefined ? '' : `listener.name.${found[1].toLowerCase()}.`
    keys.set(`${prefix}ssl.client.auth`, value.toLowerCase())
  }
  const password = environment['KAFKA_CERTIFICATE_PASSWORD'] ?? ''
  const kinds =
    environment['KAFKA_TLS_TYPE']?.toUpperCase() === 'PEM'
      ? ['key']
      : ['key', 'keystore', 'truststore']
  if (password !== '') for (const kind of kinds) keys.set(`ssl.${kind}.password`, password)
  return keys
}

/**
 * Returns a notice about TLS keys that apply to no listener. Throws BAD_CONFIG for a custom
 * principal builder.
 */
export function checkTlsKeys(
  properties: ReadonlyMap<string, string>,
  { securityProtocols: kafkaProtocols, isSecured }: ListenerProtocols,
): readonly ConfigNotice[] {
  const securityProtocols = new Map(kafkaProtocols)
  // The HTTP, registry and proxy ports count as SASL_SSL listeners, because they too ignore
  // `ssl.client.auth` without a listener prefix.
  if (hasHttpTls(properties)) securityProtocols.set(httpListenerName, 'SASL_SSL')
  for (const name of tlsServiceNames(properties)) securityProtocols.set(name, 'SASL_SSL')
  const protocols = [...securityProtocols.values()]
  const hasLinkTls = ['accept', 'require'].includes(properties.get('node.link.security') ?? '')
  const unused: string[] = []
  for (const [key, text] of properties) {
    const { listener, name = '' } = listenerKey.exec(key)?.groups ?? {}
    if (text === '') continue
    if (name === 'principal.builder.class' && !builtInPrincipalBuilders.includes(text)) {
      if (isSecured || properties.get('authorizer.class.name')) {
        throw badConfig(
          `${key}: ${text} is a Java class and cannot be loaded; ACLs and super.users may depend on its principals, so first reproduce them with ssl.principal.mapping.rules or sasl.oauthbearer.sub.claim.name (oauth.username.claim with Strimzi's options), and only then remove the key`,
        )
      }
      unused.push(key)
    }
    if (!name.startsWith('ssl.') && name !== 'security.providers') continue
    const matchingProtocols =
      listener === undefined
        ? protocols
        : [securityProtocols.get(listener.toUpperCase()) ?? []].flat()
    const isUsed =
      key === 'ssl.client.auth'
        ? text === 'none' || matchingProtocols.includes('SSL')
        : matchingProtocols.some(protocol => hasLinkTls || usesTls(protocol))
    if (!isUsed) unused.push(key)
  }
  if (unused.length === 0) return []
  const hint =
    'check the names and protocols in listener.security.protocol.map; on SASL_SSL, ssl.client.auth needs the prefix listener.name.NAME.'
  return [
    {
      level: 'warn',
      message: 'configuration keys without effect: they apply to no TLS listener',
      fields: { keys: unused, hint },
    },
  ]
}
