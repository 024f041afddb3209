import { ClusterError, type Uuid } from '@trimaran/common'
import type { LogDirectoryOptions } from '../directory/context.ts'
import { tryRemoveIncarnationMarker } from '../directory/incarnation-marker.ts'
import { LogDirectory } from '../directory/log-directory.ts'

export interface LogDirOptions {
  readonly id: Uuid
  readonly path: string
  /** An error means that the directory is offline from the start. */
  readonly logs: LogDirectoryOptions | ClusterError
  readonly isHung: () => boolean
  /** The operator has accepted an outdated copy of this directory. */
  readonly isRestored?: boolean
}

/** One entry of `log.dirs`. Once it has failed, it stays offline until the node restarts. */
export class LogDir {
  readonly id: Uuid
  readonly path: string
  /** The position in `log.dirs`. The primary directory has index 0. */
  readonly index: number
  readonly isHung: () => boolean
  /** The directory was offline when the previous process ended, or has been restored since. */
  readonly hasFailedBefore: boolean
  readonly isRestored: boolean
  replicaCount = 0
  readonly #opened: LogDirectory | ClusterError

  /** @throws ClusterError if the primary directory cannot be opened */
  constructor(options: LogDirOptions, index: number, hasFailedBefore: boolean) {
    const { id, path, logs, isHung, isRestored = false } = options
    this.id = id
    this.path = path
    this.index = index
    this.isHung = isHung
    this.hasFailedBefore = hasFailedBefore || isRestored
    this.isRestored = isRestored
    try {
      if (logs instanceof ClusterError) throw logs
      if (this.hasFailedBefore) tryRemoveIncarnationMarker(logs.disk, path)
      this.#opened = LogDirectory.open(logs)
    } catch (error) {
      if (index === 0 || !(error instanceof ClusterError)) throw error
      this.#opened = error
    }
  }

  get failure(): ClusterError | null {
    return this.#opened instanceof ClusterError ? this.#opened : this.#opened.failed
  }

  /** Null while the directory is offline. */
  get logs(): LogDirectory | null {
    return this.failure === null ? (this.#opened as LogDirectory) : null
  }

  get isAvailable(): boolean {
    return this.failure === null && !this.isHung()
  }

  fail(error: ClusterError): void {
    this.logs?.context.fail(error, this.path)
  }

  /**
   * Runs `change` unless the directory is offline. A disk error takes a secondary directory offline
   * instead of reaching the caller, who would stop the node.
   */
  runIfOnline<T>(change: (logs: LogDirectory) => T): T | undefined {
    const { logs } = this
    try {
      return logs === null ? undefined : change(logs)
    } catch (error) {
      if (this.index === 0 || !(error instanceof ClusterError)) throw error
      this.fail(error)
      return undefined
    }
  }

  /** Releases memory and file descriptors without writing anything. */
  abandon(): void {
    if (this.#opened instanceof LogDirectory) this.#opened.abandon()
  }
}
