/**
 * Definitions shared by the CLI and its libraries. Every command loads this module, so it has no
 * imports.
 */

/** A test checks that this matches the version in the root package.json. */
export const productVersion = '0.8.0'

/**
 * The exit codes of the CLI. `failed` includes a request that the cluster rejected, `unreachable`
 * means that no cluster responded, and `partialFailure` that only some of the items failed.
 */
export const exitCodes = {
  done: 0,
  failed: 1,
  usage: 2,
  unreachable: 3,
  partialFailure: 4,
} as const
export type ExitCode = (typeof exitCodes)[keyof typeof exitCodes]

/** The Kafka error behind a failure, so that callers need not parse its message. */
export interface KafkaErrorDetails {
  readonly errorCode: number
  /** The topic of the failed request, if known. */
  readonly topic?: string | null | undefined
}

/**
 * An expected failure, which the command line prints without a stack. Programs rely on its name and
 * exit code.
 */
export class CliError extends Error {
  override readonly name = 'CliError'
  readonly exitCode: ExitCode
  readonly details: KafkaErrorDetails | undefined

  constructor(message: string, exitCode: ExitCode = exitCodes.failed, details?: KafkaErrorDetails) {
    super(message)
    this.exitCode = exitCode
    this.details = details
  }
}

export class UsageError extends CliError {
  constructor(message: string) {
    super(message, exitCodes.usage)
  }
}

export function parseSetting(option: string, text: string): [key: string, value: string] {
  const separator = text.indexOf('=')
  if (separator <= 0) throw new UsageError(`${option} expects key=value, not "${text}".`)
  return [text.slice(0, separator), text.slice(separator + 1)]
}

export const parseOverrides = (settings: readonly string[]): ReadonlyMap<string, string> =>
  new Map(settings.map(text => parseSetting('--override', text)))

/** Formats a number as 1,234. `toLocaleString` would load ICU data, which adds 5 MB to a node. */
export const formatNumber = (value: number): string =>
  String(Math.round(value)).replaceAll(/\B(?=(\d{3})+$)/g, ',')

/** Formats an amount with its noun, such as `1,234 records`. */
export const formatCount = (amount: number, singular: string, plural = `${singular}s`): string =>
  `${formatNumber(amount)} ${amount === 1 ? singular : plural}`

/**
 * A startup or shutdown is stuck after this long without progress. A node then aborts its shutdown,
 * and its next start recovers the logs.
 */
export const progressTimeoutMs = 30_000
/** A stopping node that has neither progressed nor exited for this long is hung. */
export const hungStopTimeoutMs = progressTimeoutMs + 5_000
/**
 * How long a supervisor that cannot see a node's progress waits before SIGKILL. The files in
 * deploy/ repeat this value.
 */
export const stopGracePeriodMs = 600_000
