/** The last step of a promotion, with or without its source. */
import type { Cutover } from './cutover.ts'
import type { CutoverDetails, CutoverTopic } from './details.ts'

interface Promotion {
  /** If true, the source is not contacted. */
  readonly isSourceLost: boolean
  /** What to store with each topic, such as its `ends`. */
  readonly detailsOf: (topic: CutoverTopic) => CutoverDetails
}

/**
 * Makes the topics writable atomically, so that what clients remember of the source stays valid.
 * The topics must be `mirroring`.
 * @throws MirrorConflictError if another command has changed a topic
 */
export function commitPromotion(cutover: Cutover, { detailsOf }: Promotion): Promise<void> {
  return cutover.store(topic => ({ ...detailsOf(topic), state: 'promoted', step: undefined }))
}
