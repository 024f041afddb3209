/** Decides where a spec's input is stored, and therefore which order Kafka preserves. */
import { partitionForKey } from '@trimaran/client'
import type { Origin } from '../assertions/guarantees.ts'
import { encodeRecord, type NewRecord } from '../../cluster/records/record.ts'
import { fingerprint } from '../../cluster/records/fingerprint.ts'
import type { Expectation, Input, Spec, TopicInput } from './spec-types.ts'

/** Each node leads one, so that a client cannot rely on a single partition or connection. */
export const defaultPartitions = 3

export type PlacedRecord = NewRecord & { readonly partition: number }

export const isOrdered = ({ guarantees }: Expectation): boolean =>
  guarantees.some(({ kind }) => kind === 'orderedByKey')

export function repeatsKey(records: readonly (NewRecord | null)[]): boolean {
  const keys = records.map(record => record?.key ?? null).filter(key => key !== null)
  return new Set(keys.map(fingerprint)).size < keys.length
}

/** An order that does not follow from the input's keys exists only in a single partition. */
export function partitionsByDefault(
  topic: string,
  inputs: readonly Input[],
  expectations: readonly Expectation[],
): number {
  const records = inputs.flatMap(each =>
    'topic' in each && each.topic === topic ? each.records : [],
  )
  const needsTotalOrder =
    records.length > 0 &&
    records.every(({ partition }) => !partition) &&
    expectations.filter(isOrdered).some(({ items }) => !repeatsKey(items.map(each => each.source)))
  return needsTotalOrder ? 1 : defaultPartitions
}

export const partitionCountOf = ({ topics }: Spec, topic: string): number =>
  topics.find(({ name }) => name === topic)?.partitions ?? defaultPartitions

/** A producer's sticky partitioner would put all keyless records in one random partition. */
export function placeRecords(spec: Spec, { topic, records }: TopicInput): PlacedRecord[] {
  const count = partitionCountOf(spec, topic)
  const keylessCount = spec.expectations.some(isOrdered) ? 1 : count
  return records.map((record, at) => {
    const { key } = encodeRecord(record)
    const partition = key === null ? at % keylessCount : partitionForKey(key, count)
    return { ...record, partition: record.partition ?? partition }
  })
}

/** Returns the origin of each expected item. */
export function originsOf(spec: Spec, expectation: Expectation): Map<unknown, Origin> {
  const sequences = new Map<NewRecord | null | undefined, string>()
  for (const input of spec.inputs.filter(each => 'topic' in each))
    for (const [at, { partition }] of placeRecords(spec, input).entries())
      sequences.set(input.records[at], `${input.topic}-${partition}`)
  return new Map(
    expectation.items.map(({ item, source }) => [
      item,
      {
        sequence: sequences.get(source) ?? '',
        ...(expectation.usesInputKey && { key: source?.key ?? null }),
      },
    ]),
  )
}
