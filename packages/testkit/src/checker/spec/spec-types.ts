/** A validated spec of `trimaran test`. */
import type { ClusterAssertions } from '../../cluster/fault-api.ts'
import type { GuaranteeOptions } from '../assertions/guarantees.ts'
import type { UnderFaultsOptions } from '../sweep/under-faults.ts'
import type { NewTopicOptions, StartClusterOptions } from '../../cluster/options.ts'
import type { Command, CommandApplication } from '../process/types.ts'
import type { NewRecord } from '../../cluster/records/record.ts'
import type { TopicSchemas } from './topic-schemas.ts'

export type CommandLine = Command['command']

export interface HttpTarget {
  readonly url: string
  readonly method: string
  readonly headers: Readonly<Record<string, string>>
}

/** Generates the record for a value of `$n`. */
export type Template = (n: number) => NewRecord

export interface InputRecords {
  readonly records: readonly NewRecord[]
  /** For each record that a `count` has generated. */
  readonly templates: ReadonlyMap<NewRecord, Template>
}

export interface TopicInput extends InputRecords {
  readonly topic: string
}

/** Input that the application receives in one call for each record. */
export interface CallInput extends InputRecords {
  readonly target: HttpTarget | { readonly command: CommandLine }
  readonly isIdempotent: boolean
}

export type Input = TopicInput | CallInput

export interface EffectsCommand {
  readonly command: CommandLine
  readonly format: 'json' | 'lines'
}

export interface Expectation {
  readonly output: string | EffectsCommand
  readonly guarantees: readonly {
    readonly kind: keyof ClusterAssertions
    readonly options: GuaranteeOptions
  }[]
  /** True if `ordered-by-key` groups the items by the keys of their input records. */
  readonly usesInputKey: boolean
  readonly partitioner: 'java' | undefined
  /** `source` is the input record that causes the item, or null for a listed or final item. */
  readonly items: readonly { readonly item: unknown; readonly source: NewRecord | null }[]
}

export interface Spec {
  readonly name: string
  readonly cluster: StartClusterOptions
  readonly options: UnderFaultsOptions
  readonly topics: readonly NewTopicOptions[]
  readonly schemas: ReadonlyMap<string, TopicSchemas>
  readonly inputs: readonly Input[]
  readonly expectations: readonly Expectation[]
  readonly expectationsFor: (inputs: readonly Input[]) => Expectation[]
  readonly env: Readonly<Record<string, string>>
  /** The `host:port` of each dependency, by the name of its variable. */
  readonly dependencies: Readonly<Record<string, string>>
  readonly reset: CommandLine | undefined
  readonly ready: { readonly kind: 'output' | 'port' | 'url'; readonly text: string } | undefined
  readonly discoveryTimeoutMs: number | undefined
  readonly idleMs: number | undefined
  readonly timeouts: Pick<CommandApplication, 'startTimeoutMs' | 'stopTimeoutMs'>
}
