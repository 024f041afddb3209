import type { TierStatus } from '@trimaran/tiering/tier-status'
import type { TopicId, Steps } from '@trimaran/common'
import type { ElectionBlocker } from '@trimaran/metadata'
import type { privateApis, ResponseOf } from '@trimaran/protocol'
import type { TierReporter, HostedPartition } from '@trimaran/replication'
import type { OpenConnection } from '@trimaran/protocol/connection'

/**
 * The node's role, inter-node connections, disk usage and warnings, as DescribeNode returns them.
 */
export type NodeDetails = NonNullable<ResponseOf<typeof privateApis.describeNode>['node']>

/** The node-wide state that DescribeNode reads, on both broker and controller listeners. */
export interface Inspection {
  nodeDetailsInSteps(): Steps<NodeDetails & { readonly tier: TierStatus | null }>
  /** See `isIsolated` in the DescribeNode response. */
  isIsolated?(): boolean
  connections(): Iterable<OpenConnection>
  replica(topicId: TopicId, partition: number): HostedPartition | undefined
  /** Returns why the controller has not elected a leader for the partition, if that is known. */
  electionBlocker(topicId: TopicId, partition: number): ElectionBlocker | undefined
  /** Returns the source of tiered storage status, or undefined without tiered storage. */
  tier(): TierReporter | undefined
}
