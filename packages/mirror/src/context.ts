import type { ClusterClient } from '@trimaran/client'
import type { Clock } from '@trimaran/common'

/** A sentence for the user. `progress` supersedes the previous event of that kind. */
export interface MirrorEvent {
  readonly kind: 'info' | 'warning' | 'progress'
  readonly message: string
}

/** Everything that the mirror uses of its environment, so that the simulator can run it. */
export interface MirrorContext {
  readonly source: ClusterClient
  readonly target: ClusterClient
  readonly clock: Clock
  readonly signal: AbortSignal
  readonly onEvent: (event: MirrorEvent) => void
  /** Called before a cutover changes the states of these topics. */
  readonly onStore?: (topics: readonly { readonly topicId: string }[]) => void
}
