import { printableWord } from '@trimaran/common/printable'
import type { Scope } from './route.ts'

/** An option that is undefined or false is left out, and one that is true has no value. A list repeats its option. */
export type CommandOptions = Readonly<
  Record<string, string | number | boolean | undefined | readonly string[]>
>

/**
 * Returns `trimaran VERB OPERANDS… OPTIONS… -b ADDRESS` for names that clients have chosen. Such a name may begin with
 * a dash, or hold characters that a terminal obeys when the command is pasted.
 */
export function equalCommand(
  { settings }: Pick<Scope, 'settings'>,
  verb: string,
  operands: readonly string[] = [],
  options: CommandOptions = {},
): string {
  const flags = Object.entries(options).flatMap(([name, value]) => {
    if (value === undefined || value === false) return []
    if (value === true) return `--${name}`
    return [value]
      .flat()
      .map(String)
      .flatMap(each => (each.startsWith('-') ? `--${name}=${each}` : [`--${name}`, each]))
  })
  flags.push('-b', settings.bootstrapServers)
  const looksLikeOption = operands.some(each => each.startsWith('-'))
  const words = looksLikeOption ? [...flags, '--', ...operands] : [...operands, ...flags]
  return ['trimaran', verb, ...words.map(printableWord)].join(' ')
}
