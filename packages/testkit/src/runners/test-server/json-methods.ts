/** Converts between JSON bodies and the arguments and results of the test kit's methods. */
import { ClusterError, waitAtMost } from '@trimaran/common'
import { realClock } from '../../support/real-clock.ts'
import { badConfig, isObject, validateOptions } from '../../support/arguments.ts'
import type { Method } from '../../cluster/api/methods.ts'
import { storedRecords } from '../../cluster/api/schemas.ts'
import type { LocalCluster } from '../../local-cluster.ts'
import { isDeeperThan, type RawRecord } from '../../cluster/records/record.ts'
import { ExactNumber, parseExactJson } from '../../cluster/records/exact-json.ts'
import { recordFromJson, recordToJson } from '../../cluster/records/json-record.ts'
import { Dispatcher } from '../dispatcher.ts'
import type { AdvertisedAddresses } from './advertised-addresses.ts'
import { bodyRules } from './routes.ts'

type Body = Readonly<Record<string, unknown>>

export interface RequestBody {
  readonly text: string
  /** A number that a double would round is an `ExactNumber`. */
  readonly json: unknown
}

export type CallMethod = (method: string, route: Method, body: RequestBody) => Promise<unknown>

/** Far below the depth at which serializing or comparing a value would overflow the stack. */
const depthMax = 64

/** The producers report the broker's error only as text, which includes its name. */
const invalidRecordPattern =
  /\b(?:MESSAGE_TOO_LARGE|RECORD_LIST_TOO_LARGE|INVALID_RECORD|INVALID_TIMESTAMP)[:)]/

export function jsonMethods(cluster: LocalCluster, addresses: AdvertisedAddresses): CallMethod {
  const methods = new Dispatcher(cluster)
  return async (method, route, { text, json }) => {
    if (isDeeperThan(json, depthMax))
      throw badConfig(method, [`the body is nested more than ${depthMax} levels deep`])
    const given = withExactConfigs(json)
    validateOptions(method, bodyRules(route), given)
    // A fraction is usually a duration in seconds, which would make a fault far too short.
    for (const [name, value] of Object.entries(given as Body))
      if (typeof value === 'number' && !Number.isInteger(value))
        throw badConfig(method, [`${name} must be an integer, got ${value}`])
    const body = withExactData(method, given as Body, text)
    const args = toArguments(route, body)
    if (method === 'addresses') return addresses.describe()
    if (method === 'advertise') return addresses.advertise(args[0] as string[])
    if (method === 'hold.arrived' || method === 'failure.happened')
      return awaitFault(method, methods.execute(method, args), cluster.waitMs)
    // A list of effects is a snapshot, so waiting for more of them would only delay the failure.
    if (Array.isArray(body['output'])) args[2] = { timeoutMs: 0, ...(args[2] as Body) }
    const result = await methods.execute(method, args).catch((error: Error) => {
      const isInvalid = method.startsWith('produce') && invalidRecordPattern.test(error.message)
      throw isInvalid ? badConfig(method, [error.message]) : error
    })
    if (route.result === storedRecords) return (result as RawRecord[]).map(recordToJson)
    return result ?? null
  }
}

/** Neither pytest nor JUnit has a default timeout, so a misspelled selector would hang the test. */
async function awaitFault(
  method: string,
  firing: Promise<unknown>,
  waitMs: number,
): Promise<unknown> {
  const result = await waitAtMost(
    realClock,
    waitMs,
    firing.then(value => value ?? null),
  )
  if (result !== undefined) return result
  throw new ClusterError(
    'RPC_TIMEOUT',
    `${method}: the fault has not affected its requests within ${waitMs} ms. Check its topic, group and client ID.`,
  )
}

/** Kafka's configs are strings, so a number can be passed on with all its digits. */
function withExactConfigs(body: unknown): unknown {
  if (!isObject(body) || !isObject(body['configs'])) return body
  const entries = Object.entries(body['configs']).map(([key, value]) => [
    key,
    value instanceof ExactNumber ? value.text : value,
  ])
  return { ...body, configs: Object.fromEntries(entries) }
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
  const itemsOf = (name: string): unknown[] =>
    (exact[name] as unknown[]).map((item, at) =>
      hasEffects ? item : recordFromJson(item, `${method}: ${name}[${at}]`),
    )
  return { ...body, ...Object.fromEntries(names.map(name => [name, itemsOf(name)])) }
}

function toArguments(route: Method, body: Body): unknown[] {
  const positional = route.args ?? {}
  const args = Object.keys(positional).map(name => body[name])
  if (route.isVariadic) return args.flat()
  const options = Object.entries(body).filter(([name]) => !Object.hasOwn(positional, name))
  return options.length === 0 ? args : [...args, Object.fromEntries(options)]
}
