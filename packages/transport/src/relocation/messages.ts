/** What nodes exchange in their hellos to keep a restored copy apart from its original. */
import type { NodeId } from '@trimaran/common'
import {
  int,
  list,
  message,
  type MessageOf,
  nullable,
  text,
  texts,
  word,
} from '@trimaran/common/message-fields'

/**
 * - `settled`: the addresses in the metadata are those of this node's own cluster.
 * - `relocated`: the data were written at another address, so they may be a copy, and the addresses
 *   in the metadata may be those of the original.
 * - `empty`: the node started without metadata, and adopts the state of the nodes that it joins.
 */
export const relocationStates = ['settled', 'relocated', 'empty'] as const
export type RelocationState = (typeof relocationStates)[number]

/** The starts of one metadata directory. A copy and its original diverge at their next start. */
const lineage = {
  /** Random for a directory that began empty; '' for one that predates lineages. */
  origin: text(1),
  startCount: int(2),
  /** Random ids of the latest starts, newest first. */
  startIds: texts<string>(3),
}
export type Lineage = MessageOf<typeof lineage>

export const relocationInfo = {
  state: word(1, relocationStates),
  /** The machine and the listener. Unlike the advertised address, two processes cannot share it. */
  location: text(2),
  /** Null if this start could not be recorded. */
  lineage: nullable(message(3, lineage)),
  /** Nodes that the sender is linked to. Only hellos that are repeated on a link have any. */
  linkedPeers: list(4, { nodeId: int<NodeId>(1), host: text(2), port: int(3) }),
}
export type RelocationInfo = MessageOf<typeof relocationInfo>
