/** Evaluates filters against records, decoding only as much of each record as necessary. */
import type { Content } from './content.ts'
import { compare, compareNumerals, isRawNumber, isNumeral } from '@trimaran/common/raw-numbers'
import { pathText, type Comparison, type Condition, type Path, type Step } from './filter-parser.ts'

/** A record in the form that filters evaluate. */
export interface FilterRecord {
  readonly partition: number
  readonly offset: number
  readonly timeMs: number
  /** The combined size of key and value, in bytes. */
  readonly size: number
  readonly key: Content | null
  readonly value: Content | null
  readonly headers: readonly { readonly name: string; readonly value: Content | null }[]
}

export type Filter = (record: FilterRecord) => boolean

export function compileFilter(condition: Condition | null): Filter {
  if (condition === null) return () => true
  switch (condition.kind) {
    case 'and':
    case 'or': {
      const parts = condition.parts.map(compileFilter)
      return condition.kind === 'and'
        ? record => parts.every(part => part(record))
        : record => parts.some(part => part(record))
    }
    case 'not': {
      const part = compileFilter(condition.part)
      return record => !part(record)
    }
    case 'exists':
      return record => valuesAt(record, condition.path, false).length > 0
    case 'anywhere': {
      const { text } = condition
      const bytes = Buffer.from(text)
      const has = (content: Content | null): boolean => content?.includes(text, bytes) === true
      return ({ key, value, headers }) =>
        has(key) || has(value) || headers.some(h => h.name.includes(text) || has(h.value))
    }
    case 'compare':
      return compileComparison(condition)
  }
}

const orderPredicates: Readonly<
  Record<Exclude<Comparison['operator'], 'contains'>, (order: number) => boolean>
> = {
  '=': order => order === 0,
  '!=': order => order !== 0,
  '<': order => order < 0,
  '<=': order => order <= 0,
  '>': order => order > 0,
  '>=': order => order >= 0,
}

/**
 * A comparison matches if any value at its path satisfies it, so it never matches a missing path.
 */
function compileComparison({ path, operator, literal }: Comparison): Filter {
  const { root, steps } = path
  const { text } = literal
  const bytes = Buffer.from(text)
  const part = root === 'key' || root === 'value' ? root : null
  const hexBytes = literal.type === 'bytes' ? Buffer.from(text.slice(2), 'hex') : null
  if (operator === 'contains' && part !== null && steps.length === 0)
    return hexBytes === null
      ? record => record[part]?.includes(text, bytes) === true
      : record => record[part]?.bytes.includes(hexBytes) === true
  if (part !== null && steps.length === 0 && hexBytes !== null && /^!?=$/.test(operator))
    return record => (record[part]?.bytes.equals(hexBytes) === true) === (operator === '=')
  const needsText = operator === 'contains' || (operator === '=' && literal.type !== 'number')
  // An optimization: skip parsing a record whose raw bytes do not contain the literal.
  const mayMatch: Filter =
    needsText && part !== null && steps.length > 0 && !/["[\]{},:]/.test(text)
      ? record => record[part]?.mayContain(bytes) === true
      : () => true
  if (operator === 'contains')
    return record =>
      mayMatch(record) &&
      valuesAt(record, path, true).some(each => stringifyValue(each).includes(text))
  const isSatisfied = orderPredicates[operator]
  const rounded = isNumeral(text) ? Number(text) : NaN
  return record => {
    if (!mayMatch(record)) return false
    let values = valuesAt(record, path, false)
    // Compare as doubles first. Rounding preserves order, so the exact digits are needed only if a
    // value rounds to the same double as the literal.
    if (values.includes(rounded)) values = valuesAt(record, path, true)
    return values.some(value => isSatisfied(compareWithLiteral(value, literal, rounded)))
  }
}

/** Returns NaN for incomparable values, which satisfy only `!=`. */
function compareWithLiteral(
  value: unknown,
  { type, text }: Comparison['literal'],
  rounded: number,
): number {
  if (typeof value === 'number') {
    return Number.isNaN(rounded) ? NaN : compare(value, rounded)
  }
  if (isRawNumber(value)) return isNumeral(text) ? compareNumerals(value.rawJSON, text) : NaN
  if (typeof value === 'boolean' || value === null)
    return type === 'constant' && text === String(value) ? 0 : NaN
  if (typeof value !== 'string') return NaN
  // Keys, headers and Protobuf's 64-bit integers are strings, so compare numeric strings as
  // numbers.
  if (type === 'number') return isNumeral(value) ? compareNumerals(value, text) : NaN
  return type === 'constant' && text === 'null' ? NaN : compare(value, text)
}

const stringifyValue = (value: unknown): string =>
  typeof value === 'string' ? value : JSON.stringify(value)

function valuesAt(record: FilterRecord, { root, steps }: Path, exactNumbers: boolean): unknown[] {
  switch (root) {
    case 'partition':
    case 'offset':
    case 'size':
      return [record[root]]
    case 'time':
      return [record.timeMs]
    case 'headers':
      return record.headers.filter(h => h.name === steps[0]).map(h => h.value?.text ?? null)
    case 'key':
    case 'value': {
      const content = record[root]
      if (steps.length === 0) return [content?.comparisonText ?? null]
      const tree = content?.tree(exactNumbers)
      return tree === undefined ? [] : steps.reduce<unknown[]>(stepInto, [tree])
    }
  }
}

function stepInto(values: readonly unknown[], step: Step): unknown[] {
  const found: unknown[] = []
  for (const value of values) {
    if (typeof value !== 'object' || value === null || isRawNumber(value)) continue
    if (step === null) for (const each of Object.values(value)) found.push(each)
    else if (Object.hasOwn(value, step) && !(step === 'length' && Array.isArray(value)))
      found.push((value as Record<string, unknown>)[step])
  }
  return found
}

/** The number of field columns that fit alongside time, offset, key and value. */
const columnsMax = 4

/** Returns the fields and headers that a filter references, which become columns. */
export function collectColumns(condition: Condition | null): Path[] {
  const collectPaths = (each: Condition): Path[] => {
    if ('parts' in each) return each.parts.flatMap(collectPaths)
    if ('part' in each) return collectPaths(each.part)
    return 'path' in each && each.path.steps.length > 0 ? [each.path] : []
  }
  const paths = condition === null ? [] : collectPaths(condition)
  return [...new Map(paths.map(path => [pathText(path), path])).values()].slice(0, columnsMax)
}

/** Returns the values at a path as text, or null if the record has none. */
export function formatCell(record: FilterRecord, path: Path): string | null {
  const values = valuesAt(record, path, true)
  return values.length === 0 ? null : values.map(stringifyValue).join(', ')
}
