/** Describes how a listener verifies OAUTHBEARER tokens. `bearer-config.ts` parses the settings. */
import type { JvmTrustStore } from '@trimaran/security/jvm-trust-store'
import type { MechanismSettings } from '../security/sasl.ts'

interface ClaimSettings {
  readonly userClaim: string
  readonly skewMs: number
}

export interface ExpectedClaims {
  readonly issuer: string | null
  readonly audiences: readonly string[]
  /** Each applies only if no value is expected. */
  readonly allowsUnverifiedIssuer: boolean
  readonly allowsUnverifiedAudience: boolean
  /** The claim `typ` or `token_type` must be `Bearer`. */
  readonly requiresBearerType: boolean
}

export interface UserClaim {
  /** The names that lead to a claim, which may be nested. */
  readonly path: readonly string[]
  /** The result of a JSONPath is trimmed, and null counts as missing. */
  readonly isJsonPath: boolean
  readonly prefix: string
}

export interface SignedTokenConfig extends ClaimSettings, ExpectedClaims {
  readonly kind: 'signed'
  readonly keys: JwksConfig
  /**
   * Set if tokens are validated by Strimzi's rules. The first of `userClaims` that a token has
   * names its user, instead of `userClaim`.
   */
  readonly strimzi?: { readonly userClaims: readonly UserClaim[] }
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
  /** The prefix with which the user wrote those options, for messages. */
  readonly tlsPrefix?: string
  readonly jvmTrustStore?: JvmTrustStore | undefined
  /** How long keys stay valid without a refresh. By default they do not expire. */
  readonly expiryMs?: number | undefined
  /** Selects keys as Strimzi does: by `kid` alone, and only those with `"use": "sig"`. */
  readonly selection?: { readonly ignoresUse: boolean }
}

export interface UnsignedTokenConfig extends ClaimSettings {
  readonly kind: 'unsigned'
  readonly scopeClaim: string
  readonly requiredScopes: readonly string[]
}

export type BearerConfig = SignedTokenConfig | UnsignedTokenConfig

export const oauthPackage = 'org.apache.kafka.common.security.oauthbearer'
export const bearerHandlers = {
  signed: [
    `${oauthPackage}.OAuthBearerValidatorCallbackHandler`,
    `${oauthPackage}.secured.OAuthBearerValidatorCallbackHandler`,
  ],
  unsigned: `${oauthPackage}.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler`,
}
export const strimziHandler =
  'io.strimzi.kafka.oauth.server.JaasServerOauthValidatorCallbackHandler'
export const handlerKey = 'sasl.server.callback.handler.class'
export const urlKey = 'sasl.oauthbearer.jwks.endpoint.url'

/**
 * Returns true if the settings select Kafka's validator for unsigned tokens. That is Kafka's
 * default; here it must be configured explicitly, and `parseBearerConfig` may overrule it.
 */
export function requestsUnsignedTokens({
  setting,
  options,
}: Pick<MechanismSettings, 'setting' | 'options'>): boolean {
  const handler = setting(handlerKey)?.value
  if (handler) return handler === bearerHandlers.unsigned
  return !setting(urlKey)?.value && [...options.keys()].some(name => name.startsWith('unsecured'))
}
