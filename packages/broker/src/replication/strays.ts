import { expires, isLoss, type LogDirectory, type Stray } from '@trimaran/log'
import type { Image } from '@trimaran/metadata'

/** A folder `…-stray` in a broker's data directory. */
export interface StrayStatus extends Stray {
  /** The cluster lacks committed records that this folder has. */
  readonly isLoss: boolean
  /** The broker removes the folder by itself after some time. */
  readonly expires: boolean
}

export function strayStatuses(logs: LogDirectory, image: Image): StrayStatus[] {
  // Nothing replaces a log that has lost its identity if there is no other replica.
  const isOnlyCopy = ({ reason, restoredAtMs, topic, partition }: Stray): boolean =>
    reason === 'unidentified' &&
    restoredAtMs === null &&
    image.topicsByName.get(topic)?.partitions[partition]?.replicas.length === 1
  return Array.from(logs.strayFolders(), stray => ({
    ...stray,
    isLoss: isLoss(stray) || isOnlyCopy(stray),
    expires: expires(stray),
  }))
}
