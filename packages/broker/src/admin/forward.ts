import { ClusterError, configLimits } from '@trimaran/common'
import type { ControllerRequests } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import type { ControllerChannel } from '@trimaran/replication'

export type Forwarded<K extends keyof ControllerRequests> =
  | { readonly kind: 'responded'; readonly response: ControllerRequests[K]['response'] }
  | { readonly kind: 'failed'; readonly errorCode: number; readonly errorMessage: string }

/**
 * Forwards an admin request to the active controller. Without a response, the client gets
 * REQUEST_TIMED_OUT or NOT_CONTROLLER. Both are retriable, and the request may or may not have
 * taken effect.
 */
export async function forward<K extends keyof ControllerRequests>(
  controller: ControllerChannel,
  kind: K,
  request: ControllerRequests[K]['request'],
  timeoutMs: number,
): Promise<Forwarded<K>> {
  const boundedMs = Math.min(Math.max(timeoutMs, 1), configLimits.forwardTimeoutMaxMs)
  try {
    return { kind: 'responded', response: await controller.request(kind, request, boundedMs) }
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error
    return { kind: 'failed', errorCode: toKafkaErrorCode(error), errorMessage: error.message }
  }
}

/**
 * Maximum partitions created or deleted per controller request. The controller handles a request in
 * one event loop iteration and one metadata log entry, which takes 20 ms at about 40 µs per
 * partition.
 */
export const partitionsPerForwardMax = 500

/**
 * Splits topics into parts of at most `partitionsPerForwardMax` partitions. A larger topic gets its
 * own part.
 */
export function splitByPartitionCount<T>(
  topics: readonly T[],
  partitionCount: (topic: T) => number,
): T[][] {
  const parts: T[][] = []
  let remaining = 0
  for (const topic of topics) {
    const count = Math.max(1, partitionCount(topic))
    if (count > remaining || parts.length === 0) {
      parts.push([])
      remaining = partitionsPerForwardMax
    }
    parts.at(-1)?.push(topic)
    remaining -= count
  }
  return parts
}

function toKafkaErrorCode(error: ClusterError): number {
  switch (error.code) {
    case 'RPC_TIMEOUT':
    case 'RPC_UNAVAILABLE':
      return errorCodes.REQUEST_TIMED_OUT
    case 'NOT_CONTROLLER':
    case 'STOPPING':
      return errorCodes.NOT_CONTROLLER
    case 'DISK_FULL':
    case 'DISK_FAILED':
    case 'CORRUPT':
    case 'WRONG_DIRECTORY':
    case 'BAD_CONFIG':
    case 'CANNOT_LISTEN':
    case 'RPC_INVALID':
      return errorCodes.UNKNOWN_SERVER_ERROR
  }
}
