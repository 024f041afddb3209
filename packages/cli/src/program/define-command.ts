/**
 * Declares commands as data, so that the compiler can check the options a command reads against
 * those it declares.
 */
import { Argument, Option, type Command } from 'commander'
import type { ClientSecurity } from '@trimaran/client'
import { parseQuantity, type Quantity, type Unit } from '@trimaran/common/quantity'
import { UsageError } from '@trimaran/common/tool'

export interface OptionSpec<T> {
  readonly help: string
  /** Never set. It exists only so that the compiler can infer the value type. */
  readonly type?: T
  readonly configure?: (option: Option) => Option
  /**
   * Computes the option's value when the command runs, for example by finding the local cluster.
   * Null leaves the value unchanged. Unlike a default, it may be slow, because the help does not
   * call it.
   */
  readonly discover?: (explicit: ExplicitOptions) => Promise<Discovery<T> | null>
}

/** The options passed on the command line, excluding defaults and environment variables. */
export type ExplicitOptions = Readonly<Record<string, unknown>>

export interface Discovery<T> {
  readonly value?: T
  /** `cli` if the value was derived from command-line options. */
  readonly source: 'cli' | 'default'
  readonly warning?: string
  /** The security settings of the discovered cluster, passed to the command with its options. */
  readonly security?: ClientSecurity
}

/** An option that always has a value. */
export type OptionWithValue<T> = OptionSpec<T> & { readonly isPresent: true }

/**
 * Keyed by flags as shown in the help. A string value is the help text of a boolean or free-text
 * option.
 */
type OptionTable = Readonly<Record<string, string | OptionSpec<unknown>>>

/** An argument as shown in the help, optionally with help text and a parser. */
type ArgumentSpec =
  | string
  | readonly [name: string, help: string, parse?: (text: string) => unknown]

type CamelCase<S> = S extends `${infer A}-${infer B}`
  ? `${A}${Capitalize<CamelCase<B>>}`
  : S & string
/**
 * The name under which commander stores an option: `-n, --max-messages <count>` is `maxMessages`.
 */
type NameOf<Flags> = Flags extends `--no-${infer Name}`
  ? CamelCase<Name>
  : Flags extends `${string}--${infer Rest}`
    ? CamelCase<Rest extends `${infer Name} ${string}` ? Name : Rest>
    : never
type PlainValue<Flags> = Flags extends `${string}>`
  ? string
  : Flags extends `${string}]`
    ? string | true
    : boolean
type OptionValues<O> = {
  [F in keyof O as NameOf<F>]?: O[F] extends OptionSpec<infer T> ? T : PlainValue<F>
} & {
  [
    F in keyof O as O[F] extends OptionWithValue<unknown> ? NameOf<F> : never
  ]: O[F] extends OptionSpec<infer T> ? T : never
} & (O extends { readonly '--context <context>': unknown } ? { security?: ClientSecurity } : {})
type ArgumentValue<A, T = string> = A extends readonly [infer Name, string, ...infer Parse]
  ? ArgumentValue<Name, Parse extends [(text: string) => infer Parsed] ? Parsed : string>
  : A extends `${string}...${string}`
    ? T[]
    : A extends `[${string}`
      ? T | undefined
      : T
type Action<A extends readonly ArgumentSpec[], O> = (
  ...values: [...{ [At in keyof A]: ArgumentValue<A[At]> }, OptionValues<O>, Command]
) => unknown

interface CommandSpec<A, O, Run> {
  readonly description: string
  /** A shorter description for command lists. */
  readonly summary?: string
  readonly arguments?: A
  readonly options?: O
  /**
   * Returns, for each option, the condition under which it is ignored, such as
   * `without --generate`. Passing an ignored option prints a warning.
   */
  readonly ignoredOptions?: (
    options: OptionValues<NoInfer<O>>,
    operands: readonly string[],
    explicit: ExplicitOptions,
  ) => { readonly [Name in NameOf<keyof NoInfer<O>>]?: string | false }
  /** True if the command works on a node's directories, whose disks may hang. */
  readonly isOfflineTool?: boolean
  readonly examples?: readonly string[]
  /** Returns text for the end of the help. */
  readonly notes?: () => string
  /**
   * Imports the implementation lazily, so that a command does not pay the startup cost of the
   * others.
   */
  readonly load: () => Promise<Run>
}

/** A command or command group. Aliases are separated by bars, as in `list|ls`. */
export interface CommandDefinition {
  readonly names: readonly string[]
  readonly addTo: (parent: Command) => void
}

/** Causes a compile error if the command reads an undeclared option. */
type CheckedDefinition<Undeclared> = [Undeclared] extends [never]
  ? CommandDefinition
  : { undeclaredOption: Undeclared }

export function defineCommand<
  Run extends Action<A, O>,
  const A extends readonly ArgumentSpec[] = [],
  O extends OptionTable = {},
>(
  name: string,
  spec: CommandSpec<A, O, Run>,
): CheckedDefinition<Exclude<keyof Parameters<Run>[A['length']], keyof OptionValues<O>>>
export function defineCommand(
  name: string,
  spec: CommandSpec<readonly ArgumentSpec[], OptionTable, Function>,
): unknown {
  return commandDefinition(name, spec.description, command => {
    if (spec.summary !== undefined) command.summary(spec.summary)
    for (const each of spec.arguments ?? []) {
      const [shown, help, parse] = typeof each === 'string' ? [each] : each
      const argument = new Argument(shown, help)
      if (parse !== undefined) {
        argument.argParser((text, before: unknown = []) =>
          argument.variadic ? [...(before as unknown[]), parse(text)] : parse(text),
        )
      }
      command.addArgument(argument)
    }
    const discoveries = new Map<string, OptionSpec<unknown>['discover'] & {}>()
    for (const [flags, each] of Object.entries(spec.options ?? {})) {
      const { help, configure, discover } = normalizeOptionSpec(each)
      const option = new Option(flags, help)
      command.addOption(configure?.(option) ?? option)
      if (discover !== undefined) discoveries.set(option.attributeName(), discover)
    }
    const repeated = trackRepeatedOptions(command)
    const examples = spec.examples?.map(line => `  $ ${line}\n`).join('')
    if (examples !== undefined) command.addHelpText('after', `\nExamples:\n${examples}`)
    if (spec.notes !== undefined) command.addHelpText('after', spec.notes)
    command.action(async (...values) => {
      const explicit = explicitOptions(command)
      const ignored = spec.ignoredOptions?.(command.opts(), command.args, explicit) ?? {}
      const warnings = [...repeated(), ...ignoredOptionWarnings(command, explicit, ignored)]
      for (const [key, discover] of discoveries) {
        const found = await discover(explicit)
        if (found?.value !== undefined)
          command.setOptionValueWithSource(key, found.value, found.source)
        if (found?.security !== undefined) command.setOptionValue('security', found.security)
        if (found?.warning !== undefined) warnings.push(found.warning)
      }
      for (const text of warnings) (await import('@trimaran/terminal/output')).printWarning(text)
      const run = async (): Promise<void> => (await spec.load())(...values)
      if (spec.isOfflineTool !== true) return run()
      return (await import('@trimaran/config/offline-tool')).runOfflineTool(run)
    })
  })
}

export const commandGroup = (
  name: string,
  description: string,
  subcommands: readonly CommandDefinition[],
): CommandDefinition =>
  commandDefinition(name, description, command => {
    for (const each of subcommands) each.addTo(command)
  })

function commandDefinition(
  name: string,
  description: string,
  configureCommand: (command: Command) => void,
): CommandDefinition {
  const [first = '', ...aliases] = name.split('|')
  return {
    names: [first, ...aliases],
    addTo: parent =>
      configureCommand(parent.command(first).aliases(aliases).description(description)),
  }
}

const explicitOptions = (command: Command): ExplicitOptions =>
  Object.fromEntries(
    Object.entries(command.opts()).filter(([key]) => command.getOptionValueSource(key) === 'cli'),
  )

const ignoredOptionWarnings = (
  command: Command,
  explicit: ExplicitOptions,
  ignored: ExplicitOptions,
): string[] =>
  command.options.flatMap(option => {
    const when = ignored[option.attributeName()]
    const isIgnored = typeof when === 'string' && option.attributeName() in explicit
    return isIgnored ? [`${option.long} has no effect ${when}.`] : []
  })

/**
 * Commander keeps only the last value of a repeated option. Returns a function that lists warnings
 * for such options.
 */
function trackRepeatedOptions(command: Command): () => string[] {
  const valuesByOption = new Map<Option, readonly string[]>()
  for (const option of command.options) {
    if (option.isBoolean() || Array.isArray(option.defaultValue)) continue
    command.on(`option:${option.name()}`, (text: string) => {
      valuesByOption.set(option, [...(valuesByOption.get(option) ?? []), text])
    })
  }
  return () =>
    [...valuesByOption]
      .filter(([, texts]) => new Set(texts).size > 1)
      .map(([{ long, flags }, texts]) => {
        // A URL can contain a password.
        const value = flags.includes('<url') ? '' : `, "${texts.at(-1)}"`
        return `${long} was given more than once; using the last value${value}.`
      })
}

const normalizeOptionSpec = <T>(spec: string | OptionSpec<T>): OptionSpec<T> =>
  typeof spec === 'string' ? { help: spec } : spec

function withRequiredValue<T>(
  spec: string | OptionSpec<T>,
  finish: (option: Option) => Option,
): OptionWithValue<T> {
  const { help, configure } = normalizeOptionSpec(spec)
  return { help, isPresent: true, configure: option => finish(configure?.(option) ?? option) }
}

export const required = <T = string>(spec: string | OptionSpec<T>): OptionWithValue<NoInfer<T>> =>
  withRequiredValue(spec, option => option.makeOptionMandatory())

export const withDefault = <T = string>(
  value: NoInfer<T>,
  spec: string | OptionSpec<T>,
): OptionWithValue<NoInfer<T>> => withRequiredValue(spec, option => option.default(value))

/** An option that defaults to the environment variable, then to `fallback`. */
export const envOptionWithDefault = (
  variable: string,
  fallback: () => string,
  help: string,
): OptionWithValue<string> =>
  withRequiredValue(help, option => option.env(variable).default(fallback()))

/** An option that defaults to the environment variable. */
export const envOption = (variable: string, help: string): OptionSpec<string> => ({
  help,
  configure: option => option.env(variable),
})

/** The first choice is the default. */
export const oneOf = <const T extends string>(
  choices: readonly T[],
  help = '',
): OptionWithValue<T> =>
  withRequiredValue(help, option => option.choices(choices).default(choices[0]))

export const repeatable = (help: string): OptionWithValue<readonly string[]> =>
  withRequiredValue(`${help} (repeatable)`, option =>
    option
      .argParser((value, previous: readonly string[]) => [...previous, value])
      .default([], 'none'),
  )

export const wholeNumbers = (help: string, min?: number): OptionWithValue<readonly number[]> =>
  withRequiredValue(`${help} (repeatable)`, option =>
    option
      .argParser((text, before: readonly number[]) => [
        ...before,
        parseOptionValue(option, text, { min }),
      ])
      .default([], 'none'),
  )

/** Values that completion suggests for options that also accept other values. */
export const suggestions = new WeakMap<Option | Argument, readonly string[]>()

export const withSuggestions = (values: readonly string[], help: string): OptionSpec<string> => ({
  help,
  configure: option => {
    suggestions.set(option, values)
    return option
  },
})

/** The placeholder of a numeric option names its unit. Any other placeholder is an ID or a port. */
const placeholderUnits: Readonly<Record<string, Unit>> = {
  count: 'count',
  lines: 'count',
  offset: 'count',
  records: 'count',
  'records/s': 'per second',
  bytes: 'bytes',
  'bytes/s': 'bytes/s',
  ms: 'ms',
  seconds: 'seconds',
}

function parseOptionValue(
  option: Option,
  text: string,
  limits: Pick<Quantity, 'min' | 'allowsFraction'>,
): number {
  const unit = placeholderUnits[/<(.+)>/.exec(option.flags)?.[1] ?? ''] ?? 'id'
  return requireQuantity(text, { label: `--${option.name()}`, unit, ...limits })
}

export const decimal = (help: string): OptionSpec<number> => ({
  help,
  configure: option =>
    option.argParser(text => parseOptionValue(option, text, { allowsFraction: true })),
})

export const wholeNumber = (help: string, min?: number): OptionSpec<number> => ({
  help,
  configure: option => option.argParser(text => parseOptionValue(option, text, { min })),
})

export const parseWholeNumber = (label: string, text: string, min?: number): number =>
  requireQuantity(text, { label, unit: 'id', min })

export function requireQuantity(text: string, quantity: Quantity): number {
  const { value, problem } = parseQuantity(text, quantity)
  if (problem !== undefined) throw new UsageError(problem)
  return value
}
