/** Builds requests of any size from an API's schema. Field names select plausible values. */
import { zeroUuid } from '@trimaran/common'
import { type Api, encodeBatch, type Field, inVersions, type Struct } from '@trimaran/protocol'

export interface Shape {
  readonly name: string
  /** The items are all equal, and request everything about a resource that exists. */
  readonly isRepeated?: boolean
  /** The length of the strings in each item. */
  readonly itemLength?: number
  /** The length of the strings in the struct that holds the list. */
  readonly parentLength?: number
}

export interface RequestPlan {
  readonly api: Api
  readonly version: number
  /** The paths of the lists that grow, such as `.topics.partitions`. Other lists have one item. */
  readonly lists: readonly string[]
  readonly shape: Shape
  /** Values for the fields that refer to the state of the cluster. */
  readonly values: Readonly<Record<string, unknown>>
}

/** The name of a topic, a group, a transaction and a user in the test's cluster. */
export const existingName = 'existing'

/** Values that pass validation, so that a request reaches the code that handles its items. */
const validValues = {
  acknowledgeTypes: 1,
  acks: 1,
  allowAutoTopicCreation: false,
  clusterId: null,
  count: 1000,
  currentLeaderEpoch: -1,
  entityType: 'user',
  generationId: -1,
  generationIdOrMemberEpoch: -1,
  groupInstanceId: null,
  host: '*',
  hostFilter: null,
  isRenewAck: false,
  iterations: 4096,
  maxBytes: 1 << 16,
  maxRecords: 10,
  mechanism: 1,
  numPartitions: 1,
  operation: 3,
  partitionMaxBytes: 1 << 16,
  patternTypeFilter: 3,
  permissionType: 3,
  principal: 'User:other',
  principalFilter: null,
  principalType: 'User',
  rebalanceTimeoutMs: 1,
  replicaId: -1,
  replicationFactor: 1,
  resourcePatternType: 3,
  resourceType: 2,
  resourceTypeFilter: 2,
  responsePartitionLimit: 2000,
  serverAssignor: null,
  sessionEpoch: 0,
  sessionTimeoutMs: 600_000,
  shareSessionEpoch: 1,
  subscribedTopicRegex: null,
  timeoutMs: 60_000,
  verifyOnly: false,
}

const batch = encodeBatch({ records: [{ key: null, value: null, headers: [], timestampMs: 1 }] })
const bytes = Buffer.alloc(8, 1)
const indexField = /^(partition|partitionIndex|index|firstOffset|lastOffset)$/

const fieldsIn = (struct: Struct, version: number): [string, Field][] =>
  Object.entries(struct).filter(
    ([, { facts }]) => facts.tag === undefined && inVersions(facts.since ?? '0+', version),
  )

/** Returns each list on its own, and the lists of each struct together. */
export function listsOf(struct: Struct, version: number, path = ''): string[][] {
  const fields = fieldsIn(struct, version)
  const own = fields.filter(([, { wire }]) => wire.array).map(([name]) => `${path}.${name}`)
  const nested = fields.flatMap(([name, { wire }]) =>
    listsOf((wire.array?.wire ?? wire).struct ?? {}, version, `${path}.${name}`),
  )
  return [...own.map(list => [list]), ...(own.length > 1 ? [own] : []), ...nested]
}

/** Returns the newest version of each layout: the lists, and whether topics have names or IDs. */
export function distinctVersions(api: Api, { min, max }): number[] {
  const hasIds = (struct: Struct, version: number) =>
    fieldsIn(struct, version).some(
      ([name, { wire }]) => name === 'topicId' || hasIds(wire.array?.wire.struct ?? {}, version),
    )
  const newest = new Map<string, number>()
  for (let version = min; version <= max; version++)
    newest.set(`${listsOf(api.request, version).join()} ${hasIds(api.request, version)}`, version)
  return [...newest.values()]
}

function countElements(value): number {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return 0
  const own = Array.isArray(value) ? value.length : 0
  return Object.values(value).reduce((sum, member) => sum + countElements(member), own)
}

/** Unknown names differ between requests, so that a repeated measurement does the same work. */
let requestCount = 0

type Build = (index: number) => unknown

/** Returns a body with as many items as fit into `elementCount` array elements. */
export function buildRequest(plan: RequestPlan, elementCount: number) {
  const root = { wire: { struct: plan.api.request }, facts: {} }
  const build = (itemCount: number) => builderOf({ ...plan, itemCount }, root, '')(0)
  const fixedCount = countElements(build(0))
  const countPerItem = countElements(build(1)) - fixedCount
  requestCount++
  return build(Math.floor((elementCount - fixedCount) / countPerItem))
}

const parentOf = (path: string): string => path.slice(0, path.lastIndexOf('.'))

/** Item 0 of a list refers to a resource that exists. */
function builderOf(plan, field: Field, path: string, isElement = false): Build {
  const { wire, facts } = field
  const { lists, shape, version, itemCount: length } = plan
  const isNullable = inVersions(facts.nullable ?? 'none', version)
  const hasGrowingList = lists.some(list => list.startsWith(`${path}.`))
  if (typeof wire === 'string') return scalarBuilderOf(plan, field, path, isElement)
  if ('struct' in wire) {
    if (isNullable && !hasGrowingList) return () => null
    const members = fieldsIn(wire.struct, version).map(([name, member]) => ({
      name,
      build: builderOf(plan, member, `${path}.${name}`),
    }))
    return index => {
      const struct = {}
      for (const { name, build } of members) struct[name] = build(index)
      return struct
    }
  }
  const item = builderOf(plan, wire.array, path, true)
  if (lists.includes(path))
    return () => Array.from({ length }, (_, index) => item(shape.isRepeated ? 0 : index))
  if (hasGrowingList) return () => [item(0)]
  if (path in plan.values) return () => plan.values[path]
  return isNullable && shape.isRepeated ? () => null : index => [item(index)]
}

function scalarBuilderOf({ lists, shape, values }, { wire, facts }, path, isElement): Build {
  const name = path.slice(path.lastIndexOf('.') + 1)
  const value = { ...validValues, ...values }[name]
  if (wire === 'uuid')
    return index => (index === 0 ? (value ?? zeroUuid) : `${index}A`.padStart(22, 'x'))
  if (wire === 'string') {
    const owner = isElement ? path : parentOf(path)
    const isInParent = lists.some(list => parentOf(list) === owner)
    const isInItem = lists.some(list => `${owner}.`.startsWith(`${list}.`))
    const length = isInItem ? shape.itemLength : isInParent && shape.parentLength
    if (name in validValues && typeof value !== 'number') return () => value
    // Names that differ only at the end are the slowest to compare.
    if (length) return index => `${requestCount}-${index}`.padStart(length, 'x')
    const first = typeof value === 'string' ? value : existingName
    return index => (index === 0 ? first : `${requestCount}-${index}`)
  }
  if (value !== undefined) return () => value
  if (wire === 'records') return () => batch
  if (wire === 'bytes') return () => bytes
  if (wire === 'boolean') return () => true
  return isElement || indexField.test(name) ? index => index : () => facts.fallback
}
