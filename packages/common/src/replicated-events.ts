/** The facts of the events that every node derives from the metadata log. */
import type { NodeId, QuorumEpoch } from './ids.ts'

export interface ReplicatedFacts {
  'quorum.leader': { readonly leader: NodeId; readonly epoch: QuorumEpoch; readonly reason: string }
  'quorum.voters': { readonly voters: readonly NodeId[] }
  'controller.active': { readonly epoch: QuorumEpoch }
  'broker.fenced': { readonly reason: string }
  'broker.unfenced': Record<never, never>
  'partition.leader': { readonly from: readonly NodeId[]; readonly to: readonly NodeId[] }
  'partition.offline': { readonly reason: string }
  'isr.shrunk': { readonly removed: readonly NodeId[]; readonly reason: string }
  'isr.expanded': { readonly added: readonly NodeId[] }
  'records.lost': Record<never, never>
  'topic.created': Record<never, never>
  'topic.deleted': Record<never, never>
}
