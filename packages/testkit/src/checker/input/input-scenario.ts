/** The faults that change a spec's input, which the cluster cannot do without the spec. */
import type { ScenarioContext } from '../spec/scenario-context.ts'
import { encodeRecord, type NewRecord } from '../../cluster/records/record.ts'
import type { TestCluster } from '../../cluster/test-cluster.ts'
import type { SpecRun } from './spec-run.ts'
import type { PlacedRecord } from '../spec/partitioning.ts'
import type { Input, Spec } from '../spec/spec-types.ts'

/** `produce` takes records as arguments, whose number the stack limits. */
const recordsPerCall = 10_000
/** The lowest default limit of the common producers, that of librdkafka and sarama. */
const messageBytesMax = 1_000_000

export interface InputChange {
  /** Resolves with the spec whose input is written before the application starts. */
  readonly prepare?: (context: ScenarioContext) => Promise<Spec>
  /** Replaces `writeRecords` for each topic input. */
  readonly write?: (cluster: TestCluster, topic: string, records: PlacedRecord[]) => Promise<void>
  /** The records whose output may appear once more. */
  readonly copied?: readonly NewRecord[]
  /** The records whose output may be missing. */
  readonly optional?: readonly NewRecord[]
  /** Replaces the topics, the input records and the expected output. */
  readonly spec?: Spec
  /** Writes one topic's input and starts the application, after the other topics are written. */
  readonly steps?: { readonly topic: string; readonly run: (run: SpecRun) => Promise<void> }
  /** Runs after each record of an HTTP or command input, before the next is sent. */
  readonly afterCall?: (run: SpecRun, record: NewRecord) => Promise<void>
  /** Sends further input, and resolves with the spec of all input. */
  readonly finish?: (run: SpecRun) => Promise<Spec>
}

/** Its fault fires when the topic input has been written. */
export interface InputScenario extends InputChange {
  readonly label: string
}

/** The scenarios of a fault, or the reason why it does not apply. */
export type InputPlan = readonly InputScenario[] | string

export async function writeRecords(
  cluster: TestCluster,
  topic: string,
  records: readonly NewRecord[],
): Promise<void> {
  for (let at = 0; at < records.length; at += recordsPerCall)
    await cluster.produce(topic, ...records.slice(at, at + recordsPerCall))
}

export const edited = (
  label: string,
  edit: (records: PlacedRecord[]) => readonly NewRecord[],
): InputScenario => ({
  label,
  write: (cluster, topic, records) => writeRecords(cluster, topic, edit(records)),
})

export const middleOf = (items: readonly unknown[]): number => Math.floor((items.length - 1) / 2)

export const middleRecord = ({ records }: Input): NewRecord | undefined =>
  records[middleOf(records)]

export const recordBytesMax = ({ topics }: Spec): number =>
  Math.min(
    messageBytesMax,
    ...topics.map(({ configs }) => Number(configs?.['max.message.bytes'] ?? Infinity)),
  )

/** The bytes of a record's key, value and headers. */
export function sizeOf(record: NewRecord): number {
  const { key, value, headers = [] } = encodeRecord(record)
  const parts = [key, value, ...headers.flatMap(header => [header.key, header.value])]
  return parts.reduce((sum, part) => sum + (part?.length ?? 0), 0)
}

/** The input records that cause expected output. */
export const sourcesOf = ({ expectations }: Spec): Set<NewRecord | null> =>
  new Set(expectations.flatMap(({ items }) => items.map(each => each.source)))

/** Output that the spec lists may depend on every record. */
export const isDerived = ({ expectations }: Spec): boolean =>
  expectations.every(({ items }) => items.every(({ source }) => source !== null))

/** A join depends on the partitioning of its topics, and an explicit partition has a meaning. */
export const canRepartition = ({ inputs }: Spec): boolean =>
  inputs.length === 1 &&
  inputs.every(({ records }) => records.every(({ partition }) => partition === undefined))

export const inFirstPartition = (records: readonly NewRecord[]): PlacedRecord[] =>
  records.map(record => ({ ...record, partition: 0 }))

export const isCompacted = ({ topics }: Pick<Spec, 'topics'>, topic: string): boolean =>
  String(topics.find(({ name }) => name === topic)?.configs?.['cleanup.policy']).includes('compact')
