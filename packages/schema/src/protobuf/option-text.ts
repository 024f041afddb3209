/** Parses and prints options without their declarations, which a schema does not have to import. */
import { schemaDepthMax } from '../format.ts'
import { quote } from './strings.ts'
import type { Tokenizer } from './tokenizer.ts'

/** A message in the text format. The names of extensions are in square brackets. */
export type Aggregate = Map<string, { readonly values: OptionValue[]; isList: boolean }>

/** A scalar is held as its literal, so that numbers keep their precision. */
export type OptionValue = string | Aggregate

export interface Option {
  /** The parts of the name as keys of an aggregate: `(a.b).c` is `['[a.b]', 'c']`. */
  readonly path: readonly [string, ...string[]]
  readonly value: OptionValue
}

export const isExtensionKey = (key: string): boolean => key.startsWith('[')

export function addValues(
  aggregate: Aggregate,
  key: string,
  values: readonly OptionValue[],
  isList = false,
): void {
  const entry = aggregate.get(key) ?? { values: [], isList }
  for (const value of values) entry.values.push(value)
  entry.isList ||= isList || entry.values.length > 1
  aggregate.set(key, entry)
}

/**
 * Confluent's Java client also accepts and prints `name = [a, b]`. It becomes one option per item,
 * which `protoc` and the other clients can parse.
 */
export function parseOptionAssignment(tokens: Tokenizer): Option[] {
  const parsePart = (): string => {
    if (!tokens.accept('(')) return tokens.identifier('an option name')
    const name = tokens.reference('an option name')
    tokens.expect(')')
    return `[${name}]`
  }
  const path: [string, ...string[]] = [parsePart()]
  while (tokens.accept('.')) {
    tokens.budget.spend()
    if (path.push(parsePart()) > schemaDepthMax)
      throw tokens.error(`the option is nested more than ${schemaDepthMax} deep`)
  }
  tokens.expect('=')
  if (!tokens.isAt('[')) return [{ path, value: parseValue(tokens) }]
  const values = parseList(tokens)
  tokens.budget.spend(values.length * (path.length - 1))
  return values.map(value => ({ path, value }))
}

function parseList(tokens: Tokenizer): OptionValue[] {
  tokens.expect('[')
  const values = tokens.isAt(']') ? [] : tokens.list(() => parseValue(tokens))
  if (values.length === 0) tokens.budget.spend()
  tokens.expect(']')
  return values
}

function parseValue(tokens: Tokenizer): OptionValue {
  tokens.budget.spend()
  if (tokens.accept('{')) return tokens.nested(() => parseAggregate(tokens, '}'))
  if (tokens.accept('<')) return tokens.nested(() => parseAggregate(tokens, '>'))
  if (tokens.is('string')) return quote(tokens.bytes())
  const sign = tokens.accept('-') ? '-' : ''
  return sign + (tokens.is('number') ? tokens.next() : tokens.identifier('an option value'))
}

/** `close` is the closing bracket, or the empty string for the end of the text. */
export function parseAggregate(tokens: Tokenizer, close: string): Aggregate {
  const aggregate: Aggregate = new Map()
  while (!tokens.accept(close)) {
    const key = parseKey(tokens)
    if (!['{', '<', '['].some(bracket => tokens.isAt(bracket))) tokens.expect(':')
    if (tokens.isAt('[')) addValues(aggregate, key, parseList(tokens), true)
    else addValues(aggregate, key, [parseValue(tokens)])
    if (!tokens.accept(',')) tokens.accept(';')
  }
  return aggregate
}

function parseKey(tokens: Tokenizer): string {
  if (!tokens.accept('[')) return tokens.identifier('a field name')
  const name = tokens.dottedName('an extension name')
  const anyType = tokens.accept('/') ? `/${tokens.dottedName('a type name')}` : ''
  tokens.expect(']')
  return `[${name}${anyType}]`
}

export const optionName = (path: readonly string[]): string =>
  path.map(key => (isExtensionKey(key) ? `(${key.slice(1, -1)})` : key)).join('.')

export const printOption = ({ path, value }: Option): string =>
  `${optionName(path)} = ${printValue(value)}`

export function printValue(value: OptionValue): string {
  if (typeof value === 'string') return value
  return value.size === 0 ? '{}' : `{ ${printAggregate(value)} }`
}

export const printAggregate = (aggregate: Aggregate): string =>
  Array.from(aggregate, ([key, { values, isList }]) => {
    const text = values.map(printValue).join(', ')
    return `${key}: ${isList ? `[${text}]` : text}`
  }).join(', ')
