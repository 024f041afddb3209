/**
 * The messages of a leader handover, which is any planned leader change. Only the leader knows
 * which replicas have the records that it acknowledged with acks=1, so it reports that first.
 */
import type { BrokerId, LeaderEpoch, TopicId } from '@trimaran/common'
import { int, ints, list, type MessageOf, text } from '../requests/message-fields.ts'

const leadership = {
  topicId: text<TopicId>(1),
  partition: int(2),
  leaderEpoch: int<LeaderEpoch>(3),
}

export const handoverReport = {
  ...leadership,
  /** The followers that lack acknowledged records. */
  incompleteFollowers: ints<BrokerId>(4),
}
export type HandoverReport = MessageOf<typeof handoverReport>

/**
 * The controller's call to a leader that it is about to replace. The leader waits until one of the
 * `successors` has every acknowledged record. The response omits the partitions in which none has.
 */
export const prepareHandover = {
  number: 46,
  request: { partitions: list(1, { ...leadership, successors: ints<BrokerId>(4) }) },
  response: { partitions: list(1, handoverReport) },
}
export type PrepareHandoverRequest = MessageOf<typeof prepareHandover.request>
export type PrepareHandoverResponse = MessageOf<typeof prepareHandover.response>

export const handoverTimeouts = {
  /** How long a leader waits for a successor before it responds to `prepareHandover`. */
  electionWaitMs: 3_000,
  /** The controller ignores a later response, because the leader's report expires. */
  requestTimeoutMs: 4_000,
  /**
   * How long a stopping leader waits for a successor. With a working controller, that leaves half
   * of a container's default grace period of ten seconds for closing the logs.
   */
  shutdownWaitMs: 5_000,
} as const
