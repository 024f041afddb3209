/** Validates a command line against the script's declared options before the script runs. */
import { UsageError } from '@trimaran/common/tool'
import { printNotice, type ScriptOptions } from './options.ts'
import type { Script } from './script.ts'

/**
 * One action of a script. It rejects options that only other actions list. Options that no action
 * lists are common to all.
 */
export interface Action {
  readonly required?: readonly string[]
  readonly optional?: readonly string[]
  /**
   * Options that Kafka's tool accepts with this action but ignores. They are removed, with a
   * notice.
   */
  readonly ignored?: readonly string[]
}

export type ActionTable = Readonly<Record<string, Action>>

/** Returns the one action of the table whose option is given. */
export function selectAction<T extends ActionTable>(
  options: ScriptOptions,
  actions: T,
): keyof T & string {
  const names = Object.keys(actions)
  const [action, other] = names.filter(name => options.has(name))
  if (action !== undefined && other === undefined) return action
  throw new UsageError(`Command must include exactly one action: ${formatFlags(names)}`)
}

/** Returns the subcommand named by the single positional argument. */
export function selectSubcommand<T extends ActionTable>(
  options: ScriptOptions,
  commands: T,
): keyof T & string {
  const names = Object.keys(commands)
  const [word, ...others] = options.positionals
  const choice = `choose from ${names.map(each => `'${each}'`).join(', ')}`
  if (word === undefined) throw new UsageError(`too few arguments: ${choice}`)
  if (!names.includes(word)) throw new UsageError(`invalid choice: '${word}' (${choice})`)
  if (others.length > 0) throw new UsageError(`unrecognized arguments: '${others.join(' ')}'`)
  return word
}

/** Returns whichever of the mutually exclusive options is given, if any. */
export function atMostOneOf<const T extends string>(
  options: ScriptOptions,
  names: readonly T[],
): T | undefined {
  const [first, second] = names.filter(name => options.has(name))
  if (second !== undefined)
    throw new UsageError(`Option "[${first}]" can't be used with option "[${second}]"`)
  return first
}

/** Rejects invalid options, prints a notice for ignored ones, and returns the effective options. */
export function checkedOptions(script: Script, parsedOptions: ScriptOptions): ScriptOptions {
  const { actions, commands } = script
  let options = parsedOptions
  if (actions !== undefined) {
    const name = selectAction(parsedOptions, actions)
    options = optionsOfAction(parsedOptions, actions, name, `--${name}`)
  } else if (commands !== undefined) {
    const name = selectSubcommand(parsedOptions, commands)
    options = optionsOfAction(parsedOptions, commands, name, name)
  }
  for (const name of options.names) {
    const { arity, help, hasNoEffect } = script.options[name] ?? {}
    if (arity !== 'repeatable' && script.lastValueWins !== true && options.all(name).length > 1)
      throw new UsageError(
        `Found multiple arguments for option ${name}, but you asked for only one`,
      )
    if (hasNoEffect === true) printNotice(`--${name} has no effect. ${help}`)
  }
  if (
    options.positionals.length > 0 &&
    commands === undefined &&
    script.takesPositionals !== true
  ) {
    const words = options.positionals.join(' ')
    if (script.lastValueWins === true) throw new UsageError(`unrecognized arguments: '${words}'`)
    printNotice(`"${words}" is not the value of any option and has no effect.`)
  }
  return options
}

const effectiveOptionsOf = ({ required = [], optional = [] }: Action): string[] => [
  ...required,
  ...optional,
]
const acceptedOptionsOf = (action: Action): string[] => [
  ...effectiveOptionsOf(action),
  ...(action.ignored ?? []),
]
const formatFlags = (names: readonly string[]): string => names.map(name => `--${name}`).join(', ')

function optionsOfAction(
  options: ScriptOptions,
  table: ActionTable,
  name: string,
  title: string,
): ScriptOptions {
  const action = table[name] ?? {}
  const actionSpecificOptions = Object.values(table).flatMap(acceptedOptionsOf)
  const rejected = options.names.find(
    each => actionSpecificOptions.includes(each) && !acceptedOptionsOf(action).includes(each),
  )
  if (rejected !== undefined) {
    const accepted = formatFlags(effectiveOptionsOf(action)) || 'no additional options'
    throw new UsageError(
      `Option "[${rejected}]" can't be used with option "[${name}]". ${title} takes ${accepted}.`,
    )
  }
  for (const each of action.required ?? []) options.require(each)
  const ignored = options.names.filter(each => action.ignored?.includes(each))
  for (const each of ignored) printNotice(`--${each} has no effect with ${title}.`)
  return options.without(ignored)
}

/** Lists the options of each action, for --help. */
export function actionsHelp({ actions, commands }: Script): string[] {
  const prefix = actions === undefined ? '' : '--'
  return Object.entries(actions ?? commands ?? {}).map(
    ([name, { required = [], optional = [] }]) => {
      const words = [...required.map(each => `--${each}`), ...optional.map(each => `[--${each}]`)]
      return [`  ${prefix}${name}`, ...words].join(' ')
    },
  )
}
