/**
 * Warnings about incorrect use of the test cluster API. Mistakes that an earlier release accepted
 * cause warnings instead of errors, so that existing programs keep working.
 */
import { inspect } from 'node:util'

const warned = new Set<string>()
const warnedMax = 1000

/** Emits each warning once, because a test may repeat a mistake in a loop. */
export function warn(text: string): void {
  if (warned.has(text)) return
  if (warned.size >= warnedMax) warned.clear()
  warned.add(text)
  process.emitWarning(text, 'TrimaranWarning')
}

export const formatValue = (value: unknown): string =>
  typeof value === 'number' ? String(value) : inspect(value, { depth: 1, breakLength: Infinity })

/** Lists the existing names, for a message about one that does not exist. */
export const listNames = (noun: string, names: readonly string[]): string =>
  names.length === 0 ? 'there are none' : `the ${noun}s are ${names.join(', ')}`

type Method = (this: unknown, ...args: unknown[]) => unknown

/** Wraps methods to warn about extra arguments, which JavaScript would silently ignore. */
export function warnAboutExtraArguments<Owner extends object>(
  owner: Owner,
  counts: { readonly [Name in keyof Owner]?: number },
  prefix = '',
): void {
  const methods = owner as Record<string, Method>
  for (const [name, count] of Object.entries(counts) as [string, number][]) {
    const method = methods[name] as Method
    const takes = count === 1 ? '1 argument' : `${count === 0 ? 'no' : count} arguments`
    methods[name] = function (...args) {
      const extra = args.slice(count).filter(each => each !== undefined)
      if (extra.length > 0)
        warn(`${prefix}${name} takes ${takes}, and ignores ${extra.map(formatValue).join(', ')}`)
      return method.apply(this, args.slice(0, count))
    }
    Object.defineProperty(methods[name], 'name', { value: name })
  }
}
