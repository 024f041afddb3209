import { must } from '@trimaran/common'
import { consumerType } from '../consumer/type.ts'
import type { GroupRecord } from '../group/records.ts'
import { shareType } from '../share/share-type.ts'
import type { GroupType, ModernRecord, ModernTypeName } from './group-type.ts'

/** The supported group types other than classic. Records of any other type are ignored. */
const groupTypes: readonly GroupType[] = [consumerType, shareType]

export const typeNamed = (name: ModernTypeName): GroupType =>
  must(
    groupTypes.find(type => type.name === name),
    'a group has a type',
  )

export const isModernRecord = (record: GroupRecord): record is ModernRecord =>
  record.kind !== 'offset' && record.kind !== 'group'

export const typeOfRecord = ({ kind }: ModernRecord): GroupType =>
  must(
    groupTypes.find(type => kind.startsWith(type.name)),
    'a record has a type',
  )

export const typeOfKey = (keyType: number): GroupType | undefined =>
  groupTypes.find(type => type.keyTypes.includes(keyType))
