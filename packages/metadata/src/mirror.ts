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
export type MirrorState = 'none' | 'preparing' | 'mirroring' | 'promoted' | 'frozen' | 'returned'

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
