/** Provides a load with its topics, warms up the clusters and runs the rounds. */
import { createLoadTopic, deleteLoadTopic } from './cluster.ts'
import type { Settings } from '../../support/cli-cluster.ts'
import type { Sample, Side } from './results.ts'
import type { WorkloadRun } from './runner.ts'
import type { Topology } from './testbed.ts'

export const roundMs = 2_000
const smokeRoundMs = 200
/** Longer than a measured round, so that less of the warm-up is spent on creating topics. */
const warmUpRoundMs = 4_000
/** New processes need a longer warm-up than those that have served another workload. */
const coldWarmUpSeconds = { min: 20, max: 60 }
/** Kafka is warm after two consecutive rounds in which compilation is below this CPU share. */
export const warmJitPercent = 5

export interface Round {
  readonly run: WorkloadRun
  readonly side: Side
  readonly topic: string
  readonly durationMs: number
}

export type Load = (round: Round) => Promise<Sample>

/** A topic that lasts as long as its cluster. Loads that use the same object share the topic. */
export interface SharedTopic {
  readonly partitions: number
  readonly configs?: Settings
}

export const addresses = ({ run, side }: Round) => run.testbed.cluster(side).addresses

export const useTopic = (
  { testbed }: WorkloadRun,
  side: Side,
  shared: SharedTopic,
): Promise<string> =>
  testbed.once(side, shared, () => {
    const configs = { ...testbed.topicConfigs(side), ...shared.configs }
    return createLoadTopic(testbed.cluster(side), configs, shared.partitions)
  })

/** Without a shared topic, the round creates and deletes its own. */
export async function runRound(
  round: Omit<Round, 'topic'>,
  load: Load,
  shared?: SharedTopic,
): Promise<Sample> {
  const { run, side } = round
  const cluster = run.testbed.cluster(side)
  const topic = await (shared === undefined
    ? createLoadTopic(cluster, run.testbed.topicConfigs(side))
    : useTopic(run, side, shared))
  const sample = await load({ ...round, topic })
  if (shared === undefined) await deleteLoadTopic(cluster, topic)
  return sample
}

/** A rate is too noisy to show when a JVM is warm, so this watches its compiler threads. */
export async function warmUp(
  run: WorkloadRun,
  load: Load,
  secondsMax: number,
  shared?: SharedTopic,
): Promise<void> {
  if (run.isSmoke) return
  const { testbed } = run
  for (const side of run.sides) {
    const { min, max } = testbed.warmSides.has(side) ? { min: 0, max: 0 } : coldWarmUpSeconds
    const startMs = performance.now()
    let elapsedMs = 0
    let warmRounds = 0
    const isCompiling = (): boolean => side === 'kafka' && warmRounds < 2
    while (elapsedMs <= 1000 * (isCompiling() ? Math.max(max, secondsMax) : min)) {
      const round = { run, side, durationMs: warmUpRoundMs }
      const { value, jitPercent = 0 } = await runRound(round, load, shared)
      warmRounds = jitPercent < warmJitPercent ? warmRounds + 1 : 0
      elapsedMs = performance.now() - startMs
      const jit = side === 'kafka' ? `, JIT ${jitPercent.toFixed(0)}% of CPU time` : ''
      run.log(`  warm-up, ${side}: ${value.toFixed(1)}${jit}`)
    }
    run.result.warmUpSeconds[side] = Math.round(elapsedMs / 1000)
    testbed.warmSides.add(side)
    if (shared !== undefined) testbed.startWriteback()
  }
}

export const underLoad =
  (topology: Topology, load: Load, warmUpSecondsMax: number, shared?: SharedTopic) =>
  async (run: WorkloadRun): Promise<void> => {
    await run.testbed.use(topology)
    // Creating hundreds of logs must not count as warm-up time.
    if (shared !== undefined) for (const side of run.sides) await useTopic(run, side, shared)
    await warmUp(run, load, warmUpSecondsMax, shared)
    const durationMs = run.isSmoke ? smokeRoundMs : roundMs
    await run.interleave(side => runRound({ run, side, durationMs }, load, shared))
  }
