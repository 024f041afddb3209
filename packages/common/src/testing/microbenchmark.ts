import type { Clock, Disk } from '../ports/ports.ts'

/** The environment of a microbenchmark. The runner provides the real clock and disk. */
export interface BenchmarkEnvironment {
  readonly clock: Clock
  readonly disk: Disk
  /** An in-memory disk, for benchmarks that do not measure file I/O. */
  readonly memory: Disk
  /** The absolute path of an empty directory reserved for this benchmark. */
  readonly directory: string
}

/**
 * The production implementation of an operation (`ours`) and a baseline (`naive`). Each call is one
 * step and processes `stepBytes`.
 */
export interface BenchmarkComparison {
  readonly ours: () => unknown
  readonly naive: () => unknown
  /** Runs untimed before each round, for example to reset files that have grown. */
  readonly reset?: () => unknown
  readonly close?: () => unknown
  /** The bytes per step, or 0 to report the time per step instead of throughput. */
  readonly stepBytes: number
  /**
   * The maximum steps per round, for benchmarks whose accumulated state would skew a longer one.
   */
  readonly stepsMax?: number
}

/** One micro-benchmark of a package's `bench/*.bench.ts`, which exports them as `measures`. */
export interface Microbenchmark {
  readonly name: string
  /** Describes the naive implementation that serves as the baseline. */
  readonly naive: string
  /** The minimum required speedup over the naive implementation. */
  readonly speedupMin: number
  readonly prepare: (
    environment: BenchmarkEnvironment,
  ) => BenchmarkComparison | Promise<BenchmarkComparison>
}
