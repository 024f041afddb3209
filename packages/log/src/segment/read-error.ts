import { ClusterError } from '@trimaran/common'

/**
 * These errors indicate resource exhaustion or an interrupted call, not a problem with the file.
 */
const resourceErrors = new Set(['EMFILE', 'ENFILE', 'ENOMEM', 'ENOBUFS', 'EAGAIN', 'EINTR'])

/** Derived files (indexes and producer snapshots) can be rebuilt from the records. */
export type FileContent = 'records' | 'derived'

export interface FileRange {
  readonly path: string
  readonly position: number
  readonly lengthBytes: number
}

/**
 * A failed read of a log's file. Unlike a failed write it leaves the stored state known, so it
 * affects one replica instead of the log directory.
 */
export class ReadError extends ClusterError {
  /** The operating system's error code, such as EIO or ENOENT. */
  readonly systemCode: string
  /** What is unreadable; null if the process only lacked a resource. */
  readonly unreadable: FileContent | null
  /** What was being read, if known. Unlike `probe`, it stays usable after the log is closed. */
  range: FileRange | null = null
  readonly #retry: () => Promise<unknown>

  constructor(failure: ClusterError, content: FileContent, retry: () => Promise<unknown>) {
    super(failure.code, failure.message, { cause: failure.cause })
    this.systemCode = systemCodeOf(failure)
    this.unreadable = resourceErrors.has(this.systemCode) ? null : content
    this.#retry = retry
  }

  /**
   * Retries the read. The error also counts as resolved once its segment has been removed from the
   * log.
   */
  async probe(): Promise<'resolved' | 'persists' | 'unknown'> {
    try {
      await this.#retry()
      return 'resolved'
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error
      const isConclusive = error.code === 'DISK_FAILED' && !resourceErrors.has(systemCodeOf(error))
      return isConclusive ? 'persists' : 'unknown'
    }
  }
}

export const systemCodeOf = (error: ClusterError): string =>
  (error.cause as { readonly code?: string } | undefined)?.code ?? error.code

/** True for a read error that the file caused, and not a lack of resources. */
export const isUnreadable = (error: unknown): error is ReadError =>
  error instanceof ReadError && error.unreadable !== null

/** Unlike EROFS or a timeout, these errors can affect a single file or directory. */
const accessErrors = new Set(['EACCES', 'EPERM', 'EIO', 'ENOENT', 'EISDIR', 'ELOOP'])

export const isAccessError = (error: unknown): error is ClusterError =>
  error instanceof ClusterError && accessErrors.has(systemCodeOf(error))
