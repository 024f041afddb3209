/**
 * What the last adoption after `quorum recover` has recorded. Like the schema ID state, the values
 * are feature levels with reserved names, which earlier releases keep without interpreting them.
 * Both are positions in the tier's list of inherited tiers, to which a fork or restore appends.
 */
import type { Image } from './image/image-types.ts'
import type { MetadataRecord } from './records/records.ts'

const prefix = 'trimaran.adoption.'
/** The number of inherited tiers at the end of the adoption. */
const tierCountLevel = `${prefix}tiers`
/** The first tier, counted from 1, whose schemas no registry has loaded yet. 0 if there is none. */
const schemasLevel = `${prefix}schemas`

export const isAdoptionLevel = (name: string): boolean => name.startsWith(prefix)

/** True if `quorum recover` created the current tier, and false after a fork or restore. */
export const isRecoveredTier = ({ tier, featureLevels }: Image): boolean =>
  tier?.state === 'active' && featureLevels.get(tierCountLevel) === tier.inherited.length

/** The inherited tiers whose schema backups the registry still has to load, oldest first. */
export function tiersWithUnloadedSchemas({ tier, featureLevels }: Image): string[] {
  const position = featureLevels.get(schemasLevel) ?? 0
  return position === 0 ? [] : (tier?.inherited ?? []).slice(position - 1).map(({ id }) => id)
}

/** `schemasTierId` is the first of `inheritedIds` in which the adoption found a schema backup. */
export function adoptionRecords(
  image: Image,
  inheritedIds: readonly string[],
  schemasTierId: string | undefined,
): MetadataRecord[] {
  // The schemas of an earlier recovery may not be loaded yet.
  const firstId = tiersWithUnloadedSchemas(image)[0] ?? schemasTierId
  return [
    { kind: 'featureLevel', name: tierCountLevel, level: inheritedIds.length },
    { kind: 'featureLevel', name: schemasLevel, level: inheritedIds.indexOf(firstId ?? '') + 1 },
  ]
}

export const schemasLoadedRecords = ({ featureLevels }: Image): MetadataRecord[] =>
  featureLevels.get(schemasLevel) ? [{ kind: 'featureLevel', name: schemasLevel, level: 0 }] : []
