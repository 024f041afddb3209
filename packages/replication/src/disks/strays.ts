import { isExpirable, containsLostRecords, type BrokerLogs, type Stray } from '@trimaran/log'
import type { Image } from '@trimaran/metadata'

/** A `…-stray` directory of quarantined records in a broker's data directory. */
export interface StrayStatus extends Stray {
  /** The directory has committed records that the cluster has lost. */
  readonly isLoss: boolean
  /** The broker deletes the directory automatically after some time. */
  readonly expires: boolean
}

export function strayStatuses(logs: BrokerLogs, image: Image): StrayStatus[] {
  // A log that was quarantined because it had no readable `partition.metadata` ('unidentified') is
  // lost data if the partition has no other replica to copy it from.
  const isOnlyCopy = ({ reason, restoredAtMs, topic, partition }: Stray): boolean =>
    reason === 'unidentified' &&
    restoredAtMs === null &&
    image.topicsByName.get(topic)?.partitions[partition]?.replicas.length === 1
  return Array.from(logs.strayDirectories(), stray => ({
    ...stray,
    isLoss: containsLostRecords(stray) || isOnlyCopy(stray),
    expires: isExpirable(stray),
  }))
}
