import {
  outcomeText,
  RetriableError,
  type ClusterClient,
  type TopicMetadata,
} from '@trimaran/client'
import { withDetails } from '@trimaran/client/error-details'
import { denialText, isDenial } from '@trimaran/client/outcome'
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

export interface ItemStatus extends ResponseStatus {
  /** Items of responses name their resource in one of these fields. */
  readonly name?: string | null
  readonly resourceName?: string
  readonly topic?: string
  readonly groupId?: string
}

/** Returns the broker's message, or for a denied operation one that names the resource. */
export function reasonOf(status: ItemStatus): string | null {
  const { errorCode, errorMessage = null, name, resourceName } = status
  const { topic = name ?? resourceName, groupId: group = resourceName } = status
  return denialText(errorCode, { topic, group }) ?? errorMessage
}

/** An error code of the cluster. Kafka's scripts print it as the exception of Kafka's clients. */
export class ResponseError extends CliError {
  readonly status: ResponseStatus

  constructor(status: ItemStatus) {
    const { errorCode } = status
    const errorMessage = reasonOf(status)
    super(printable(outcomeText(errorCode, errorMessage)))
    this.status = { errorCode, errorMessage }
    withDetails(this, { errorCode, topic: status.topic ?? status.name ?? status.resourceName })
  }
}

export function requireSuccess(status: ItemStatus): void {
  if (status.errorCode !== errorCodes.NONE) throw new ResponseError(status)
}

/** Works like `client.metadata`, but fails for a topic that the user may not see, which would look like an empty one. */
export async function permittedTopics(
  client: ClusterClient,
  names: readonly string[] | null,
): Promise<readonly TopicMetadata[]> {
  const { topics } = await client.metadata(names)
  const denied = topics.find(({ errorCode }) => isDenial(errorCode))
  if (denied !== undefined) throw new ResponseError(denied)
  return topics
}

/** Works like `requireSuccess`, but lets `client.retry` repeat the request if that may help. */
export function retryUnlessSuccess(status: ItemStatus): void {
  const { errorCode, errorMessage } = status
  if (errorCode !== errorCodes.NONE && errorInfo(errorCode).retriable)
    throw new RetriableError(outcomeText(errorCode, errorMessage), true)
  requireSuccess(status)
}
