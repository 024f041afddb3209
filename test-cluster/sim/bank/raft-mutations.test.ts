import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'
import { processOf } from '../simulator-process.ts'
import { packagesUrl } from './mutation.ts'
import type { raftMutations } from './raft-mutations.ts'

type RaftBug = keyof typeof raftMutations

const script = fileURLToPath(new URL('raft/test/simulation/find-violation.ts', packagesUrl))

/** Each bug must be found within this many seeds. They leave room, since every code change leads to other runs. */
const seedsToFind: Readonly<Record<RaftBug, number>> = {
  doubleVote: 20,
  noUpToDateCheck: 30,
  voteBeforeDurable: 5,
  ackBeforeDurable: 5,
  leaderCountsUnsynced: 30,
  commitOlderEpochs: 5,
  resumeLeadership: 20,
  halfIsMajority: 5,
  noDivergenceCheck: 30,
  truncateAll: 100,
  noCheckQuorum: 40,
  snapshotEndOffByOne: 10,
  // This bug needs a late, repeated response about divergence. Raft's scenarios.test.ts spells the case out.
  acceptOldResponses: 400,
  forgetVote: 60,
  countLostDisks: 60,
  manyChangesAtOnce: 60,
  removedReturns: 60,
}

test.for(Object.entries(seedsToFind))(
  'the simulator of raft finds %s within %i seeds',
  async ([bug, seeds], { signal }) => {
    const { execArgv, env } = processOf(bug as RaftBug)
    const args = [...execArgv, script, String(seeds)]
    const { stdout } = await promisify(execFile)(process.execPath, args, { env, signal })
    expect(stdout).toMatch(/^seed \d+: /)
  },
)
