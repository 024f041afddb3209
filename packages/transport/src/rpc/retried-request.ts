import { errorCodes } from '@trimaran/common/error-codes'
import { controllerCalls } from '@trimaran/metadata'
import type { ControllerCall, ControllerRequests, CallOutcome } from '@trimaran/metadata'

type Kind = keyof ControllerRequests
type Response<K extends Kind> = ControllerRequests[K]['response']

const success: CallOutcome = { errorCode: errorCodes.NONE, errorMessage: null }

/**
 * Adjusts the response to a retried request whose earlier attempt got no response. If the change
 * already exists, the earlier attempt most likely made it, so the error is replaced with success.
 */
export function adjustRetriedResponse<K extends Kind>(kind: K, response: Response<K>): Response<K> {
  // `successOnRetryErrors` lists the error codes which show that the change already exists.
  const { successOnRetryErrors = [] }: ControllerCall = controllerCalls[kind]
  const adjustOutcome = <O extends CallOutcome>(outcome: O): O =>
    successOnRetryErrors.includes(outcome.errorCode) ? { ...outcome, ...success } : outcome
  if ('results' in response)
    return { ...response, results: (response.results as CallOutcome[]).map(adjustOutcome) }
  return 'topics' in response
    ? { ...response, topics: (response.topics as CallOutcome[]).map(adjustOutcome) }
    : adjustOutcome(response as Response<K> & CallOutcome)
}
