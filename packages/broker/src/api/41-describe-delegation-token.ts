/**
 * DescribeDelegationToken v1–3: returns tokens with their HMACs, from this node's metadata image. A
 * client sees the tokens that it owns, has requested or may renew. Other tokens require DESCRIBE on
 * the token or DESCRIBE_TOKENS on its owner.
 */
import type { Principal } from '@trimaran/common'
import type { DelegationToken } from '@trimaran/metadata'
import { apis, errorCodes } from '@trimaran/protocol'
import { checkedByHandler } from '../access/rules.ts'
import type { AdminContext } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'
import {
  getCachedHmac,
  ownerFields,
  splitPrincipal,
  principalFrom,
  requesterOf,
  tokenRequestError,
} from '../admin/token-requests.ts'

const tokenPrincipals = (token: DelegationToken): Principal[] => [
  token.owner,
  token.requester,
  ...token.renewers,
]

const failed = (errorCode: number) => ({ errorCode, tokens: [] })

export const describeDelegationToken = handler({
  api: apis.describeDelegationToken,
  versions: { min: 1, max: 3 },
  access: checkedByHandler,
  handle: ({ owners }, context: AdminContext) => {
    const rejection = tokenRequestError(context)
    if (rejection !== errorCodes.NONE) return failed(rejection)
    const requested = owners && new Set(owners.map(principalFrom))
    const isVisible = (token: DelegationToken): boolean =>
      tokenPrincipals(token).includes(requesterOf(context)) ||
      context.caller.isAllowed('describe', 'delegationToken', token.tokenId) ||
      context.caller.isAllowed('describeTokens', 'user', token.owner)
    const tokens = [...context.image().delegationTokens.values()]
      .filter(
        token =>
          (requested === null || tokenPrincipals(token).some(each => requested.has(each))) &&
          isVisible(token),
      )
      .map(token => ({
        ...ownerFields(token.owner, token.requester),
        issueTimestamp: token.issueTimestampMs,
        expiryTimestamp: token.expiryTimestampMs,
        maxTimestamp: token.maxTimestampMs,
        tokenId: token.tokenId,
        hmac: getCachedHmac(context, token),
        renewers: token.renewers.map(splitPrincipal),
      }))
    return { errorCode: errorCodes.NONE, tokens }
  },
  errorResponse: (_request, errorCode) => failed(errorCode),
})
