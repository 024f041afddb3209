/** Implements `--mutations`: runs each mutation in its own process and prints the score. */
import type { RunOptions } from '../options.ts'
import type { SeedSettings } from '../report.ts'
import type { Failure } from '../failure.ts'
import { SimulatorProcess } from '../simulator-process.ts'
import { seedBudget, judge, type Trials } from './detection.ts'
import { mutatedSources } from './mutation.ts'
import {
  type BugName,
  bugNames,
  enablesGroups,
  isRaftBug,
  mutations,
  enablesOperators,
  enablesTransactions,
} from './mutations.ts'
import { runRaftSeeds } from './raft-seeds.ts'
import {
  clipped,
  detailsText,
  type Finding,
  findingText,
  computeScore,
  scoreText,
} from './score.ts'
import { runScriptedTest } from './scripted-tests.ts'

/** Print a progress line after this long without output. */
const progressIntervalMs = 10_000

/** Returns the exit code: 1 if any mutation had an unexpected result. */
export async function runMutations(options: RunOptions): Promise<number> {
  const bugs = options.bug === null ? bugNames : [options.bug]
  const startedMs = performance.now()
  using searches = new Searches(options)
  const say = (line: string): void => {
    if (!options.json) console.log(line)
    progress.refresh()
  }
  const progress = setInterval(
    () => say(clipped(`… ${searches.doing}`)),
    progressIntervalMs,
  ).unref()
  const findings: Finding[] = []
  const left = [...bugs]
  const work = async (): Promise<void> => {
    for (let bug = left.shift(); bug !== undefined; bug = left.shift()) {
      const finding = await searches.search(bug)
      findings.push(finding)
      say(findingText(finding, findings.length, bugs.length))
      if (options.bug !== null) say(detailsText(finding))
    }
  }
  await Promise.all(Array.from({ length: options.workers }, work))
  clearInterval(progress)
  findings.sort((a, b) => bugs.indexOf(a.bug) - bugs.indexOf(b.bug))
  if (options.json) console.log(JSON.stringify({ score: computeScore(findings), findings }))
  else console.log(`\n${scoreText(findings, performance.now() - startedMs)}`)
  return findings.some(({ complaints }) => complaints.length > 0) ? 1 : 0
}

/** Runs the processes for `judge`. Unmutated seeds are cached because mutations share them. */
class Searches {
  readonly #options: RunOptions
  readonly #doing = new Map<BugName, string>()
  readonly #unmutated = new SimulatorProcess(null)
  readonly #unmutatedSeeds = new Map<string, Promise<Failure | null>>()
  #lastUnmutatedSeed: Promise<Failure | null> = Promise.resolve(null)

  constructor(options: RunOptions) {
    this.#options = options
  }

  get doing(): string {
    return [...this.#doing].map(([bug, what]) => `${bug}: ${what}`).join(' · ')
  }

  async search(bug: BugName): Promise<Finding> {
    const mutation = mutations[bug]
    const { from, bankSeeds, nodes, seconds, transactions, operators, groups, focus } =
      this.#options
    const settings = {
      nodes,
      seconds,
      transactions: transactions ?? enablesTransactions(bug),
      operators: operators ?? enablesOperators(bug),
      groups: groups ?? enablesGroups(bug),
      focus: focus ?? mutation.focus,
    }
    try {
      mutatedSources(mutation)
    } catch (error) {
      return { bug, settings, notice: null, complaints: [(error as Error).message] }
    }
    const seeds = { first: from, last: from + (bankSeeds ?? seedBudget(mutation)) - 1 }
    using simulator = new SimulatorProcess(bug)
    const trials: Trials = {
      seed: async (seed, hasBug) => {
        this.#doing.set(bug, `seed ${seed} ${hasBug ? `of ${seeds.last}` : 'unmutated'}`)
        if (!hasBug) return this.#unmutatedSeed(seed, settings)
        return (await simulator.run({ seed, ...settings })).failure
      },
      test: (test, hasBug) => {
        this.#doing.set(bug, hasBug ? 'its test' : 'its test, unmutated')
        return runScriptedTest(test, hasBug ? bug : null)
      },
      raftSeeds: isRaftBug(bug)
        ? (range, hasBug) => {
            this.#doing.set(bug, 'raft simulator')
            return runRaftSeeds(range, hasBug ? bug : null)
          }
        : null,
    }
    const verdict = await judge(mutation, seeds, trials)
    this.#doing.delete(bug)
    return { bug, settings, ...verdict }
  }

  /** Runs unmutated seeds sequentially in one warm process. */
  #unmutatedSeed(seed: number, settings: SeedSettings): Promise<Failure | null> {
    const key = JSON.stringify([seed, settings])
    const known = this.#unmutatedSeeds.get(key)
    if (known !== undefined) return known
    const run = async () => (await this.#unmutated.run({ seed, ...settings })).failure
    this.#lastUnmutatedSeed = this.#lastUnmutatedSeed.then(run)
    this.#unmutatedSeeds.set(key, this.#lastUnmutatedSeed)
    return this.#lastUnmutatedSeed
  }

  [Symbol.dispose](): void {
    this.#unmutated[Symbol.dispose]()
  }
}
