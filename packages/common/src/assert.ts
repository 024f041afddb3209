/**
 * A violated invariant. It is never caught to continue: the node halts, because a replica that
 * serves wrong data is worse than one that is down.
 */
export class AssertionError extends Error {
  override readonly name = 'AssertionError'
}

/** The check stays on in production. `message` names the invariant. */
export function assert(condition: boolean, message: string): asserts condition {
  if (!condition) throw new AssertionError(message)
}

export function must<T>(value: T | undefined | null, message: string): T {
  if (value === undefined || value === null) throw new AssertionError(message)
  return value
}

export function unreachable(value: never): never {
  throw new AssertionError(`unreachable: ${JSON.stringify(value)}`)
}
