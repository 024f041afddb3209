/** Parses the settings with which a listener verifies OAUTHBEARER tokens. */
import { type JvmTrustStore, readJvmTrustStore } from '@trimaran/security/jvm-trust-store'
import { configError } from '@trimaran/security/settings'
import { splitList } from './listeners.ts'
import { badConfig } from './notices.ts'
import type { MechanismSettings } from './sasl.ts'
import { UnusableMechanism } from './sasl-unusable.ts'

interface ClaimSettings {
  readonly userClaim: string
  readonly skewMs: number
}

export interface SignedTokenConfig extends ClaimSettings {
  readonly kind: 'signed'
  readonly keys: JwksConfig
  readonly audiences: readonly string[]
  /** Applies only if `audiences` is empty. */
  readonly allowsAnyAudience?: boolean
  readonly issuer: string | null
}

export interface JwksConfig {
  /** The config key of the URL. Messages use it because the URL itself may contain a password. */
  readonly key: string
  readonly url: string
  readonly refreshMs: number
  readonly backoffMs: number
  readonly backoffMaxMs: number
  /** The `ssl.*` options of the login module, as in Kafka. */
  readonly tls: ReadonlyMap<string, string>
  readonly jvmTrustStore?: JvmTrustStore | undefined
}

export interface UnsignedTokenConfig extends ClaimSettings {
  readonly kind: 'unsigned'
  readonly scopeClaim: string
  readonly requiredScopes: readonly string[]
}

export type BearerConfig = SignedTokenConfig | UnsignedTokenConfig

const oauth = 'org.apache.kafka.common.security.oauthbearer'
export const bearerHandlers = {
  signed: [
    `${oauth}.OAuthBearerValidatorCallbackHandler`,
    `${oauth}.secured.OAuthBearerValidatorCallbackHandler`,
  ],
  unsigned: `${oauth}.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler`,
}
const builtInValidators = [`${oauth}.DefaultJwtValidator`, `${oauth}.BrokerJwtValidator`]
const urlKey = 'sasl.oauthbearer.jwks.endpoint.url'
const allowedUrlsProperty = 'org.apache.kafka.sasl.oauthbearer.allowed.urls'

/**
 * Returns true if OAUTHBEARER does not verify token signatures on a listener. That is Kafka's
 * default; here it must be configured explicitly.
 */
export function acceptsUnsignedTokens({
  setting,
  options,
}: Pick<MechanismSettings, 'setting' | 'options'>): boolean {
  const handler = setting('sasl.server.callback.handler.class')?.value
  if (handler) return handler === bearerHandlers.unsigned
  return !setting(urlKey)?.value && [...options.keys()].some(name => name.startsWith('unsecured'))
}

const isTrue = (value = ''): boolean => value.trim().toLowerCase() === 'true'

/** Throws UnusableMechanism or BAD_CONFIG. */
export function parseBearerConfig(settings: MechanismSettings): BearerConfig {
  if (acceptsUnsignedTokens(settings)) return unsignedTokenConfig(settings)
  const { setting, options, number } = settings
  const url = setting(urlKey)
  if (url === undefined) {
    throw new UnusableMechanism(
      `${urlKey} is not set, so OAUTHBEARER cannot verify tokens; set it to the provider's JWKS URL, or, to test with unsigned tokens, add the option unsecuredLoginStringClaim_sub="NAME" to ${settings.jaasKey}`,
    )
  }
  const validator = setting('sasl.oauthbearer.jwt.validator.class')
  if (validator !== undefined && !builtInValidators.includes(validator.value))
    throw new UnusableMechanism(
      `${validator.key}: ${validator.value} is a Java class and cannot be loaded; remove the key`,
    )
  checkUrl(url, settings)
  const anyAudience = setting('sasl.oauthbearer.allow.unverified.audience')
  const anyIssuer = setting('sasl.oauthbearer.allow.unverified.issuer')
  const issuer = setting('sasl.oauthbearer.expected.issuer')?.value ?? null
  // Kafka 4.4 also requires an issuer by default, which would break existing configurations.
  if (anyIssuer !== undefined && !isTrue(anyIssuer.value) && issuer === null)
    throw new UnusableMechanism(
      `${anyIssuer.key} is false, so sasl.oauthbearer.expected.issuer must be set`,
    )
  return {
    kind: 'signed',
    userClaim: setting('sasl.oauthbearer.sub.claim.name')?.value ?? 'sub',
    skewMs: number('sasl.oauthbearer.clock.skew.seconds') * 1000,
    audiences: splitList(setting('sasl.oauthbearer.expected.audience')?.value ?? ''),
    ...(isTrue(anyAudience?.value) && { allowsAnyAudience: true }),
    issuer,
    keys: {
      key: url.key,
      url: url.value,
      refreshMs: number('sasl.oauthbearer.jwks.endpoint.refresh.ms'),
      backoffMs: number('sasl.oauthbearer.jwks.endpoint.retry.backoff.ms'),
      backoffMaxMs: number('sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms'),
      tls: new Map([...options].filter(([name]) => name.startsWith('ssl.'))),
      jvmTrustStore: readJvmTrustStore(settings.systemProperties),
    },
  }
}

/**
 * Validates the JWKS URL. An attacker who replaces the keys in transit can authenticate as any
 * user, so a plain HTTP URL must be listed in the system property with which Kafka 4 allows URLs.
 */
function checkUrl(
  url: { readonly key: string; readonly value: string },
  { systemProperties, warn }: MechanismSettings,
): void {
  const protocol = URL.parse(url.value)?.protocol
  if (protocol === 'https:' || protocol === 'file:') return
  if (protocol !== 'http:') throw configError(url, 'the URL must start with https:// or file:/')
  if (!splitList(systemProperties.get(allowedUrlsProperty) ?? '').includes(url.value)) {
    throw new UnusableMechanism(
      `${url.key}: keys fetched over HTTP can be forged; use https, or on a trusted network allow the URL with KAFKA_OPTS=-D${allowedUrlsProperty}=URL`,
    )
  }
  warn('OAUTHBEARER keys are fetched over HTTP and can be forged', { key: url.key })
}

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
