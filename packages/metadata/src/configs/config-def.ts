import { ClusterError } from '@trimaran/common'
import type { ConfigResourceType } from '../records/records.ts'
import { parseHostCounts } from './connection-limits.ts'
import { parseOffsetReset } from './offset-reset.ts'

/** The types of values, with their numbers in the DescribeConfigs response (KIP-569). */
export const configTypeIds = {
  boolean: 1,
  string: 2,
  int: 3,
  short: 4,
  long: 5,
  double: 6,
  list: 7,
  class: 8,
  password: 9,
} as const
export type ConfigType = keyof typeof configTypeIds

export type ConfigValue = boolean | number | string | readonly string[] | null

/** The dynamic update mode. A `clusterWide` key may also be set per broker. */
export type DynamicUpdateMode = 'readOnly' | 'perBroker' | 'clusterWide'

export interface ConfigDef {
  readonly name: string
  readonly type: ConfigType
  /** The default as it is written in a properties file, or null if there is none. */
  readonly defaultValue: string | null
  readonly doc: string
  /**
   * Returns an error message for an invalid value of the right type, or null. Without a validator
   * every value is valid.
   */
  readonly validator: ((value: ConfigValue) => string | null) | null
  /**
   * A human-readable form of the valid values, such as `>=1` or `[a, b]`. Empty if unrestricted.
   */
  readonly validText: string
  readonly dynamic: DynamicUpdateMode
  /**
   * For a topic or group key, the broker keys that provide its default. The first one that is set
   * wins.
   */
  readonly brokerSynonyms: readonly string[]
  readonly sensitive: boolean
}

const updateModeByLetter: Readonly<Record<string, DynamicUpdateMode>> = {
  R: 'readOnly',
  B: 'perBroker',
  C: 'clusterWide',
}

/**
 * Parses a table of config definitions. Each line is one row, with columns separated by ` | `:
 *
 *     name | type | default | R(ead only), per B(roker) or C(luster wide) | valid values | doc
 *
 * A default of `null` means none. Valid values are `>=1`, `0..100`, `{a,b}` (one of), `[a,b]` (a
 * list of these), `replicas` (`*` or partition:broker,…), `host:count`, `reset` (an offset reset
 * strategy), or empty. For topic and group keys the fourth column lists the broker synonyms
 * instead.
 */
export function parseTable(text: string, kind: ConfigResourceType): ReadonlyMap<string, ConfigDef> {
  const table = new Map<string, ConfigDef>()
  for (const line of text.split('\n')) {
    if (line.trim() === '') continue
    const def = parseRow(line, kind)
    if (table.has(def.name)) throw new Error(`config ${def.name} is defined twice`)
    table.set(def.name, def)
  }
  return table
}

function parseRow(line: string, kind: ConfigResourceType): ConfigDef {
  const columns = line.split('|').map(column => column.trim())
  const [name = '', type = '', defaultText = '', modeOrSynonyms = '', validText = '', doc = ''] =
    columns
  const dynamic = kind === 'broker' ? updateModeByLetter[modeOrSynonyms] : 'clusterWide'
  if (columns.length !== 6 || !Object.hasOwn(configTypeIds, type) || dynamic === undefined) {
    throw new Error(`invalid row in the config table: ${line}`)
  }
  return {
    name,
    type: type as ConfigType,
    defaultValue: defaultText === 'null' ? null : defaultText,
    doc,
    validator: validText === '' ? null : parseValidator(validText),
    validText,
    dynamic,
    brokerSynonyms:
      kind === 'broker' ? [] : modeOrSynonyms.split(' ').filter(synonym => synonym !== ''),
    sensitive: type === 'password',
  }
}

function parseValidator(text: string): (value: ConfigValue) => string | null {
  const range = /^(?:>=(?<min>[-\d.]+)|(?<low>[-\d.]+)\.\.(?<high>[\d.]+))$/.exec(text)?.groups
  if (range !== undefined) {
    const min = Number(range['min'] ?? range['low'])
    const max = range['high'] === undefined ? Infinity : Number(range['high'])
    return value => {
      if (typeof value !== 'number') return null
      if (value < min) return `Value must be at least ${min}`
      return value > max ? `Value must be no more than ${max}` : null
    }
  }
  if (text === 'replicas') return throttledReplicasProblem
  if (text === 'host:count') return hostCountsProblem
  if (text === 'reset') return offsetResetProblem
  const allowedValues = text.slice(1, -1).split(',')
  if (text.startsWith('{')) {
    return value =>
      value === null || allowedValues.includes(String(value))
        ? null
        : `String must be one of: ${allowedValues.join(', ')}`
  }
  if (!text.startsWith('[')) throw new Error(`invalid validator in the config table: ${text}`)
  return value => {
    const unknown = Array.isArray(value)
      ? value.find(word => !allowedValues.includes(word))
      : undefined
    return unknown === undefined
      ? null
      : `Value "${unknown}" must be one of: ${allowedValues.join(', ')}`
  }
}

const hostCountsProblem = (value: ConfigValue): string | null =>
  parseHostCounts(String(value ?? '')) === null
    ? 'It must be a list of hosts and counts, as in 10.0.0.1:200,gateway:50'
    : null

const offsetResetProblem = (value: ConfigValue): string | null =>
  parseOffsetReset(String(value ?? '')) === null
    ? 'It must be earliest, latest, or by_duration: followed by an ISO 8601 duration, as in by_duration:P1DT12H'
    : null

function throttledReplicasProblem(value: ConfigValue): string | null {
  if (!Array.isArray(value) || (value.length === 1 && value[0] === '*')) return null
  return value.every(item => /^\d+:\d+$/.test(item))
    ? null
    : "It must be the literal '*' or a list of replicas in the following format: [partitionId]:[brokerId],[partitionId]:[brokerId],..."
}

export type ConfigParseResult =
  | { readonly ok: true; readonly value: ConfigValue }
  | { readonly ok: false; readonly error: string }

const intMax = 2_147_483_647
const limits: Readonly<Record<string, readonly [bigint, bigint]>> = {
  short: [-32_768n, 32_767n],
  int: [BigInt(-intMax) - 1n, BigInt(intMax)],
  long: [-(2n ** 63n), 2n ** 63n - 1n],
}

const invalid = (def: ConfigDef, text: string, reason: string): ConfigParseResult => ({
  ok: false,
  error: `Invalid value ${def.sensitive ? '[hidden]' : text} for configuration ${def.name}: ${reason}`,
})

/**
 * Parses a value according to its definition. A long becomes a number, which is exact up to 2^53.
 * Larger values mean "unlimited", so the nearest double is good enough. Error messages match
 * Kafka's ConfigDef.
 */
export function parseConfigValue(def: ConfigDef, text: string): ConfigParseResult {
  // A program in the same process may call this without type checks.
  if (typeof text !== 'string') return invalid(def, String(text), 'Expected value to be text')
  const trimmed = text.trim()
  const parsed = parseType(def, trimmed)
  if (!parsed.ok) return parsed
  const reason = def.validator?.(parsed.value) ?? null
  return reason === null ? parsed : invalid(def, trimmed, reason)
}

/** Works like `parseConfigValue`, but throws ClusterError BAD_CONFIG. */
export function parseConfigValueOrThrow(def: ConfigDef, text: string): ConfigValue {
  const result = parseConfigValue(def, text)
  if (!result.ok) throw new ClusterError('BAD_CONFIG', result.error)
  return result.value
}

/** Normalizes a value as Kafka does: ` 800 ` becomes `800`, and `TRUE` becomes `true`. */
export function normalizeConfigValue(def: ConfigDef, text: string): string {
  // Fast path: most values are defaults, which are already normalized, and a console may describe
  // every topic.
  if (text === def.defaultValue) return text
  const trimmed = text.trim()
  const parsed = parseType(def, trimmed)
  if (!parsed.ok) return text
  switch (def.type) {
    case 'boolean':
      return String(parsed.value)
    case 'short':
    case 'int':
    case 'long':
      // A long may exceed the range that a number represents exactly.
      return String(BigInt(trimmed.replace('+', '')))
    case 'double':
      return javaDouble(parsed.value as number)
    case 'list':
      return (parsed.value as readonly string[]).join(',')
    case 'string':
    case 'password':
    case 'class':
      return text
  }
}

/**
 * Formats like Java's `Double.toString`: always with a decimal point, and with an exponent below
 * 10⁻³ and from 10⁷ on.
 */
function javaDouble(value: number): string {
  const withPoint = (text: string): string => (text.includes('.') ? text : `${text}.0`)
  const size = Math.abs(value)
  if (size === 0 || (size >= 1e-3 && size < 1e7)) return withPoint(String(value))
  const [mantissa = '', exponent = ''] = value.toExponential().split('e')
  return `${withPoint(mantissa)}E${exponent.replace('+', '')}`
}

function parseType(def: ConfigDef, text: string): ConfigParseResult {
  switch (def.type) {
    case 'boolean': {
      const word = text.toLowerCase()
      if (word === 'true' || word === 'false') return { ok: true, value: word === 'true' }
      return invalid(def, text, 'Expected value to be either true or false')
    }
    case 'short':
    case 'int':
    case 'long': {
      const [min, max] = limits[def.type] as readonly [bigint, bigint]
      if (!/^[-+]?\d{1,20}$/.test(text))
        return invalid(def, text, `Not a number of type ${def.type.toUpperCase()}`)
      const integer = BigInt(text.replace('+', ''))
      if (integer < min || integer > max)
        return invalid(def, text, `Not a number of type ${def.type.toUpperCase()}`)
      return { ok: true, value: Number(integer) }
    }
    case 'double': {
      const value = Number(text)
      if (text === '' || Number.isNaN(value))
        return invalid(def, text, 'Not a number of type DOUBLE')
      return { ok: true, value }
    }
    case 'list': {
      if (text === '') return { ok: true, value: [] }
      const items = text.split(',').map(item => item.trim())
      if (items.includes('')) return invalid(def, text, 'Configuration values must not be empty.')
      return { ok: true, value: items }
    }
    case 'string':
    case 'password':
    case 'class':
      return { ok: true, value: text }
  }
}
