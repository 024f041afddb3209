/** Formats a command for the user to run next, against the cluster of the running command. */
import { quoteArgument } from '@trimaran/runtime/platform/quote-argument'
import type { Command } from 'commander'

export type RunningCommand = Pick<Command, 'getOptionValue' | 'getOptionValueSource'>

/** The client properties that are safe to print. Any other may be, or contain, a secret. */
const publicProperty =
  /^(?:bootstrap\.servers|client\.id|security\.protocol|sasl\.(?:mechanisms?|username)|ssl\.[\w.]+\.(?:location|type|algorithm))=/
/** A pipe, as from `<(…)`, cannot be read again. */
const pipePath = /^\/(?:dev\/(?:fd\/|stdin)|proc\/self\/fd\/)/

/**
 * Returns `trimaran WORDS`, with the options that selected the cluster. Settings from the
 * environment or the current context are omitted, because they apply again.
 */
export function suggestedCommand(words: readonly string[], command: RunningCommand): string {
  const explicit = (name: string): string | undefined =>
    command.getOptionValueSource(name) === 'cli' ? command.getOptionValue(name) : undefined
  const [dir, context, file] = ['dir', 'context', 'commandConfig'].map(explicit)
  const properties: readonly string[] = command.getOptionValue('commandProperty') ?? []
  const printable = properties.filter(each => publicProperty.test(each))
  const isPipe = file !== undefined && pipePath.test(file)
  const options = [
    // These two also supply credentials, which their bootstrap servers alone would not.
    ['--dir', dir],
    ['--context', context],
    ['--bootstrap-server', (dir ?? context) ? undefined : explicit('bootstrapServer')],
    ['--command-config', isPipe ? undefined : file],
    ...printable.map(each => ['-X', each]),
  ].filter((each): each is string[] => each[1] !== undefined)
  // After `--`, every word is an operand.
  const end = words.includes('--') ? words.indexOf('--') : words.length
  const text = words
    .toSpliced(end, 0, ...options.flat())
    .map(quoteArgument)
    .join(' ')
  const omitted = [
    ...(isPipe ? ['--command-config'] : []),
    ...(printable.length < properties.length ? ['the other -X options'] : []),
  ]
  return `trimaran ${text}${omitted.length === 0 ? '' : `\n  Add ${omitted.join(' and ')} again.`}`
}
