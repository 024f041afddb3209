/**
 * The call by which a node's console reaches the other nodes: one request of Kafka's protocol, and whose it is. The
 * receiver takes the sender's word for the principal, as the controller does for a forwarded request.
 */
import type { NodeId } from '@trimaran/common'
import { bool, bytes, type MessageOf, nullable, text, texts } from '@trimaran/common/message-fields'
import type { PeerLinks } from './peer-links.ts'

const request = {
  /** The request without its size. */
  frame: bytes(1),
  /** This is empty for the port of the nodes, where Kafka has its controller listener. */
  listenerName: text(2),
  principal: text(3),
  remoteAddress: text(4),
  ceiling: nullable(texts(5)),
  /** The console asks for itself and not for a user. It may then describe everything, and do nothing else. */
  isObserver: bool(6),
}

const response = {
  /** The answer with its size; empty if the request wants none. */
  frame: bytes(1),
  /** Why a listener would have closed the connection instead; empty otherwise. */
  closeReason: text(2),
}

/** Frames that wait for a link share one limit with those of replication, so no large answer waits behind another. */
const largeBytes = 4 << 20
const responseBytesMax = 64 << 20

export const clientRequest = { number: 40, request, response }
export type ClientRequest = MessageOf<typeof request>
export type ClientResponse = MessageOf<typeof response>

export const closedFor = (closeReason: string): ClientResponse => ({
  frame: new Uint8Array(),
  closeReason,
})

/** An earlier release would drop the call, and leave its sender waiting. */
export const relayTo = async (
  to: NodeId,
  links: PeerLinks,
  send: () => Promise<ClientResponse>,
): Promise<ClientResponse> =>
  links.qualityOf?.(to)?.relaysClients === false
    ? closedFor(`node ${to} runs an earlier release, which has no console`)
    : send()

/**
 * A node that secures its links takes a principal only from a peer that has proved to be a node. It also has links in
 * plaintext with `node.link.security=accept`, and to controllers without keys. Where no link is secured, any peer may
 * already vote and change the ACLs.
 */
export async function serveRelayed(
  from: NodeId,
  relayed: ClientRequest,
  node: {
    readonly links: PeerLinks
    answerClient?(request: ClientRequest): Promise<ClientResponse>
  },
): Promise<ClientResponse> {
  if (node.links.qualityOf?.(from)?.isBelowOwnSecurity !== false)
    return closedFor(`the link to node ${from} is not secured, so its console is not answered`)
  const answer = (await node.answerClient?.(relayed)) ?? closedFor('this node answers no console')
  const { length } = answer.frame
  if (length > responseBytesMax)
    return closedFor(
      `the answer has ${length} bytes, and a console gets ${responseBytesMax} from another node`,
    )
  const isBusy = node.links.transfer?.(from, 'clients', 'outgoing')?.isUnfinished === true
  return isBusy && length > largeBytes ? closedFor('the link is busy with another answer') : answer
}
