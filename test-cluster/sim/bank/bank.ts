/** Decides what notices a bug. Whatever runs a seed or a test is passed in, so this file holds only the rules. */
import type { Failure } from '../simulation.ts'
import type { Mutation, ScriptedTest } from './mutation.ts'

/** Runs something with the bug or without it, and returns how it failed, or null. */
export type Trial<What, Result> = (what: What, hasBug: boolean) => Promise<Result | null>

/** `broken` means that the test did not run, or ended in another way than by an assertion. */
export interface TestFailure {
  readonly kind: 'assertion' | 'broken'
  readonly message: string
}

export interface SeedRange {
  readonly first: number
  readonly last: number
}

export interface SeedFailure {
  readonly seed: number
  readonly failure: Failure
}

/** The ways to try one bug. */
export interface Trials {
  readonly seed: Trial<number, Failure>
  readonly test: Trial<ScriptedTest, TestFailure>
  /** Returns the first seed of the range that fails. This is null unless the bug is one of Raft. */
  readonly raftSeeds: Trial<SeedRange, SeedFailure> | null
}

export type Notice =
  | ({ readonly by: 'simulator' | 'raft simulator' } & SeedFailure)
  | { readonly by: 'test'; readonly test: ScriptedTest; readonly message: string }

export interface Verdict {
  /** The widest check that has noticed the bug: a whole cluster, then a quorum, then a test. */
  readonly notice: Notice | null
  /** Everything that went otherwise than the bank expects. The bank fails if there is any. */
  readonly complaints: readonly string[]
}

/**
 * Every change of the product deals the seeds anew. A bug that one seed in 60 notices gets past this many once in twenty
 * million times. That leaves room for a poor estimate of how rare a bug is.
 */
const seedsWithoutTest = 1_000
/** If a test stands behind the search, a miss only changes the score, and the time is better spent on other bugs. */
const seedsBeforeTest = 20
/** A seed of Raft's simulator takes milliseconds, and the rarest bug there needs some hundred. */
const raftSeeds: SeedRange = { first: 1, last: 5_000 }
/** A bug may crash a seed now and then. If it crashes this many in a row, its sources do not load. */
const crashesInRowMax = 4

/** Returns the number of seeds in which the simulator may look for the bug. */
export function budgetOf({ test, isBeyondSeeds }: Mutation): number {
  if (isBeyondSeeds === true) return 0
  return test === undefined ? seedsWithoutTest : seedsBeforeTest
}

/** A failure counts only if the same seed or test passes without the bug. A crash never counts. */
export async function judge(
  mutation: Mutation,
  seeds: SeedRange,
  trials: Trials,
): Promise<Verdict> {
  const complaints: string[] = []
  const inQuorum = trials.raftSeeds && (await searchQuorums(trials.raftSeeds, complaints))
  const inCluster = await searchClusters(trials.seed, seeds, complaints)
  // The test runs even after a seed has noticed the bug, because it must not have rotted when the seeds change.
  const inTest = mutation.test && (await runTest(trials.test, mutation.test, complaints))
  const notice = inCluster ?? inQuorum ?? inTest ?? null
  if (notice === null && complaints.length === 0) {
    complaints.push(`none of the seeds ${seeds.first} to ${seeds.last} notices it`)
  }
  return { notice, complaints }
}

async function searchClusters(
  run: Trials['seed'],
  { first, last }: SeedRange,
  complaints: string[],
): Promise<Notice | null> {
  let crashesInRow = 0
  for (let seed = first; seed <= last; seed++) {
    const failure = await run(seed, true)
    crashesInRow = failure?.kind === 'crash' ? crashesInRow + 1 : 0
    if (failure === null) continue
    if (crashesInRow === crashesInRowMax) {
      complaints.push(`${crashesInRow} seeds in a row crash: ${failure.message}`)
      return null
    }
    if (failure.kind === 'crash') continue
    const without = await run(seed, false)
    if (without === null) return { by: 'simulator', seed, failure }
    complaints.push(`seed ${seed} fails without the bug, too: ${without.message}`)
    return null
  }
  return null
}

async function searchQuorums(
  run: Trial<SeedRange, SeedFailure>,
  complaints: string[],
): Promise<Notice | null> {
  const complain = (what: string): null => {
    complaints.push(`the simulator of raft ${what}`)
    return null
  }
  const found = await run(raftSeeds, true)
  if (found === null) return complain(`does not notice it in ${raftSeeds.last} seeds`)
  const { seed, failure } = found
  if (failure.kind === 'crash') return complain(`crashes: ${failure.message}`)
  const without = await run({ first: seed, last: seed }, false)
  if (without === null) return { by: 'raft simulator', seed, failure }
  return complain(`fails in seed ${seed} without the bug, too: ${without.failure.message}`)
}

async function runTest(
  run: Trials['test'],
  test: ScriptedTest,
  complaints: string[],
): Promise<Notice | null> {
  const complain = (what: string): null => {
    complaints.push(`its test in ${test.file} ${what}`)
    return null
  }
  const failure = await run(test, true)
  if (failure === null) return complain('passes with the bug')
  if (failure.kind === 'broken') return complain(`fails, but by no assertion: ${failure.message}`)
  const without = await run(test, false)
  if (without === null) return { by: 'test', test, message: failure.message }
  return complain(`fails without the bug, too: ${without.message}`)
}
