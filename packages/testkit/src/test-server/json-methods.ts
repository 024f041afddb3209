/** Converts between JSON bodies and the arguments and results of the test kit's methods. */
import { badConfig } from '../in-process/arguments.ts'
import type { LocalCluster } from '../local-cluster.ts'
import { type RawRecord, toStored } from '../record.ts'
import { RemoteMethods } from '../remote-methods.ts'
import type { AdvertisedAddresses } from './advertised-addresses.ts'
import { findViolation } from './json-schema.ts'
import { newRecords, requestSchema, type Route, storedRecords } from './routes.ts'

type Body = Readonly<Record<string, unknown>>
export type CallMethod = (method: string, route: Route, body: unknown) => Promise<unknown>

/** The producers report the broker's error only as text, which includes its name. */
const invalidRecordPattern =
  /\b(?:MESSAGE_TOO_LARGE|RECORD_LIST_TOO_LARGE|INVALID_RECORD|INVALID_TIMESTAMP)[:)]/
/** Deeper values are returned as text, because JSON libraries, including Node's, reject them. */
const valueDepthMax = 1000

export function jsonMethods(cluster: LocalCluster, addresses: AdvertisedAddresses): CallMethod {
  const methods = new RemoteMethods(cluster, { isStrict: true })
  return async (method, route, body) => {
    const violation = findViolation(requestSchema(route), body, 'body')
    if (violation !== null) throw badConfig(method, [violation])
    const args = toArguments(route, body as Body)
    if (method === 'addresses') return addresses.describe()
    if (method === 'advertise') return addresses.advertise(args[0] as string[])
    // A list of effects is a snapshot, so waiting for more of them would only delay the failure.
    if (Array.isArray((body as Body)['output'])) args[2] = { timeoutMs: 0, ...(args[2] as Body) }
    const result = await methods.execute(method, args).catch((error: Error) => {
      const isInvalid = method.startsWith('produce') && invalidRecordPattern.test(error.message)
      throw isInvalid ? badConfig(method, [error.message]) : error
    })
    if (route.result === storedRecords) return (result as RawRecord[]).map(recordToJson)
    return route.result === undefined ? null : result
  }
}

function toArguments(route: Route, body: Body): unknown[] {
  const positional = { ...route.args, ...route.optionalArgs }
  const schemas = { ...positional, ...route.options }
  const valueOf = (name: string): unknown =>
    schemas[name] === newRecords ? (body[name] as Body[]).map(recordFromJson) : body[name]
  const args = Object.keys(positional).map(valueOf)
  if (route.isVariadic) return args.flat()
  const options = Object.keys(body)
    .filter(name => !Object.hasOwn(positional, name))
    .map(name => [name, valueOf(name)])
  return options.length === 0 ? args : [...args, Object.fromEntries(options)]
}

function recordFromJson({ keyBase64, valueBase64, ...fields }: Body): Body {
  const record: Record<string, unknown> = fields
  for (const [name, text] of Object.entries({ key: keyBase64, value: valueBase64 })) {
    if (typeof text !== 'string') continue
    if (name in record) throw badConfig('produce', [`set either ${name} or ${name}Base64`])
    record[name] = Buffer.from(text, 'base64')
  }
  return record
}

function recordToJson(raw: RawRecord): Body {
  const record = toStored(raw)
  return {
    ...record,
    // Null would look like a tombstone, so a binary value is decoded lossily, like a binary key.
    value:
      Buffer.isBuffer(record.value) || isDeeperThan(record.value, valueDepthMax)
        ? raw.bytes.value?.toString()
        : record.value,
    keyBase64: raw.bytes.key?.toString('base64') ?? null,
    valueBase64: raw.bytes.value?.toString('base64') ?? null,
  }
}

const isDeeperThan = (value: unknown, depth: number): boolean =>
  typeof value === 'object' &&
  value !== null &&
  (depth === 0 || Object.values(value).some(member => isDeeperThan(member, depth - 1)))
