/**
 * Finds the OAUTHBEARER settings that skip the verification of a token's signature, issuer or
 * audience.
 */
import type { BearerConfig } from './sasl-oauth.ts'
import type { SaslListenerConfig } from '../security/sasl.ts'

export interface TokenRisk {
  /** The ID of the finding in `security check`. */
  readonly id: 'unsigned-tokens' | 'unverified-issuer' | 'unverified-audience'
  /** Continues a sentence that starts with the listener. */
  readonly problem: string
  readonly hint: string
  /** The setting with which a node starts anyway. */
  readonly optOut?: string
}

export const findTokenRisks = (listener: SaslListenerConfig | undefined): TokenRisk[] =>
  (listener?.mechanisms ?? []).flatMap(each => ('bearer' in each ? risksOf(each.bearer) : []))

const neitherIsSet = (claim: string): string =>
  `neither sasl.oauthbearer.expected.${claim} nor sasl.oauthbearer.allow.unverified.${claim} is set`

function risksOf(bearer: BearerConfig): TokenRisk[] {
  if (bearer.kind === 'unsigned') {
    const problem = 'accepts unsigned tokens, so a client can claim any principal'
    return [{ id: 'unsigned-tokens', problem, hint: 'set sasl.oauthbearer.jwks.endpoint.url' }]
  }
  const risks: TokenRisk[] = []
  if (bearer.issuer === null && !bearer.allowsUnverifiedIssuer)
    risks.push({
      id: 'unverified-issuer',
      problem: `accepts tokens of any issuer that shares the signing keys: ${neitherIsSet('issuer')}`,
      hint: "set sasl.oauthbearer.expected.issuer to the iss claim of the provider's tokens",
      optOut: bearer.strimzi
        ? 'oauth.check.issuer=false'
        : 'sasl.oauthbearer.allow.unverified.issuer=true',
    })
  const audienceCause = bearer.strimzi
    ? 'neither sasl.oauthbearer.expected.audience nor oauth.check.audience is set'
    : neitherIsSet('audience')
  if (bearer.audiences.length === 0 && !bearer.allowsUnverifiedAudience)
    risks.push({
      id: 'unverified-audience',
      problem: `accepts tokens that were not issued for this cluster: ${audienceCause}`,
      hint: "set sasl.oauthbearer.expected.audience to the aud claim of this cluster's tokens",
      optOut: bearer.strimzi
        ? 'oauth.check.audience=false'
        : 'sasl.oauthbearer.allow.unverified.audience=true',
    })
  return risks
}
