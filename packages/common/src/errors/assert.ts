/**
 * A violated invariant. The node halts, because a replica that serves wrong data is worse than one
 * that is down. Only a request that cannot have changed replicated state fails on its own.
 */
export class AssertionError extends Error {
  override readonly name = 'AssertionError'
}

/**
 * The check stays on in production. `message` appears in the crash log, so it states what went
 * wrong ("cannot truncate below the high watermark") or uses an explicit "must". It is evaluated on
 * every call, so avoid template interpolation on hot paths.
 */
export function assert(condition: boolean, message: string): asserts condition {
  if (!condition) throw new AssertionError(message)
}

/** Returns `value`, or throws if it is null or undefined. Word `message` as for `assert`. */
export function must<T>(value: T | undefined | null, message: string): T {
  if (value === undefined || value === null) throw new AssertionError(message)
  return value
}

export function unreachable(value: never): never {
  throw new AssertionError(`unreachable: ${JSON.stringify(value)}`)
}
