/**
 * CreateDelegationToken v1–3: forwarded to the controller. It uses this node's lifetime settings
 * and secret key, and the key never leaves the node. Creating a token for another owner requires
 * CREATE_TOKENS on that user (KIP-373).
 */
import { anonymousPrincipal, emptyBytes, type Principal, randomUuid } from '@trimaran/common'
import { apis, errorCodes, type RequestOf } from '@trimaran/protocol'
import { respondWith } from '../access/rules.ts'
import { logChange } from '../admin/audit-log.ts'
import { changeSecurity } from '../admin/change-security.ts'
import type { AdminContext } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'
import {
  capToConfig,
  computeHmac,
  allowsTokenRequests,
  noTimestamp,
  ownerFields,
  principalFrom,
  requesterOf,
  tokenRequestError,
} from '../admin/token-requests.ts'

type Request = RequestOf<typeof apis.createDelegationToken>

const ownerOf = (
  { ownerPrincipalType: type, ownerPrincipalName: name }: Request,
  requester: Principal,
): Principal => (name === null || name === '' ? requester : `${type ?? ''}:${name}`)

const withoutToken = (request: Request, requester: Principal, errorCode: number) => ({
  errorCode,
  ...ownerFields(ownerOf(request, requester), requester),
  issueTimestampMs: noTimestamp,
  expiryTimestampMs: noTimestamp,
  maxTimestampMs: noTimestamp,
  tokenId: '',
  hmac: emptyBytes,
})

export const createDelegationToken = handler({
  api: apis.createDelegationToken,
  versions: { min: 1, max: 3 },
  access: (request, context) => {
    const requester = requesterOf(context)
    const owner = ownerOf(request, requester)
    if (owner === requester || !allowsTokenRequests(context)) return errorCodes.NONE
    const errorCode = context.caller.check('createTokens', 'user', owner)
    return errorCode === errorCodes.NONE
      ? errorCode
      : respondWith(withoutToken(request, requester, errorCode))
  },
  handle: async (request, context: AdminContext) => {
    const requester = requesterOf(context)
    const owner = ownerOf(request, requester)
    const rejection = tokenRequestError(context)
    if (rejection !== errorCodes.NONE) return withoutToken(request, requester, rejection)
    if (
      !owner.startsWith('User:') ||
      request.renewers.some(each => each.principalType !== 'User')
    ) {
      return withoutToken(request, requester, errorCodes.INVALID_PRINCIPAL_TYPE)
    }
    const tokenId = randomUuid({ bytes: count => context.hashing.randomBytes(count) })
    const changed = await changeSecurity(context, 'createDelegationToken', {
      tokenId,
      owner,
      requester,
      renewers: request.renewers.map(principalFrom),
      lifetimeMs: capToConfig(context, 'delegation.token.max.lifetime.ms', request.maxLifetimeMs),
      periodMs: capToConfig(context, 'delegation.token.expiry.time.ms', -1),
    })
    if ('failure' in changed) return withoutToken(request, requester, changed.failure.errorCode)
    logChange(context, 'delegation token created', [tokenId], { owner })
    const hmac = computeHmac(context, tokenId)
    return {
      ...withoutToken(request, requester, errorCodes.NONE),
      ...changed.response.times,
      tokenId,
      hmac,
    }
  },
  errorResponse: (request, errorCode) => withoutToken(request, anonymousPrincipal, errorCode),
})
