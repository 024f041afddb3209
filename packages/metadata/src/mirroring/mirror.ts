/** The mirror state of a topic. docs/internals/mirror.md describes the design. */
import type { TopicId } from '@trimaran/common'

/**
 * - `none`: an ordinary topic. It is stored only so that revisions are never reused.
 * - `preparing`: read-only, while the command verifies that the topic is empty.
 * - `mirroring`: accepts only AppendAt and CommitMirrorOffsets.
 * - `promoted`: an ordinary topic that was a mirror.
 * - `frozen`: read-only, while its newer records are replayed to the source.
 * - `returned`: read-only, because the applications use the source again.
 * - `unconfirmed`: accepts no writes at all, because `quorum recover` may have lost its promotion.
 * - `suspended`: promoted but read-only, because `quorum recover` may have lost its return.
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
  'unconfirmed',
  'suspended',
] as const

export interface TopicMirror {
  readonly sourceClusterId: string
  readonly sourceTopicId: TopicId
  readonly state: MirrorState
  /** Increases with every change, for compare-and-set. */
  readonly revision: number
  /**
   * The mirror command's state, in JSON. Nodes read only `step`, which marks an unfinished command,
   * and `epochs`, the last leader epoch of each partition before its promotion.
   */
  readonly details: string
}

export function parseMirrorDetails({ details }: Pick<TopicMirror, 'details'>): {
  step?: unknown
  epochs?: unknown
} {
  try {
    return { ...(JSON.parse(details) as object) }
  } catch {
    // The details are empty until a command needs them.
    return {}
  }
}

/** The group in whose offsets the mirror command keeps its state for each partition. */
export const mirrorGroupId = '__trimaran_mirror'

/** A mirror follows its source's leader epoch up to this one. Each step takes a metadata record. */
export const mirroredEpochMax = 50_000

/**
 * A cluster that has had a mirror allocates its producer IDs in a random range from here on. Kafka
 * counts from 0, and a source that was itself a mirror's target has another range.
 */
export const mirrorProducerIdMin = 2 ** 50
export const producerIdRangeSize = 2 ** 30

/** True if the cluster has had a mirror, and the ID is from its source or from before that. */
export const isForeignProducerId = (
  { nextProducerId }: { readonly nextProducerId: number },
  producerId: number,
): boolean =>
  nextProducerId >= mirrorProducerIdMin &&
  Math.abs(nextProducerId - producerId) > producerIdRangeSize

type Topic = { readonly name: string; readonly mirror?: TopicMirror } | undefined

const untilPromoted =
  'is a read-only mirror. Use the source cluster, or finish the migration with "trimaran mirror promote"'
const readOnlyReasons: Partial<Record<MirrorState, string>> = {
  preparing: untilPromoted,
  mirroring: untilPromoted,
  frozen:
    'is read-only while "trimaran mirror back" moves it to its source cluster. Finish or cancel that command',
  returned: 'is read-only, because "trimaran mirror back" has moved it. Use its source cluster',
  unconfirmed:
    'is read-only, because "trimaran quorum recover" may have lost its promotion. Confirm its state with "trimaran mirror recover"',
  suspended:
    'is read-only, because "trimaran quorum recover" may have lost its return to the source cluster. Confirm its state with "trimaran mirror recover", or run "trimaran mirror finish" if the source is retired',
}

/** Returns why clients cannot write to the topic or commit its offsets, or null if they can. */
export function readOnlyReason(topic: Topic): string | null {
  const reason = topic?.mirror && readOnlyReasons[topic.mirror.state]
  return reason === undefined ? null : `The topic ${topic?.name} ${reason}.`
}

const migratingStates = new Set(['preparing', 'mirroring', 'frozen', 'unconfirmed', 'suspended'])

/**
 * True while records move to or from the topic. Retention, offset expiration and unclean elections
 * are suspended, because the other cluster would not lose the same data.
 */
export const isMigrating = (
  topic: { readonly mirror?: { readonly state: string } | null | undefined } | undefined,
): boolean => migratingStates.has(topic?.mirror?.state ?? 'none')

/** True if a copy may resume at the log's end, so that a gap in it would never be filled. */
export const mayResumeCopy = (topic: Topic): boolean =>
  topic?.mirror?.state === 'mirroring' || topic?.mirror?.state === 'unconfirmed'

/** Returns the state after a loss of metadata, whose lost entries may include a cutover. */
export function stateAfterRecovery(state: MirrorState): MirrorState {
  if (state === 'preparing' || state === 'mirroring') return 'unconfirmed'
  return state === 'promoted' || state === 'frozen' ? 'suspended' : state
}

export const needsConfirmation = ({ state }: { readonly state: string }): boolean =>
  state === 'unconfirmed' || state === 'suspended'

/** A frozen topic can hold the only copy of its newer records, so it must not be deleted. */
export const uncleanElectionAlternatives =
  'Unclean elections are rejected during a migration. If no complete replica can be restored, ' +
  'first cancel "trimaran mirror back", or after a quorum recovery run "trimaran mirror recover" or "trimaran mirror finish". ' +
  'For a mirror that was never promoted, delete the topic and copy it again instead.'
