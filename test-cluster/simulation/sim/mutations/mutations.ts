import { accessMutations } from './access-mutations.ts'
import { acksOneMutations } from './acks-one-mutations.ts'
import { compactionMutations } from './compaction-mutations.ts'
import { controlMutations } from './control-mutations.ts'
import { defaultReplicationMutations } from './default-replication-mutations.ts'
import { diskMutations } from './disk-mutations.ts'
import { groupMutations } from './group-mutations.ts'
import { isrMutations } from './isr-mutations.ts'
import { journalMutations } from './journal-mutations.ts'
import { leaseMutations } from './lease-mutations.ts'
import { linkMutations } from './link-mutations.ts'
import { logDirMutations } from './log-dir-mutations.ts'
import { logMutations } from './log-mutations.ts'
import { mirrorMutations } from './mirror-mutations.ts'
import type { Mutation } from './mutation.ts'
import { newGroupMutations } from './new-group-mutations.ts'
import { operatorMutations } from './operator-mutations.ts'
import { quotaMutations } from './quota-mutations.ts'
import { raftMutations } from './raft-mutations.ts'
import { registryMutations } from './registry-mutations.ts'
import { regressionMutations } from './regression-mutations.ts'
import { replicationMutations } from './replication-mutations.ts'
import { streamsMutations } from './streams-mutations.ts'
import { tierRecoveryMutations } from './tier-recovery-mutations.ts'
import { tieringMutations } from './tiering-mutations.ts'
import { transactionMutations } from './transaction-mutations.ts'

const all = {
  ...raftMutations,
  ...replicationMutations,
  ...acksOneMutations,
  ...isrMutations,
  ...defaultReplicationMutations,
  ...leaseMutations,
  ...linkMutations,
  ...logMutations,
  ...diskMutations,
  ...logDirMutations,
  ...tieringMutations,
  ...tierRecoveryMutations,
  ...mirrorMutations,
  ...registryMutations,
  ...compactionMutations,
  ...controlMutations,
  ...groupMutations,
  ...newGroupMutations,
  ...streamsMutations,
  ...transactionMutations,
  ...operatorMutations,
  ...accessMutations,
  ...quotaMutations,
  ...journalMutations,
  ...regressionMutations,
} as const satisfies Record<string, Mutation>

export type BugName = keyof typeof all
/** The mutations that `--bug NAME` can apply. */
export const mutations: Readonly<Record<BugName, Mutation>> = all
export const bugNames = Object.keys(mutations) as readonly BugName[]
export const isBugName = (name: string): name is BugName => Object.hasOwn(mutations, name)
export const isRaftBug = (bug: BugName): boolean => Object.hasOwn(raftMutations, bug)

/**
 * Enables transactions in all seeds for transaction mutations, and in none for other mutations.
 * Without a mutation, the seed decides.
 */
export const enablesTransactions = (bug: BugName | null): boolean | undefined =>
  bug === null ? undefined : Object.hasOwn(transactionMutations, bug)

/** Enables consumer, share and streams groups only for mutations with a focus on them. */
export const enablesGroups = (bug: BugName | null): boolean | undefined =>
  bug === null ? undefined : ['groups', 'deadLetters'].includes(mutations[bug].focus ?? '')

/** Enables operator actions only for mutations with the `operators` focus. */
export const enablesOperators = (bug: BugName | null): boolean | undefined =>
  bug === null ? undefined : mutations[bug].focus === 'operators'
