/** The complete run as a list of jobs, and its division into shards. */
import { stagesOf, toJobName } from '../tiers/selection.ts'
import { readDurations } from './durations.ts'

/** A command stage or a test file. */
export interface Job {
  readonly tier: 'test' | 'ci'
  readonly stage: string
  /** The test file, or the script of a command that runs one. */
  readonly file: string | null
  /** Null for a test file. */
  readonly program: string | null
  /** The approximate contribution to the duration of the run. Only its proportions matter. */
  readonly cost: number
}

export const jobName = ({ tier, stage, file, program }: Job): string =>
  toJobName(tier, stage, program === null ? file : null)

export const costOf = (jobs: readonly Job[]): number =>
  jobs.reduce((sum, { cost }) => sum + cost, 0)

/** The workers on two cores. Every machine must compute the same shards, whatever its cores. */
function workersOf(file: string): number {
  if (file.includes('.serial.')) return 1
  return /^test-cluster\/|\.heavy\./.test(file) ? 2 : 4
}

/** The seconds to start a file, which vitest's durations exclude, and of an unlisted file. */
const startupSeconds = { test: 1, ci: 3 }
const unlistedSeconds = { test: 1, ci: 3 }

export function allJobs(): Job[] {
  const durations = readDurations()
  return (['test', 'ci'] as const).flatMap(tier =>
    stagesOf(tier).flatMap((each): Job[] => {
      const stage = each.name
      if ('command' in each) {
        const [program, script = null] = each.command
        const file = program === 'node' ? script : null
        return [{ tier, stage, file, program, cost: durations.get(stage) ?? unlistedSeconds[tier] }]
      }
      return each.files.map(file => {
        const seconds = startupSeconds[tier] + (durations.get(file) ?? unlistedSeconds[tier])
        return { tier, stage, file, program: null, cost: seconds / workersOf(file) }
      })
    }),
  )
}

/**
 * Assigns the longest remaining job to the shortest shard. The first tier stays together, because
 * each shard with a part of it would need its own clone and installation.
 */
export function toShards(jobs: readonly Job[], count: number): Job[][] {
  const groups = [
    jobs.filter(({ tier }) => tier === 'test'),
    ...jobs.filter(({ tier }) => tier === 'ci').map(job => [job]),
  ]
  const shards = Array.from({ length: count }, () => ({ cost: 0, jobs: new Set<Job>() }))
  for (const group of groups.toSorted((a, b) => costOf(b) - costOf(a))) {
    const shortest = shards.reduce((best, shard) => (shard.cost < best.cost ? shard : best))
    shortest.cost += costOf(group)
    for (const job of group) shortest.jobs.add(job)
  }
  return shards.map(shard => jobs.filter(job => shard.jobs.has(job)))
}
