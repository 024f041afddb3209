import { UsageError } from '@trimaran/common/tool'
import type { ScriptOptions } from '../options.ts'

/** Reads the command of tools that take it as a word, as in `kafka-cluster.sh cluster-id`, not as an option. */
export function subcommandOf<const T extends string>(
  options: ScriptOptions,
  names: readonly T[],
): T {
  const [word, ...others] = options.rest
  const name = names.find(each => each === word)
  const choice = `choose from ${names.map(each => `'${each}'`).join(', ')}`
  if (word === undefined) throw new UsageError(`too few arguments: ${choice}`)
  if (name === undefined) throw new UsageError(`invalid choice: '${word}' (${choice})`)
  if (others.length > 0) throw new UsageError(`unrecognized arguments: '${others.join(' ')}'`)
  return name
}
