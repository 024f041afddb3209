/**
 * The call with which a node's console and schema registry reach other nodes: one Kafka protocol
 * request and its principal. The receiver trusts the sender for the principal, as the controller
 * does for a forwarded request.
 */
import type { NodeId } from '@trimaran/common'
import {
  bool,
  bytes,
  type MessageOf,
  nullable,
  text,
  texts,
} from '@trimaran/metadata/message-fields'
import type { PeerLinks } from './peer-links.ts'

const request = {
  /** The request without its size prefix. */
  frame: bytes(1),
  /** Empty for the inter-node port, which is Kafka's controller listener. */
  listenerName: text(2),
  principal: text(3),
  remoteAddress: text(4),
  /**
   * The operations that the request may perform at most, whatever the ACLs allow. Null if there is
   * no such limit.
   */
  ceiling: nullable(texts(5)),
  /**
   * The console is acting for itself rather than a user. It may describe everything, but do nothing
   * else.
   */
  isObserver: bool(6),
  /**
   * Set if the schema registry is acting for itself. It may use this topic regardless of the ACLs,
   * and no other.
   */
  registryTopic: nullable(text(7)),
}

const response = {
  /** The response with its size prefix; empty if the request has no response. */
  frame: bytes(1),
  /** Why a listener would have closed the connection instead; empty otherwise. */
  closeReason: text(2),
}

/**
 * A response above this size is rejected while another is being sent, because queued responses
 * count against the same per-link limit as replication traffic.
 */
const largeResponseBytes = 4 << 20
const responseBytesMax = 64 << 20

export const clientRequest = { number: 40, request, response }
export type ClientRequest = MessageOf<typeof request>
export type ClientResponse = MessageOf<typeof response>

export const closedResponse = (closeReason: string): ClientResponse => ({
  frame: new Uint8Array(),
  closeReason,
})

interface RelayTarget {
  readonly links: PeerLinks
  /** Handles the relayed request. */
  handleClientRequest?(request: ClientRequest): Promise<ClientResponse>
}

/**
 * A node that secures its links accepts a relayed principal only from an authenticated peer. Such a
 * node can still have plaintext links: with `node.link.security=accept`, and to controllers without
 * credentials. If no link is secured, any peer can already vote and change the ACLs.
 */
export async function serveRelayed(
  from: NodeId,
  relayed: ClientRequest,
  node: RelayTarget,
): Promise<ClientResponse> {
  const isTrustedLink = node.links.qualityOf?.(from)?.isBelowOwnSecurity === false
  if (!isTrustedLink)
    return closedResponse(
      `the link to node ${from} is not secured, so its console requests are rejected`,
    )
  const relayedResponse =
    (await node.handleClientRequest?.(relayed)) ??
    closedResponse('this node does not serve console requests')
  const { length } = relayedResponse.frame
  // The peer's console parses "the answer has N bytes" to report a batch that is too large to
  // relay, so that phrase must not change.
  if (length > responseBytesMax)
    return closedResponse(
      `the answer has ${length} bytes, and a console gets ${responseBytesMax} from another node`,
    )
  const isBusy = node.links.transfer?.(from, 'clients', 'outgoing')?.isUnfinished === true
  return isBusy && length > largeResponseBytes
    ? closedResponse('the connection between the nodes is busy with another large response')
    : relayedResponse
}
