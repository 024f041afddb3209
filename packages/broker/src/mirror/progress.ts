/** What a broker knows about a mirror beyond its metadata, for the health rules. */
import type { TopicImage } from '@trimaran/metadata'
import type { AdminServices } from '../dispatch/context.ts'
import { type CutoverStatus, describeCutover } from './cutovers.ts'
import { describeInventory, type InventoryFinding } from './inventory.ts'

export interface MirrorProgress {
  readonly cutover: CutoverStatus | null
  /** Empty unless this broker coordinates an inventory that is stored with the topic. */
  readonly inventory: readonly InventoryFinding[]
}

export function describeProgress(
  services: Pick<AdminServices, 'clock' | 'groups' | 'cutoverHeartbeats'>,
  topic: Pick<TopicImage, 'id' | 'name' | 'mirror'>,
): MirrorProgress {
  const { clock, groups } = services
  return {
    cutover: describeCutover(services, topic),
    inventory: groups === undefined ? [] : describeInventory(groups, topic, clock.wallMs()),
  }
}
