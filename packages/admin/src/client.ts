import { withClient as withQuietClient, outcomeText, RetriableError } from '@trimaran/client'
import { CliError } from '@trimaran/common/tool'
import { errorCodes, errorInfo } from '@trimaran/protocol'

/** Tells the user at the terminal that a request hangs, and where to look. */
const printSilence = (request: string): void => {
  process.stderr.write(
    `No answer to ${request} yet. A cluster without a majority of its voters changes nothing; ` +
      'trimaran cluster status, or GET /healthz of a node, says what is wrong.\n',
  )
}

/** Runs `work` with a client that warns of hanging requests, and is closed afterwards. */
export const withClient: typeof withQuietClient = (options, work) =>
  withQuietClient({ ...options, onSilence: printSilence }, work)

/** The controller gets this long for a change. */
export const adminTimeoutMs = 30_000
/** The client waits longer than the controller, so that it hears of the controller's timeout. */
export const responseTimeoutMs = adminTimeoutMs + 5000

export interface ResponseStatus {
  readonly errorCode: number
  readonly errorMessage?: string | null
}

export function requireSuccess({ errorCode, errorMessage }: ResponseStatus): void {
  if (errorCode !== errorCodes.NONE) throw new CliError(outcomeText(errorCode, errorMessage))
}

/** Works like `requireSuccess`, but lets `client.retry` repeat the request if that may help. */
export function retryUnlessSuccess({ errorCode, errorMessage }: ResponseStatus): void {
  if (errorCode === errorCodes.NONE) return
  throw new RetriableError(outcomeText(errorCode, errorMessage), errorInfo(errorCode).retriable)
}
