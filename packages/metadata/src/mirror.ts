/** The mirror state of a topic. docs/internals/mirror.md describes the design. */
import type { TopicId } from '@trimaran/common'

/**
 * - `none`: an ordinary topic. It is stored only so that revisions are never reused.
 * - `preparing`: read-only, while the command verifies that the topic is empty.
 * - `mirroring`: accepts only AppendAt and CommitMirrorOffsets.
 * - `promoted`: an ordinary topic that was a mirror.
 * - `frozen`: read-only, while its newer records are replayed to the source.
 * - `returned`: read-only, because the applications use the source again.
 */
export type MirrorState = (typeof mirrorStates)[number]

/** A state is stored as its index. */
export const mirrorStates = [
  'none',
  'preparing',
  'mirroring',
  'promoted',
  'frozen',
  'returned',
] as const

export interface TopicMirror {
  readonly sourceClusterId: string
  readonly sourceTopicId: TopicId
  readonly state: MirrorState
  /** Increases with every change, for compare-and-set. */
  readonly revision: number
  /** Opaque state of the mirror command. */
  readonly details: string
}

/** The group in whose offsets the mirror command keeps its state for each partition. */
export const mirrorGroupId = '__trimaran_mirror'

type Topic = { readonly name: string; readonly mirror?: TopicMirror } | undefined

const untilPromoted =
  'is a read-only mirror. Use the source cluster, or finish the migration with "trimaran mirror promote"'
const readOnlyReasons: Partial<Record<MirrorState, string>> = {
  preparing: untilPromoted,
  mirroring: untilPromoted,
  frozen:
    'is read-only while "trimaran mirror back" moves it to its source cluster. Finish or cancel that command',
  returned: 'is read-only, because "trimaran mirror back" has moved it. Use its source cluster',
}

/** Returns why clients cannot write to the topic or commit its offsets, or null if they can. */
export function readOnlyReason(topic: Topic): string | null {
  const reason = topic?.mirror && readOnlyReasons[topic.mirror.state]
  return reason === undefined ? null : `The topic ${topic?.name} ${reason}.`
}

/**
 * True while records move to or from the topic. Retention, offset expiration and unclean elections
 * are suspended, because the other cluster would not lose the same data.
 */
export function isMigrating(
  topic: { readonly mirror?: { readonly state: string } | null | undefined } | undefined,
): boolean {
  const state = topic?.mirror?.state
  return state === 'preparing' || state === 'mirroring' || state === 'frozen'
}

/** A frozen topic can hold the only copy of its newer records, so it must not be deleted. */
export const uncleanElectionAlternatives =
  'Unclean elections are rejected during a migration. If no complete replica can be restored, ' +
  'cancel "trimaran mirror back" first. For a mirror that was never promoted, delete the topic ' +
  'and copy it again instead.'
