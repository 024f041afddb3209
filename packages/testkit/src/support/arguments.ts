/**
 * Validates arguments with valibot, because test runners do not check types. A rule is a schema
 * whose messages continue a sentence that starts with the value's name.
 */
import { ClusterError } from '@trimaran/common'
import { findClosestMatch } from '../suggestions.lazy.ts'
import * as v from 'valibot'
import { nameForSynonym } from './option-synonyms.ts'
import { formatValue } from './warnings.ts'

export { optional } from 'valibot'

export type Rule = v.GenericSchema
/** Fails to compile when a type gains an option that has no rule. */
export type Rules<T = Record<string, unknown>> = { readonly [K in keyof Required<T>]: Rule }

/** Keeps the message about a long list of invalid records readable. */
const problemsMax = 10
/** Node's timers overflow above this delay. */
const timerMsMax = 2 ** 31 - 1

/** Gives a schema messages such as `must be a positive integer, got '3'`. */
export const expecting = (expected: string, schema: Rule): Rule =>
  v.message(schema, ({ input }) => `must be ${expected}, got ${formatValue(input)}`)

export const mustBe = (expected: string, predicate: (value: unknown) => boolean): Rule =>
  expecting(expected, v.custom(predicate))

export const booleanRule = expecting('true or false', v.boolean())

export const oneOf = (choices: readonly string[]): Rule =>
  expecting(`one of ${choices.join(', ')}`, v.picklist(choices))

export const integer = (expected: string, min = 0, max = Number.MAX_SAFE_INTEGER): Rule =>
  expecting(expected, v.pipe(v.number(), v.integer(), v.minValue(min), v.maxValue(max)))

export const nonEmptyString = (expected: string): Rule =>
  expecting(expected, v.pipe(v.string(), v.nonEmpty()))

export const durationRule = expecting(
  'a number of milliseconds',
  v.pipe(v.number(), v.minValue(0), v.maxValue(timerMsMax, `must be at most ${timerMsMax}`)),
)

/** Unlike valibot, it does not take an array, a map or a promise for an object without fields. */
export const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  Object.prototype.toString.call(value) === '[object Object]'

/** An object with any keys. */
export const recordOf = (rule: Rule): Rule =>
  v.pipe(mustBe('an object of keys and values', isObject), v.record(v.string(), rule) as Rule)

/** An object with only these fields. Another value is not printed, as it may be a password. */
export function fields(rules: Rules): Rule {
  const names = Object.keys(rules)
  // valibot stops at the first unknown key.
  const listUnknown = ({ path }: v.StrictObjectIssue): string =>
    Object.keys(path?.[0].input ?? {})
      .filter(key => !names.includes(key))
      .map(key => unknownOptionMessage(key, names))
      .join('; ')
  return v.pipe(
    v.custom(isObject, `must be an object with the fields ${names.join(', ')}`),
    v.strictObject(rules, listUnknown) as Rule,
  )
}

export const allOptional = <T>(rules: Rules<T>): Rules<T> =>
  Object.fromEntries(
    Object.entries<Rule>(rules).map(([name, rule]) => [name, v.optional(rule)]),
  ) as Rules as Rules<T>

/** Returns sentences such as `partitions must be a positive integer, got '3'`. */
export function findProblems(rule: Rule, value: unknown, name = ''): string[] {
  const { issues = [] } = v.safeParse(rule, value, { abortPipeEarly: true })
  const isUnknownKey = ({ expected }: v.GenericIssue): boolean => expected === 'never'
  // An unknown option comes first, because it often explains why another one is missing.
  const sorted = issues.toSorted((a, b) => Number(isUnknownKey(b)) - Number(isUnknownKey(a)))
  return sorted.slice(0, problemsMax).map(issue => {
    const steps = (issue.path ?? []).map(({ key }) =>
      typeof key === 'number' ? `[${key}]` : `.${String(key)}`,
    )
    if (isUnknownKey(issue)) steps.pop()
    const path = `${name}${steps.join('')}`.replace(/^\./, '')
    if (isUnknownKey(issue)) return path === '' ? issue.message : `${path}: ${issue.message}`
    return `${path} ${issue.input === undefined ? 'is missing' : issue.message}`
  })
}

/** Throws BAD_CONFIG with all problems of an options object, including unknown options. */
export function validateOptions<T>(method: string, rules: Rules<T>, given: unknown): void {
  if (isObject(given)) return reportProblems(method, findProblems(fields(rules), given))
  const example = Object.keys(rules).map(name => ` such as { ${name}: … }`)[0] ?? ''
  throw badConfig(method, [`expected an options object${example}, got ${formatValue(given)}`])
}

export function reportProblems(method: string, problems: readonly string[]): void {
  if (problems.length > 0) throw badConfig(method, problems)
}

export const badConfig = (method: string, problems: readonly string[]): ClusterError =>
  new ClusterError('BAD_CONFIG', `${method}: ${problems.join('; ')}`)

/** Describes an unknown option, with the most likely intended name. */
export function unknownOptionMessage(key: string, names: readonly string[]): string {
  const suggestion = nameForSynonym(key, names) ?? findClosestMatch(key, names)
  const valid = names.length === 0 ? 'there are no options' : `valid names are ${names.join(', ')}`
  return `unknown option '${key}', ${suggestion === null ? valid : `use '${suggestion}'`}`
}
