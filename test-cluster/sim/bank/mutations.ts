import { compactionMutations } from './compaction-mutations.ts'
import { controlMutations } from './control-mutations.ts'
import { groupMutations } from './group-mutations.ts'
import { logMutations } from './log-mutations.ts'
import type { Mutation } from './mutation.ts'
import { raftMutations } from './raft-mutations.ts'
import { replicationMutations } from './replication-mutations.ts'

/** The bugs that `--bug NAME` puts into the product. A simulator that does not notice them is presumed broken. */
export const mutations = {
  ...raftMutations,
  ...replicationMutations,
  ...logMutations,
  ...compactionMutations,
  ...controlMutations,
  ...groupMutations,
} as const satisfies Record<string, Mutation>

export type BugName = keyof typeof mutations
export const bugNames = Object.keys(mutations) as readonly BugName[]
export const isBugName = (name: string): name is BugName => Object.hasOwn(mutations, name)
