/** Bounds on the ratio of this build's median to another side's. They are never published. */
import type { Sample } from './results.ts'

type Target = readonly [
  workload: string,
  metric: keyof Sample,
  side: 'kafka' | 'release',
  comparison: '≤' | '≥',
  required: number,
  goal?: number,
]

/** The release that the improvement targets refer to. */
const baselineCommit = '565b1ec'
const regressionMax = 1.1

const improvements: readonly Target[] = [
  ['consume', 'cpu', 'release', '≤', 0.6, 0.4],
  ['consume', 'eventLoop', 'release', '≤', 0.4, 0.2],
  ['start', 'value', 'release', '≤', 0.7, 0.45],
  ['in-process', 'value', 'release', '≤', 0.7, 0.45],
  ['memory', 'value', 'release', '≤', 0.85, 0.7],
]

const others: readonly Target[] = [
  ['consume', 'value', 'kafka', '≥', 1, 1.3],
  ['fan-out', 'value', 'kafka', '≥', 1, 1.3],
  ['produce', 'value', 'kafka', '≥', 1, 1.5],
  ['sync', 'value', 'kafka', '≥', 0.9, 1.5],
  ['tls', 'value', 'kafka', '≥', 0.85, 1.2],
  ['failover', 'value', 'release', '≤', regressionMax, 1],
  ['replicated-produce', 'value', 'release', '≥', 0.9, 1],
  ['replicated-consume', 'value', 'release', '≥', 0.9, 1],
  ['replicated-sync', 'value', 'release', '≥', 0.9, 1],
]

/** Against any release but the baseline, it is enough not to regress. */
export function selectTargets(release: string | null): Target[] {
  if (release?.startsWith(baselineCommit) === true) return [...improvements, ...others]
  const relaxed = improvements.map(([name, metric, side]): Target => [
    name,
    metric,
    side,
    '≤',
    regressionMax,
  ])
  return [...relaxed, ...others]
}
