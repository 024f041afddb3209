import { isNameTooLong, nameTooLong } from '@trimaran/metadata'
import type {
  ControllerRequests,
  DelegationToken,
  MetadataRecord,
  CallOutcome,
} from '@trimaran/metadata'
import { type Cluster, type Decision, failure, success } from '../cluster.ts'

type Creation = ControllerRequests['createDelegationToken']
type Change = ControllerRequests['renewDelegationToken']
type TokenDecision = Decision<Creation['response']>

/** Any authenticated user may create tokens. With maximum-length names, 10,000 tokens use 60 MB. */
const tokensMax = 10_000
/** Prevents one requester from exhausting the cluster-wide limit. */
const tokensPerRequesterMax = 1_000
const renewersLengthMax = 4_096

const notFound = failure('DELEGATION_TOKEN_NOT_FOUND', 'There is no such token.')
const expired = failure('DELEGATION_TOKEN_EXPIRED', 'The token has expired.')
const ownerMismatch = failure(
  'DELEGATION_TOKEN_OWNER_MISMATCH',
  'Only the owner and the renewers may change a token.',
)

const addDuration = (nowMs: number, durationMs: number): number =>
  Math.min(nowMs + durationMs, Number.MAX_SAFE_INTEGER)

const rejection = (outcome: CallOutcome): TokenDecision => ({
  records: [],
  response: { ...outcome, times: null },
})

function respond(token: DelegationToken, records: readonly MetadataRecord[]): TokenDecision {
  const { issueTimestampMs, expiryTimestampMs, maxTimestampMs } = token
  return {
    records,
    response: { ...success, times: { issueTimestampMs, expiryTimestampMs, maxTimestampMs } },
  }
}

const storeToken = (token: DelegationToken): TokenDecision =>
  respond(token, [{ kind: 'delegationToken', ...token }])

export function createDelegationToken(
  { image, wallMs }: Cluster,
  { lifetimeMs, periodMs, ...names }: Creation['request'],
): TokenDecision {
  const existing = image.delegationTokens.get(names.tokenId)
  if (existing !== undefined) return respond(existing, [])
  if (isNameTooLong(names.owner) || isNameTooLong(names.requester))
    return rejection(failure('INVALID_REQUEST', nameTooLong))
  if (names.renewers.join('').length > renewersLengthMax) {
    return rejection(
      failure(
        'INVALID_REQUEST',
        `The renewer names may total at most ${renewersLengthMax} characters.`,
      ),
    )
  }
  const requesterTokens = [...image.delegationTokens.values()].filter(
    token => token.requester === names.requester,
  )
  if (image.delegationTokens.size >= tokensMax || requesterTokens.length >= tokensPerRequesterMax) {
    const limits = `The limit is ${tokensMax} tokens per cluster and ${tokensPerRequesterMax} per requester. Expire unused tokens first.`
    return rejection(failure('POLICY_VIOLATION', limits))
  }
  const nowMs = wallMs()
  return storeToken({
    ...names,
    issueTimestampMs: nowMs,
    expiryTimestampMs: addDuration(nowMs, Math.min(lifetimeMs, periodMs)),
    maxTimestampMs: addDuration(nowMs, lifetimeMs),
  })
}

const mayChange = ({ owner, renewers }: DelegationToken, principal: string): boolean =>
  owner === principal || renewers.includes(principal)

const withExpiry = (token: DelegationToken, nowMs: number, periodMs: number): TokenDecision =>
  storeToken({
    ...token,
    expiryTimestampMs: Math.min(token.maxTimestampMs, addDuration(nowMs, periodMs)),
  })

export function renewDelegationToken(
  { image, wallMs }: Cluster,
  { tokenId, principal, periodMs }: Change['request'],
): TokenDecision {
  const token = image.delegationTokens.get(tokenId)
  const nowMs = wallMs()
  if (token === undefined) return rejection(notFound)
  if (token.expiryTimestampMs < nowMs) return rejection(expired)
  return mayChange(token, principal) ? withExpiry(token, nowMs, periodMs) : rejection(ownerMismatch)
}

export function expireDelegationToken(
  { image, wallMs }: Cluster,
  { tokenId, principal, periodMs }: Change['request'],
): TokenDecision {
  const token = image.delegationTokens.get(tokenId)
  const nowMs = wallMs()
  if (token === undefined) return rejection(notFound)
  if (!mayChange(token, principal)) return rejection(ownerMismatch)
  if (periodMs < 0) {
    return respond({ ...token, expiryTimestampMs: nowMs }, [
      { kind: 'removeDelegationToken', tokenId },
    ])
  }
  return token.expiryTimestampMs < nowMs ? rejection(expired) : withExpiry(token, nowMs, periodMs)
}

/** Returns the records that remove expired tokens. */
export function sweepDelegationTokens({ image, wallMs }: Cluster): MetadataRecord[] {
  const nowMs = wallMs()
  return [...image.delegationTokens.values()]
    .filter(token => token.expiryTimestampMs < nowMs)
    .map(({ tokenId }) => ({ kind: 'removeDelegationToken', tokenId }))
}
