import { ClusterError } from '@trimaran/common'
import { nearestOf } from '@trimaran/config/known-keys'
import { shown, warn } from '../warnings.ts'

/** A string is an error that fails the call. A warning lets it continue. */
export type Problem = string | { readonly warning: string }

/**
 * Validates the value of an option and returns its problems, such as
 * `partitions must be a positive integer, got '3'`. Test runners do not check types, so the value
 * can be anything.
 */
export type Rule = (value: unknown, name: string) => readonly Problem[]

export type Rules<T> = { readonly [K in keyof Required<T>]: Rule }

export const is =
  (what: string, holds: (value: unknown) => boolean): Rule =>
  (value, name) =>
    holds(value) ? [] : [`${name} must be ${what}, got ${shown(value)}`]

export const optional =
  (rule: Rule): Rule =>
  (value, name) =>
    value === undefined ? [] : rule(value, name)

export const required =
  (rule: Rule): Rule =>
  (value, name) =>
    value === undefined ? [`${name} is missing`] : rule(value, name)

/** Downgrades errors to warnings for invalid values that an earlier release accepted. */
export const tolerating =
  (wasAccepted: (value: unknown) => boolean, rule: Rule): Rule =>
  (value, name) =>
    rule(value, name).map(problem => (wasAccepted(value) ? { warning: textOf(problem) } : problem))

export const integer = (what: string, min = 0, max = Infinity): Rule =>
  is(what, value => Number.isInteger(value) && Number(value) >= min && Number(value) <= max)

export const text = (what: string): Rule =>
  is(what, value => typeof value === 'string' && value !== '')

/** Applies `rule` to each entry of an object. `rule` returns the entry's problem, or null. */
export const each =
  (rule: (key: string, value: unknown) => Problem | null): Rule =>
  (value, name) =>
    isObject(value)
      ? Object.entries(value).flatMap(([key, own]) => rule(key, own) ?? [])
      : [notAnObject(value, `${name} must be an object of keys and values, got ${shown(value)}`)]

/** Earlier releases treated a value without keys as an empty object, so that is only a warning. */
const notAnObject = (value: unknown, text: string): Problem =>
  Object.keys(value ?? {}).length === 0 ? { warning: text } : text

/**
 * Validates a method's options and reports all problems together. Unknown options are ignored with
 * a warning. `otherNames` maps the option names of other libraries to ours, for suggestions.
 */
export function check<T extends object>(
  method: string,
  rules: Rules<T>,
  given: T,
  otherNames: Readonly<Record<string, keyof T & string>> = {},
): void {
  const names = Object.keys(rules)
  if (!isObject(given)) {
    throw badConfig(method, [
      `expected an options object such as { ${names[0]}: … }, got ${shown(given)}`,
    ])
  }
  const values: Readonly<Record<string, unknown>> = given
  const unknown = Object.keys(values).filter(key => !names.includes(key))
  const found = (name: string, rule: Rule): readonly Problem[] => {
    const problems = rule(values[name], name)
    const isMisnamed = values[name] === undefined && unknown.some(key => otherNames[key] === name)
    // The unknown-option message already explains this. An empty problem still fails the call.
    return isMisnamed ? problems.map(() => '') : problems
  }
  report(method, [
    ...unknown.map(key => ({ warning: unknownName(key, names, otherNames[key]) })),
    ...Object.entries<Rule>(rules).flatMap(([name, rule]) => found(name, rule)),
  ])
}

/** Throws BAD_CONFIG with all problems if any is an error. Otherwise emits them as warnings. */
export function report(method: string, problems: readonly Problem[]): void {
  const texts = problems.map(textOf).filter(text => text !== '')
  if (problems.some(problem => typeof problem === 'string')) throw badConfig(method, texts)
  for (const text of texts) warn(`${method}: ${text}`)
}

const textOf = (problem: Problem): string =>
  typeof problem === 'string' ? problem : problem.warning

export const badConfig = (method: string, problems: readonly string[]): ClusterError =>
  new ClusterError('BAD_CONFIG', `${method}: ${problems.join('; ')}`)

/** Describes an unknown option, with the most likely intended name. */
export function unknownName(
  key: string,
  names: Iterable<string>,
  meant: string | undefined = nearestOf(key, names) ?? undefined,
): string {
  const instead =
    meant === undefined ? `valid names are ${[...names].join(', ')}` : `use '${meant}'`
  return `unknown option '${key}', ${instead}`
}

export const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
