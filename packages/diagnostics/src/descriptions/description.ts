/** Types shared by the describers, which turn each kind of journal event into readable text. */
import type { HistoryEvent } from '../history/node-outages.ts'
import { displayName } from '../format.ts'

export type Severity = 'good' | 'plain' | 'warn' | 'bad'

/** The human-readable description of one event. Names in it are escaped for terminals. */
export interface EventDescription {
  /** Has no final period, because it appears in lists. */
  readonly sentence: string
  /** A short annotation, such as a figure or the nodes that observed the event. */
  readonly detail: string | null
  readonly severity: Severity
  /** The rule that explains the cluster's behavior. */
  readonly rule: string | null
  /** What was lost, or why nothing was. Null if the event does not show that. */
  readonly loss: string | null
  readonly cost: string | null
  /** What will happen next without operator action. */
  readonly next: string | null
}

export type DescriptionDraft = Pick<EventDescription, 'sentence'> & Partial<EventDescription>

export type EventOfKind<Kind extends HistoryEvent['kind']> = Extract<HistoryEvent, { kind: Kind }>

export type Describers<Kind extends HistoryEvent['kind']> = {
  readonly [Each in Kind]: (event: EventOfKind<Each>) => DescriptionDraft
}

/** Selects the event kinds with one of these prefixes. */
export type KindsOf<Word extends string> = Extract<HistoryEvent['kind'], `${Word}.${string}`>

/** Returns `by alice`, or identifies the client if it is not authenticated. */
export function requesterText({ by, facts }: HistoryEvent): string | null {
  if (by === null) return null
  const client = 'client' in facts ? facts.client : undefined
  if (by !== 'User:ANONYMOUS') return `by ${displayName(by.replace(/^User:/, ''))}`
  return client === undefined
    ? 'by a client'
    : `by ${displayName(client.id || 'a client')} at ${displayName(client.host)}`
}
