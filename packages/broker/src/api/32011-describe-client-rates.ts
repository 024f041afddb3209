/**
 * DescribeClientRates v0, a private API, serves `trimaran clients`. Like the connection list of
 * DescribeNode, it reveals principals and addresses, and so requires DESCRIBE on the cluster. It
 * omits the topics that the caller may not describe, and denies a request that names one.
 */
import { errorCodes, privateApis } from '@trimaran/protocol'
import { handler } from '../dispatch/handler.ts'
import { reportClientRates } from '../client-rates.lazy.ts'

export const describeClientRates = handler({
  api: privateApis.describeClientRates,
  versions: { min: 0, max: 0 },
  access: ({ topic }, { caller }) =>
    caller.check('describe', 'cluster') ||
    (topic === null ? errorCodes.NONE : caller.check('describe', 'topic', topic)),
  handle: (request, context) =>
    request.partition === -1 || (request.partition >= 0 && request.topic !== null)
      ? reportClientRates(request, context)
      : failed(request, errorCodes.INVALID_REQUEST),
  errorResponse: failed,
})

function failed(_request: unknown, errorCode: number) {
  return { errorCode, hasEvicted: false, hasHiddenTopics: false, clients: [] }
}
