import { assert } from '@trimaran/common'
import {
  formatVersionOf,
  type Image,
  type MetadataRecord,
  newestFormatVersion,
} from '@trimaran/metadata'
import type { Cluster } from './cluster.ts'

/** Every controller writes a setting first, so only a cluster that has never had one is without any. */
export const isNewCluster = ({ formatVersion, configs, brokers }: Image): boolean =>
  formatVersion === 1 && configs.size === 0 && brokers.size === 0

/**
 * Returns the newest format that every voter, every observer and every registered broker reads. One that is down has
 * said nothing, and holds the format back until it returns or is taken out of the cluster. The first controller
 * does not wait for a voter that has never been there, or a new cluster would lack features until all have come.
 */
function commonFormatVersion({ image, config }: Cluster, isFounding: boolean): number {
  const said = config.formatVersions()
  let common = newestFormatVersion
  for (const version of said.values())
    common = Math.min(common, version ?? (isFounding ? common : 0))
  for (const brokerId of image.brokers.keys()) common = Math.min(common, said.get(brokerId) ?? 0)
  return Math.max(common, image.formatVersion)
}

/** Returns the record that raises the cluster's format, if all nodes can follow. */
export function raiseFormatVersion(cluster: Cluster, isFounding: boolean): MetadataRecord[] {
  if (cluster.image.formatVersion === newestFormatVersion) return []
  const version = commonFormatVersion(cluster, isFounding)
  return version > cluster.image.formatVersion ? [{ kind: 'formatVersion', version }] : []
}

/** A decision that needs a later format than the image has must refuse its request, with UNSUPPORTED_VERSION. */
export function assertReadable(formatVersion: number, record: MetadataRecord): void {
  const isReadable = record.kind === 'formatVersion' || formatVersionOf(record) <= formatVersion
  assert(isReadable, 'all nodes can read what the controller writes')
}
