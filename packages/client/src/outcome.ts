/** Formats the Kafka error codes in responses as messages for the user. */
import { errorCodes, errorInfo } from '@trimaran/protocol'

/**
 * The resources of a request. Authorization errors do not name the resource, so the client adds it.
 */
export interface Resources {
  readonly topic?: string | null | undefined
  readonly group?: string | null | undefined
  readonly transactionalId?: string | null | undefined
}

/** Returns the Java client's message for an authorization error, or null for other errors. */
export function authorizationErrorText(
  errorCode: number,
  resources: Resources = {},
): string | null {
  const { topic, group, transactionalId } = resources
  const notAuthorized = (name: string | null | undefined, resource: string): string | null =>
    typeof name === 'string' ? `Not authorized to access ${resource}` : null
  switch (errorCode) {
    case errorCodes.TOPIC_AUTHORIZATION_FAILED:
      return notAuthorized(topic, `topics: [${topic}]`)
    case errorCodes.GROUP_AUTHORIZATION_FAILED:
      return notAuthorized(group, `group: ${group}`)
    case errorCodes.TRANSACTIONAL_ID_AUTHORIZATION_FAILED:
      return notAuthorized(transactionalId, `transactional id: ${transactionalId}`)
    default:
      return null
  }
}

/** Returns true if the error code is an authorization failure. */
export const isAuthorizationErrorCode = (errorCode: number): boolean =>
  errorCode === errorCodes.TOPIC_AUTHORIZATION_FAILED ||
  errorCode === errorCodes.GROUP_AUTHORIZATION_FAILED ||
  errorCode === errorCodes.CLUSTER_AUTHORIZATION_FAILED ||
  errorCode === errorCodes.TRANSACTIONAL_ID_AUTHORIZATION_FAILED

/** Formats a Kafka error code and its optional message for display. */
export function formatKafkaError(
  errorCode: number,
  errorMessage?: string | null,
  resources?: Resources,
): string {
  const info = errorInfo(errorCode)
  const message = authorizationErrorText(errorCode, resources) ?? errorMessage
  return message === null || message === undefined || message === ''
    ? `${info.name}: ${info.text}`
    : `${message} (${info.name})`
}
