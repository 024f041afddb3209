/** Declares and parses the command-line options of the Kafka-compatible scripts. */
import { UsageError } from '@trimaran/common/tool'

/** Whether an option takes a value and may be repeated. */
type Arity = 'flag' | 'single' | 'repeatable' | 'optional'

/** One option of a Kafka script. */
export interface ScriptOption {
  readonly arity: Arity
  readonly help: string
  /** The value is a host list, which users often type with spaces after the commas. */
  readonly isHosts?: boolean
  /** The short form, such as `-c` for `--config`. */
  readonly shortName?: string
  /** The name in other releases, such as `--admin.config` for `--command-config`. */
  readonly alias?: string
  /**
   * The option is accepted but ignored. Its help text explains why, and is printed as a notice when
   * it is used.
   */
  readonly hasNoEffect?: boolean
}

export type OptionTable = Readonly<Record<string, ScriptOption>>

export const flag = (help: string): ScriptOption => ({ arity: 'flag', help })
/** An option with one value. Repeating it is an error unless the script sets `lastValueWins`. */
export const single = (help: string): ScriptOption => ({ arity: 'single', help })
export const repeatable = (help: string): ScriptOption => ({ arity: 'repeatable', help })
/** An option whose value may be omitted. */
export const optional = (help: string): ScriptOption => ({ arity: 'optional', help })
export const hosts = (help: string): ScriptOption => ({ arity: 'single', help, isHosts: true })
/**
 * Marks an option that is accepted only for compatibility:
 * `noEffect(single('There is one thread.'))`.
 */
export const noEffect = (option: ScriptOption): ScriptOption => ({ ...option, hasNoEffect: true })

/** Prints a non-fatal notice to stderr, for example about an ignored option. */
export function printNotice(text: string): void {
  process.stderr.write(`notice: ${text}\n`)
}

/** The parsed options, by canonical name. Reading a name that the table does not declare throws. */
export class ScriptOptions {
  readonly #table: OptionTable
  readonly #values: ReadonlyMap<string, readonly string[]>
  /** The positional arguments. */
  readonly positionals: readonly string[]

  constructor(
    table: OptionTable,
    values: ReadonlyMap<string, readonly string[]>,
    rest: readonly string[],
  ) {
    this.#table = table
    this.#values = values
    this.positionals = rest
  }

  /** The names of the options that are given, in the order of the command line. */
  get names(): string[] {
    return [...this.#values.keys()]
  }

  without(names: readonly string[]): ScriptOptions {
    const remaining = [...this.#values].filter(([name]) => !names.includes(name))
    return new ScriptOptions(this.#table, new Map(remaining), this.positionals)
  }

  isDeclared(name: string): boolean {
    return Object.hasOwn(this.#table, name)
  }

  has(name: string): boolean {
    return this.#valuesOf(name) !== undefined
  }

  value(name: string): string | undefined {
    return this.#valuesOf(name)?.at(-1)
  }

  all(name: string): readonly string[] {
    return this.#valuesOf(name) ?? []
  }

  /** Returns the value of a required option. */
  require(name: string): string {
    const value = this.value(name)
    if (value === undefined) throw new UsageError(`Missing required argument "[${name}]"`)
    return value
  }

  wholeNumber(name: string): number | undefined {
    const text = this.value(name)
    if (text === undefined) return undefined
    const value = Number(text)
    if (/^\s*[-+]?\d+\s*$/.test(text) && Number.isSafeInteger(value)) return value
    throw new UsageError(`--${name} must be a whole number, not "${text}".`)
  }

  /** Reads an upper limit. Returns Infinity if the option is missing or negative. */
  limit(name: string): number {
    const limit = this.wholeNumber(name) ?? -1
    return limit < 0 ? Infinity : limit
  }

  /**
   * Reads one of `choices`, case-insensitively. Rejects any other value, including an empty one.
   */
  choice<const T extends string>(name: string, choices: readonly T[]): T | undefined {
    const text = this.value(name)
    if (text === undefined) return undefined
    const found = choices.find(each => each.toLowerCase() === text.toLowerCase())
    if (found !== undefined) return found
    throw new UsageError(`--${name} must be one of ${choices.join(', ')}, not "${text}".`)
  }

  /**
   * Returns the items of a comma-separated list. If the option is repeated, the lists are
   * concatenated.
   */
  list(name: string): string[] {
    return this.all(name)
      .flatMap(text => text.split(','))
      .map(each => each.trim())
      .filter(each => each !== '')
  }

  #valuesOf(name: string): readonly string[] | undefined {
    if (!this.isDeclared(name)) throw new Error(`the script has no option --${name}`)
    return this.#values.get(name)
  }
}

/**
 * Parses a command line as Kafka's tools do: `--topic x`, `--topic=x`, `-topic x`, and unambiguous
 * abbreviations.
 */
export function parseOptions(table: OptionTable, args: readonly string[]): ScriptOptions {
  const values = new Map<string, string[]>()
  const rest: string[] = []
  let index = 0
  while (index < args.length) {
    const arg = args[index++] ?? ''
    const match = /^--?([A-Za-z][^=]*)(?:=(.*))?$/s.exec(arg)
    if (match === null) {
      if (arg !== '--') rest.push(arg)
      continue
    }
    const [, word = '', inlineValue] = match
    const name = resolveOptionName(table, word)
    const { arity, isHosts } = table[name] ?? flag('')
    if (arity === 'flag') {
      if (isFlagEnabled(name, inlineValue)) values.set(name, [])
      continue
    }
    const optionValues = values.get(name) ?? []
    values.set(name, optionValues)
    if (inlineValue !== undefined) {
      optionValues.push(inlineValue)
      continue
    }
    const next = args[index]
    const isValue = next !== undefined && !looksLikeOption(table, next)
    if (!isValue && arity === 'optional') continue
    if (!isValue) throw new UsageError(`Option ${name} requires an argument`)
    index++
    let value = next
    // `--broker-list a:9092, b:9092` comes in as two words.
    while (isHosts === true && value.trimEnd().endsWith(',') && index < args.length)
      value += args[index++]
    optionValues.push(value)
  }
  return new ScriptOptions(table, values, rest)
}

/**
 * Kafka's tools ignore a flag's value, so `--execute=false` executes. These scripts honor the
 * value.
 */
function isFlagEnabled(name: string, value = 'true'): boolean {
  const word = value.toLowerCase()
  if (word === 'false') printNotice(`--${name}=${value} is the same as omitting --${name}.`)
  else if (word !== 'true') printNotice(`--${name} takes no value; "${value}" has no effect.`)
  return word !== 'false'
}

/** A value may begin with a dash, as −1 does, unless it is the name of an option. */
function looksLikeOption(table: OptionTable, text: string): boolean {
  const match = /^--?([A-Za-z][^=]*)/s.exec(text)
  return match !== null && (text.startsWith('--') || candidates(table, match[1] ?? '').length > 0)
}

function candidates(table: OptionTable, word: string): string[] {
  if (Object.hasOwn(table, word)) return [word]
  const names = Object.keys(table)
  const others = names.filter(
    name => table[name]?.shortName === word || table[name]?.alias === word,
  )
  return others.length > 0 ? others : names.filter(name => name.startsWith(word))
}

function resolveOptionName(table: OptionTable, word: string): string {
  const [name, ...others] = candidates(table, word)
  if (name === undefined) throw new UsageError(`${word} is not a recognized option`)
  if (others.length === 0) return name
  const all = [name, ...others].map(each => `--${each}`)
  throw new UsageError(`--${word} is ambiguous: it may be ${all.join(', ')}`)
}

export function optionsHelp(table: OptionTable): string {
  const rows = Object.entries(table).map(([name, { arity, help, hasNoEffect }]) => {
    const value = { flag: '', single: ' <value>', repeatable: ' <value>', optional: ' [value]' }[
      arity
    ]
    return [`--${name}${value}`, hasNoEffect === true ? `No effect. ${help}` : help] as const
  })
  const width = Math.max(...rows.map(([left]) => left.length))
  return rows.map(([left, help]) => `  ${left.padEnd(width)}  ${help}`.trimEnd()).join('\n')
}
