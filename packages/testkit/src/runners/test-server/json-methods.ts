/** Converts between JSON bodies and the arguments and results of the test kit's methods. */
import { badConfig, isObject } from '../../support/arguments.ts'
import type { LocalCluster } from '../../local-cluster.ts'
import type { RawRecord } from '../../cluster/records/record.ts'
import { ExactNumber, parseExactJson } from '../../cluster/records/exact-json.ts'
import { recordFromJson, recordToJson } from '../../cluster/records/json-record.ts'
import { RemoteMethods } from '../host/remote-methods.ts'
import type { AdvertisedAddresses } from './advertised-addresses.ts'
import { findViolation, isNumber, type Schema } from './json-schema.ts'
import { requestSchema, type Route, storedRecords } from './routes.ts'

type Body = Readonly<Record<string, unknown>>

export interface RequestBody {
  readonly text: string
  /** A number that a double would round is an `ExactNumber`. */
  readonly json: unknown
}

export type CallMethod = (method: string, route: Route, body: RequestBody) => Promise<unknown>

/** The producers report the broker's error only as text, which includes its name. */
const invalidRecordPattern =
  /\b(?:MESSAGE_TOO_LARGE|RECORD_LIST_TOO_LARGE|INVALID_RECORD|INVALID_TIMESTAMP)[:)]/

export function jsonMethods(cluster: LocalCluster, addresses: AdvertisedAddresses): CallMethod {
  const methods = new RemoteMethods(cluster, { isStrict: true })
  return async (method, route, { text, json }) => {
    validate(method, requestSchema(route), json, 'body')
    const body = withExactConfigs(withExactData(method, json as Body, text))
    const args = toArguments(route, body)
    if (method === 'addresses') return addresses.describe()
    if (method === 'advertise') return addresses.advertise(args[0] as string[])
    // A list of effects is a snapshot, so waiting for more of them would only delay the failure.
    if (Array.isArray(body['output'])) args[2] = { timeoutMs: 0, ...(args[2] as Body) }
    const result = await methods.execute(method, args).catch((error: Error) => {
      const isInvalid = method.startsWith('produce') && invalidRecordPattern.test(error.message)
      throw isInvalid ? badConfig(method, [error.message]) : error
    })
    if (route.result === storedRecords) return (result as RawRecord[]).map(recordToJson)
    return route.result === undefined ? null : result
  }
}

function validate(method: string, schema: Schema, value: unknown, path: string): void {
  const violation = findViolation(schema, value, path)
  if (violation !== null) throw badConfig(method, [violation])
}

/** Kafka's configs are strings, so a number can be passed on with all its digits. */
function withExactConfigs(body: Body): Body {
  if (!isObject(body['configs'])) return body
  const entries = Object.entries(body['configs']).map(([key, value]) => [
    key,
    value instanceof ExactNumber ? value.text : value,
  ])
  return { ...body, configs: Object.fromEntries(entries) }
}

/** The schema cannot check expected records, because effects may have fields of the same names. */
function checkPositions(method: string, records: readonly unknown[], path: string): void {
  for (const [at, record] of records.entries())
    for (const field of ['partition', 'offset', 'timestamp'])
      if (isObject(record) && isNumber(record[field]))
        validate(method, { type: 'integer' }, record[field], `${path}.${at}.${field}`)
}

/**
 * Parses the records and effects of a valid body again, with their numbers as written. Other
 * arguments remain doubles, so that a timeout of `500.0` is an integer.
 */
function withExactData(method: string, body: Body, text: string): Body {
  const names = ['records', 'output', 'expected', 'uncertain'].filter(name =>
    Array.isArray(body[name]),
  )
  if (names.length === 0) return body
  const exact = parseExactJson(text) as Body
  const hasEffects = names.includes('output')
  if (!hasEffects)
    for (const name of names) checkPositions(method, body[name] as unknown[], `body.${name}`)
  const itemsOf = (name: string): unknown[] =>
    (exact[name] as unknown[]).map((item, at) =>
      hasEffects ? item : recordFromJson(item, `${method}: ${name}[${at}]`),
    )
  return { ...body, ...Object.fromEntries(names.map(name => [name, itemsOf(name)])) }
}

function toArguments(route: Route, body: Body): unknown[] {
  const positional = { ...route.args, ...route.optionalArgs }
  const args = Object.keys(positional).map(name => body[name])
  if (route.isVariadic) return args.flat()
  const options = Object.entries(body).filter(([name]) => !Object.hasOwn(positional, name))
  return options.length === 0 ? args : [...args, Object.fromEntries(options)]
}
