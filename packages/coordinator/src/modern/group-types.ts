import { must } from '@trimaran/common'
import { consumerType } from '../consumer/consumer-type.ts'
import type { GroupRecord } from '../group/records.ts'
import { shareType } from '../share-groups.lazy.ts'
import { streamsType } from '../streams-groups.lazy.ts'
import type { GroupType, ModernRecord, ModernTypeName } from './group-type.ts'

interface Registration {
  readonly name: ModernTypeName
  /** The int16 prefixes of the type's record keys. */
  readonly keyTypes: readonly number[]
  /** The built package loads a type's code when this is first called. */
  readonly load: () => GroupType
}

/** The "modern" group types. Records of any other non-classic type are ignored. */
const registrations: readonly Registration[] = [
  { name: 'consumer', keyTypes: [3, 4, 5, 6, 7, 8, 16], load: () => consumerType },
  { name: 'share', keyTypes: [10, 11, 12, 13, 14, 15], load: () => shareType },
  { name: 'streams', keyTypes: [17, 19, 20, 21, 22, 23], load: () => streamsType },
]

export const groupTypeByName = (name: ModernTypeName): GroupType =>
  must(
    registrations.find(type => type.name === name),
    'unknown group type',
  ).load()

export const isModernRecord = (record: GroupRecord): record is ModernRecord =>
  record.kind !== 'offset' && record.kind !== 'group'

export const typeOfRecord = ({ kind }: ModernRecord): GroupType =>
  must(
    registrations.find(type => kind.startsWith(type.name)),
    'the record belongs to no known group type',
  ).load()

export const typeOfKey = (keyType: number): GroupType | undefined =>
  registrations.find(type => type.keyTypes.includes(keyType))?.load()
