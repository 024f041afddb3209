import type { ActionTable } from './actions.ts'
import type { OptionTable, ScriptOptions } from './options.ts'

/** Trimaran's implementation of a script in Kafka's `bin` directory. */
export interface Script {
  /** A one-line description for --help. */
  readonly purpose: string
  readonly options: OptionTable
  /** The actions that are selected by an option, such as `--list`. */
  readonly actions?: ActionTable
  /** The actions that are selected by a subcommand, as in `kafka-cluster.sh cluster-id`. */
  readonly commands?: ActionTable
  /**
   * True if Kafka's tool uses argparse4j, which keeps the last value of a repeated option. Other
   * tools reject repeats.
   */
  readonly lastValueWins?: boolean
  /** True if the script works on a node's directories, whose disks may hang. */
  readonly isOfflineTool?: boolean
  /** True if the script takes positional arguments. */
  readonly takesPositionals?: boolean
  /**
   * True if the arguments are not parsed, because they are passed to another program or ignored.
   */
  readonly skipsParsing?: boolean
  /**
   * Resolves to the exit code; undefined means 0. Kafka's tools exit with 1 on every kind of
   * failure.
   */
  readonly run: (options: ScriptOptions, context: ScriptContext) => Promise<number | void>
}

export interface ScriptContext {
  /** The name that was called, without `.sh`. */
  readonly name: string
  readonly environment: Readonly<Record<string, string | undefined>>
  /** The arguments as typed, for scripts that pass them on. */
  readonly args: readonly string[]
  /** Runs another script, and returns its exit code. */
  readonly runScript: (name: string, args: readonly string[]) => Promise<number>
}

export type ScriptLoaders = Readonly<Record<string, () => Promise<Script>>>
