import { ClusterError } from '@trimaran/common'
import { nearestOf } from '@trimaran/config/known-keys'
import { shown, warn } from '../warnings.ts'

/** A text refuses the call. With a warning it goes on. */
export type Problem = string | { readonly warning: string }

/**
 * Returns what is wrong with the value of an option, as in `partitions: '3' is no number of partitions`. Test runners
 * do not check types, so a value may be anything.
 */
export type Rule = (value: unknown, name: string) => readonly Problem[]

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

/** Only warns of the wrong values that a release has taken. */
export const tolerating =
  (wasTaken: (value: unknown) => boolean, rule: Rule): Rule =>
  (value, name) =>
    rule(value, name).map(problem => (wasTaken(value) ? { warning: textOf(problem) } : problem))

export const whole = (what: string, min = 0, max = Infinity): Rule =>
  is(what, value => Number.isInteger(value) && Number(value) >= min && Number(value) <= max)

export const text = (what: string): Rule =>
  is(what, value => typeof value === 'string' && value !== '')

/** Applies `rule` to each key and value of an object. It returns what is wrong, or null. */
export const each =
  (rule: (key: string, value: unknown) => Problem | null): Rule =>
  (value, name) =>
    isObject(value)
      ? Object.entries(value).flatMap(([key, own]) => rule(key, own) ?? [])
      : [notAnObject(value, `${name}: ${shown(value)} is no object of keys and values`)]

/** What has no keys has always counted as an empty object. */
const notAnObject = (value: unknown, text: string): Problem =>
  Object.keys(value ?? {}).length === 0 ? { warning: text } : text

/**
 * Reports everything that is wrong with the options of a method; an unknown one is ignored with a warning. `otherNames`
 * maps the names that other libraries use to the names of these options.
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
  const found = (name: string, rule: Rule): readonly Problem[] => {
    const problems = rule(values[name], name)
    const isMisnamed = values[name] === undefined && unknown.some(key => otherNames[key] === name)
    // The name that was used instead says enough, and the call is refused all the same.
    return isMisnamed ? problems.map(() => '') : problems
  }
  report(verb, [
    ...unknown.map(key => ({ warning: unknownName(key, names, otherNames[key]) })),
    ...Object.entries<Rule>(rules).flatMap(([name, rule]) => found(name, rule)),
  ])
}

/** Throws BAD_CONFIG with all problems if one of them refuses the call. */
export function report(verb: string, problems: readonly Problem[]): void {
  const texts = problems.map(textOf).filter(text => text !== '')
  if (problems.some(problem => typeof problem === 'string')) throw bad(verb, texts)
  for (const text of texts) warn(`${verb}: ${text}`)
}

const textOf = (problem: Problem): string =>
  typeof problem === 'string' ? problem : problem.warning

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

export const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
