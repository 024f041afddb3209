/** The units of config values and quotas. The web console bundles this module. */
import { parseQuantity, type Quantity, type Unit } from './quantity.ts'

/** Kafka ends a key with its unit. `.size` is omitted, because it counts bytes or items. */
const configUnits: readonly (readonly [RegExp, Unit])[] = [
  [/\.ms$/, 'ms'],
  [/\.(?:seconds|secs)$/, 'seconds'],
  [/\.minutes$/, 'minutes'],
  [/\.hours$/, 'hours'],
  [/\.bytes$/, 'bytes'],
  [/\.(?:bytes\.per\.second|throttled\.rate)$/, 'bytes/s'],
]

/** A long or a double as Java prints it, which may exceed the precision of a JavaScript number. */
const javaNumber = /^[+-]?(?:\d+|\d\.\d+E\d{3})$/i
/** The only key with a unit whose type is a double. */
const fractionalKey = 'log.cleaner.io.max.bytes.per.second'

/**
 * Converts a value such as `2d` to the number that brokers accept for the key. Text that does not
 * begin like a number, such as a config provider's variable, is left for the broker to validate.
 */
export function toConfigValue(
  key: string,
  text: string,
  toError: (problem: string) => Error,
): string {
  const unit = configUnits.find(([suffix]) => suffix.test(key))?.[1]
  if (unit === undefined || !/^\s*[+-]?\.?\d/.test(text) || javaNumber.test(text.trim()))
    return text
  const { value, problem } = parseQuantity(text, {
    label: key,
    unit,
    allowsFraction: key === fractionalKey,
  })
  if (problem !== undefined) throw toError(problem)
  if (value < 0) throw toError(`${key} cannot be a negative amount. For no limit, write -1.`)
  return String(value)
}

/** The name that the console shows for each quota key, and the unit of its value. */
export const quotaKinds: ReadonlyMap<string, readonly [name: string, unit: Unit]> = new Map([
  ['producer_byte_rate', ['Produce', 'bytes/s']],
  ['consumer_byte_rate', ['Fetch', 'bytes/s']],
  ['request_percentage', ['Request time', 'percent']],
  ['controller_mutation_rate', ['Partition mutations', 'per second']],
  ['connection_creation_rate', ['Connection creation', 'per second']],
])

/** Brokers accept positive values, and only whole ones for bytes and connections. */
export function quotaQuantity(key: string): Quantity {
  const unit = quotaKinds.get(key)?.[1] ?? 'per second'
  const allowsFraction = unit !== 'bytes/s' && key !== 'connection_creation_rate'
  return { label: key, unit, allowsFraction, min: allowsFraction ? 0.000001 : 1, max: 2 ** 63 }
}
