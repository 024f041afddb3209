import { apis } from '@trimaran/protocol'

/** Returns the API key at the start of the header, or -1 if the frame is too short. */
export const readApiKey = (frame: Uint8Array): number =>
  frame.length < 2 ? -1 : ((frame[0] as number) << 8) | (frame[1] as number)

/**
 * As in Kafka, a request starts only after the earlier ones on its connection have completed, so it
 * sees their effects. The exception is consecutive Produce requests: their handler appends them in
 * order, so they can wait for replication together.
 */
export const waitsForEarlierRequests = (
  apiKey: number,
  inFlight: readonly { readonly apiKey: number }[],
): boolean => inFlight.length > 0 && (apiKey !== apis.produce.key || inFlight[0]?.apiKey !== apiKey)
