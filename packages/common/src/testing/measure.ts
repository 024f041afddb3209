import type { Clock, Disk } from '../ports.ts'

/** What a micro-benchmark runs on. The program that runs it provides the ports of production. */
export interface Lab {
  readonly clock: Clock
  readonly disk: Disk
  /** A disk in memory, for measures that are not about files. */
  readonly memory: Disk
  /** An empty directory for this measure alone, as an absolute path. */
  readonly directory: string
}

/** Two ways to do the same to the same bytes. Each call is one step; both move `stepBytes`. */
export interface Contest {
  readonly ours: () => unknown
  readonly naive: () => unknown
  /** Runs before every turn and is not timed, so that files that grew begin anew. */
  readonly reset?: () => unknown
  readonly close?: () => unknown
  /** Bytes of one step; 0 where the time of a step says more. */
  readonly stepBytes: number
  /** Upper bound of steps per turn, for contests whose leftovers would distort a longer turn. */
  readonly stepsMax?: number
}

/** One micro-benchmark of a package's `bench/*.bench.ts`, which exports them as `measures`. */
export interface Measure {
  readonly name: string
  readonly naive: string
  /** The least ratio of our speed to that of the naive loop. */
  readonly must: number
  readonly prepare: (lab: Lab) => Contest | Promise<Contest>
}
