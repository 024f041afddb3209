/** The raw results of a run, from which all reports are derived. */
import { readFileSync, renameSync, writeFileSync } from 'node:fs'
import { availableParallelism, cpus, loadavg, totalmem } from 'node:os'
import { productVersion } from '@trimaran/common/tool'
import { describeCommit, root } from './builds.ts'

/** Kafka starts and warms up first, so that its compilers can finish before the first round. */
export const sides = ['kafka', 'current', 'release'] as const
export type Side = (typeof sides)[number]
/** The per-core workloads also measure the floor, a server that only appends and responds. */
export type SideOrFloor = Side | 'floor'

/** One round on one side. Costs are in ms per GB for a rate in MB/s, else in µs per operation. */
export interface Sample {
  readonly value: number
  readonly p99?: number
  /**
   * The slowest response to a probe, in ms. In a bystander workload, the longest stall of an event
   * loop, without garbage collection.
   */
  readonly stall?: number
  /** The most CPU time in one stall, with garbage collection. Other processes barely affect it. */
  readonly stallCpu?: number
  /** The longest garbage collection pause, in ms. */
  readonly gc?: number
  /** The median duration of the job beside a bystander, and the brokers' CPU time for it, in ms. */
  readonly job?: number
  readonly jobCpu?: number
  /** The mean number of records in a produced batch. */
  readonly batchRecords?: number
  readonly cpu?: number
  readonly eventLoop?: number
  readonly clientCpu?: number
  /** The share of Kafka's CPU time that its JIT compilers used. */
  readonly jitPercent?: number
}

export interface WorkloadResult {
  readonly samples: Record<Side, Sample[]> & { floor?: Sample[] }
  readonly warmUpSeconds: Partial<Record<SideOrFloor, number>>
  seconds: number
  /** The cores that other processes used before each round, and after the last one. */
  readonly backgroundCores?: number[]
  error?: string
}

export type Conditions = ReturnType<typeof readConditions>

export interface Results {
  readonly conditions: Conditions
  /** The commit of the release and the version of Kafka, if they were measured. */
  readonly release: string | null
  readonly kafka: string | null
  readonly isSmoke: boolean
  readonly workloads: Record<string, WorkloadResult>
}

export function readConditions() {
  const memoryGib = Math.round(totalmem() / 2 ** 30)
  return {
    date: new Date().toISOString().slice(0, 10),
    version: productVersion,
    commit: describeCommit(root),
    node: process.versions.node,
    machine: `${availableParallelism()} cores (${cpus()[0]?.model.trim()}), ${memoryGib} GiB`,
    loadAverage: Number(loadavg()[0]?.toFixed(1)),
  }
}

export function saveResults(path: string, results: Results): void {
  writeFileSync(`${path}.tmp`, `${JSON.stringify(results, null, 2)}\n`)
  renameSync(`${path}.tmp`, path)
}

export function loadResults(path: string): Results {
  const results = JSON.parse(readFileSync(path, 'utf8')) as Results | null
  if (results?.workloads === undefined)
    throw new Error(`${path} does not contain results of this version of the benchmark`)
  return results
}

/** A published table names one commit and one machine, so all its rows must come from them. */
export function assertSameSetup(saved: Results, current: Results): void {
  const [before, now] = [saved, current].map(({ conditions, release, kafka, isSmoke }) => {
    const { commit, node, machine } = conditions
    return JSON.stringify({ commit, node, machine, release, kafka, isSmoke })
  })
  if (before !== now) throw new Error(`the saved results are from ${before}, but this is ${now}`)
}
