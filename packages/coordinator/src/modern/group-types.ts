import { must } from '@trimaran/common'
import { consumerType } from '../consumer/consumer-type.ts'
import type { GroupRecord } from '../group/records.ts'
import { shareType } from '../share-groups.lazy.ts'
import type { GroupType, ModernRecord, ModernTypeName } from './group-type.ts'

/** Key types 0 and 1 are offset commits, and 2 is a classic group. */
const classicKeyTypeMax = 2

/**
 * Searches the "modern" group types: consumer groups (KIP-848) and share groups (KIP-932). Records
 * of any other non-classic type are ignored. `shareType` is tried last, because the built package
 * loads the share group code lazily, on the first use of `shareType`.
 */
function findType(matches: (type: GroupType) => boolean): GroupType | undefined {
  if (matches(consumerType)) return consumerType
  return matches(shareType) ? shareType : undefined
}

export const groupTypeByName = (name: ModernTypeName): GroupType =>
  must(
    findType(type => type.name === name),
    'unknown group type',
  )

export const isModernRecord = (record: GroupRecord): record is ModernRecord =>
  record.kind !== 'offset' && record.kind !== 'group'

export const typeOfRecord = ({ kind }: ModernRecord): GroupType =>
  must(
    findType(type => kind.startsWith(type.name)),
    'the record belongs to no known group type',
  )

export const typeOfKey = (keyType: number): GroupType | undefined =>
  keyType <= classicKeyTypeMax ? undefined : findType(type => type.keyTypes.includes(keyType))
