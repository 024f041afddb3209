import { errorCodes } from '@trimaran/protocol'
import type { ConnectionContext } from '@trimaran/protocol/connection'

/** The connections whose last group heartbeat succeeded. */
const succeeded = new WeakSet<ConnectionContext>()

/**
 * Tells `respond` whether the client's previous heartbeat may have failed. A client that loses a
 * response reconnects, so it has received a response if it sends its next heartbeat on the same
 * connection.
 */
export async function trackHeartbeatDelivery<Response extends { readonly errorCode: number }>(
  connection: ConnectionContext,
  respond: (mayFollowFailure: boolean) => Promise<Response>,
): Promise<Response> {
  const response = await respond(!succeeded.delete(connection))
  if (response.errorCode === errorCodes.NONE) succeeded.add(connection)
  return response
}
