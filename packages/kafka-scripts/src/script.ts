import type { ActionTable } from './actions.ts'
import type { OptionTable, ScriptOptions } from './options.ts'

/** One of the programs in Kafka's `bin`, carried out by Trimaran. */
export interface Script {
  /** Says in one line what the program is for. */
  readonly purpose: string
  readonly options: OptionTable
  /** What the script can do, by the option that asks for it, as `--list` does. */
  readonly actions?: ActionTable
  /** The same for scripts that are asked with a word, as in `kafka-cluster.sh cluster-id`. */
  readonly commands?: ActionTable
  /** Kafka's tool parses with argparse4j, which keeps the last of repeated values. The other tools refuse them. */
  readonly lastValueWins?: boolean
  /** The script reads the arguments that belong to no option. */
  readonly takesWords?: boolean
  /** This is true if the arguments are not parsed: they are another program's, or have no effect. */
  readonly takesAnything?: boolean
  /** Resolves to the exit code; undefined is 0. Kafka's tools end with 1 whatever went wrong. */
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
