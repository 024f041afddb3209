/** Timeouts and response error handling shared by the admin operations. */
import {
  formatKafkaError,
  RetriableError,
  type ClusterClient,
  type TopicMetadata,
} from '@trimaran/client'
import { authorizationErrorText, isAuthorizationErrorCode } from '@trimaran/client/outcome'
import { printable } from '@trimaran/common/printable'
import { CliError, exitCodes } from '@trimaran/common/tool'
import { errorCodes, errorInfo } from '@trimaran/protocol'

/** The timeout sent to the controller with admin requests. */
export const adminTimeoutMs = 30_000
/** Longer than the controller's timeout, so that the client receives the controller's error. */
export const responseTimeoutMs = adminTimeoutMs + 5000

export interface ResponseStatus {
  readonly errorCode: number
  readonly errorMessage?: string | null
}

export interface ItemStatus extends ResponseStatus {
  /** Depending on the API, a response item names its resource in one of these fields. */
  readonly name?: string | null
  readonly resourceName?: string
  readonly topic?: string
  readonly groupId?: string
}

/**
 * Returns the broker's error message. For authorization errors, returns one naming the resource.
 */
export function errorMessageOf(status: ItemStatus): string | null {
  const { errorCode, errorMessage = null, name, resourceName } = status
  const { topic = name ?? resourceName, groupId: group = resourceName } = status
  return authorizationErrorText(errorCode, { topic, group }) ?? errorMessage
}

/** An error code returned by the cluster. The kafka-*.sh scripts print it as a Java exception. */
export class ResponseError extends CliError {
  readonly status: ResponseStatus

  constructor(status: ItemStatus) {
    const { errorCode } = status
    const errorMessage = errorMessageOf(status)
    const topic = status.topic ?? status.name ?? status.resourceName
    super(printable(formatKafkaError(errorCode, errorMessage)), exitCodes.failed, {
      errorCode,
      topic,
    })
    this.status = { errorCode, errorMessage }
  }
}

export function requireSuccess(status: ItemStatus): void {
  if (status.errorCode !== errorCodes.NONE) throw new ResponseError(status)
}

/**
 * Like `client.metadata`, but throws for a topic that the user may not describe, which would
 * otherwise look empty.
 */
export async function fetchAuthorizedTopics(
  client: ClusterClient,
  names: readonly string[] | null,
): Promise<readonly TopicMetadata[]> {
  const { topics } = await client.metadata(names)
  const denied = topics.find(({ errorCode }) => isAuthorizationErrorCode(errorCode))
  if (denied !== undefined) throw new ResponseError(denied)
  return topics
}

/** Like `requireSuccess`, but lets `client.retry` repeat the request after a retriable error. */
export function retryUnlessSuccess(status: ItemStatus): void {
  const { errorCode, errorMessage } = status
  if (errorCode !== errorCodes.NONE && errorInfo(errorCode).retriable)
    throw new RetriableError(formatKafkaError(errorCode, errorMessage), true)
  requireSuccess(status)
}

/** A broker returns these if it is shutting down, or if the controller fails over. */
const forwardingErrorCodes: readonly number[] = [
  errorCodes.NOT_CONTROLLER,
  errorCodes.REQUEST_TIMED_OUT,
]

/**
 * Repeats an idempotent request while the broker fails to forward it to the controller. Other
 * errors are returned, including retriable ones such as an unknown topic, and so is the last
 * response if the retries time out.
 */
export async function retryForwarding(
  client: ClusterClient,
  send: () => Promise<readonly ResponseStatus[]>,
): Promise<readonly ResponseStatus[]> {
  const notForwarded = new RetriableError('the broker cannot reach the controller', true)
  let statuses: readonly ResponseStatus[] = []
  try {
    await client.retry(async () => {
      statuses = await send()
      if (statuses.some(each => forwardingErrorCodes.includes(each.errorCode))) throw notForwarded
    })
  } catch (error) {
    if (error !== notForwarded) throw error
  }
  return statuses
}
