import { UsageError } from '@trimaran/common/tool'
import type { ScriptOptions } from '../options.ts'

export function oneActionOf<const T extends string>(
  options: ScriptOptions,
  names: readonly T[],
): T {
  const [action, other] = names.filter(name => options.has(name))
  if (action !== undefined && other === undefined) return action
  const all = names.map(name => `--${name}`).join(', ')
  throw new UsageError(`Command must include exactly one action: ${all}`)
}

/** Returns the one option of `names` that is given, if any. They exclude each other. */
export function atMostOneOf<const T extends string>(
  options: ScriptOptions,
  names: readonly T[],
): T | undefined {
  const [first, second] = names.filter(name => options.has(name))
  if (second !== undefined)
    throw new UsageError(`Option "[${first}]" can't be used with option "[${second}]"`)
  return first
}
