/** Checks the arguments of a JavaScript call against the method's declaration. */
import {
  badConfig,
  findProblems,
  reportProblems,
  validateOptions,
} from '../../support/arguments.ts'
import { formatValue } from '../../support/warnings.ts'
import { allMethods } from './methods.ts'

export function checkArguments(name: string, given: readonly unknown[]): void {
  const { args = {}, options, isVariadic } = allMethods.get(name) ?? {}
  const rules = Object.entries(args)
  const values = isVariadic
    ? [...given.slice(0, rules.length - 1), given.slice(rules.length - 1)]
    : given
  reportProblems(
    name,
    rules.flatMap(([argument, rule], at) => findProblems(rule, values[at], argument)),
  )
  const { [rules.length]: givenOptions = {} } = values
  if (options !== undefined) validateOptions(name, options, givenOptions)
  const count = rules.length + (options === undefined ? 0 : 1)
  const extra = values.slice(count).filter(each => each !== undefined)
  if (extra.length === 0) return
  const expected = count === 1 ? '1 argument' : `${count === 0 ? 'no' : count} arguments`
  throw badConfig(name, [`expected ${expected}, but also got ${extra.map(formatValue).join(', ')}`])
}

type Call = (this: unknown, ...args: unknown[]) => unknown

/** Makes the declared methods of an object or prototype check their arguments. */
export function withChecks<Owner extends object>(owner: Owner, prefix = ''): Owner {
  for (const [key, { value }] of Object.entries(Object.getOwnPropertyDescriptors(owner))) {
    const method = allMethods.get(prefix + key)
    if (method === undefined || typeof value !== 'function') continue
    const checked: Call = function (...args) {
      try {
        checkArguments(prefix + key, args)
      } catch (error) {
        if (method.kind === 'sync') throw error
        return Promise.reject(error)
      }
      return (value as Call).apply(this, args)
    }
    Reflect.set(owner, key, Object.defineProperty(checked, 'name', { value: key }))
  }
  return owner
}
