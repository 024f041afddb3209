/** Changes to features, voters and assignments. The built package loads this on first use. */
export { updateFeatures } from './configs/features.ts'
export { decideMembership } from './raft-voters.ts'
export { alterPartitionReassignments } from './reassignments/reassignments.ts'
