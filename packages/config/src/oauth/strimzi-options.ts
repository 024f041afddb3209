/** Finds and classifies the `oauth.*` options of Strimzi's OAuth plugin. */
import { allOptionVariables, parseSystemProperties } from '@trimaran/security/jaas'
import { nonBlank, type Setting } from '@trimaran/security/settings'
import { bearerHandlers, handlerKey, strimziHandler } from './sasl-oauth.ts'
import type { MechanismSettings } from '../security/sasl.ts'

export const strimziUrlOption = 'oauth.jwks.endpoint.uri'

const optionNames = (text: string): readonly string[] =>
  text
    .trim()
    .split(/\s+/)
    .map(name => `oauth.${name}`)

/** With Kafka's validator, the checks that these enable still apply, but their opt-outs do not. */
const claimOptions = optionNames(`
  valid.issuer.uri check.issuer check.audience client.id
  check.access.token.type validation.skip.type.check`)
const userOptions = optionNames(`
  username.claim username.prefix fallback.username.claim fallback.username.prefix
  force.jsonpath.username.extraction`)
const keyOptions = optionNames(`
  jwks.endpoint.uri jwks.refresh.seconds jwks.expiry.seconds jwks.ignore.key.use
  access.token.is.jwt tokens.not.jwt
  ssl.truststore.location ssl.truststore.certificates ssl.truststore.password ssl.truststore.type
  ssl.endpoint.identification.algorithm`)
/** A Kafka broker uses these to obtain its own token. Nodes do not authenticate with tokens. */
const loginOptions = optionNames(`
  token.endpoint.uri client.secret client.credentials.grant.type scope audience
  client.assertion client.assertion.location client.assertion.type
  access.token access.token.location refresh.token refresh.token.location
  password.grant.username password.grant.password max.token.expiry.seconds`)
/**
 * These do not decide which tokens are valid. Only the plugin's own authorizers read groups, and
 * it reads the token type and the user info only with an introspection endpoint.
 */
const ineffectiveOptions = optionNames(`
  jwks.refresh.min.pause.seconds fail.fast connect.timeout.seconds read.timeout.seconds
  http.retries http.retry.pause.millis include.accept.header config.id enable.metrics
  server.bearer.token server.bearer.token.location ssl.secure.random.implementation
  crypto.provider.bouncycastle crypto.provider.bouncycastle.position
  groups.claim groups.claim.delimiter
  valid.token.type userinfo.endpoint.uri introspection.token.param.name`)
const reviewedOptions = [
  ...claimOptions,
  ...userOptions,
  ...keyOptions,
  ...loginOptions,
  ...ineffectiveOptions,
]

const unsupportedOptions = optionNames('introspection.endpoint.uri custom.claim.check')

/** Options by name. Each `key` identifies the source of the value. */
export type StrimziOptions = ReadonlyMap<string, Setting>

type Sources = Pick<MechanismSettings, 'jaasKey' | 'options' | 'keys' | 'setting' | 'environment'>

interface FoundOption extends Setting {
  readonly name: string
  readonly source: 'key' | 'jaas' | 'variable' | 'system-property'
}

/** The plugin's names are lowercase, but a name in another case must not be overlooked. */
const isStrimziOption = (name: string): boolean => /^oauth[._]/i.test(name)

const isLoginOption = (name: string): boolean =>
  loginOptions.includes(name) || name.startsWith('oauth.sasl.extension.')

/** The other options are also used to obtain tokens, or do not decide which tokens are valid. */
export const isValidatorOption = (name: string): boolean =>
  name !== 'oauth.client.id' && !isLoginOption(name) && !ineffectiveOptions.includes(name)

/**
 * Returns the options of all sources, by rising precedence. As in the plugin, a system property
 * overrides an environment variable such as OAUTH_CHECK_ISSUER, which overrides the JAAS option.
 * Variables with unknown names belong to other programs.
 */
function findOptions({ jaasKey, options, keys, setting, environment }: Sources): FoundOption[] {
  const found: FoundOption[] = []
  for (const key of keys) {
    const name = /(?:^|\.)(oauth\..*)/.exec(key.replace(/^listener\.name\.[^.]+\./, ''))?.[1]
    const given = name === undefined ? undefined : setting(name)
    if (name !== undefined && given?.key === key) found.push({ ...given, name, source: 'key' })
  }
  for (const [name, value] of options)
    found.push({ name, value, key: `${name} in ${jaasKey}`, source: 'jaas' })
  for (const name of [...reviewedOptions, ...unsupportedOptions]) {
    for (const key of [name, name.toUpperCase().replaceAll('.', '_')]) {
      const value = environment[key]
      if (value !== undefined) found.push({ name, value, key, source: 'variable' })
    }
  }
  for (const [name, value] of parseSystemProperties(environment, allOptionVariables))
    found.push({ name, value, key: `-D${name}`, source: 'system-property' })
  return found.filter(({ name }) => isStrimziOption(name))
}

/** A blank value counts as unset, except where it is the way to disable host name verification. */
const isSet = (option: FoundOption): boolean =>
  nonBlank(option) !== undefined || option.name === 'oauth.ssl.endpoint.identification.algorithm'

/** Variables such as OAUTH_CLIENT_ID are common in other programs. */
const isUnambiguous = (option: FoundOption): boolean =>
  option.source !== 'variable' || (nonBlank(option) !== undefined && isValidatorOption(option.name))

/**
 * Returns the options that apply to a listener, and the keys of those that its handler does not
 * read. Without a handler, any option may be meant for this listener, so all apply.
 */
export function readStrimziOptions(sources: Sources): {
  readonly options: StrimziOptions
  readonly unreadKeys: readonly string[]
} {
  const handler = sources.setting(handlerKey)?.value
  const isRead = ({ source }: FoundOption): boolean => {
    if (handler === strimziHandler) return source !== 'key'
    return source === 'jaas' || !bearerHandlers.signed.includes(handler ?? '')
  }
  const found = findOptions(sources).filter(isSet)
  return {
    options: new Map(found.filter(isRead).map(({ name, key, value }) => [name, { key, value }])),
    unreadKeys: found.filter(each => !isRead(each) && isUnambiguous(each)).map(({ key }) => key),
  }
}

/** Returns true if any source shows that the plugin is configured for a listener. */
export const hasStrimziOptions = (sources: Sources): boolean =>
  findOptions(sources).some(isUnambiguous)

/**
 * Returns an option that restricts access and is not supported. An unknown option counts, because
 * it may be a misspelled restriction, or one from a later release of the plugin.
 */
export const findUnsupportedOption = (options: StrimziOptions): Setting | undefined =>
  [...options].find(([name]) => !reviewedOptions.includes(name) && !isLoginOption(name))?.[1]

/** Returns the names of the options that have no effect with the given validator. */
export const findIneffectiveOptions = (
  options: StrimziOptions,
  validator: 'kafka' | 'strimzi',
): string[] =>
  [...options.keys()].filter(
    name =>
      ineffectiveOptions.includes(name) || (validator === 'kafka' && keyOptions.includes(name)),
  )
