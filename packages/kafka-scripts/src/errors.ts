import { errorCodes, errorInfo } from '@trimaran/protocol'
import { printable } from '@trimaran/common/printable'
import { formatErrorMessage } from '@trimaran/terminal/output'
import { errorMessageOf, ResponseError, type ItemStatus } from '@trimaran/admin/client'

/** Java exception names that cannot be derived from the name of the error code. */
const exceptions: Readonly<Record<number, string>> = {
  [errorCodes.UNKNOWN_SERVER_ERROR]: 'UnknownServerException',
  [errorCodes.REQUEST_TIMED_OUT]: 'TimeoutException',
  [errorCodes.TOPIC_ALREADY_EXISTS]: 'TopicExistsException',
  [errorCodes.INVALID_CONFIG]: 'InvalidConfigurationException',
  [errorCodes.KAFKA_STORAGE_ERROR]: 'KafkaStorageException',
  [errorCodes.NON_EMPTY_GROUP]: 'GroupNotEmptyException',
  [errorCodes.TOPIC_AUTHORIZATION_FAILED]: 'TopicAuthorizationException',
  [errorCodes.GROUP_AUTHORIZATION_FAILED]: 'GroupAuthorizationException',
  [errorCodes.CLUSTER_AUTHORIZATION_FAILED]: 'ClusterAuthorizationException',
  [errorCodes.TRANSACTIONAL_ID_AUTHORIZATION_FAILED]: 'TransactionalIdAuthorizationException',
}

/** The Java client's default messages for the error codes that scripts commonly grep for. */
const messages: Readonly<Record<number, string>> = {
  [errorCodes.UNKNOWN_TOPIC_OR_PARTITION]: 'This server does not host this topic-partition.',
  [errorCodes.GROUP_ID_NOT_FOUND]: 'The group id does not exist.',
  [errorCodes.NON_EMPTY_GROUP]: 'The group is not empty.',
  [errorCodes.GROUP_SUBSCRIBED_TO_TOPIC]:
    'Deleting offsets of a topic is forbidden while the consumer group is actively subscribed to it.',
}

/** An error code returned by a broker, with the message that Kafka's tools would print. */
export class KafkaApiError extends Error {
  override readonly name = 'KafkaApiError'
  readonly errorCode: number

  constructor(errorCode: number, message?: string | null) {
    // A broker's message may quote a name that a client has chosen.
    super(printable(message || messages[errorCode] || errorInfo(errorCode).text))
    this.errorCode = errorCode
  }

  /**
   * The message, prefixed with the Java exception: `org.apache.kafka.common.errors.…Exception: …`.
   */
  get asException(): string {
    const words = errorInfo(this.errorCode)
      .name.toLowerCase()
      .replace(/_exception$/, '')
    const name = words.replaceAll(/(?:^|_)(.)/g, (_, letter: string) => letter.toUpperCase())
    return `org.apache.kafka.common.errors.${exceptions[this.errorCode] ?? `${name}Exception`}: ${this.message}`
  }
}

export const toApiError = (status: ItemStatus): KafkaApiError =>
  new KafkaApiError(status.errorCode, errorMessageOf(status))

export function throwIfError(outcome: ItemStatus): void {
  if (outcome.errorCode !== errorCodes.NONE) throw toApiError(outcome)
}

/** Returns an error as Kafka's tools print it. */
export function exceptionText(error: unknown): string {
  if (error instanceof ResponseError) return toApiError(error.status).asException
  return error instanceof KafkaApiError ? error.asException : formatErrorMessage(error)
}
