/** Bounds on the quotient of this build's median and a baseline's. None is published. */
import { jobs } from './bystander/jobs.ts'
import type { Sample } from './results.ts'
import { workloads } from './workloads.ts'

type Target = readonly [
  workload: string,
  metric: keyof Sample,
  /** `kafka` or `release` in this workload, this build in `WORKLOAD`, or `WORKLOAD:kafka`. */
  side: string,
  comparison: '≤' | '≥',
  required: number,
  goal?: number,
  /** The target is also met within this factor of this build in another workload. */
  alternative?: readonly [workload: string, factor: number],
]

const perCore: readonly Target[] = [
  ['per-core-writers', 'value', 'kafka', '≥', 1.5, 2],
  ['per-core-one-writer', 'value', 'kafka', '≥', 1.1, 1.4],
  ['per-core-old-verifying', 'value', 'kafka', '≥', 0.9, 1],
  ['per-core-old-trusting', 'value', 'kafka', '≥', 0.55, 0.7],
  ['per-core-partitions-5000', 'eventLoop', 'per-core-partitions-30', '≤', 1.5, 1.1],
]

const reads = ['consume', 'fan-out', 'backlog', 'small-backlog', 'wide-replay', 'wide-consume']

const againstKafka: readonly Target[] = [
  ['commits', 'value', 'kafka', '≥', 1.2, 2],
  ['wide-produce', 'value', 'kafka', '≥', 1.2, 2],
  ...reads.map((name): Target => [name, 'value', 'kafka', '≥', 0.95, 1.1]),
  ['produce', 'value', 'kafka', '≥', 0.9, 1.5],
  ['sync', 'value', 'kafka', '≥', 0.9, 1.5],
  ['wide-latency', 'p99', 'kafka', '≤', 1, 0.5],
  ['tls', 'value', 'kafka', '≥', 0.85, 1.2],
  ['tailing', 'p99', 'kafka', '≤', 1.1, 0.5],
]

const synced = workloads.flatMap(({ name, unsynced }): Target[] =>
  unsynced === undefined
    ? []
    : [
        [name, 'value', `${unsynced}:kafka`, '≥', 0.7, 1],
        [name, 'value', 'kafka', '≥', 2, 4],
      ],
)

const busyJobs = jobs.filter(({ name }) => name !== 'idle')

const isolation = busyJobs.flatMap(({ name, isHttp }): Target[] => {
  const [workload, idle] = [`bystander-${name}`, 'bystander-idle']
  const atTenTimesTheSize: Target = [`large-${workload}`, 'stall', workload, '≤', 2, 1]
  if (isHttp) return [[workload, 'value', idle, '≤', 3, 1.5], atTenTimesTheSize]
  return [
    [workload, 'value', 'kafka', '≤', 1, 0.5, [idle, 3]],
    [workload, 'job', 'kafka', '≤', 1.3, 0.7],
    atTenTimesTheSize,
  ]
})

const noRegression: readonly Target[] = [
  ['consume', 'cpu', 'release', '≤', 1.1, 1],
  ['consume', 'eventLoop', 'release', '≤', 1.1, 1],
  ['latency', 'p99', 'release', '≤', 1.1, 1],
  ...workloads.map(({ name, unit }): Target =>
    unit.endsWith('/s')
      ? [name, 'value', 'release', '≥', 0.9, 1]
      : [name, 'value', 'release', '≤', 1.1, 1],
  ),
]

/** A run checks those for which it has measured both figures. */
export const targets = [...perCore, ...againstKafka, ...synced, ...isolation, ...noRegression]
