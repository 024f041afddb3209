import type { LogEvent } from '@trimaran/common'
import { printable } from '@trimaran/common/printable'

/** Something that the brokers have refused a client, in `explain()`: an operation, or the way in. */
export type Refusal =
  | {
      readonly kind: 'denied'
      /** As in `User:alice`. */
      readonly principal: string
      /** Kafka's names, as in `WRITE` and `TOPIC`. */
      readonly operation: string
      readonly resourceType: string
      readonly resourceName: string
      /** The ACL that denies it, or why none allows it. */
      readonly reason: string
    }
  | { readonly kind: 'login'; readonly reason: string }

/** Clients choose the names, so only the latest are kept. */
const refusalsMax = 20

/** The reason of these events says all. */
const loginPhrases = new Set([
  'authentication failed',
  'connection closed before authentication completed',
])
const tlsPhrases = new Set([
  'rejected a plaintext client on a TLS listener',
  'TLS handshake failed',
  'client certificate rejected',
  'no principal mapping rule matches the client certificate',
])

/** Gathers denials and failed logins from what the nodes log, whatever the level of the log is. */
export class Refusals {
  readonly #seen = new Map<string, Refusal>()

  /** Each is listed once, the latest last. */
  get all(): Refusal[] {
    return [...this.#seen.values()]
  }

  clear(): void {
    this.#seen.clear()
  }

  watching(logEvent: LogEvent): LogEvent {
    return (level, phrase, fields = {}) => {
      const refusal = refusalOf(
        phrase === 'log line suppressed' ? String(fields['line']) : phrase,
        fields,
      )
      if (refusal !== null) this.#note(refusal)
      logEvent(level, phrase, fields)
    }
  }

  #note(refusal: Refusal): void {
    const key = JSON.stringify(refusal)
    this.#seen.delete(key)
    this.#seen.set(key, refusal)
    const [oldest = ''] = this.#seen.keys()
    if (this.#seen.size > refusalsMax) this.#seen.delete(oldest)
  }
}

function refusalOf(phrase: string, fields: Readonly<Record<string, unknown>>): Refusal | null {
  const text = (name: string): string => String(fields[name])
  if (loginPhrases.has(phrase)) return { kind: 'login', reason: text('reason') }
  if (tlsPhrases.has(phrase)) {
    const details = ['reason', 'hint'].filter(name => typeof fields[name] === 'string').map(text)
    return { kind: 'login', reason: [phrase, ...details].join('; ') }
  }
  if (phrase !== 'operation denied') return null
  return {
    kind: 'denied',
    principal: text('principal'),
    operation: text('operation'),
    resourceType: text('resourceType'),
    resourceName: text('resourceName'),
    reason: text('rule'),
  }
}

export const refusalText = (refusal: Refusal): string =>
  printable(
    refusal.kind === 'login'
      ? `A login has failed: ${refusal.reason}.`
      : `Denied: ${refusal.principal} may not ${refusal.operation} ${refusal.resourceType} ${refusal.resourceName} (${refusal.reason}).`,
  )
