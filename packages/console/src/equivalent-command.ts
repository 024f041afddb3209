import { printableShellQuote } from '@trimaran/common/printable'
import type { Scope } from './route.ts'

/**
 * Command-line options by name. Undefined and false omit the option, true produces a flag without a
 * value, and a list repeats the option.
 */
export type CommandOptions = Readonly<
  Record<string, string | number | boolean | undefined | readonly string[]>
>

/** Returns the options with which a command connects. Kafka's scripts lack the short flag. */
export const connectionArgs = (
  { bootstrapServers, commandConfig }: Scope['settings'],
  addressFlag: '-b' | '--bootstrap-server' = '-b',
): string[] => [
  addressFlag,
  bootstrapServers,
  ...(commandConfig === null ? [] : ['--command-config', commandConfig]),
]

/**
 * Builds the CLI command equivalent to an action: `trimaran COMMAND OPERANDS… OPTIONS… -b ADDRESS`.
 * Names are untrusted: they may start with a dash, or contain control characters that a terminal
 * would interpret when the command is pasted.
 */
export function equivalentCommand(
  { settings }: Pick<Scope, 'settings'>,
  command: string,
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
  flags.push(...connectionArgs(settings))
  const looksLikeOption = operands.some(each => each.startsWith('-'))
  const words = looksLikeOption ? [...flags, '--', ...operands] : [...operands, ...flags]
  return ['trimaran', command, ...words.map(printableShellQuote)].join(' ')
}
