/** Treats a single log directory and several of them (JBOD) uniformly. */
import type { ClusterError } from '@trimaran/common'
import { LogDirectory, type LogDirs } from '@trimaran/log'

interface Directory {
  readonly path: string
  readonly logs: LogDirectory | null
  readonly failure: ClusterError | null
}

/** Returns null if the broker has only one log directory. */
export const jbodOf = (logs: LogDirectory | LogDirs): LogDirs | null =>
  logs instanceof LogDirectory ? null : logs

export const directoriesOf = (logs: LogDirectory | LogDirs): readonly Directory[] =>
  logs instanceof LogDirectory ? [{ path: logs.directory, logs, failure: logs.failed }] : logs.dirs
