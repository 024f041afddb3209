import { ObjectStoreError } from '@trimaran/common/object-store'

export const hasCode = (error: unknown, ...codes: readonly string[]): boolean =>
  codes.includes((error as NodeJS.ErrnoException).code ?? '')

/** Resolves with null if the path does not exist, or is not the expected kind of entry. */
export async function unlessMissing<T>(call: Promise<T>): Promise<T | null> {
  try {
    return await call
  } catch (error) {
    if (hasCode(error, 'ENOENT', 'ENOTDIR', 'EISDIR')) return null
    throw error
  }
}

export function fromFileError(request: string, error: unknown): ObjectStoreError {
  const message = `${request} failed: ${(error as Error).message}`
  if (error instanceof ObjectStoreError) return new ObjectStoreError(error.reason, message)
  return hasCode(error, 'EACCES', 'EPERM', 'EROFS')
    ? new ObjectStoreError('denied', `${message}; give the node's user access to the directory`)
    : new ObjectStoreError('unavailable', `${message}; check the volume and its free space`)
}
