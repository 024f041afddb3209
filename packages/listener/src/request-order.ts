import { apis, decodeRequestHeader, ProtocolError, requestReader } from '@trimaran/protocol'

/** Returns the API key at the start of the header, or -1 if the frame is too short. */
export const readApiKey = (frame: Uint8Array, at = 0): number =>
  frame.length < at + 2 ? -1 : ((frame[at] as number) << 8) | (frame[at + 1] as number)

/** True for the frequent requests, whose bytes nothing retains after the response. */
export const isShortLived = (apiKey: number): boolean =>
  apiKey === apis.produce.key || apiKey === apis.fetch.key || apiKey === apis.offsetCommit.key

/**
 * As in Kafka, a request starts only after the earlier ones on its connection have completed, so it
 * sees their effects. The exception is consecutive Produce requests: their handler appends them in
 * order, so they can wait for replication together.
 */
export const waitsForEarlierRequests = (
  apiKey: number,
  inFlight: readonly { readonly apiKey: number }[],
): boolean => inFlight.length > 0 && (apiKey !== apis.produce.key || inFlight[0]?.apiKey !== apiKey)

const firstFlexibleProduceVersion = 9

/**
 * Decides what happens to a request that had not started when its connection was reset. Only a
 * Produce request with acks=0 is handled. The client sends any other again, because it got no
 * response, and the old copy could then take effect after newer requests.
 */
export function actionAfterReset(frame: Uint8Array): 'handle' | 'skip' | 'stop' {
  const apiKey = readApiKey(frame)
  // The requests behind a re-authentication may run only if it succeeds.
  if (apiKey === apis.saslHandshake.key || apiKey === apis.saslAuthenticate.key) return 'stop'
  if (apiKey !== apis.produce.key) return 'skip'
  try {
    const reader = requestReader(frame)
    const isFlexible = decodeRequestHeader(reader).apiVersion >= firstFlexibleProduceVersion
    const hasNoTransactionalId = isFlexible ? reader.int8() === 0 : reader.int16() === -1
    return hasNoTransactionalId && reader.int16() === 0 ? 'handle' : 'skip'
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error
    return 'stop'
  }
}
