/** The faults that change the application's input. */
import { must } from '@trimaran/common'
import type { Exchange } from '../../cluster/requests/exchange.ts'
import { malformedValue } from '../assertions/added-input.ts'
import type { InjectedFault } from '../injection/injected-fault.ts'
import type { Fault, InputPlans, Precondition, Variant } from '../plan/fault.ts'
import { atDeliveries, forEach, isEarly } from '../plan/points.ts'
import { hasInput, reads } from '../plan/preconditions.ts'
import { hideMarkers } from './marker-gaps.ts'

async function abortCopy(fault: InjectedFault, topic: string): Promise<void> {
  const { cluster } = fault.host
  // A copy is valid input, whatever format the application expects.
  const original = (await cluster.records(topic, { isolation: 'read_uncommitted' })).at(-1)
  const { bytes, partition } = must(original, `topic ${topic} has no record to copy`)
  const { headers: headerList, ...content } = bytes
  const [copy] = await cluster.produceAborted(topic, { ...content, headerList, partition })
  fault.note(`a record was aborted at offset ${copy?.offset} of ${topic}-${partition}`)
}

async function abortedInput(
  fault: InjectedFault,
  _exchange: Exchange,
  topics: readonly string[],
): Promise<void> {
  for (const topic of topics) await abortCopy(fault, topic)
}

/** In the output, the copy looks like a permitted duplicate, so the assertions cannot detect it. */
function checkIsolation({ entry, body }: Exchange, topic: string): string | null {
  if (body['isolationLevel'] === 1) return null
  return `Client ${entry.clientId} fetches with read_uncommitted, so it receives the aborted records of topic ${topic}. Set isolation.level=read_committed, or, if no producer of that topic uses transactions, list aborted-input in except.`
}

const firstRecord = (value: Uint8Array | null): Variant => ({
  plan: facts =>
    reads(facts) ??
    forEach('inputs', facts, 'input')
      .filter(isEarly)
      .map(({ phase: _, ...scenario }) => scenario),
  // The key and headers of a real record are valid, and put it ahead of that record.
  precede: async (fault, topic, { key, partition, headers = [] }) => {
    const [stored] = await fault.host.cluster.produce(topic, {
      key,
      value,
      headerList: headers,
      ...(typeof partition === 'number' && { partition }),
    })
    fault.note(`the record is at offset ${stored?.offset} of ${topic}-${stored?.partition}`)
  },
})

/**
 * The body of the spec changes the input, so the cluster has nothing to do. Without a `fix`, the
 * fault does not apply to a spec for which its input would be invalid, or its output unknown.
 */
const ofSpec = (plan: Exclude<keyof InputPlans, 'backlogOf'>, fix?: string): Variant => ({
  only: 'spec',
  plan: facts => {
    const planned = facts.inputPlans?.[plan](must(facts.spec, 'there is no spec'), facts) ?? []
    return typeof planned === 'string'
      ? { reason: planned, ...(fix && { fix }) }
      : planned.map(input => ({ label: input.label, trigger: 'accepted', input }))
  },
})

const hasTopicInput: Precondition = ({ spec }) =>
  spec?.inputs.some(each => 'topic' in each) === false ? { reason: 'no input is a topic' } : null

/** Whether such input can occur depends on the topic's contract, so most of these are opt-in. */
const optional = { optIn: '--all-faults', only: 'spec' } as const
const invalid = { optIn: '--all-faults', addsRecords: true } as const

export const inputFaults: readonly Fault[] = [
  {
    name: 'aborted-input',
    description: 'Each input topic receives a copy of a record in an aborted transaction.',
    finds: 'A consumer uses `read_uncommitted`',
    triggers: ['delivery'],
    requires: [reads],
    variants: [
      {
        plan: facts =>
          facts.scope.topics || atDeliveries(facts)[0] ? [{ label: 'all input topics' }] : [],
        act: abortedInput,
        checkDelivery: checkIsolation,
      },
    ],
  },
  {
    ...invalid,
    name: 'tombstone',
    description: 'A record with a null value precedes the input.',
    finds: 'A null value crashes the consumer',
    requires: [hasTopicInput],
    variants: [
      firstRecord(null),
      {
        summary: 'One null value is in the middle of a batch, and one ends a partition',
        ...ofSpec('planTombstones'),
      },
    ],
  },
  {
    ...invalid,
    name: 'malformed-input',
    description: 'A record whose value is valid in no common format precedes the input.',
    finds: 'An invalid record blocks its partition or its commits',
    seconds: 20,
    variants: [
      firstRecord(malformedValue),
      {
        summary: 'Input records or calls have a truncated value, or an invalid field or key',
        ...ofSpec('planMalformedInput'),
      },
    ],
  },
  {
    name: 'offset-gaps',
    description: 'The input has offset gaps, as after retention, compaction and transactions.',
    finds: 'Offsets are assumed to be consecutive',
    only: 'spec',
    requires: [hasTopicInput],
    variants: [
      { ...ofSpec('planOffsetGaps', 'Change the input in the spec'), rewriteDelivery: hideMarkers },
    ],
  },
  {
    name: 'idle-input',
    description: 'The input starts late and pauses, and idle connections are closed.',
    finds: 'An empty poll or a closed connection ends the consumer',
    only: 'spec',
    seconds: 20,
    requires: [hasInput],
    variants: [ofSpec('planIdleInput', 'Change the input in the spec')],
  },
  {
    ...optional,
    name: 'sparse-input',
    description: 'Input pauses until the output of the earlier records is complete.',
    finds: 'A partial batch is never flushed',
    variants: [ofSpec('planSparseInput')],
  },
  {
    ...optional,
    name: 'large-record',
    description: 'Some input records are valid, but close to the size limit.',
    finds: 'An output batch exceeds the size limit',
    variants: [ofSpec('planLargeRecord')],
  },
  {
    ...optional,
    name: 'offset-out-of-range',
    description: "Retention overtakes the stopped application's position.",
    finds: 'The consumer resumes at the latest offset',
    variants: [ofSpec('planOffsetOutOfRange')],
  },
  {
    ...optional,
    name: 'added-partitions',
    description: 'An input topic gets more partitions, which receive records.',
    finds: 'New partitions are skipped',
    seconds: 50,
    variants: [ofSpec('planAddedPartitions')],
  },
  {
    ...optional,
    name: 'unusual-records',
    description: 'Valid records have unusual timestamps, headers and fields.',
    finds: 'Timestamps are assumed to increase',
    variants: [ofSpec('planUnusualRecords')],
  },
  // Correct applications commonly fail the rest: kafkajs, for example, includes only gzip, and many
  // applications halt rather than drop a valid record.
  {
    ...optional,
    optIn: 'include',
    name: 'duplicate-input',
    description: 'Each input record is repeated, as by an upstream retry.',
    finds: 'Exactly-once output relies on offsets alone',
    requires: [hasTopicInput],
    variants: [ofSpec('planDuplicateInput')],
  },
  {
    ...optional,
    optIn: 'include',
    name: 'oversized-record',
    description: 'A valid input record exceeds the size limit of the output topics.',
    finds: 'One rejected record drops or blocks others',
    variants: [ofSpec('planOversizedRecord')],
  },
  {
    ...optional,
    optIn: 'include',
    name: 'compressed-input',
    description: 'The input is compressed with gzip, snappy, lz4 and zstd.',
    finds: 'A codec is missing',
    requires: [hasTopicInput],
    variants: [ofSpec('planCompressedInput')],
  },
]
