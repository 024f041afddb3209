import { accessMutations } from './access-mutations.ts'
import { compactionMutations } from './compaction-mutations.ts'
import { controlMutations } from './control-mutations.ts'
import { diskMutations } from './disk-mutations.ts'
import { groupMutations } from './group-mutations.ts'
import { journalMutations } from './journal-mutations.ts'
import { leaseMutations } from './lease-mutations.ts'
import { logMutations } from './log-mutations.ts'
import type { Mutation } from './mutation.ts'
import { newGroupMutations } from './new-group-mutations.ts'
import { operatorMutations } from './operator-mutations.ts'
import { quotaMutations } from './quota-mutations.ts'
import { raftMutations } from './raft-mutations.ts'
import { replicationMutations } from './replication-mutations.ts'
import { transactionMutations } from './transaction-mutations.ts'

const all = {
  ...raftMutations,
  ...replicationMutations,
  ...leaseMutations,
  ...logMutations,
  ...diskMutations,
  ...compactionMutations,
  ...controlMutations,
  ...groupMutations,
  ...newGroupMutations,
  ...transactionMutations,
  ...operatorMutations,
  ...accessMutations,
  ...quotaMutations,
  ...journalMutations,
} as const satisfies Record<string, Mutation>

export type BugName = keyof typeof all
/** The bugs that `--bug NAME` puts into the product. */
export const mutations: Readonly<Record<BugName, Mutation>> = all
export const bugNames = Object.keys(mutations) as readonly BugName[]
export const isBugName = (name: string): name is BugName => Object.hasOwn(mutations, name)
export const isRaftBug = (bug: BugName): boolean => Object.hasOwn(raftMutations, bug)

/** A bug of transactions runs with them in every seed, and any other bug in none. Without a bug the seed decides. */
export const transactionsOf = (bug: BugName | null): boolean | undefined =>
  bug === null ? undefined : Object.hasOwn(transactionMutations, bug)

/** Likewise, only the bugs in the focus `groups` run with consumer groups and share groups. */
export const groupsOf = (bug: BugName | null): boolean | undefined =>
  bug === null ? undefined : mutations[bug].focus === 'groups'

/** The bugs that only operators bring out have their focus. Any other bug runs without operators. */
export const operatorsOf = (bug: BugName | null): boolean | undefined =>
  bug === null ? undefined : mutations[bug].focus === 'operators'
