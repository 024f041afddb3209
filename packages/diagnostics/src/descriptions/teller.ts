import type { StoryEvent } from '../absences.ts'
import { named } from '../words.ts'

export type Severity = 'good' | 'plain' | 'warn' | 'bad'

/** What a reader is told of one event. Names in it are safe for a terminal. */
export interface Telling {
  /** It has no full stop, since it stands in lists. */
  readonly sentence: string
  /** A few words beside the sentence: a figure, or who saw it. */
  readonly detail: string | null
  readonly severity: Severity
  /** The rule by which the cluster acted. */
  readonly rule: string | null
  /** What is lost, or why nothing is. It is null if the event does not show that. */
  readonly loss: string | null
  readonly cost: string | null
  /** What will happen by itself. */
  readonly next: string | null
}

export type Told = Pick<Telling, 'sentence'> & Partial<Telling>

export type EventOfKind<Kind extends StoryEvent['kind']> = Extract<StoryEvent, { kind: Kind }>

export type Tellers<Kind extends StoryEvent['kind']> = {
  readonly [Each in Kind]: (event: EventOfKind<Each>) => Told
}

/** Selects the kinds that begin with one of the words. */
export type KindsOf<Word extends string> = Extract<StoryEvent['kind'], `${Word}.${string}`>

/** Writes `by alice`, or names the client if the cluster has no logins. */
export function byWhom({ by, facts }: StoryEvent): string | null {
  if (by === null) return null
  const client = 'client' in facts ? facts.client : undefined
  if (by !== 'User:ANONYMOUS') return `by ${named(by.replace(/^User:/, ''))}`
  return client === undefined
    ? 'by a client'
    : `by ${named(client.id || 'a client')} at ${named(client.host)}`
}
