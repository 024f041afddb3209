/** The per-core loads as workloads of the main benchmark, which saves and publishes them. */
import type { Workload, WorkloadRun } from '../runner.ts'
import { type Load, loads } from './loads.ts'
import { defaultTiming, measureLoad } from './measure.ts'

const smokeTiming = { seconds: 0.3, warmUpSeconds: 0 }

async function measure(run: WorkloadRun, load: Load): Promise<void> {
  const pinned = await run.testbed.usePinned()
  await run.sampleBackground()
  const { rounds, profileDirectory } = run
  const timing = { ...(run.isSmoke ? smokeTiming : defaultTiming), rounds, profileDirectory }
  const runs = await measureLoad(load, pinned, [...run.sides, 'floor'], timing)
  for (const { side, samples, warmUpSeconds } of runs) {
    run.result.warmUpSeconds[side] = warmUpSeconds
    for (const { perSecond, processMicros, loopMicros, loadShare, jitShare } of samples)
      run.record(side, {
        value: perSecond,
        cpu: processMicros,
        clientCpu: (loadShare * 1e6) / perSecond,
        ...(side === 'kafka' ? { jitPercent: 100 * jitShare } : { eventLoop: loopMicros }),
      })
  }
  await run.sampleBackground()
}

export const perCoreWorkloads: readonly Workload[] = loads.map(load => ({
  name: `per-core-${load.name}`,
  suite: 'per-core',
  title: load.title,
  unit: `${load.unit}/s`,
  rounds: defaultTiming.rounds,
  skipsKafka: load.skipsKafka === true,
  measure: run => measure(run, load),
}))
