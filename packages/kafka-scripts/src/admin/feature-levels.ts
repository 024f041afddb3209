/** Maps Kafka releases to metadata.version levels and default feature levels. */
import { UsageError } from '@trimaran/common/tool'

export const metadataVersion = 'metadata.version'

/** Kafka's names for the levels of metadata.version, from `firstLevel` on. */
const releases =
  '3.3-IV3 3.4-IV0 3.5-IV0 3.5-IV1 3.5-IV2 3.6-IV0 3.6-IV1 3.6-IV2 3.7-IV0 3.7-IV1 3.7-IV2 3.7-IV3 3.7-IV4 3.8-IV0 3.9-IV0 4.0-IV0 4.0-IV1 4.0-IV2 4.0-IV3 4.1-IV0 4.1-IV1 4.2-IV0 4.2-IV1 4.3-IV0 4.4-IV0 4.4-IV1 4.4-IV2'.split(
    ' ',
  )
const firstLevel = 7

export const newestRelease = releases.at(-1) ?? ''

export const releaseOf = (level: number): string | undefined => releases[level - firstLevel]

/** A release without an `-IV` suffix maps to its highest level. */
export function levelOfRelease(release: string): number {
  const [major, minor] = release.split('.')
  const version = minor === undefined ? release : `${major}.${minor}`
  const index = releases.findLastIndex(each => each === version || each.startsWith(`${version}-`))
  if (index >= 0) return firstLevel + index
  throw new UsageError(
    `Unknown metadata.version '${release}'. Supported metadata.version are: ${releases.join(', ')}`,
  )
}

interface KafkaFeature {
  readonly name: string
  readonly maxLevel: number
  /** From this release on, the highest level is the default. */
  readonly since: string
  /** From this release until `since`, level 1 is the default. */
  readonly levelOneSince?: string
  /** The minimum metadata.version for levels above 0. */
  readonly minMetadataVersion?: string
}

export const kafkaFeatures: readonly KafkaFeature[] = [
  { name: 'kraft.version', maxLevel: 1, since: '3.9-IV0' },
  { name: 'transaction.version', maxLevel: 2, since: '4.0-IV2' },
  { name: 'group.version', maxLevel: 1, since: '4.0-IV0' },
  {
    name: 'eligible.leader.replicas.version',
    maxLevel: 1,
    since: '4.1-IV0',
    minMetadataVersion: '4.0-IV1',
  },
  { name: 'share.version', maxLevel: 2, since: '4.4-IV0', levelOneSince: '4.2-IV0' },
  { name: 'streams.version', maxLevel: 1, since: '4.2-IV1' },
]

/** Returns a release's default level of each feature except metadata.version. */
export function levelsOfRelease(release: string): Map<string, number> {
  const level = levelOfRelease(release)
  return new Map(
    kafkaFeatures.map(({ name, maxLevel, since, levelOneSince = since }) => [
      name,
      level >= levelOfRelease(since) ? maxLevel : Number(level >= levelOfRelease(levelOneSince)),
    ]),
  )
}

/** Reads `group.version=1`. */
export function parseFeatureLevel(text: string): [name: string, level: number] {
  const [, name, level] = /^([^=]*)=\s*(-?\d{1,4})\s*$/.exec(text) ?? []
  if (name === undefined)
    throw new UsageError(`Can't parse feature=level string ${text}: write it as group.version=1.`)
  return [name.trim(), Number(level)]
}
