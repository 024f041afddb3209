import { must } from '@trimaran/common'
import { consumerType } from '../consumer/type.ts'
import type { GroupRecord } from '../group/records.ts'
import { shareType } from '../share/share-type.ts'
import type { GroupType, ModernRecord, ModernTypeName } from './group-type.ts'

/**
 * The "modern" group types: consumer groups (KIP-848) and share groups (KIP-932). Records of any
 * other non-classic type are ignored.
 */
const groupTypes: readonly GroupType[] = [consumerType, shareType]

export const typeNamed = (name: ModernTypeName): GroupType =>
  must(
    groupTypes.find(type => type.name === name),
    'unknown group type',
  )

export const isModernRecord = (record: GroupRecord): record is ModernRecord =>
  record.kind !== 'offset' && record.kind !== 'group'

export const typeOfRecord = ({ kind }: ModernRecord): GroupType =>
  must(
    groupTypes.find(type => kind.startsWith(type.name)),
    'the record belongs to no known group type',
  )

export const typeOfKey = (keyType: number): GroupType | undefined =>
  groupTypes.find(type => type.keyTypes.includes(keyType))
