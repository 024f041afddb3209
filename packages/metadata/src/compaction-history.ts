/**
 * `TopicImage.isNeverCompacted` is set when a topic is created, and cleared by the replay of every
 * record that may enable compaction. The clearing needs no record of its own, so it also follows
 * the changes that a controller of an earlier release wrote.
 *
 * A compacting broker default clears it for all topics, even those that override the policy. The
 * result then does not depend on the order of the records in a snapshot.
 */
import type { BrokerId } from '@trimaran/common'
import { configKey } from './image/image.ts'
import type { Image } from './image/image-types.ts'

/** True if the `cleanup.policy` or `log.cleanup.policy` value includes compaction. */
export const isCompactingPolicy = (value: string | null | undefined): boolean =>
  /compact/i.test(value ?? '')

const hasCompactingDefault = ({ configs }: Image, resourceName: string): boolean =>
  isCompactingPolicy(configs.get(configKey('broker', resourceName))?.get('log.cleanup.policy'))

/** True if the broker is registered, and its own default policy compacts or is unknown. */
export function brokerMayCompact(image: Image, brokerId: BrokerId): boolean {
  const broker = image.brokers.get(brokerId)
  if (broker === undefined) return false
  return broker.hasUncompactedDefault !== true || hasCompactingDefault(image, String(brokerId))
}

/** False if every broker is known to compact only the topics that have their own policy. */
export const mayCompactByDefault = (image: Image): boolean =>
  hasCompactingDefault(image, '') ||
  [...image.brokers.keys()].some(id => brokerMayCompact(image, id))
