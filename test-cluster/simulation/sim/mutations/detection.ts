/** The rules for deciding whether a mutation is detected. Seed and test runners are injected. */
import type { Failure } from '../failure.ts'
import type { Mutation, ScriptedTest } from './mutation.ts'

/** Runs a seed or test with or without the mutation. Returns the failure, or null. */
export type Trial<What, Result> = (what: What, hasBug: boolean) => Promise<Result | null>

/** `broken` means that the test did not run, or failed other than on an assertion. */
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

/** The runners for one mutation. */
export interface Trials {
  readonly seed: Trial<number, Failure>
  readonly test: Trial<ScriptedTest, TestFailure>
  /** Returns the first failing seed in the range. Null unless this is a Raft mutation. */
  readonly raftSeeds: Trial<SeedRange, SeedFailure> | null
}

export type Detection =
  | ({ readonly by: 'simulator' | 'raft simulator' } & SeedFailure)
  | { readonly by: 'test'; readonly test: ScriptedTest; readonly message: string }

export interface MutationResult {
  /**
   * The broadest check that detected the mutation: cluster simulator, Raft simulator, then test.
   */
  readonly notice: Detection | null
  /** Unexpected results. Any of them fails the run. */
  readonly complaints: readonly string[]
}

/**
 * Any code change alters what each seed does. A mutation that one seed in 60 detects survives this
 * many seeds once in twenty million runs, which leaves a margin for poor estimates of its rarity.
 */
const seedsWithoutTest = 1_000
/**
 * If a mutation has a scripted test, a miss only changes the score, so few seeds are spent on it.
 */
const seedsBeforeTest = 20
/** A Raft simulator seed takes milliseconds, and the rarest mutation needs a few hundred. */
const raftSeeds: SeedRange = { first: 1, last: 5_000 }
/**
 * A mutation may crash an occasional seed. This many in a row means that its source does not load.
 */
const crashesInRowMax = 4

/** Returns the number of seeds to run for the mutation. */
export function seedBudget({ test, isBeyondSeeds }: Mutation): number {
  if (isBeyondSeeds === true) return 0
  return test === undefined ? seedsWithoutTest : seedsBeforeTest
}

/** A failure counts only if the same seed or test passes without the bug. A crash never counts. */
export async function judge(
  mutation: Mutation,
  seeds: SeedRange,
  trials: Trials,
): Promise<MutationResult> {
  const complaints: string[] = []
  const inQuorum = trials.raftSeeds && (await searchQuorums(trials.raftSeeds, complaints))
  const inCluster = await searchClusters(trials.seed, seeds, complaints)
  // Run the test even if a seed detected the mutation, so that it still works when seeds change.
  const inTest = mutation.test && (await runTest(trials.test, mutation.test, complaints))
  const notice = inCluster ?? inQuorum ?? inTest ?? null
  if (notice === null && complaints.length === 0) {
    complaints.push(`not detected by seeds ${seeds.first} to ${seeds.last}`)
  }
  return { notice, complaints }
}

async function searchClusters(
  run: Trials['seed'],
  { first, last }: SeedRange,
  complaints: string[],
): Promise<Detection | null> {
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
    complaints.push(`seed ${seed} also fails without the mutation: ${without.message}`)
    return null
  }
  return null
}

async function searchQuorums(
  run: Trial<SeedRange, SeedFailure>,
  complaints: string[],
): Promise<Detection | null> {
  const reportProblem = (what: string): null => {
    complaints.push(`the raft simulator ${what}`)
    return null
  }
  const found = await run(raftSeeds, true)
  if (found === null) return reportProblem(`does not detect it in ${raftSeeds.last} seeds`)
  const { seed, failure } = found
  if (failure.kind === 'crash') return reportProblem(`crashes: ${failure.message}`)
  const without = await run({ first: seed, last: seed }, false)
  if (without === null) return { by: 'raft simulator', seed, failure }
  return reportProblem(`also fails seed ${seed} without the mutation: ${without.failure.message}`)
}

async function runTest(
  run: Trials['test'],
  test: ScriptedTest,
  complaints: string[],
): Promise<Detection | null> {
  const reportProblem = (what: string): null => {
    complaints.push(`its test in ${test.file} ${what}`)
    return null
  }
  const failure = await run(test, true)
  if (failure === null) return reportProblem('passes with the mutation')
  if (failure.kind === 'broken')
    return reportProblem(`fails, but not on an assertion: ${failure.message}`)
  const without = await run(test, false)
  if (without === null) return { by: 'test', test, message: failure.message }
  return reportProblem(`also fails without the mutation: ${without.message}`)
}
