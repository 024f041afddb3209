/**
 * Input validation for routes. One declaration parses both a query and a JSON body, and types both
 * the handler and the web client. In a query, a list is a repeated parameter or JSON, and an object
 * is JSON.
 */
import { parseQuantity, type Quantity } from '@trimaran/common/quantity'
import { toConfigValue } from '@trimaran/common/setting-units'
import { HttpError } from './http-error.ts'

/** A field that the client sends as `S` and the handler receives as `T`. */
export interface Field<T, S = T> {
  /**
   * `name` is used in the error message.
   * @throws HttpError
   */
  read(value: unknown, name: string): T
  /** Used only for type inference. */
  readonly sent?: (value: S) => void
}

export type Fields = Readonly<Record<string, Field<unknown, never>>>
type SentOf<F> = F extends Field<unknown, infer S> ? S : never

/** The parsed input that a handler receives. */
export type Input<F extends Fields> = { readonly [K in keyof F]: ReturnType<F[K]['read']> }
/** The input as a client sends it, in which fields with a default are optional. */
export type Sent<F extends Fields> = {
  readonly [K in keyof F as undefined extends SentOf<F[K]> ? never : K]: SentOf<F[K]>
} & { readonly [K in keyof F as undefined extends SentOf<F[K]> ? K : never]?: SentOf<F[K]> }

/** Kafka strings have a 16-bit length. */
const textBytesMax = 32_767
const itemsMax = 100_000

function invalid(name: string, expected: string, value: unknown): never {
  if (value === undefined) throw new HttpError(400, `${name} is missing: it must be ${expected}.`)
  // The value may be a password, so it is not quoted.
  throw new HttpError(400, `${name} must be ${expected}.`)
}

export const text = ({ bytesMax = textBytesMax, mayBeEmpty = false } = {}): Field<string> => ({
  read: (value, name) =>
    typeof value === 'string' &&
    (mayBeEmpty || value !== '') &&
    Buffer.byteLength(value) <= bytesMax
      ? value
      : invalid(name, `a string of ${mayBeEmpty ? 0 : 1} to ${bytesMax} bytes`, value),
})

/** Accepts 0 to 2^31 − 1 by default. Use `long` for offsets and timestamps. */
export const integer = ({ min = 0, max = 0x7fffffff } = {}): Field<number> => ({
  read(value, name) {
    const number = typeof value === 'string' && /^-?\d+$/.test(value) ? Number(value) : value
    return typeof number === 'number' && Number.isInteger(number) && number >= min && number <= max
      ? number
      : invalid(name, `an integer from ${min} to ${max}`, value)
  },
})

export const long = ({ min = 0 } = {}): Field<number> =>
  integer({ min, max: Number.MAX_SAFE_INTEGER })

/** A number, or text such as `10 MB/s`. Errors name the quantity's label instead of the path. */
export const quantity = (expected: Quantity): Field<number, number | string> => ({
  read(value) {
    if (typeof value !== 'number' && typeof value !== 'string')
      return invalid(expected.label, 'a number or a string', value)
    const parsed = parseQuantity(String(value), expected)
    if (parsed.problem !== undefined) throw new HttpError(400, parsed.problem)
    return parsed.value
  },
})

/** The value of a config. Text such as `2d` is converted if the key names a unit. */
export const configValue = (key: string): Field<string> => ({
  read: (value, name) =>
    toConfigValue(
      key,
      text({ mayBeEmpty: true }).read(value, name),
      problem => new HttpError(400, problem),
    ),
})

/** An omitted flag is false. */
export const flag = (): Field<boolean, boolean | undefined> => ({
  read(value, name) {
    if (value === true || value === 'true') return true
    if (value === undefined || value === false || value === 'false') return false
    return invalid(name, 'true or false', value)
  },
})

export const oneOf = <const W extends string>(...allowed: readonly W[]): Field<W> => ({
  read: (value, name) =>
    allowed.find(candidate => candidate === value) ??
    invalid(name, `one of ${allowed.join(', ')}`, value),
})

export function optional<T, S>(field: Field<T, S>): Field<T | undefined, S | undefined>
export function optional<T, S>(field: Field<T, S>, fallback: T): Field<T, S | undefined>
export function optional<T, S>(field: Field<T, S>, fallback?: T): Field<T | undefined, S> {
  return { read: (value, name) => (value === undefined ? fallback : field.read(value, name)) }
}

export const nullable = <T, S>(field: Field<T, S>): Field<T | null, S | null> => ({
  read: (value, name) => (value === null ? null : field.read(value, name)),
})

function parsedIfJson(value: unknown, opening: '[' | '{'): unknown {
  if (typeof value !== 'string' || !value.startsWith(opening)) return value
  try {
    return JSON.parse(value)
  } catch {
    return value
  }
}

export const listOf = <T, S>(
  field: Field<T, S>,
  { min = 0, max = itemsMax } = {},
): Field<readonly T[], readonly S[]> => ({
  read(value, name) {
    const parsed = parsedIfJson(value, '[')
    const items: unknown = typeof parsed === 'string' ? [parsed] : parsed
    return Array.isArray(items) && items.length >= min && items.length <= max
      ? items.map((item, at) => field.read(item, `${name}[${at}]`))
      : invalid(name, `a list of ${min} to ${max} items`, value)
  },
})

function parseEntries(value: unknown, name: string): [string, unknown][] {
  const parsed = parsedIfJson(value, '{')
  return typeof parsed === 'object' && parsed !== null && !Array.isArray(parsed)
    ? Object.entries(parsed)
    : invalid(name, 'a JSON object', value)
}

/** An object with arbitrary keys, such as configs. The field of a value may depend on its key. */
export const mapOf = <T, S>(
  field: Field<T, S> | ((key: string) => Field<T, S>),
): Field<ReadonlyMap<string, T>, Readonly<Record<string, S>>> => ({
  read: (value, name) =>
    new Map(
      parseEntries(value, name).map(([key, item]) => [
        text().read(key, `a key of ${name}`),
        (typeof field === 'function' ? field(key) : field).read(item, `${name}.${key}`),
      ]),
    ),
})

/** An object with fixed fields. `name` is empty for a route's top-level input. */
export const shape = <F extends Fields>(fields: F): Field<Input<F>, Sent<F>> => ({
  read(value, name) {
    const parsed = new Map(parseEntries(value, name || 'The input'))
    const toFieldPath = (key: string): string => (name === '' ? key : `${name}.${key}`)
    const unknownKey = [...parsed.keys()].find(key => !Object.hasOwn(fields, key))
    if (unknownKey !== undefined) {
      const known = Object.keys(fields).join(', ') || 'none'
      throw new HttpError(
        400,
        `Unknown field ${toFieldPath(unknownKey.slice(0, 100))}. Valid fields: ${known}.`,
      )
    }
    const read = Object.entries(fields).map(([key, field]) => [
      key,
      field.read(parsed.get(key), toFieldPath(key)),
    ])
    return Object.fromEntries(read) as Input<F>
  },
})

export const rowsMax = 500

/** Pagination fields. A list route spreads these into its input and responds with `paginate`. */
export const paging = {
  offset: optional(integer(), 0),
  limit: optional(integer({ min: 1, max: rowsMax }), 100),
}

export interface Page<Row> {
  readonly rows: readonly Row[]
  /** The number of rows on all pages. */
  readonly total: number
  readonly offset: number
}

export const paginate = <Row>(
  all: readonly Row[],
  { offset, limit }: Input<typeof paging>,
): Page<Row> => ({ rows: all.slice(offset, offset + limit), total: all.length, offset })
