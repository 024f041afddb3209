import { type BrokerId, type LeaderEpoch, partitionKey, type TopicId } from '@trimaran/common'
import type {
  HandoverReport,
  PartitionImage,
  PrepareHandoverRequest,
  PrepareHandoverResponse,
} from '@trimaran/metadata'

/** Rejects with a ClusterError if the leader does not respond in time. */
export type PrepareHandover = (
  leader: BrokerId,
  request: PrepareHandoverRequest,
) => Promise<PrepareHandoverResponse>

const toLeadershipKey = (topicId: TopicId, partition: number, epoch: LeaderEpoch): string =>
  `${partitionKey(topicId, partition)}/${epoch}`

/** What leaders have reported for one decision. */
export class HandoverReports {
  readonly #incompleteFollowers = new Map<string, readonly BrokerId[]>()

  constructor(reports: readonly HandoverReport[] = []) {
    this.add(reports)
  }

  add(reports: readonly HandoverReport[]): void {
    for (const { topicId, partition, leaderEpoch, incompleteFollowers } of reports) {
      const key = toLeadershipKey(topicId, partition, leaderEpoch)
      this.#incompleteFollowers.set(key, incompleteFollowers)
    }
  }

  get(topicId: TopicId, image: PartitionImage): readonly BrokerId[] | undefined {
    return this.#incompleteFollowers.get(
      toLeadershipKey(topicId, image.partition, image.leaderEpoch),
    )
  }
}
