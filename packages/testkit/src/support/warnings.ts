/** Warnings about problems that do not fail a test, and the formatting of values in messages. */
import { inspect } from 'node:util'

const warned = new Set<string>()
const warnedMax = 1000

/** Emits each warning once, because a test may repeat its cause in a loop. */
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
