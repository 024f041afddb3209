import { inspect } from 'node:util'
import { ClusterError } from '@trimaran/common'
import { nearestOf } from '@trimaran/server/config/known-keys'

/**
 * Returns what is wrong with the value of an option, as in `partitions: '3' is no number of partitions`. Test runners
 * do not check types, so a value may be anything.
 */
export type Rule = (value: unknown, name: string) => readonly string[]

export type Rules<T> = { readonly [K in keyof Required<T>]: Rule }

export const is =
  (what: string, holds: (value: unknown) => boolean): Rule =>
  (value, name) =>
    holds(value) ? [] : [`${name}: ${shown(value)} is no ${what}`]

export const may =
  (rule: Rule): Rule =>
  (value, name) =>
    value === undefined ? [] : rule(value, name)

export const must =
  (rule: Rule): Rule =>
  (value, name) =>
    value === undefined ? [`${name} is missing`] : rule(value, name)

export const whole = (what: string, min = 0, max = Infinity): Rule =>
  is(what, value => Number.isInteger(value) && Number(value) >= min && Number(value) <= max)

export const text = (what: string): Rule =>
  is(what, value => typeof value === 'string' && value !== '')

/** Applies `rule` to each key and value of an object. It returns what is wrong, or null. */
export const each =
  (rule: (key: string, value: unknown) => string | null): Rule =>
  (value, name) =>
    isObject(value)
      ? Object.entries(value).flatMap(([key, own]) => rule(key, own) ?? [])
      : [`${name}: ${shown(value)} is no object of keys and values`]

/**
 * Throws BAD_CONFIG with everything that is wrong with the options of a method. `otherNames` maps the names that other
 * libraries use to the names of these options.
 */
export function check<T extends object>(
  verb: string,
  rules: Rules<T>,
  given: T,
  otherNames: Readonly<Record<string, keyof T & string>> = {},
): void {
  const names = Object.keys(rules)
  if (!isObject(given)) {
    throw bad(verb, [`${shown(given)} is no object of options, as in { ${names[0]}: … }`])
  }
  const values: Readonly<Record<string, unknown>> = given
  const unknown = Object.keys(values).filter(key => !names.includes(key))
  const meant = new Set(unknown.map(key => otherNames[key]))
  const problems = [
    ...unknown.map(key => unknownName(key, names, otherNames[key])),
    ...Object.entries<Rule>(rules).flatMap(([name, rule]) =>
      values[name] === undefined && meant.has(name as keyof T & string)
        ? []
        : rule(values[name], name),
    ),
  ]
  if (problems.length > 0) throw bad(verb, problems)
}

export const bad = (verb: string, problems: readonly string[]): ClusterError =>
  new ClusterError('BAD_CONFIG', `${verb}: ${problems.join('; ')}`)

/** Says that an option does not exist, and which one was probably meant. */
export function unknownName(
  key: string,
  names: Iterable<string>,
  meant: string | undefined = nearestOf(key, names) ?? undefined,
): string {
  const instead = meant === undefined ? `the names are ${[...names].join(', ')}` : `use '${meant}'`
  return `there is no '${key}' here, ${instead}`
}

export const shown = (value: unknown): string =>
  typeof value === 'number' ? String(value) : inspect(value, { depth: 1, breakLength: Infinity })

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
