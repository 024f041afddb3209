/**
 * Replaces the error codes that a request's version lacks, because clients treat an unknown code as
 * fatal. Handlers return the most specific code, and the dispatcher translates every response.
 */
import {
  apis,
  errorCodes,
  inVersions,
  type Api,
  type ErrorTranslator,
  type Struct,
  type Wire,
  fitsShortString,
} from '@trimaran/protocol'

type ErrorName = keyof typeof errorCodes
type Rule = readonly [api: Api, error: ErrorName, firstVersion: number, replacement: ErrorName]

const rules: readonly Rule[] = [
  [apis.produce, 'KAFKA_STORAGE_ERROR', 4, 'NOT_LEADER_OR_FOLLOWER'],
  [apis.produce, 'TRANSACTION_ABORTABLE', 11, 'INVALID_TXN_STATE'],
  [apis.fetch, 'KAFKA_STORAGE_ERROR', 6, 'NOT_LEADER_OR_FOLLOWER'],
  [apis.fetch, 'OFFSET_NOT_AVAILABLE', 11, 'NOT_LEADER_OR_FOLLOWER'],
  [apis.listOffsets, 'OFFSET_NOT_AVAILABLE', 5, 'LEADER_NOT_AVAILABLE'],
  [apis.metadata, 'LISTENER_NOT_FOUND', 6, 'LEADER_NOT_AVAILABLE'],
  // Earlier versions report an unknown group only by its state, Dead.
  [apis.describeGroups, 'GROUP_ID_NOT_FOUND', 6, 'NONE'],
  [apis.deleteTopics, 'TOPIC_DELETION_DISABLED', 3, 'INVALID_REQUEST'],
  [apis.initProducerId, 'PRODUCER_FENCED', 4, 'INVALID_PRODUCER_EPOCH'],
  [apis.addPartitionsToTxn, 'PRODUCER_FENCED', 2, 'INVALID_PRODUCER_EPOCH'],
  [apis.addOffsetsToTxn, 'PRODUCER_FENCED', 2, 'INVALID_PRODUCER_EPOCH'],
  [apis.endTxn, 'PRODUCER_FENCED', 2, 'INVALID_PRODUCER_EPOCH'],
  // Java producers that send v0 or v1 may treat this code as fatal (KAFKA-7296).
  [apis.txnOffsetCommit, 'COORDINATOR_LOAD_IN_PROGRESS', 2, 'COORDINATOR_NOT_AVAILABLE'],
  [apis.txnOffsetCommit, 'TRANSACTION_ABORTABLE', 4, 'INVALID_TXN_STATE'],
  [apis.describeCluster, 'MISMATCHED_ENDPOINT_TYPE', 1, 'INVALID_REQUEST'],
]

export function errorTranslator(api: Api, version: number): ErrorTranslator {
  const codes = new Map<number, number>()
  for (const [{ key }, error, firstVersion, replacement] of rules) {
    if (key === api.key && version < firstVersion)
      codes.set(errorCodes[error], errorCodes[replacement])
  }
  // Replicas are looked up by topic ID, so any request can get this code if its topic is deleted.
  if (![api.request, api.response].some(struct => hasTopicId({ struct }, version)))
    codes.set(errorCodes.UNKNOWN_TOPIC_ID, errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
  return { errorCode: code => codes.get(code) ?? code, errorMessage: shortenMessage }
}

const fieldsIn = (struct: Struct, version: number) =>
  Object.entries(struct).filter(([, { facts }]) => inVersions(facts.since ?? '0+', version))

function hasTopicId(wire: Wire, version: number): boolean {
  if (typeof wire === 'string') return false
  if ('array' in wire) return hasTopicId(wire.array.wire, version)
  return fieldsIn(wire.struct, version).some(
    ([name, field]) => name === 'topicId' || hasTopicId(field.wire, version),
  )
}

/** Enough for any explanation. Only a message that quotes a client's oversized name is longer. */
const shortenedLength = 1000

/** Older versions cannot encode a string of more than 32,767 bytes. */
const shortenMessage = (message: string | null): string | null =>
  message !== null && !fitsShortString(message) ? `${message.slice(0, shortenedLength)}…` : message
