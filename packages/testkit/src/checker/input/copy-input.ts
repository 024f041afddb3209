/**
 * Extends input whose final values are checked. More records for a key would change its value in an
 * unknown way, so the whole input is copied, each time with new keys and IDs.
 */
import { ExactNumber, numberAsWritten } from '../../cluster/records/exact-json.ts'
import { isStruct, keyAsText, type Struct } from '../../cluster/records/fingerprint.ts'
import type { NewRecord } from '../../cluster/records/record.ts'
import { fieldAt, parsed, pathsOf } from '../spec/derive-items.ts'
import { recordsMax } from '../spec/read-values.ts'
import type { Expectation, Input, Spec } from '../spec/spec-types.ts'

/** Other numbers, such as a month, may have a limited range. */
export const idField: RegExp = /(?:^|[-_])(?:id|Id|ID)$|[a-z]I[dD]$/

export const hasFinalValues = ({ guarantees }: Expectation): boolean =>
  guarantees[0]?.kind === 'finalValues'
export const keyPathOf = ({ guarantees }: Expectation): string =>
  guarantees[0]?.options.key ?? 'key'
const keyOf = (each: Expectation, item: unknown): string =>
  keyAsText(fieldAt(item, keyPathOf(each)))

/** Keeps a number or a UUID valid. A number grows as `$n` does, beyond that of any other copy. */
function rename(id: string, copy: number): string {
  if (/^[\da-f]{8}-[\da-f-]{27}$/i.test(id)) return (0xa000 + copy).toString(16) + id.slice(4)
  const shift = (digits: string): string => String(BigInt(digits) + BigInt(copy * recordsMax))
  return /\d$/.test(id) ? id.replace(/\d+$/, shift) : `${id}-${copy}`
}

/** `numbered` is `original` with the copy's `$n`. Without it, nothing else makes the IDs unique. */
function copyFields(original: Struct, numbered: unknown, keys: Set<string>, copy: number): Struct {
  const visit = (given: unknown, other: unknown, name: string): unknown => {
    const value = parsed(given) ?? given
    const child = (field: string | number): unknown => fieldAt(other, String(field))
    if (Array.isArray(value)) return value.map((each, at) => visit(each, child(at) ?? each, name))
    if (isStruct(value))
      return Object.fromEntries(
        Object.entries(value).map(([field, each]) => [
          field,
          visit(each, child(field) ?? each, name === 'key' ? name : field),
        ]),
      )
    const isId = name === 'key' || keys.has(keyAsText(value)) || (!numbered && idField.test(name))
    if (isId && typeof value === 'string') return rename(value, copy)
    const isNumber = typeof value === 'number' || value instanceof ExactNumber
    return isId && isNumber ? numberAsWritten(rename(String(value), copy)) : other
  }
  return visit(original, numbered, '') as Struct
}

/** The expected keys that the input contains. Any other key may be a total of all records. */
export function keysInInput({ expectations }: Spec, { records }: Input): Set<string> {
  const fields = records.flatMap(each => pathsOf(each).map(path => keyAsText(fieldAt(each, path))))
  const keys = expectations
    .filter(hasFinalValues)
    .flatMap(each => each.items.map(({ item }) => keyOf(each, item)))
  return new Set(keys).intersection(new Set(fields))
}

/** The source of a copy's final values is its last record. */
export function copyInput(spec: Spec, input: Input, count: number): Spec {
  const keys = keysInInput(spec, input)
  const copies = Array.from({ length: count }, (_, at) =>
    input.records.map((record, n): NewRecord => {
      const { key, value, headers } = record
      const numbered = input.templates.get(record)?.((at + 1) * recordsMax + n + 1)
      return { ...record, ...copyFields({ key, value, headers }, numbered, keys, at + 1) }
    }),
  )
  const inputs = [{ ...input, records: [...input.records, ...copies.flat()] }]
  const expectations = spec.expectationsFor(inputs).map((each): Expectation => {
    if (!hasFinalValues(each)) return each
    const byKey = new Map(each.items.map(({ item }) => [keyOf(each, item), item]))
    const own = each.items.filter(({ item }) => keys.has(keyOf(each, item)))
    const copied = copies.flatMap((records, at) =>
      own.map(({ item }) => {
        const renamed = copyFields(item as Struct, item, keys, at + 1)
        // With `match`, the spec has derived the copy's value.
        return { item: byKey.get(keyOf(each, renamed)) ?? renamed, source: records.at(-1) ?? null }
      }),
    )
    const guarantees = each.guarantees.map(({ kind, options }) => ({
      kind,
      options: { ...options, allowOthers: true },
    }))
    return { ...each, guarantees, items: [...own, ...copied] }
  })
  return { ...spec, inputs, expectations }
}
