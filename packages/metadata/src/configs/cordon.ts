import type { BrokerId } from '@trimaran/common'
import { configKey } from '../image.ts'
import type { Image } from '../image-types.ts'

/**
 * A cordoned broker keeps its replicas but is assigned no new ones (KIP-1066). A broker has one log
 * directory, whose path the controller does not know, so the only supported value is `*`.
 */
export const cordonKey = 'cordoned.log.dirs'

export const isCordoned = (image: Image, brokerId: BrokerId): boolean =>
  image.configs
    .get(configKey('broker', `${brokerId}`))
    ?.get(cordonKey)
    ?.trim() === '*'

export const cordonProblem = (value: string): string | null =>
  ['', '*'].includes(value.trim()) ? null : 'a broker has one log directory; cordon it with *'
