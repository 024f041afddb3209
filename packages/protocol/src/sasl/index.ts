export type {
  Exchange,
  SaltPassword,
  SaslMechanism,
  StoredCredential,
  TokenVerifier,
} from './mechanism.ts'
export {
  illegalSaslState,
  oauthBearerExchange,
  plainExchange,
  DelegationTokens,
  userAccount as scramUserAccount,
  isProofValid as isScramProofValid,
  scramExchange,
  SaslSession,
} from '../sasl.lazy.ts'
export type { SaslEvent, SaslListener } from './session.ts'
