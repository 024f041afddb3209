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

export function requireSuccess({ errorCode, errorMessage }: ResponseStatus): void {
  if (errorCode !== errorCodes.NONE)
    throw new CliError(printable(outcomeText(errorCode, errorMessage)))
}

/** Works like `requireSuccess`, but lets `client.retry` repeat the request if that may help. */
export function retryUnlessSuccess({ errorCode, errorMessage }: ResponseStatus): void {
  if (errorCode === errorCodes.NONE) return
  throw new RetriableError(outcomeText(errorCode, errorMessage), errorInfo(errorCode).retriable)
}
