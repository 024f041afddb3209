/** Composable rules that validate the arguments of the test cluster API at run time. */
import { ClusterError } from '@trimaran/common'
import { findClosestMatch } from '@trimaran/config/known-keys'
import { formatValue, warn } from './warnings.ts'

/** A string is an error that fails the call. A warning lets it continue. */
export type Problem = string | { readonly warning: string }

/**
 * Validates the value of an option and returns its problems, such as
 * `partitions must be a positive integer, got '3'`. Test runners do not check types, so the value
 * can be anything.
 */
export type Rule = (value: unknown, name: string) => readonly Problem[]

export type Rules<T> = { readonly [K in keyof Required<T>]: Rule }

export const mustBe =
  (expected: string, predicate: (value: unknown) => boolean): Rule =>
  (value, name) =>
    predicate(value) ? [] : [`${name} must be ${expected}, got ${formatValue(value)}`]

export const optional =
  (rule: Rule): Rule =>
  (value, name) =>
    value === undefined ? [] : rule(value, name)

export const required =
  (rule: Rule): Rule =>
  (value, name) =>
    value === undefined ? [`${name} is missing`] : rule(value, name)

/** Downgrades errors to warnings for invalid values that an earlier release accepted. */
export const warnOnlyIf =
  (wasAccepted: (value: unknown) => boolean, rule: Rule): Rule =>
  (value, name) =>
    rule(value, name).map(problem =>
      wasAccepted(value) ? { warning: problemText(problem) } : problem,
    )

export const warnOnly = (rule: Rule): Rule => warnOnlyIf(() => true, rule)

export const booleanRule = mustBe('true or false', value => typeof value === 'boolean')

export const oneOf = (choices: readonly unknown[]): Rule =>
  mustBe(`one of ${choices.join(', ')}`, value => choices.includes(value))

export const integer = (expected: string, min = 0, max = Infinity): Rule =>
  mustBe(expected, value => Number.isInteger(value) && Number(value) >= min && Number(value) <= max)

export const nonEmptyString = (expected: string): Rule =>
  mustBe(expected, value => typeof value === 'string' && value !== '')

export const durationRule = mustBe(
  'a number of milliseconds',
  value => Number.isFinite(value) && Number(value) >= 0,
)

/** Applies `rule` to each entry of an object. `rule` returns the entry's problem, or null. */
export const eachEntry =
  (rule: (key: string, value: unknown) => Problem | null): Rule =>
  (value, name) =>
    isObject(value)
      ? Object.entries(value).flatMap(([key, entryValue]) => rule(key, entryValue) ?? [])
      : [
          notAnObject(
            value,
            `${name} must be an object of keys and values, got ${formatValue(value)}`,
          ),
        ]

/** Earlier releases treated a value without keys as an empty object, so that is only a warning. */
const notAnObject = (value: unknown, message: string): Problem =>
  Object.keys(value ?? {}).length === 0 ? { warning: message } : message

/**
 * Validates a method's options and reports all problems together. Unknown options are ignored with
 * a warning. `aliases` maps the option names of other libraries to ours, for suggestions.
 */
export function checkOptions<T extends object>(
  method: string,
  rules: Rules<T>,
  given: T,
  aliases: Readonly<Record<string, keyof T & string>> = {},
): void {
  const names = Object.keys(rules)
  if (!isObject(given)) throw badConfig(method, [notOptionsMessage(names[0], given)])
  const values: Readonly<Record<string, unknown>> = given
  const unknown = Object.keys(values).filter(key => !names.includes(key))
  const findProblems = (name: string, rule: Rule): readonly Problem[] => {
    const problems = rule(values[name], name)
    const isMisnamed = values[name] === undefined && unknown.some(key => aliases[key] === name)
    // If the option was passed under an alias, the unknown-option message already explains why it
    // is missing. Replace its own problems with empty strings, which fail the call but are not
    // printed.
    return isMisnamed ? problems.map(() => '') : problems
  }
  reportProblems(method, [
    ...unknown.map(key => ({ warning: unknownOptionMessage(key, names, aliases[key]) })),
    ...Object.entries<Rule>(rules).flatMap(([name, rule]) => findProblems(name, rule)),
  ])
}

const notOptionsMessage = (example: string | undefined, given: unknown): string =>
  `expected an options object such as { ${example}: … }, got ${formatValue(given)}`

/** For a method whose earlier releases ignored other values. Warns if it returns false. */
export function checkIsOptionsObject(method: string, example: string, given: unknown): boolean {
  if (!isObject(given)) warn(`${method}: ${notOptionsMessage(example, given)}`)
  return isObject(given)
}

/** Like `checkOptions`, but rejects unknown options. */
export const checkOptionsStrictly: typeof checkOptions = (method, rules, given, aliases = {}) => {
  const names = Object.keys(rules)
  const unknown = Object.keys(isObject(given) ? given : {}).filter(key => !names.includes(key))
  reportProblems(
    method,
    unknown.map(key => unknownOptionMessage(key, names, aliases[key])),
  )
  checkOptions(method, rules, given)
}

/** Throws BAD_CONFIG with all problems if any is an error. Otherwise emits them as warnings. */
export function reportProblems(method: string, problems: readonly Problem[]): void {
  const texts = problems.map(problemText).filter(message => message !== '')
  if (problems.some(problem => typeof problem === 'string')) throw badConfig(method, texts)
  for (const message of texts) warn(`${method}: ${message}`)
}

const problemText = (problem: Problem): string =>
  typeof problem === 'string' ? problem : problem.warning

export const badConfig = (method: string, problems: readonly string[]): ClusterError =>
  new ClusterError('BAD_CONFIG', `${method}: ${problems.join('; ')}`)

/** Describes an unknown option, with the most likely intended name. */
export function unknownOptionMessage(
  key: string,
  names: Iterable<string>,
  suggestion: string | undefined = findClosestMatch(key, names) ?? undefined,
): string {
  const advice =
    suggestion === undefined ? `valid names are ${[...names].join(', ')}` : `use '${suggestion}'`
  return `unknown option '${key}', ${advice}`
}

export const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
