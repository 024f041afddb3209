import { UsageError } from '@trimaran/common/tool'
import type { ScriptOptions } from '../options.ts'

/** Reads the values of an option as principals, such as `User:alice`. */
export const parsePrincipals = (options: ScriptOptions, name: string): string[] =>
  [...new Set(options.all(name).map(text => text.trim()))].map(text => {
    if (text.includes(':')) return text
    throw new UsageError(
      `--${name}: expected a string in format principalType:principalName but got ${text}`,
    )
  })
