import { outcomeText, RetriableError } from '@trimaran/client'
import { printable } from '@trimaran/common/printable'
import { CliError } from '@trimaran/common/tool'
import { errorCodes, errorInfo } from '@trimaran/protocol'

/** The controller gets this long for a change. */
export const adminTimeoutMs = 30_000
/** The client waits longer than the controller, so that it hears of the controller's timeout. */
export const responseTimeoutMs = adminTimeoutMs + 5000

export interface ResponseStatus {
  readonly errorCode: number
  readonly errorMessage?: string | null
}

/** An error code of the cluster. Kafka's scripts print it as the exception of Kafka's clients. */
export class ResponseError extends CliError {
  readonly status: ResponseStatus

  constructor({ errorCode, errorMessage = null }: ResponseStatus) {
    super(printable(outcomeText(errorCode, errorMessage)))
    this.status = { errorCode, errorMessage }
  }
}

export function requireSuccess(status: ResponseStatus): void {
  if (status.errorCode !== errorCodes.NONE) throw new ResponseError(status)
}

/** Works like `requireSuccess`, but lets `client.retry` repeat the request if that may help. */
export function retryUnlessSuccess(status: ResponseStatus): void {
  const { errorCode, errorMessage } = status
  if (errorCode !== errorCodes.NONE && errorInfo(errorCode).retriable)
    throw new RetriableError(outcomeText(errorCode, errorMessage), true)
  requireSuccess(status)
}
