/**
 * VerifyReplica v0, a private API, serves `trimaran verify`. It requires ALTER on the cluster,
 * because it loads the disks and starts repairs, and DESCRIBE on the topic.
 */
import { zeroUuid } from '@trimaran/common'
import { errorCodes, privateApis } from '@trimaran/protocol'
import { emptyVerifyResponse } from '@trimaran/replication/verifier'
import { checkTopicId } from '../access/rules.ts'
import type { HandlerContext } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'

export const verifyReplica = handler({
  api: privateApis.verifyReplica,
  versions: { min: 0, max: 0 },
  access: ({ operation, topicId }, context) => {
    const errorCode = context.caller.check('alter', 'cluster')
    if (errorCode !== errorCodes.NONE || operation === 'recordPass') return errorCode
    if (operation === 'checkBucket' && topicId === zeroUuid) return errorCode
    return checkTopicId('describe', topicId, context)
  },
  handle: (request, { scrubber }: HandlerContext) => scrubber.verifier.handle(request),
  errorResponse: (_request, errorCode) => ({ ...emptyVerifyResponse, errorCode }),
})
