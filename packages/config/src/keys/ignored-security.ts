/**
 * Finds security settings that the node would ignore. If that would grant access, the node does not
 * start. Otherwise it warns.
 */
import { distance } from 'fastest-levenshtein'
import { type SecurityProtocol, usesSasl, usesTls } from '@trimaran/common'
import { parseJaasConfig, parseSystemProperties } from '@trimaran/security/jaas'
import { readJvmTrustStore } from '@trimaran/security/jvm-trust-store'
import { nonBlank, createSettingsLookup } from '@trimaran/security/settings'
import type { Environment } from '../sources/environment.ts'
import { httpListenerName } from '../security/http-tls.ts'
import { kindOfKey, normalizeKey, typosMax } from './known-keys.ts'
import { mappedProtocol } from '../network/listener-protocols.ts'
import { badConfig, type ConfigNotice } from '../notices.ts'
import { tlsServiceNames } from '../network/http-services.ts'
import { jaasKeyOf } from '../security/sasl-sources.ts'
import type { MechanismConfig, SaslListenerConfig } from '../security/sasl.ts'

type Properties = ReadonlyMap<string, string>

interface Listeners {
  readonly securityProtocols: ReadonlyMap<string, SecurityProtocol>
  readonly sasl: ReadonlyMap<string, SaslListenerConfig>
}

/** An access restriction that is not enabled. */
interface Restriction {
  readonly name: string
  /** The prefixes with which the key would apply. */
  readonly prefixes: readonly string[]
}

/** The node-wide keys that restrict access. The keys in one row are alternatives for each other. */
const nodeRestrictions = [
  ['authorizer.class.name'],
  ['console.password'],
  ['console.read.only'],
  ['http.ssl.enable'],
  ['http.token', 'http.token.file'],
  ['http.trust.loopback'],
  ['node.link.principals'],
  ['node.link.secret', 'node.link.secret.file'],
  ['node.link.security'],
]
const isRestrictive = (key: string, value: string): boolean =>
  key === 'http.trust.loopback'
    ? /^false$/i.test(value)
    : !/^(?:auto|false|none|off|requested|)$/i.test(value)

/**
 * Returns warnings about ignored security settings. Throws BAD_CONFIG if one would grant access.
 */
export function checkIgnoredSecurity(
  properties: Properties,
  environment: Environment,
  kafkaListeners: Listeners,
): ConfigNotice[] {
  const securityProtocols = new Map(kafkaListeners.securityProtocols)
  for (const name of tlsServiceNames(properties)) securityProtocols.set(name, 'SASL_SSL')
  const listeners = { ...kafkaListeners, securityProtocols }
  const restrictions = [
    ...missingRestrictions(properties, listeners),
    ...missingTrustStores(properties, environment, listeners),
  ]
  for (const [key, value] of properties) {
    const isUnknown = kindOfKey(key) === 'unknown'
    if (isUnknown) rejectAclRuleInUnknownKey(properties, key, value)
    if (!isUnknown && !key.startsWith('listener.name.')) continue
    const [intended] = restrictions.flatMap(restriction => intendedKey(key, restriction) ?? [])
    if (intended !== undefined && intended !== key && isRestrictive(intended, value)) {
      throw badConfig(
        `${key} is not a valid key, and ignoring it would grant access; ` +
          `rename it to ${intended} (in an environment variable, write _ as __)`,
      )
    }
  }
  rejectClientAuthOfUnknownListener(properties, listeners)
  rejectCertificateChecks(properties, environment, listeners)
  return [...uppercasePrefixNotices(properties), ...jaasOptionNotices(properties, listeners)]
}

const toListenerPrefix = (listener: string): string => `listener.name.${listener.toLowerCase()}.`

/**
 * Returns the prefixes with which `ssl.client.auth` applies to a listener. As in Kafka, a SASL_SSL
 * listener ignores the key without a prefix.
 */
const clientAuthPrefixes = (listener: string, protocol: SecurityProtocol): string[] =>
  usesSasl(protocol) ? [toListenerPrefix(listener)] : [toListenerPrefix(listener), '']

const resolveClientAuth = (
  properties: Properties,
  listener: string,
  protocol: SecurityProtocol,
): string =>
  clientAuthPrefixes(listener, protocol)
    .flatMap(prefix => properties.get(`${prefix}ssl.client.auth`) ?? [])[0]
    ?.toLowerCase() || 'none'

function missingRestrictions(
  properties: Properties,
  { securityProtocols, sasl }: Listeners,
): Restriction[] {
  const missing: Restriction[] = nodeRestrictions
    .filter(names => !names.some(name => properties.get(name)))
    .flatMap(names => names.map(name => ({ name, prefixes: [''] })))
  for (const [listener, protocol] of securityProtocols) {
    if (usesTls(protocol) && resolveClientAuth(properties, listener, protocol) !== 'required')
      missing.push({ name: 'ssl.client.auth', prefixes: clientAuthPrefixes(listener, protocol) })
    if (!sasl.get(listener)?.mechanisms.some(({ name }) => name === 'OAUTHBEARER')) continue
    const prefixes = [toListenerPrefix(`${listener}.oauthbearer`), toListenerPrefix(listener), '']
    for (const setting of ['expected.audience', 'expected.issuer', 'jwks.endpoint.url']) {
      const name = `sasl.oauthbearer.${setting}`
      if (!prefixes.some(prefix => properties.get(prefix + name))) missing.push({ name, prefixes })
    }
  }
  return missing
}

/**
 * Returns the trust store keys of listeners that request client certificates but have no trust
 * store. Such a listener accepts certificates from any public CA.
 */
function missingTrustStores(
  properties: Properties,
  environment: Environment,
  { securityProtocols }: Listeners,
): Restriction[] {
  if (readJvmTrustStore(parseSystemProperties(environment)) !== undefined) return []
  const names = ['ssl.truststore.location', 'ssl.truststore.certificates']
  return [...securityProtocols].flatMap(([listener, protocol]) => {
    if (!usesTls(protocol) || resolveClientAuth(properties, listener, protocol) === 'none')
      return []
    if (names.some(name => nonBlank(createSettingsLookup(properties, listener)(name)))) return []
    return names.map(name => ({ name, prefixes: [toListenerPrefix(listener), ''] }))
  })
}

/**
 * Returns the key of the restriction if `key` differs from it only by case, separators or typos.
 */
function intendedKey(key: string, { name, prefixes }: Restriction): string | null {
  // An authorizer applies to all listeners, so it takes no prefix.
  if (name === 'authorizer.class.name' && /(?:^|\.)authorizer\.class(?:\.name)?$/.test(key))
    return name
  // A well-formed key must match exactly: its listener may have a name similar to another's.
  const distanceMax = kindOfKey(key) === 'unknown' ? typosMax : 0
  const candidates = prefixes.map(prefix => prefix + name)
  return (
    candidates.find(each => distance(normalizeKey(key), normalizeKey(each)) <= distanceMax) ?? null
  )
}

/**
 * Throws if an unknown key looks like an ACL rule. That happens if `initial.acls` spans several
 * lines of a properties file without `\`, so that each further line is parsed as its own key.
 */
function rejectAclRuleInUnknownKey(properties: Properties, key: string, value: string): void {
  const line = `${key} ${value}`
  const resemblesRule = /\buser\b.*\s"?(?:topic|group|cluster|transactional|delegation)/i.test(line)
  const isRule =
    /^\W*(?:allow|deny)(?:\W*\s|user)/i.test(line) ||
    (/\bdeny\s/i.test(line) && (resemblesRule || /acl/i.test(key))) ||
    (resemblesRule && properties.has('initial.acls'))
  if (!isRule) return
  throw badConfig(
    `the unknown key '${key}' contains an ACL rule, which would be ignored; put all rules in ` +
      "initial.acls, and in a properties file end each of its lines but the last with '; \\'",
  )
}

/**
 * Throws if client certificates are required for a listener that does not exist, while an SSL
 * listener admits clients without one. The key was probably meant for that listener.
 */
function rejectClientAuthOfUnknownListener(
  properties: Properties,
  { securityProtocols }: Listeners,
): void {
  const keyOf = (listener: string): string => `${toListenerPrefix(listener)}ssl.client.auth`
  const open = [...securityProtocols].find(
    ([listener, protocol]) =>
      protocol === 'SSL' &&
      !properties.get(keyOf(listener)) &&
      resolveClientAuth(properties, listener, protocol) !== 'required',
  )?.[0]
  if (open === undefined) return
  const localNames = [...securityProtocols.keys(), httpListenerName].map(normalizeKey)
  for (const [key, value] of properties) {
    const name = /^listener\.name\.(.+)\.ssl\.client\.auth$/.exec(key)?.[1]?.toUpperCase()
    if (name === undefined || value.trim().toLowerCase() !== 'required') continue
    if (localNames.includes(normalizeKey(name))) continue
    // Nodes can share a file, so a custom name in the map may be the listener of another node.
    if ((mappedProtocol(properties, name) ?? name) !== name) continue
    throw badConfig(
      `${key} applies to no listener, while listener ${open} accepts clients without a ` +
        `certificate; set ${keyOf(open)}=required (or =none if that is intended)`,
    )
  }
}

/**
 * Throws for certificate checks that Trimaran does not support: revocation checks and custom trust
 * managers. Ignoring them would accept client certificates that Kafka rejects.
 */
function rejectCertificateChecks(
  properties: Properties,
  environment: Environment,
  { securityProtocols }: Listeners,
): void {
  const revocation = 'com.sun.net.ssl.checkRevocation'
  for (const [listener, protocol] of securityProtocols) {
    if (!usesTls(protocol) || resolveClientAuth(properties, listener, protocol) === 'none') continue
    if (parseSystemProperties(environment).get(revocation)?.toLowerCase() === 'true') {
      throw badConfig(
        `-D${revocation} is not supported, so listener ${listener} would accept revoked ` +
          'certificates; first enable an authorizer, deny their principals with ACLs and take ' +
          'them out of super.users, and only then remove the option',
      )
    }
    const algorithm = nonBlank(
      createSettingsLookup(properties, listener)('ssl.trustmanager.algorithm'),
    )
    if (algorithm !== undefined && !/^(?:Sun|Ibm)?(?:PKIX|X\.?509)$/i.test(algorithm.value)) {
      throw badConfig(
        `${algorithm.key}: custom trust managers are not supported, so listener ${listener} ` +
          'would accept client certificates that the trust manager rejects; first configure a ' +
          'trust store with only the certificates to accept, and only then remove the key',
      )
    }
  }
}

function uppercasePrefixNotices(properties: Properties): ConfigNotice[] {
  const keys = [...properties.keys()].filter(key => /^listener\.name\.[^.]*[A-Z]/.test(key))
  const message = 'configuration keys without effect: the listener prefix must be lowercase'
  return keys.length === 0 ? [] : [{ level: 'warn', message, fields: { keys } }]
}

/**
 * Returns the pattern of the JAAS options that are expected for a mechanism. It includes the
 * options with which a Kafka broker authenticates as a client, since they do not restrict access.
 */
function expectedOptionsOf(mechanism: MechanismConfig): RegExp {
  if (mechanism.name === 'PLAIN') return /^(?:username$|password$|serviceName$|user_)/
  if (mechanism.name !== 'OAUTHBEARER') return /^(?:username|password|serviceName)$/
  if (mechanism.bearer.kind === 'unsigned')
    return /^unsecured(?:Login|Validator(?:(?:Principal|Scope)ClaimName|RequiredScope|AllowableClockSkewMs)$)/
  // `parseBearerConfig` reports the `oauth.*` options.
  return mechanism.bearer.strimzi === undefined
    ? /^(?:clientId$|clientSecret$|scope$|extension_|unsecuredLogin|oauth\.|ssl\.)/
    : /^(?:unsecuredLogin|oauth\.)/
}

function jaasOptionNotices(properties: Properties, { sasl }: Listeners): ConfigNotice[] {
  return [...sasl].flatMap(([listener, { mechanisms }]) =>
    mechanisms.flatMap((mechanism): ConfigNotice[] => {
      const key = jaasKeyOf(listener, mechanism.name)
      const text = properties.get(key) ?? ''
      const options = [...(text === '' ? [] : parseJaasConfig(key, text).options.keys())]
        .filter(name => !expectedOptionsOf(mechanism).test(name))
        // After a misplaced quote, part of a password can be parsed as an option name.
        .map(name => (/^(?:oauth\.|unsecured|user|ssl\.|debug$)/i.test(name) ? name : '[hidden]'))
      if (options.length === 0) return []
      return [{ level: 'warn', message: 'JAAS options ignored', fields: { key, options } }]
    }),
  )
}
