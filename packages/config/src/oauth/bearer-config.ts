/** Parses the settings with which a listener verifies OAUTHBEARER tokens. */
import { readJvmTrustStore } from '@trimaran/security/jvm-trust-store'
import { configError, type Setting } from '@trimaran/security/settings'
import { splitList } from '../network/listeners.ts'
import { badConfig } from '../notices.ts'
import {
  type BearerConfig,
  bearerHandlers,
  type ExpectedClaims,
  handlerKey,
  type JwksConfig,
  oauthPackage,
  requestsUnsignedTokens,
  type SignedTokenConfig,
  strimziHandler,
  type UnsignedTokenConfig,
  urlKey,
  type UserClaim,
} from './sasl-oauth.ts'
import type { MechanismSettings } from '../security/sasl.ts'
import { UnusableMechanism } from '../security/sasl-unusable.ts'
import {
  readExpectedClaims,
  readKeySource,
  readUserClaims,
  requireIssuer,
  requireSupportedOptions,
} from './strimzi-oauth.ts'
import {
  findIneffectiveOptions,
  hasStrimziOptions,
  isValidatorOption,
  readStrimziOptions,
  type StrimziOptions,
} from './strimzi-options.ts'

const builtInValidators = [
  `${oauthPackage}.DefaultJwtValidator`,
  `${oauthPackage}.BrokerJwtValidator`,
]
const anyIssuerKey = 'sasl.oauthbearer.allow.unverified.issuer'
const userClaimKey = 'sasl.oauthbearer.sub.claim.name'
const validatorKey = 'sasl.oauthbearer.jwt.validator.class'
const allowedUrlsProperty = 'org.apache.kafka.sasl.oauthbearer.allowed.urls'

/**
 * Returns the key of a setting which shows that tokens are meant to be verified, even if it is in
 * the wrong place or belongs to another plugin. Plugins require an `unsecured…` option as a
 * placeholder, so next to such a setting that option is not consent to unsigned tokens.
 */
function findVerificationSetting({
  inheritedSetting,
  options,
  jaasKey,
  environment,
}: MechanismSettings): string | undefined {
  const keyOption = /^(?!unsecured|extension_).*(?:jwk|publicKey)/i
  const hasKeyOption = [...options.keys()].some(name => keyOption.test(name))
  const variable = Object.keys(environment).find(
    name => /^OAUTH_.*JWK/.test(name) && environment[name],
  )
  return hasKeyOption ? jaasKey : (inheritedSetting(urlKey)?.key ?? variable)
}

function chooseValidator(settings: MechanismSettings): 'kafka' | 'strimzi' | 'unsigned' {
  const handler = settings.setting(handlerKey)?.value ?? ''
  if (handler === strimziHandler) return 'strimzi'
  if (bearerHandlers.signed.includes(handler) || settings.setting(urlKey)) return 'kafka'
  if (hasStrimziOptions(settings)) return 'strimzi'
  return requestsUnsignedTokens(settings) && findVerificationSetting(settings) === undefined
    ? 'unsigned'
    : 'kafka'
}

/** Kafka's validator cannot replace Strimzi's, because it maps tokens to other principals. */
export const adviseHandler = (settings: MechanismSettings): string =>
  hasStrimziOptions(settings)
    ? `if it applies only the oauth.* options, set the key to ${strimziHandler}`
    : `if it checks only the signature, issuer and audience, set the key to ${bearerHandlers.signed[0]}`

/** Without the mechanism's prefix, the handler would also apply to SCRAM and PLAIN. */
function requiresStrimziHandler(
  { jaasKey }: MechanismSettings,
  problem: string,
): UnusableMechanism {
  const key = jaasKey.replace(/sasl\.jaas\.config$/, handlerKey)
  return new UnusableMechanism(
    `${problem}; to apply the oauth.* options, set ${key} to ${strimziHandler}`,
  )
}

/** Throws UnusableMechanism or BAD_CONFIG. */
export function parseBearerConfig(settings: MechanismSettings): BearerConfig {
  const validator = chooseValidator(settings)
  if (validator === 'unsigned') return unsignedTokenConfig(settings)
  const parse = validator === 'kafka' ? kafkaTokenConfig : strimziTokenConfig
  if (requestsUnsignedTokens(settings))
    settings.warn('OAUTHBEARER rejects unsigned tokens, because it has settings to verify tokens', {
      key: findVerificationSetting(settings) ?? 'oauth.*',
    })
  return parse(settings)
}

const isTrue = (value = ''): boolean => value.trim().toLowerCase() === 'true'

function kafkaTokenConfig(settings: MechanismSettings): SignedTokenConfig {
  const { setting, options, number } = settings
  const url = setting(urlKey)
  if (url === undefined) {
    if (hasStrimziOptions(settings))
      throw requiresStrimziHandler(settings, "Kafka's validator has no JWKS URL")
    const state = settings.inheritedSetting(urlKey) ? 'is blank for this listener' : 'is not set'
    throw new UnusableMechanism(
      `${urlKey} ${state}, so OAUTHBEARER cannot verify tokens; set it to the provider's JWKS URL`,
    )
  }
  const validator = setting(validatorKey)
  if (validator !== undefined && !builtInValidators.includes(validator.value))
    throw new UnusableMechanism(
      `${validator.key}: ${validator.value} is a Java class and cannot be loaded; if it checks only the signature, issuer and audience, set the key to ${builtInValidators[1]}`,
    )
  checkUrl(url, settings)
  const userClaim = setting(userClaimKey)?.value ?? 'sub'
  const claims = applyLeftoverOptions(settings, userClaim)
  return {
    kind: 'signed',
    userClaim,
    skewMs: number('sasl.oauthbearer.clock.skew.seconds') * 1000,
    ...claims,
    keys: {
      ...commonKeySettings(settings),
      key: url.key,
      url: url.value,
      refreshMs: number('sasl.oauthbearer.jwks.endpoint.refresh.ms'),
      tls: new Map([...options].filter(([name]) => name.startsWith('ssl.'))),
    },
  }
}

/** Returns the expected claims of Kafka's validator, with the restrictions of Strimzi's options. */
function applyLeftoverOptions(settings: MechanismSettings, userClaim: string): ExpectedClaims {
  const options = readSupportedOptions(settings, 'kafka')
  const userClaims = readUserClaims(options)
  // Either mapping could give a token the principal of another user, so neither is chosen.
  if (options.has('oauth.username.claim') && !isOnlyClaim(userClaims, userClaim))
    throw requiresStrimziHandler(
      settings,
      "Kafka's validator cannot apply oauth.username.* and oauth.fallback.*",
    )
  const checksTypeByDefault = [...options].some(
    ([name, { value }]) => value !== '' && isValidatorOption(name),
  )
  const leftovers = readExpectedClaims(options, { checksTypeByDefault })
  const claims = mergeClaims(readKafkaClaims(settings), leftovers, settings)
  requireIssuer(options, claims, { checksByDefault: false })
  return claims
}

/** Returns true if the principal is always the unchanged value of the named claim. */
const isOnlyClaim = (claims: readonly UserClaim[], name: string): boolean =>
  claims.every(({ path, prefix }) => prefix === '' && path.length === 1 && path[0] === name)

function warnAboutKafkaKeys(
  userClaims: readonly UserClaim[],
  { setting, warn }: MechanismSettings,
): void {
  const message = "configuration key without effect on a listener with Strimzi's options"
  const [userClaim, validator] = [setting(userClaimKey), setting(validatorKey)]
  if (userClaim !== undefined && !isOnlyClaim(userClaims, userClaim.value))
    warn(message, {
      key: userClaim.key,
      hint: 'set oauth.username.claim in the JAAS config instead',
    })
  if (validator !== undefined && !builtInValidators.includes(validator.value))
    warn(message, { key: validator.key })
}

function strimziTokenConfig(settings: MechanismSettings): SignedTokenConfig {
  const options = readSupportedOptions(settings, 'strimzi')
  const keys = readKeySource(options)
  const own = readExpectedClaims(options, { checksTypeByDefault: true })
  const claims = mergeClaims(own, readKafkaClaims(settings), settings)
  requireIssuer(options, claims, { checksByDefault: true })
  const strimzi = { userClaims: readUserClaims(options) }
  warnAboutKafkaKeys(strimzi.userClaims, settings)
  // Unlike Kafka's validator, the plugin has no list of allowed URLs.
  if (new URL(keys.url).protocol === 'http:') warnAboutHttp(keys, settings)
  return {
    kind: 'signed',
    userClaim: 'sub',
    skewMs: settings.number('sasl.oauthbearer.clock.skew.seconds') * 1000,
    ...claims,
    strimzi,
    keys: { ...commonKeySettings(settings), ...keys },
  }
}

const commonKeySettings = ({
  number,
  systemProperties,
}: MechanismSettings): Pick<JwksConfig, 'backoffMs' | 'backoffMaxMs' | 'jvmTrustStore'> => ({
  backoffMs: number('sasl.oauthbearer.jwks.endpoint.retry.backoff.ms'),
  backoffMaxMs: number('sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms'),
  jvmTrustStore: readJvmTrustStore(systemProperties),
})

const readKafkaClaims = ({ setting }: MechanismSettings): ExpectedClaims => ({
  issuer: setting('sasl.oauthbearer.expected.issuer')?.value ?? null,
  audiences: splitList(setting('sasl.oauthbearer.expected.audience')?.value ?? ''),
  allowsUnverifiedIssuer: isTrue(setting(anyIssuerKey)?.value),
  allowsUnverifiedAudience: isTrue(setting('sasl.oauthbearer.allow.unverified.audience')?.value),
  requiresBearerType: false,
})

/**
 * The validator's own settings take precedence. Those of the other one add the checks that are
 * missing, but never an opt-out.
 */
function mergeClaims(
  own: ExpectedClaims,
  other: ExpectedClaims,
  { warn }: MechanismSettings,
): ExpectedClaims {
  const issuer = own.issuer ?? other.issuer
  const audiences = own.audiences.length > 0 ? own.audiences : other.audiences
  const warnAboutConflict = (claim: string, option: string, expected: string): void =>
    warn(`the ${claim} settings conflict, so only the validator's own applies`, {
      keys: [`sasl.oauthbearer.expected.${claim}`, option],
      expected,
    })
  if (other.issuer !== null && other.issuer !== issuer)
    warnAboutConflict('issuer', 'oauth.valid.issuer.uri', issuer ?? '')
  if (other.audiences.length > 0 && audiences.some(each => !other.audiences.includes(each)))
    warnAboutConflict('audience', 'oauth.client.id', audiences.join())
  const requiresBearerType = own.requiresBearerType || other.requiresBearerType
  return { ...own, issuer, audiences, requiresBearerType }
}

/** Warns about the options that have no effect. Throws UnusableMechanism. */
function readSupportedOptions(
  settings: MechanismSettings,
  validator: 'kafka' | 'strimzi',
): StrimziOptions {
  const { jaasKey, warn } = settings
  const { options, unreadKeys } = readStrimziOptions(settings)
  requireSupportedOptions(options)
  const ignored = findIneffectiveOptions(options, validator)
  if (ignored.length > 0) warn('JAAS options ignored', { key: jaasKey, options: ignored })
  if (unreadKeys.length > 0)
    warn("OAuth settings ignored: the listener's callback handler does not read them", {
      keys: unreadKeys,
    })
  return options
}

/**
 * Validates the JWKS URL. An attacker who replaces the keys in transit can authenticate as any
 * user, so a plain HTTP URL must be listed in the system property with which Kafka 4 allows URLs.
 */
function checkUrl(url: Setting, settings: MechanismSettings): void {
  const protocol = URL.parse(url.value)?.protocol
  if (protocol === 'https:' || protocol === 'file:') return
  if (protocol !== 'http:') throw configError(url, 'the URL must start with https:// or file:/')
  if (!splitList(settings.systemProperties.get(allowedUrlsProperty) ?? '').includes(url.value)) {
    throw new UnusableMechanism(
      `${url.key}: the URL is not listed in -D${allowedUrlsProperty}, and keys fetched over HTTP can be forged; use https`,
    )
  }
  warnAboutHttp(url, settings)
}

const warnAboutHttp = ({ key }: Pick<Setting, 'key'>, { warn }: MechanismSettings): void =>
  warn('OAUTHBEARER keys are fetched over HTTP and can be forged', { key })

function unsignedTokenConfig({ options, jaasKey, warn }: MechanismSettings): UnsignedTokenConfig {
  const option = (name: string): string => options.get(`unsecuredValidator${name}`)?.trim() ?? ''
  const skewMs = Number(option('AllowableClockSkewMs'))
  if (!Number.isInteger(skewMs) || skewMs < 0)
    throw badConfig(
      `${jaasKey}: unsecuredValidatorAllowableClockSkewMs must be a non-negative integer`,
    )
  warn('OAUTHBEARER accepts unsigned tokens, so anyone can authenticate as any user', {
    hint: `set ${urlKey}`,
  })
  return {
    kind: 'unsigned',
    userClaim: option('PrincipalClaimName') || 'sub',
    skewMs,
    scopeClaim: option('ScopeClaimName') || 'scope',
    requiredScopes: splitList(option('RequiredScope'), /\s+/),
  }
}
