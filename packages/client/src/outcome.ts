import { errorCodes, errorInfo } from '@trimaran/protocol'

/** What a request was about. Brokers deny an operation without naming its resource, so the client names it. */
export interface Resources {
  readonly topic?: string | null | undefined
  readonly group?: string | null | undefined
  readonly transactionalId?: string | null | undefined
}

/** Returns the sentence for an operation that the ACLs deny, in the words of Kafka's clients; null for other errors. */
export function denialText(errorCode: number, resources: Resources = {}): string | null {
  const { topic, group, transactionalId } = resources
  const named = (name: string | null | undefined, words: string): string | null =>
    typeof name === 'string' ? `Not authorized to access ${words}` : null
  switch (errorCode) {
    case errorCodes.TOPIC_AUTHORIZATION_FAILED:
      return named(topic, `topics: [${topic}]`)
    case errorCodes.GROUP_AUTHORIZATION_FAILED:
      return named(group, `group: ${group}`)
    case errorCodes.TRANSACTIONAL_ID_AUTHORIZATION_FAILED:
      return named(transactionalId, `transactional id: ${transactionalId}`)
    default:
      return null
  }
}

export const isDenial = (errorCode: number): boolean =>
  errorCode === errorCodes.TOPIC_AUTHORIZATION_FAILED ||
  errorCode === errorCodes.GROUP_AUTHORIZATION_FAILED ||
  errorCode === errorCodes.CLUSTER_AUTHORIZATION_FAILED ||
  errorCode === errorCodes.TRANSACTIONAL_ID_AUTHORIZATION_FAILED

/** Returns what went wrong with one item of a request, in words. */
export function outcomeText(
  errorCode: number,
  errorMessage?: string | null,
  resources?: Resources,
): string {
  const info = errorInfo(errorCode)
  const message = denialText(errorCode, resources) ?? errorMessage
  return message === null || message === undefined || message === ''
    ? `${info.name}: ${info.text}`
    : `${message} (${info.name})`
}
