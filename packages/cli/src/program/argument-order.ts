/**
 * Lets connection options precede the command name, by reordering the arguments before Commander
 * parses them.
 */
import type { Command } from 'commander'

/** Options that may precede the command, as in `trimaran -b host:9092 topics list`. */
export const leadingOptions = {
  withValue: [
    '-b',
    '--bootstrap-server',
    '--context',
    '--dir',
    '--command-config',
    '-X',
    '--command-property',
  ],
  switches: ['--json'],
}

/**
 * Returns the number of words in the leading option at the start of `words`, or 0 if there is none.
 */
function leadingOptionLength([word = '']: readonly string[]): number {
  if (leadingOptions.withValue.includes(word)) return 2
  const isJoined = leadingOptions.withValue.some(name =>
    word.startsWith(name.startsWith('--') ? `${name}=` : name),
  )
  return Number(isJoined || leadingOptions.switches.includes(word))
}

/** Returns the first word that is not part of a leading option. */
export function firstCommand(words: readonly string[]): string | undefined {
  const length = leadingOptionLength(words)
  return length === 0 ? words[0] : firstCommand(words.slice(length))
}

export interface CommandLineParts {
  /** The innermost command or command group named by the words. */
  readonly command: Command
  readonly path: readonly string[]
  readonly leading: readonly string[]
  readonly rest: readonly string[]
}

/**
 * Splits a command line into the command names (`path`), the options that precede the last of those
 * names (`leading`), and the remaining words.
 */
export function splitCommandLine(program: Command, words: readonly string[]): CommandLineParts {
  const path: string[] = []
  const leading: string[] = []
  const rest = [...words]
  let command = program
  while (command.commands.length > 0) {
    const length = leadingOptionLength(rest)
    leading.push(...rest.splice(0, length))
    if (length > 0) continue
    const [word = ''] = rest
    const next = command.commands.find(each => [each.name(), ...each.aliases()].includes(word))
    if (next === undefined) break
    command = next
    path.push(...rest.splice(0, 1))
  }
  return { command, path, leading, rest }
}

/** Moves the leading options after the command, which then rejects any that it does not support. */
export function moveCommandFirst(program: Command, words: readonly string[]): string[] {
  const { command, path, leading, rest } = splitCommandLine(program, words)
  // Without a complete command, drop the options so that the help or error is about the missing
  // command.
  return [...path, ...(command.commands.length === 0 ? leading : []), ...rest]
}
