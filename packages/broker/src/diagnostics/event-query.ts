import type { ClusterEvent } from '@trimaran/common'
import type { JournalStream } from '@trimaran/journal/file-format'

export interface EventQuery {
  readonly stream: JournalStream
  readonly sinceMs: number
  readonly untilMs: number
  readonly cursor: string | null
}

export interface EventPage {
  readonly events: readonly ClusterEvent[]
  /** Null after the last page. */
  readonly cursor: string | null
}

/** Reads the node's journal. It never rejects. */
export type ReadEvents = (query: EventQuery) => Promise<EventPage>
