import { type BrokerId, noLeader } from '@trimaran/common'
import type { PartitionImage } from '@trimaran/metadata'

/**
 * The ISR as the leader sees it. `isr` is what the controller has committed. A pending change has
 * been proposed and may already be committed, until a response or the metadata resolves it.
 */
export type IsrState =
  | { readonly kind: 'committed'; readonly isr: ReadonlySet<BrokerId> }
  | {
      /** The ISR stays, and the list of incomplete replicas changes. */
      readonly kind: 'pendingIncomplete'
      readonly isr: ReadonlySet<BrokerId>
      readonly incomplete: readonly BrokerId[]
    }
  | {
      readonly kind: 'pendingShrink'
      readonly isr: ReadonlySet<BrokerId>
      readonly removing: ReadonlySet<BrokerId>
    }
  | {
      readonly kind: 'pendingExpand'
      readonly isr: ReadonlySet<BrokerId>
      readonly adding: BrokerId
    }

/**
 * Keyed by the identity of the ISR array. The metadata interns equal arrays, so leaders with the
 * same ISR share a state.
 */
const committed = new WeakMap<readonly BrokerId[], IsrState>()

export function committedIsr(isr: readonly BrokerId[]): IsrState {
  let state = committed.get(isr)
  if (state === undefined) {
    state = { kind: 'committed', isr: new Set(isr) }
    committed.set(isr, state)
  }
  return state
}

/**
 * The replicas that bound the high watermark: all that may be in the controller's ISR, and so may
 * be elected. A joining replica counts already, and a leaving one still counts.
 */
export function maximalIsr(state: IsrState): ReadonlySet<BrokerId> {
  return state.kind === 'pendingExpand' ? new Set(state.isr).add(state.adding) : state.isr
}

/**
 * The proposed ISR, or the committed one if no change is pending. The committed order is preserved.
 */
export function proposedIsr(state: IsrState): readonly BrokerId[] {
  switch (state.kind) {
    case 'committed':
    case 'pendingIncomplete':
      return [...state.isr]
    case 'pendingShrink':
      return [...state.isr].filter(id => !state.removing.has(id))
    case 'pendingExpand':
      return [...state.isr, state.adding]
  }
}

/** True if, according to the metadata, the broker's replica has every committed record. */
export const isInIsrOrElr = ({ isr, elr }: PartitionImage, brokerId: BrokerId): boolean =>
  isr.includes(brokerId) || elr?.includes(brokerId) === true

/** Returns the role that the metadata gives a replica, whether or not it can fill it. */
export const roleIn = (
  { leader }: PartitionImage,
  brokerId: BrokerId,
): 'leader' | 'follower' | 'leaderless' =>
  leader === brokerId ? 'leader' : leader === noLeader ? 'leaderless' : 'follower'

/** The partition epoch of a fetch that only compares records, and acknowledges none. */
export const comparisonPartitionEpoch = -2
