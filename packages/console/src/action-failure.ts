/** Explains an action that has failed because a part of the cluster is unavailable. */
import { HttpError, isOutage } from './http-error.ts'
import { describeOutage } from './outage.ts'
import type { RequestContext } from './route.ts'

/**
 * Returns the error to report for a failed action. `hasStarted` is true if the change may have been
 * sent. It may then be in a log, which commits it when the other replicas return.
 */
export async function explainActionFailure(
  context: RequestContext,
  error: unknown,
  hasStarted: boolean,
): Promise<unknown> {
  if (!isOutage(error)) return error
  const sentences = [
    hasStarted
      ? 'The outcome is unknown: the change may still be applied.'
      : 'Nothing was changed.',
    ...(await describeOutage(context)),
    hasStarted
      ? 'When the cluster has recovered, check the result before you try again.'
      : 'Try again when the cluster has recovered.',
    `Details: ${error.message}`,
  ]
  return new HttpError(503, sentences.join(' '))
}
