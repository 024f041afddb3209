/** The arguments and results that the methods of a test cluster share. */
import { types } from 'node:util'
import * as v from 'valibot'
import {
  allOptional,
  booleanRule,
  durationRule,
  expecting,
  fields,
  integer,
  mustBe,
  nonEmptyString,
  oneOf,
  recordOf,
  type Rule,
  type Rules,
} from '../../support/arguments.ts'
import { formatValue } from '../../support/warnings.ts'
import type { EventFilter } from '../event-log.ts'
import type { AssertOptions, FaultScope, HoldOptions, RequestSelector } from '../fault-api.ts'
import type { FailNextOptions } from '../requests/fail-next-rule.ts'
import type { TopicOptions } from '../test-cluster.ts'

/** The items of a variadic argument are passed on the stack. */
const itemsMax = 10_000
const fitsStack = v.maxLength<unknown[], number, string>(
  itemsMax,
  `must have at most ${itemsMax} items`,
)

export const list = (expected: string, item: Rule = v.unknown()): Rule =>
  expecting(expected, v.array(item))
export const nonEmptyList = (expected: string, item: Rule = v.unknown()): Rule =>
  expecting(expected, v.pipe(v.array(item), v.nonEmpty()))

export const object = v.looseObject({})
export const count = integer('a non-negative integer')
export const topic = nonEmptyString('a topic name')
export const partition = integer('a partition number')
export const group = nonEmptyString('a group name')
export const clientId = nonEmptyString('a client ID')
export const transactionalId = nonEmptyString('a transactional ID')
export const wait = { timeoutMs: v.optional(durationRule) }

function explainInvalidNode(given: unknown): string {
  if (given === null)
    return 'null (leaderOf, coordinatorOf and controller return null for an unknown name, or if no running node has the role)'
  return types.isPromise(given) ? 'a promise (is an await missing?)' : formatValue(given)
}

export const nodeId = v.message(
  v.pipe(v.number(), v.integer()),
  ({ input }) => `must be a numeric node ID, got ${explainInvalidNode(input)}`,
)
export const nodeIds = nonEmptyList('an array of node IDs', nodeId)

export const nodeGroups = expecting(
  'arrays of node IDs, such as [1], [2, 3]',
  v.pipe(v.array(nodeIds), v.nonEmpty(), fitsStack),
)

export const timing = expecting("'fast' or 'kafka'", v.picklist(['fast', 'kafka']))
/** The end of JavaScript's date range. */
const dateMsMax = 8.64e15
export const clockMs = expecting(
  'a non-negative number of milliseconds',
  v.pipe(v.number(), v.minValue(0), v.maxValue(dateMsMax)),
)
export const date = mustBe('a Date or a timestamp in milliseconds', to =>
  Number.isFinite(types.isDate(to) ? to.getTime() : to),
)

/** The owners of the configs check the keys and the ranges of the values. */
export const configs = recordOf(
  expecting(
    'a string, number or boolean',
    v.union([v.string(), v.pipe(v.number(), v.finite()), v.boolean()]),
  ),
)

/** As in Kafka, −1 selects the default. */
const countOrDefault = expecting(
  'a positive integer',
  v.pipe(v.number(), v.integer(), v.minValue(-1), v.notValue(0)),
)

/** `encodeRecord` checks the records of a JavaScript caller. */
export const records = list('an array of records')

export const topicOptions: Rules<TopicOptions> = {
  name: topic,
  ...allOptional({ partitions: countOrDefault, replicationFactor: countOrDefault }),
  ...allOptional({ configs, records }),
}

const nameOrNumber = (expected: string): Rule =>
  expecting(expected, v.pipe(v.union([v.string(), v.number()]), v.description(expected)))
const api = nameOrNumber('an API name such as produce, or its key')

export const selector: Rules<RequestSelector> = allOptional({
  api,
  nodeId,
  topic,
  partition,
  group,
  clientId,
  transactionalId,
})

export const arming = { optional: v.optional(booleanRule) }

export const holdOptions: Rules<HoldOptions> = {
  ...selector,
  api,
  ...allOptional({ skip: count, after: expecting("'stored'", v.picklist(['stored'])) }),
  ...arming,
}

const isWhole = (value: number): boolean => Math.floor(value) === value

export const failNextOptions: Rules<FailNextOptions> = {
  ...holdOptions,
  ...allOptional({
    error: nameOrNumber('an error name such as NOT_ENOUGH_REPLICAS, or its code'),
    delayMs: durationRule,
    // Unlike `v.integer`, this accepts `Infinity`.
    times: expecting('a positive integer', v.pipe(v.number(), v.minValue(1), v.check(isWhole))),
    forMs: durationRule,
  }),
}

export const scopeRules: Rules<FaultScope> = allOptional({
  topics: nonEmptyList('a non-empty array of topic names', topic),
  group,
  clientId,
})

/** The fault catalog checks the name, so that a cluster without faults does not load it. */
export const faultName = v.string('must be the name of a fault')
export const namedFault = {
  name: faultName,
  description: v.string(),
  nodesMin: count,
  needsRestart: v.boolean(),
}

export const faultStatus = v.strictObject({
  ...namedFault,
  state: oneOf(['armed', 'active', 'crashed', 'fired']),
  problem: v.nullable(v.string()),
  timeline: v.array(v.string()),
})

const eventFields: Rules<EventFilter> = allOptional({
  kind: nonEmptyString('an event kind'),
  node: nodeId,
  topic,
  partition,
  group,
  after: expecting('an event', v.looseObject({ id: v.string() })),
})

export const eventFilter: Rule = v.pipe(
  v.unknown(),
  v.transform(given => (typeof given === 'string' ? { kind: given } : given)),
  fields(eventFields),
)

export const assertOptions: Rules<AssertOptions> = {
  ...wait,
  ...allOptional({ allowOthers: booleanRule, uncertain: list('an array') }),
}

const content = expecting(
  'a string, an object, an array or null',
  v.union([v.string(), v.array(v.unknown()), object, v.null()]),
)
const base64 = expecting(
  'Base64',
  v.nullable(v.pipe(v.string(), v.regex(/^[A-Za-z0-9+/]*={0,2}$/))),
)
const header = fields({
  key: expecting('a string', v.string()),
  ...allOptional({ value: content, valueBase64: base64 }),
})
const jsonRecord = {
  key: content,
  value: content,
  headers: recordOf(content),
  partition,
  timestamp: integer('a timestamp in milliseconds', Number.MIN_SAFE_INTEGER),
  keyBase64: base64,
  valueBase64: base64,
  headerList: list('an array of headers', header),
}

export const jsonRecords = expecting(
  'an array of records',
  v.pipe(v.array(fields(allOptional(jsonRecord))), fitsStack),
)

// These results have another form in each process. The proxies recognize them by identity.
export const storedRecords = v.array(
  v.strictObject({ ...jsonRecord, timestamp: v.number(), offset: count }),
)
export const failureId = v.pipe(count, v.description('The ID of a failure'))
export const holdId = v.pipe(count, v.description('The ID of a hold'))
