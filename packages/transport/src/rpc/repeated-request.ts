import { errorCodes } from '@trimaran/common/error-codes'
import { controllerCalls } from '@trimaran/metadata'
import type { ControllerCall, ControllerRequests, CallOutcome } from '@trimaran/metadata'

type Kind = keyof ControllerRequests
type Response<K extends Kind> = ControllerRequests[K]['response']

const done: CallOutcome = { errorCode: errorCodes.NONE, errorMessage: null }

/**
 * Adjusts the response to a retried request whose earlier attempt got no response. If the change
 * already exists, the earlier attempt most likely made it, so the error is replaced with success.
 */
export function responseOfRepeated<K extends Kind>(kind: K, response: Response<K>): Response<K> {
  const { doneIf = [] }: ControllerCall = controllerCalls[kind]
  const correct = <O extends CallOutcome>(outcome: O): O =>
    doneIf.includes(outcome.errorCode) ? { ...outcome, ...done } : outcome
  if ('results' in response)
    return { ...response, results: (response.results as CallOutcome[]).map(correct) }
  return 'topics' in response
    ? { ...response, topics: (response.topics as CallOutcome[]).map(correct) }
    : correct(response as Response<K> & CallOutcome)
}
