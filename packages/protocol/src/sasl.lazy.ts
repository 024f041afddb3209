/** SASL authentication. The built package loads this on first use. */
export { oauthBearerExchange } from './sasl/oauth-bearer.ts'
export { plainExchange } from './sasl/plain.ts'
export { DelegationTokens, userAccount } from './sasl/scram-accounts.ts'
export { isProofValid, scramExchange } from './sasl/scram.ts'
export { SaslSession, illegalSaslState } from './sasl/session.ts'
