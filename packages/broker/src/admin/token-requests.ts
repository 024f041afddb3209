/** Helpers shared by the four delegation token APIs (KIP-48). */
import { anonymousPrincipal, type Principal } from '@trimaran/common'
import { type DelegationToken, Settings } from '@trimaran/metadata'
import { delegationTokenHmac, errorCodes } from '@trimaran/protocol'
import { logChange } from './audit-log.ts'
import { changeSecurity } from './change-security.ts'
import type { AdminContext } from '../dispatch/context.ts'

export const noTimestamp = -1

export interface PrincipalParts {
  readonly principalType: string
  readonly principalName: string
}

export const principalFrom = (parts: PrincipalParts): Principal =>
  `${parts.principalType}:${parts.principalName}`

export function splitPrincipal(principal: Principal): PrincipalParts {
  const colon = principal.indexOf(':')
  return { principalType: principal.slice(0, colon), principalName: principal.slice(colon + 1) }
}

/** Returns the fields that name the owner and the requester of a token in responses. */
export function ownerFields(owner: Principal, requester: Principal) {
  const { principalType, principalName } = splitPrincipal(requester)
  return {
    ...splitPrincipal(owner),
    tokenRequesterPrincipalType: principalType,
    tokenRequesterPrincipalName: principalName,
  }
}

export const requesterOf = ({ connection }: AdminContext): Principal =>
  connection.principal ?? anonymousPrincipal

/**
 * Only authenticated clients may send token requests. Token sessions are excluded because a token
 * could renew itself, and connections with a fixed permission limit, such as those of web console
 * guests, because a token would not have that limit.
 */
export const allowsTokenRequests = ({ connection }: AdminContext): boolean =>
  connection.securityProtocol !== 'PLAINTEXT' &&
  (connection.principal ?? anonymousPrincipal) !== anonymousPrincipal &&
  connection.isTokenSession !== true &&
  connection.ceiling === undefined

const readTokenSecret = ({ config }: AdminContext): string =>
  new Settings(config.properties).text('delegation.token.secret.key') ?? ''

/** Returns NONE if token requests are allowed on this connection, or else the error code. */
export function tokenRequestError(context: AdminContext): number {
  if (!allowsTokenRequests(context)) return errorCodes.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED
  return readTokenSecret(context) === ''
    ? errorCodes.DELEGATION_TOKEN_AUTH_DISABLED
    : errorCodes.NONE
}

export const computeHmac = (context: AdminContext, tokenId: string): Uint8Array =>
  delegationTokenHmac(context.hashing, readTokenSecret(context), tokenId)

/**
 * Caches HMACs, because a request identifies its token by HMAC and must compare against all of
 * them. Token objects are shared between a node's metadata images.
 */
const hmacs = new WeakMap<object, WeakMap<DelegationToken, Uint8Array>>()

export function getCachedHmac(context: AdminContext, token: DelegationToken): Uint8Array {
  const { properties } = context.config
  const hmacsByToken = hmacs.get(properties) ?? new WeakMap<DelegationToken, Uint8Array>()
  const hmac = hmacsByToken.get(token) ?? computeHmac(context, token.tokenId)
  hmacs.set(properties, hmacsByToken.set(token, hmac))
  return hmac
}

/**
 * Caps the requested period at the configured value. A period below 1 selects the configured value.
 */
export function capToConfig({ config }: AdminContext, key: string, requestedMs: number): number {
  const maxMs = new Settings(config.properties).number(key)
  return requestedMs > 0 ? Math.min(requestedMs, maxMs) : maxMs
}

/**
 * On errors Kafka returns timestamp 0, or −1 if token requests are not allowed on the connection.
 */
export const expiryResponse = (
  errorCode: number,
  expiryTimestampMs = errorCode === errorCodes.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED
    ? noTimestamp
    : 0,
) => ({
  errorCode,
  expiryTimestampMs,
})

/** Renews or expires the token with this HMAC. The controller authorizes the requester. */
export async function changeExpiry(
  context: AdminContext,
  kind: 'renewDelegationToken' | 'expireDelegationToken',
  hmac: Uint8Array,
  periodMs: number,
): Promise<ReturnType<typeof expiryResponse>> {
  const rejection = tokenRequestError(context)
  if (rejection !== errorCodes.NONE) return expiryResponse(rejection)
  const tokens = [...context.image().delegationTokens.values()]
  const tokenId = tokens.find(token =>
    context.hashing.equal(getCachedHmac(context, token), hmac),
  )?.tokenId
  if (tokenId === undefined) return expiryResponse(errorCodes.DELEGATION_TOKEN_NOT_FOUND)
  const changed = await changeSecurity(
    context,
    kind,
    { tokenId, principal: requesterOf(context), periodMs },
    // A renewal with a short period also shortens the token's validity.
    { mayRevoke: true },
  )
  if ('failure' in changed) return expiryResponse(changed.failure.errorCode)
  const expiryTimestampMs = changed.response.times?.expiryTimestampMs ?? context.clock.wallMs()
  logChange(context, 'delegation token expiry changed', [tokenId], { expiryTimestampMs })
  return expiryResponse(errorCodes.NONE, expiryTimestampMs)
}
