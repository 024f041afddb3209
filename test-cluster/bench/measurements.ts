import { awaited } from './awaited.ts'
import { compression } from './compression.ts'
import { consoleRows } from './console.ts'
import { endurance } from './endurance.ts'
import { failover } from './failover.ts'
import { fsync } from './fsync.ts'
import { groups } from './groups.ts'
import { hostile } from './hostile.ts'
import { idle } from './idle.ts'
import { latency } from './latency.ts'
import type { Measurement } from './measurement.ts'
import { memory } from './memory.ts'
import { mistakenFences } from './mistaken-fences.ts'
import { mixed } from './mixed.ts'
import { quotas } from './quotas.ts'
import { security } from './security.ts'
import { silentPartition } from './silent-partition.ts'
import { simulator } from './simulator.ts'
import { singleNode } from './single-node.ts'
import { startInProcess } from './start-in-process.ts'
import { startProcesses } from './start-processes.ts'
import { startSecured } from './start-secured.ts'
import { sustained } from './sustained.ts'
import { throughput } from './throughput.ts'
import { topics } from './topics.ts'
import { transactions } from './transactions.ts'
import { trickle } from './trickle.ts'

/**
 * The run order. Measurements in the summary table come first, so that an interrupted run has them.
 * Those that share the warm clusters are adjacent, with small requests last because a JVM takes
 * longest to warm up for them.
 */
export const measurements: readonly Measurement[] = [
  startProcesses,
  startInProcess,
  failover,
  memory,
  sustained,
  throughput,
  compression,
  mixed,
  fsync,
  awaited,
  latency,
  transactions,
  quotas,
  singleNode,
  topics,
  trickle,
  idle,
  simulator,
  hostile,
  startSecured,
  security,
  groups,
  consoleRows,
  silentPartition,
  endurance,
  mistakenFences,
]
