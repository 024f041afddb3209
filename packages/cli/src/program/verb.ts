/** Describes verbs as data, so that the compiler can hold what is parsed against what a command reads. */
import { Argument, Option, type Command } from 'commander'
import { UsageError } from '@trimaran/common/tool'

export interface OptionSpec<T> {
  readonly help: string
  /** The compiler infers the type from this field, which is never set. */
  readonly type?: T
  readonly configure?: (option: Option) => Option
  /** Finds a better default when the command runs, or null. It may take time, which the help must not. */
  readonly discover?: () => Promise<T | null>
}
/** The command always gets a value for such an option. */
type Present<T> = OptionSpec<T> & { readonly isPresent: true }

/** The keys are flags as the help shows them. A string is the help of a switch, or of an option that takes any text. */
type OptionTable = Readonly<Record<string, string | OptionSpec<unknown>>>

/** An argument as the help shows it, alone or with its help and its parser. */
type ArgumentSpec =
  | string
  | readonly [name: string, help: string, parse?: (text: string) => unknown]

type CamelCase<S> = S extends `${infer A}-${infer B}`
  ? `${A}${Capitalize<CamelCase<B>>}`
  : S & string
/** The name under which commander stores an option: `-n, --max-messages <count>` is `maxMessages`. */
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
  [F in keyof O as O[F] extends Present<unknown> ? NameOf<F> : never]: O[F] extends OptionSpec<
    infer T
  >
    ? T
    : never
}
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

interface VerbSpec<A, O, Run> {
  readonly description?: string
  readonly arguments?: A
  readonly options?: O
  readonly examples?: readonly string[]
  /** Returns text for the end of the help. */
  readonly notes?: () => string
  /** Imports the command when it runs, so that no command pays for the code of the others. */
  readonly load: () => Promise<Run>
}

/** Adds a verb, or a family of verbs, to its parent. */
export type Verb = (parent: Command) => void

/** The result is no `Verb`, and so does not compile, if the command reads an option that is not declared. */
type Checked<Undeclared> = [Undeclared] extends [never] ? Verb : { undeclaredOption: Undeclared }

export function verb<
  Run extends Action<A, O>,
  const A extends readonly ArgumentSpec[] = [],
  O extends OptionTable = {},
>(
  name: string,
  spec: VerbSpec<A, O, Run>,
): Checked<Exclude<keyof Parameters<Run>[A['length']], keyof OptionValues<O>>>
export function verb(
  name: string,
  spec: VerbSpec<readonly ArgumentSpec[], OptionTable, Function>,
): unknown {
  return (parent: Command) => {
    const command = parent.command(name).description(spec.description ?? '')
    for (const each of spec.arguments ?? []) {
      const [shown, help, parse] = typeof each === 'string' ? [each] : each
      const argument = new Argument(shown, help)
      command.addArgument(parse === undefined ? argument : argument.argParser(parse))
    }
    const discoveries = new Map<string, () => Promise<unknown>>()
    for (const [flags, each] of Object.entries(spec.options ?? {})) {
      const { help, configure, discover } = specOf(each)
      const option = new Option(flags, help)
      command.addOption(configure?.(option) ?? option)
      if (discover !== undefined) discoveries.set(option.attributeName(), discover)
    }
    const examples = spec.examples?.map(line => `  $ ${line}\n`).join('')
    if (examples !== undefined) command.addHelpText('after', `\nExamples:\n${examples}`)
    if (spec.notes !== undefined) command.addHelpText('after', spec.notes)
    command.action(async (...values) => {
      for (const [key, discover] of discoveries) {
        const found = command.getOptionValueSource(key) === 'default' ? await discover() : null
        if (found !== null) command.setOptionValueWithSource(key, found, 'default')
      }
      return (await spec.load())(...values)
    })
  }
}

export const family =
  (name: string, description: string, verbs: readonly Verb[]): Verb =>
  parent => {
    const command = parent.command(name).description(description)
    for (const add of verbs) add(command)
  }

const specOf = <T>(spec: string | OptionSpec<T>): OptionSpec<T> =>
  typeof spec === 'string' ? { help: spec } : spec

function present<T>(spec: string | OptionSpec<T>, finish: (option: Option) => Option): Present<T> {
  const { help, configure } = specOf(spec)
  return { help, isPresent: true, configure: option => finish(configure?.(option) ?? option) }
}

export const required = <T = string>(spec: string | OptionSpec<T>): Present<NoInfer<T>> =>
  present(spec, option => option.makeOptionMandatory())

export const withDefault = <T = string>(
  value: NoInfer<T>,
  spec: string | OptionSpec<T>,
): Present<NoInfer<T>> => present(spec, option => option.default(value))

/** The environment variable counts if the option is not given, and the fallback if neither is. */
export const withVariable = (
  variable: string,
  fallback: () => string,
  help: string,
): Present<string> => present(help, option => option.env(variable).default(fallback()))

/** The environment variable counts if the option is not given. */
export const orVariable = (variable: string, help: string): OptionSpec<string> => ({
  help,
  configure: option => option.env(variable),
})

/** The first choice is the default. */
export const oneOf = <const T extends string>(choices: readonly T[], help = ''): Present<T> =>
  present(help, option => option.choices(choices).default(choices[0]))

export const repeatable = (help: string): Present<readonly string[]> =>
  present(`${help} (repeatable)`, option =>
    option.argParser((value, previous: readonly string[]) => [...previous, value]).default([]),
  )

export const decimal = (help: string): OptionSpec<number> => ({
  help,
  configure: option => option.argParser(Number),
})

export const wholeNumber = (help: string, min?: number): OptionSpec<number> => ({
  help,
  configure: option => option.argParser(text => parseWholeNumber(`--${option.name()}`, text, min)),
})

export function parseWholeNumber(name: string, text: string, min?: number): number {
  const value = text.trim() === '' ? Number.NaN : Number(text)
  if (Number.isInteger(value) && (min === undefined || value >= min)) return value
  const atLeast = min === undefined ? '' : ` of at least ${min}`
  throw new UsageError(`${name} must be a whole number${atLeast}, not "${text}".`)
}
