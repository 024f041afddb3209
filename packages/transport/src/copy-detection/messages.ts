/**
 * The fields of the Hello (the first message between two nodes) that keep a restored copy of a
 * cluster from connecting to the original.
 */
import type { NodeId } from '@trimaran/common'
import {
  int,
  ints,
  list,
  message,
  type MessageOf,
  nullable,
  text,
  texts,
  enumField,
} from '@trimaran/metadata/message-fields'

/**
 * - `settled`: the addresses in the metadata belong to this node's own cluster.
 * - `relocated`: the data was written at another address, so it may be a copy, and the addresses in
 *   the metadata may belong to the original.
 * - `empty`: the node started without metadata, and adopts the state of the nodes that it joins.
 */
export const addressStates = ['settled', 'relocated', 'empty'] as const
export type AddressState = (typeof addressStates)[number]

/**
 * The history of process starts of one metadata directory. A copy and its original diverge at their
 * next start.
 */
const lineage = {
  /**
   * Identifies the history. It is random for a directory that started empty; '' for one that
   * predates this field.
   */
  origin: text(1),
  startCount: int(2),
  /** Random ids of the latest starts, newest first. */
  startIds: texts<string>(3),
  /**
   * For each of those starts, a counter that advanced while the process ran. It reveals a snapshot
   * of a running node. The starts of earlier releases have none.
   */
  generations: ints<number>(4),
}
export type StartHistory = MessageOf<typeof lineage>

export const copyDetectionInfo = {
  state: enumField(1, addressStates),
  /** The machine and the listener. Unlike the advertised address, two processes cannot share it. */
  location: text(2),
  /** The start history; null if this start could not be recorded. */
  lineage: nullable(message(3, lineage)),
  /** The sender's connected peers. Only a repeated Hello has any. */
  linkedPeers: list(4, { nodeId: int<NodeId>(1), host: text(2), port: int(3) }),
}
export type CopyDetectionInfo = MessageOf<typeof copyDetectionInfo>
