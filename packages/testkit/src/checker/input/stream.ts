/** Selects the input topic that a scenario writes in steps, while the application runs. */
import type { Facts } from '../plan/fault.ts'
import type { NewRecord } from '../../cluster/records/record.ts'
import type { SpecRun } from './spec-run.ts'
import { type InputScenario, sourcesOf } from './input-scenario.ts'
import { type PlacedRecord, placeRecords } from '../spec/partitioning.ts'
import type { CallInput, Spec } from '../spec/spec-types.ts'

export interface Entry {
  readonly record: PlacedRecord
  /** The spec's record, which identifies the expected output. Null for an added record. */
  readonly source: NewRecord | null
}

export interface Stream {
  readonly topic: string
  readonly entries: readonly Entry[]
}

/** Returns the reason if there is none. A lookup table must be complete at startup. */
export function findStream(spec: Spec, facts: Facts): Stream | string {
  const sources = sourcesOf(spec)
  const inputs = spec.inputs.filter(each => 'topic' in each)
  const { topic } =
    inputs.find(({ records }) => records.some(each => sources.has(each))) ??
    // Without derived output, nothing shows which of several inputs is the stream.
    inputs.find(
      each =>
        spec.inputs.every(other => 'topic' in other && other.topic === each.topic) &&
        facts.inputs.some(used => used.name === each.topic && used.isStream),
    ) ??
    {}
  if (topic === undefined) return 'no input topic is known to be consumed as a stream'
  const entries = inputs
    .filter(each => each.topic === topic)
    .flatMap(input =>
      placeRecords(spec, input).map((record, at) => ({
        record,
        source: input.records[at] ?? null,
      })),
    )
  return entries.length > 1 ? { topic, entries } : `topic ${topic} has only one input record`
}

/** Other calls may only prepare the application, as by registering a subscriber. */
export function findCallStream(spec: Spec): CallInput | undefined {
  const sources = sourcesOf(spec)
  return spec.inputs
    .filter(each => 'target' in each)
    .filter(({ records }) => records.length > 1)
    .find(({ records }) => spec.inputs.length === 1 || records.some(each => sources.has(each)))
}

export const findRestartableStream = (spec: Spec, facts: Facts): Stream | string =>
  facts.forbids('graceful restart') ?? findStream(spec, facts)

/** Splits near the middle. The first part has an odd size, so it rarely fills a batch. */
export function split({ entries }: Stream): [first: Entry[], rest: Entry[]] {
  const count = 2 * Math.floor(entries.length / 4) + 1
  return [entries.slice(0, count), entries.slice(count)]
}

export const stepped = (
  label: string,
  { topic }: Stream,
  run: (run: SpecRun) => Promise<void>,
): InputScenario => ({
  label,
  steps: { topic, run },
})
