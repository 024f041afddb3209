import { ClusterError } from '@trimaran/common'

const outOfSpaceCodes = new Set(['DISK_FULL', 'ENOSPC', 'EDQUOT'])
/** LevelDB reports only the text of the system error. */
const outOfSpaceText = /^IO error: .*(No space left on device|quota exceeded|not enough space)/i

/** True if the call failed for lack of disk space or quota. */
export function isOutOfSpace(error: unknown): boolean {
  const { code = '', message = '' } = (error ?? {}) as NodeJS.ErrnoException
  return outOfSpaceCodes.has(code) || outOfSpaceText.test(message)
}

/**
 * Converts a file system error to DISK_FULL or DISK_FAILED. After DISK_FAILED nothing on the device
 * can be trusted: a second fsync may report success for pages that the first one lost.
 */
export function diskError(operation: string, path: string, cause: unknown): ClusterError {
  const error = cause as NodeJS.ErrnoException
  const code = isOutOfSpace(error) ? 'DISK_FULL' : 'DISK_FAILED'
  return new ClusterError(code, `${operation} ${path}: ${error.code ?? ''} ${error.message}`, {
    cause,
  })
}
