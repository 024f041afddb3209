import type { LogEvent } from '@trimaran/common'
import { printable } from '@trimaran/common/printable'

/** An ACL denial or an authentication failure, as listed in `explain()`. */
export type SecurityFailure =
  | {
      readonly kind: 'denied'
      /** For example, `User:alice`. */
      readonly principal: string
      /** The operation and resource type use Kafka's names, such as `WRITE` and `TOPIC`. */
      readonly operation: string
      readonly resourceType: string
      readonly resourceName: string
      /** The ACL that denied the operation, or why no ACL allowed it. */
      readonly reason: string
    }
  | { readonly kind: 'login'; readonly reason: string }

/** Clients control the names in these entries, so the list must be bounded. */
const failuresMax = 20

/** For these log messages, the `reason` field is a complete description. */
const authenticationMessages = new Set([
  'authentication failed',
  'connection closed before authentication completed',
])
const tlsMessages = new Set([
  'rejected a plaintext client on a TLS listener',
  'TLS handshake failed',
  'client certificate rejected',
  'no principal mapping rule matches the client certificate',
])

/**
 * Collects ACL denials and authentication failures from the nodes' log events, regardless of the
 * log level.
 */
export class SecurityFailures {
  readonly #seen = new Map<string, SecurityFailure>()

  /** Deduplicated, with the most recent last. */
  get all(): SecurityFailure[] {
    return [...this.#seen.values()]
  }

  clear(): void {
    this.#seen.clear()
  }

  wrapLogger(logEvent: LogEvent): LogEvent {
    return (level, message, fields = {}, logger) => {
      const failure = parseFailure(
        message === 'log line suppressed' ? String(fields['line']) : message,
        fields,
      )
      if (failure !== null) this.#record(failure)
      logEvent(level, message, fields, logger)
    }
  }

  #record(failure: SecurityFailure): void {
    const key = JSON.stringify(failure)
    this.#seen.delete(key)
    this.#seen.set(key, failure)
    const [oldest = ''] = this.#seen.keys()
    if (this.#seen.size > failuresMax) this.#seen.delete(oldest)
  }
}

function parseFailure(
  message: string,
  fields: Readonly<Record<string, unknown>>,
): SecurityFailure | null {
  const text = (name: string): string => String(fields[name])
  if (authenticationMessages.has(message)) return { kind: 'login', reason: text('reason') }
  if (tlsMessages.has(message)) {
    const details = ['reason', 'hint'].filter(name => typeof fields[name] === 'string').map(text)
    return { kind: 'login', reason: [message, ...details].join('; ') }
  }
  if (message !== 'operation denied') return null
  return {
    kind: 'denied',
    principal: text('principal'),
    operation: text('operation'),
    resourceType: text('resourceType'),
    resourceName: text('resourceName'),
    reason: text('rule'),
  }
}

export const securityFailureText = (failure: SecurityFailure): string =>
  printable(
    failure.kind === 'login'
      ? `Authentication failed: ${failure.reason}.`
      : `Denied: ${failure.principal} may not ${failure.operation} ${failure.resourceType} ${failure.resourceName} (${failure.reason}).`,
  )
