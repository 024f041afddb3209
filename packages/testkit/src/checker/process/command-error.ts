type Reason =
  | 'missing'
  | 'crash-loop'
  | 'never-connected'
  | 'not-ready'
  | 'failed'
  | 'timeout'
  | 'output-limit'

/** A command could not do its job, which says nothing about the application's guarantees. */
export class CommandError extends Error {
  override readonly name = 'CommandError'
  readonly reason: Reason
  readonly exitCode: number | null

  constructor(reason: Reason, message: string, exitCode: number | null = null) {
    super(message)
    this.reason = reason
    this.exitCode = exitCode
  }
}
