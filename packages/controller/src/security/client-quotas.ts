import {
  sortQuotaComponents,
  isIpAddress,
  isNameTooLong,
  nameTooLong,
  quotaEntityFields,
  quotaEntityKey,
  toQuotaEntity,
} from '@trimaran/metadata'
import type {
  ControllerRequests,
  Image,
  QuotaComponent,
  QuotaEntity,
  SecurityRecord,
} from '@trimaran/metadata'
import { keyLengthMax } from '@trimaran/common'
import {
  type Cluster,
  type Decision,
  failure,
  recordsPerOperationMax,
  findDuplicates,
  success,
  tooManyRecords,
} from '../cluster.ts'
import { rejectRequest, securityItemsMax, tooManyItems } from './security-limits.ts'

type Alteration = ControllerRequests['alterClientQuotas']
type Entry = Alteration['request']['entries'][number]
type QuotaRecord = Extract<SecurityRecord, { kind: 'clientQuota' }>

/** The Kafka type of a quota value. Types with a `max` are integers. */
interface ValueType {
  readonly name: string
  readonly max?: number
}
const long = { name: 'a LONG', max: 2 ** 63 }
const double = { name: 'a DOUBLE' }
const clientKeys: ReadonlyMap<string, ValueType> = new Map([
  ['producer_byte_rate', long],
  ['consumer_byte_rate', long],
  ['request_percentage', double],
  ['controller_mutation_rate', double],
])
const ipKeys: ReadonlyMap<string, ValueType> = new Map([
  ['connection_creation_rate', { name: 'an INT', max: 2 ** 31 - 1 }],
])

/** The changes to each entity are applied atomically. */
export function alterClientQuotas(
  { image }: Cluster,
  { entries, validateOnly }: Alteration['request'],
): Decision<Alteration['response']> {
  if (entries.length > recordsPerOperationMax) return rejectRequest(tooManyRecords)
  const records: QuotaRecord[] = []
  const results: Alteration['response']['results'][number][] = []
  for (const entityEntries of Map.groupBy(entries, entityKey).values()) {
    const entry = entityEntries[0] as Entry
    const decided =
      entityEntries.length > 1 ? duplicateEntityMessage(entry.entity) : quotaRecords(image, entry)
    if (typeof decided !== 'string') records.push(...decided)
    const outcome =
      typeof decided === 'string' ? failure('INVALID_REQUEST', truncateMessage(decided)) : success
    results.push({ ...outcome, entity: sortQuotaComponents(entry.entity) })
  }
  if (records.length > recordsPerOperationMax) return rejectRequest(tooManyRecords)
  const keys = new Set(records.map(({ entity }) => quotaEntityKey(entity)))
  const added = [...keys].filter(key => !image.clientQuotas.has(key))
  if (image.clientQuotas.size + added.length > securityItemsMax) {
    return rejectRequest(tooManyItems('entities with quotas'))
  }
  return { records: validateOnly ? [] : records, response: { ...success, results } }
}

/** Error messages quote the request and must fit in a protocol string. */
const truncateMessage = (message: string): string => message.slice(0, 2048)

/** The key of an invalid entity could be too long to hash, so each one is rejected separately. */
function entityKey(entry: Entry): string | Entry {
  const key = entry.entity
    .map(each => JSON.stringify([each.entityType, each.entityName]))
    .toSorted()
    .join()
  return key.length > keyLengthMax && typeof validateEntity(entry.entity) === 'string' ? entry : key
}

const duplicateEntityMessage = (entity: readonly QuotaComponent[]): string =>
  `Ignoring duplicate entity ClientQuotaEntity(entries={${entity.map(each => `${each.entityType}=${each.entityName}`).join(', ')}})`

/** Returns the records for the changed quotas, or an error message. */
function quotaRecords(image: Image, entry: Entry): QuotaRecord[] | string {
  const entity = validateEntity(entry.entity)
  if (typeof entity === 'string') return entity
  const [duplicate] = findDuplicates(entry.changes.map(({ key }) => key))
  if (duplicate !== undefined) return `Duplicate quota key ${duplicate}`
  const before = image.clientQuotas.get(quotaEntityKey(entity))?.values
  const records: QuotaRecord[] = []
  for (const { key, value: text } of entry.changes) {
    const value = text === null ? null : Number(text)
    const problem = value === null ? null : valueProblem(entity, key, value)
    if (problem !== null) return problem
    if (value !== (before?.get(key) ?? null))
      records.push({ kind: 'clientQuota', entity, key, value })
  }
  return records
}

function validateEntity(components: readonly QuotaComponent[]): QuotaEntity | string {
  for (const { entityType, entityName } of components) {
    if (!quotaEntityFields.has(entityType))
      return `Unhandled client quota entity type: ${entityType}`
    if (entityName === '') return `Empty ${entityType} not supported`
    if (isNameTooLong(entityName)) return nameTooLong
  }
  const [duplicate] = findDuplicates(components.map(({ entityType }) => entityType))
  if (duplicate !== undefined)
    return `Invalid client quota entity, duplicate entity entry ${duplicate}`
  const entity = toQuotaEntity(components)
  if (entity === undefined || components.length === 0) return 'Invalid empty client quota entity'
  if (entity.ip === undefined) return entity
  if (components.length > 1) {
    return 'Invalid quota entity combination, IP entity should not be combined with User or ClientId'
  }
  if (entity.ip === null || isIpAddress(entity.ip)) return entity
  return `${entity.ip} is not a valid IP. Host names are not resolved; use an IP address.`
}

function valueProblem(entity: QuotaEntity, key: string, value: number): string | null {
  const type = (entity.ip === undefined ? clientKeys : ipKeys).get(key)
  if (type === undefined) return `Invalid configuration key ${key}`
  if (Number.isNaN(value) || value <= 0) return `Quota ${key} must be greater than 0`
  if (value > (type.max ?? Number.MAX_VALUE))
    return `Proposed value for ${key} is too large for ${type.name}.`
  return type.max === undefined || Number.isInteger(value)
    ? null
    : `${key} cannot be a fractional value.`
}
