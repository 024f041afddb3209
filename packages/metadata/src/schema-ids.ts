/**
 * What the cluster metadata knows about schema IDs, independently of the schemas topic. The values
 * are stored as feature levels with reserved names. Earlier releases keep those in snapshots and
 * backups without interpreting them, so the state survives a rollback and needs no new format.
 */
import { Delta } from './image/delta.ts'
import { defaultFormatVersion, formatVersionOf } from './records/format-version.ts'
import type { Image } from './image/image-types.ts'
import type { MetadataRecord } from './records/records.ts'
import { recoverySchemaIdMargin } from './recovery-margins.ts'

const fields = [
  // New IDs are higher than this.
  'floor',
  // How many IDs the next allocation skips, because lost metadata may have allocated them.
  'gap',
  // An ID up to this one may belong to a schema that the topic has lost.
  'lostIdMax',
  // The checkpoint: at `endOffset`, the topic had `idCount` IDs, up to `highestId`.
  'endOffset',
  'idCount',
  'highestId',
  // How many of the checkpoint's IDs the topic has lost.
  'missingCount',
  // Incremented with each checkpoint, for compare-and-set.
  'revision',
] as const

export type SchemaIds = Readonly<Record<(typeof fields)[number], number>>
type Levels = Pick<Image, 'featureLevels'>

const prefix = 'trimaran.schema.ids.'
const levelMax = 2 ** 31 - 1

export const isSchemaIdLevel = (name: string): boolean => name.startsWith(prefix)

export const schemaIdsOf = ({ featureLevels }: Levels): SchemaIds =>
  Object.fromEntries(fields.map(name => [name, featureLevels.get(prefix + name) ?? 0])) as SchemaIds

/** Returns a record for each value that differs from the image. */
export function schemaIdRecords(image: Levels, changes: Partial<SchemaIds>): MetadataRecord[] {
  const current = schemaIdsOf(image)
  return fields.flatMap(name => {
    const level = Math.min(changes[name] ?? current[name], levelMax)
    return level === current[name] ? [] : { kind: 'featureLevel', name: prefix + name, level }
  })
}

/**
 * Prepares possibly outdated metadata for a restore or a quorum recovery. The margin is applied at
 * the next allocation, when the topic's highest ID is known, because the metadata of an earlier
 * release has no floor.
 */
export function withSchemaIdMargin(image: Image): Image {
  const delta = new Delta(image)
  const gap = schemaIdsOf(image).gap + recoverySchemaIdMargin
  // Format 1 predates the registry, but metadata that was rebuilt from log directories has it too.
  const isRebuilt = image.brokers.size === 0
  // A node that can read the gap supports this format, so the upgrade need not wait for those that
  // are down. Metadata without configs counts as a new cluster's, whose controller does not wait.
  if (isRebuilt && image.configs.size > 0 && image.formatVersion < defaultFormatVersion)
    delta.replay({ kind: 'formatVersion', version: defaultFormatVersion })
  for (const record of schemaIdRecords(image, { gap }))
    if (isRebuilt || formatVersionOf(record) <= image.formatVersion) delta.replay(record)
  return delta.apply(image.endOffset)
}
