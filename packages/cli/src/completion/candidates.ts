/** Computes shell completion candidates from the command declarations. */
import type { Argument, Command, Option } from 'commander'
import { suggestions, type ExplicitOptions } from '../program/define-command.ts'
import { leadingOptions, splitCommandLine } from '../program/argument-order.ts'

export interface Candidate {
  readonly word: string
  readonly description?: string
}

export type NameKind = 'topic' | 'group' | 'context' | 'subject'
export type NameLookup = (kind: NameKind, explicit: ExplicitOptions) => Promise<readonly string[]>
type Candidates = readonly Candidate[] | 'files'

/** The last word is the one being completed, and may be empty. */
export async function candidatesFor(
  program: Command,
  words: readonly string[],
  lookUpNames: NameLookup,
): Promise<Candidates> {
  const current = words.at(-1) ?? ''
  const { command, leading, rest } = splitCommandLine(program, words.slice(0, -1))
  const isGroup = command.commands.length > 0
  if (isGroup && rest.length > 0 && rest[0] !== 'help') return []
  const options = isGroup ? optionsBeforeCommand(program) : command.options
  const { explicit, operands, optionAwaitingValue } = parsePartialCommandLine(options, [
    ...leading,
    ...rest,
  ])
  const completeValues = async (declared: Option | Argument | undefined, prefix = '') => {
    const values = await valuesFor(declared, operands, kind => lookUpNames(kind, explicit))
    return values === 'files' ? values : values.map(word => ({ word: prefix + word }))
  }
  const [, flag] = /^(--[\w-]+)=/.exec(current) ?? []
  let all: Candidates
  if (optionAwaitingValue !== undefined) all = await completeValues(optionAwaitingValue)
  else if (flag !== undefined) all = await completeValues(optionNamed(options, flag), `${flag}=`)
  else if (current.startsWith('-')) all = listFlagCandidates(options, command)
  else if (isGroup) all = command.commands.map(commandCandidate)
  else all = await completeValues(argumentAt(command, operands.length))
  return all === 'files' ? all : all.filter(({ word }) => word.startsWith(current))
}

/** Returns the options allowed before a command, taken from a command that declares all of them. */
function optionsBeforeCommand(program: Command): readonly Option[] {
  const flags = [...leadingOptions.withValue, ...leadingOptions.switches]
  const { options } = splitCommandLine(program, ['topics', 'list']).command
  return options.filter(({ long = '' }) => flags.includes(long))
}

const optionNamed = (options: readonly Option[], flag: string): Option | undefined =>
  options.find(({ short, long }) => short === flag || long === flag)

/** Parses leniently, because Commander would reject an incomplete command line. */
function parsePartialCommandLine(options: readonly Option[], words: readonly string[]) {
  const explicit: Record<string, string | readonly string[]> = {}
  const set = (option: Option, value: string): void => {
    const name = option.attributeName()
    explicit[name] = Array.isArray(option.defaultValue)
      ? [explicit[name] ?? [], value].flat()
      : value
  }
  const operands: string[] = []
  let optionAwaitingValue: Option | undefined
  for (const word of words) {
    const [, flag = word, value] = /^(--[\w-]+(?==)|-\w(?=.))=?(.*)$/s.exec(word) ?? []
    const option = optionNamed(options, flag)
    if (optionAwaitingValue !== undefined) {
      set(optionAwaitingValue, word)
      optionAwaitingValue = undefined
    } else if (!word.startsWith('-')) operands.push(word)
    else if (option?.required === true && value === undefined) optionAwaitingValue = option
    else if (option?.required === true) set(option, value ?? '')
  }
  return { explicit, operands, optionAwaitingValue }
}

const commandCandidate = (command: Command): Candidate => ({
  word: command.name(),
  description: command.summary() || command.description(),
})

const listFlagCandidates = (options: readonly Option[], { parent }: Command): Candidate[] => [
  ...options
    .filter(({ hidden }) => !hidden)
    .map(({ long = '', description }) => ({ word: long, description })),
  { word: '--help', description: 'show options and examples' },
  ...(parent === null ? [{ word: '--version', description: 'show the version' }] : []),
]

function argumentAt({ registeredArguments: all }: Command, index: number): Argument | undefined {
  const last = all.at(-1)
  return all[index] ?? (last?.variadic === true ? last : undefined)
}

/**
 * Infers the kind of value from its placeholder in the help: `<topic>`, `<file>`, or choices such
 * as `<topic|broker>`.
 */
async function valuesFor(
  declared: Option | Argument | undefined,
  operands: readonly string[],
  lookUpNames: (kind: NameKind) => Promise<readonly string[]>,
): Promise<readonly string[] | 'files'> {
  if (declared === undefined) return []
  const choices = declared.argChoices ?? suggestions.get(declared)
  if (choices !== undefined) return choices
  const placeholder =
    'flags' in declared ? (/[<[]([\w|]+)/.exec(declared.flags)?.[1] ?? '') : declared.name()
  if (placeholder.includes('|')) return placeholder.split('|')
  // In `configs describe topic NAME`, the first operand is the entity type.
  const kind = placeholder === 'name' && !('flags' in declared) ? operands[0] : placeholder
  if (kind === 'topic' || kind === 'group' || kind === 'context' || kind === 'subject')
    return lookUpNames(kind)
  return ['file', 'directory', 'path'].includes(placeholder) ? 'files' : []
}
