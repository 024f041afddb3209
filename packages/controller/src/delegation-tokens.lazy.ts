/** Delegation tokens. The built package loads this on first use. */
export {
  createDelegationToken,
  expireDelegationToken,
  renewDelegationToken,
  sweepDelegationTokens,
} from './security/delegation-tokens.ts'
