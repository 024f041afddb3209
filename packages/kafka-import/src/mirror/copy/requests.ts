/** Error handling for the copier's requests, which must outlast any outage. */
import {
  type ClusterClient,
  ConnectionError,
  formatKafkaError,
  type KafkaConnection,
  RetriableError,
} from '@trimaran/client'
import { CliError } from '@trimaran/common/tool'
import { errorCodes } from '@trimaran/protocol'
import type { MirrorContext } from '../context.ts'

type Side = 'source' | 'target'

/** Returns the message of an operational failure, and rethrows any other error. */
export function failureMessage(error: unknown): string {
  if (
    error instanceof CliError ||
    error instanceof ConnectionError ||
    error instanceof RetriableError
  )
    return error.message
  throw error
}

/** Describes the error in one partition's response, or returns null if there is none. */
export function responseProblem(
  side: Side,
  response: { readonly errorCode: number; readonly errorMessage?: string | null } | undefined,
): string | null {
  if (response === undefined) return `The ${side}'s response omits the partition.`
  if (response.errorCode === errorCodes.NONE) return null
  return `The ${side} returned ${formatKafkaError(response.errorCode, response.errorMessage)}`
}

/** Makes one attempt. Requests with records use `fetch`, so that they do not delay the others. */
export async function withLeader<T>(
  context: MirrorContext,
  [side, nodeId, purpose]: readonly [Side, number, 'data' | 'fetch'],
  send: (leader: KafkaConnection) => Promise<T>,
): Promise<T> {
  const client: ClusterClient = context[side]
  let leader: KafkaConnection | undefined
  try {
    leader = await client.broker(nodeId, purpose)
    return await send(leader)
  } catch (error) {
    // After a timeout, later requests would queue behind the one without a response.
    leader?.close()
    client.doubt(nodeId)
    throw new ConnectionError(
      `Broker ${nodeId} of the ${side} is unavailable: ${failureMessage(error)}`,
    )
  }
}
