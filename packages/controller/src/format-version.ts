import { assert } from '@trimaran/common'
import { formatVersionOf, type MetadataRecord, newestFormatVersion } from '@trimaran/metadata'
import type { Cluster } from './cluster.ts'

/**
 * Returns the newest format that every voter, every observer and every registered broker reads. One that is down has
 * said nothing, and holds the format back until it returns or is taken out of the cluster.
 */
function commonFormatVersion({ image, config }: Cluster): number {
  const said = config.formatVersions()
  let common = newestFormatVersion
  for (const version of said.values()) common = Math.min(common, version)
  for (const brokerId of image.brokers.keys()) common = Math.min(common, said.get(brokerId) ?? 0)
  return Math.max(common, image.formatVersion)
}

/** Returns the record that raises the cluster's format, if all nodes can follow. */
export function raiseFormatVersion(cluster: Cluster): MetadataRecord[] {
  if (cluster.image.formatVersion === newestFormatVersion) return []
  const version = commonFormatVersion(cluster)
  return version > cluster.image.formatVersion ? [{ kind: 'formatVersion', version }] : []
}

/** A decision that needs a later format than the image has must refuse its request, with UNSUPPORTED_VERSION. */
export function assertReadable(formatVersion: number, record: MetadataRecord): void {
  const isReadable = record.kind === 'formatVersion' || formatVersionOf(record) <= formatVersion
  assert(isReadable, 'all nodes can read what the controller writes')
}
