/** The faults in which an input topic, or the position in it, changes after some input. */
import { assertionError } from '../fault-report.ts'
import type { Facts } from '../plan/fault.ts'
import { fingerprint } from '../../cluster/records/fingerprint.ts'
import { addPartitions, advanceLogStart, rewindGroup } from './input-admin.ts'
import type { SpecRun } from './spec-run.ts'
import { canRepartition, edited, type InputPlan, isCompacted, isDerived } from './input-scenario.ts'
import { isOrdered, partitionCountOf } from '../spec/partitioning.ts'
import type { Spec } from '../spec/spec-types.ts'
import { type Entry, findRestartableStream, split, stepped, type Stream } from './stream.ts'

/** Two-digit partition numbers expose offsets that are stored or sorted as text. */
const addedPartitionCount = 11

async function startWith(run: SpecRun, entries: readonly Entry[]): Promise<boolean> {
  await run.write(entries)
  await run.start()
  return run.untilProcessed()
}

export function planOffsetOutOfRange(spec: Spec, facts: Facts): InputPlan {
  const stream = findRestartableStream(spec, facts)
  if (typeof stream === 'string') return stream
  if (isCompacted(spec, stream.topic)) return `topic ${stream.topic} is compacted`
  if (!isDerived(spec) && facts.groups.length > 1)
    return 'with listed output and several groups, it is unknown when a record is processed'
  const [first, rest] = split(stream)
  const partitions = [...new Set(stream.entries.map(({ record }) => record.partition))]
  return [
    stepped('retention overtakes the stopped application', stream, async run => {
      if (!(await startWith(run, first))) {
        await run.miss('the application held back the output of records that would have expired')
        return run.write(rest)
      }
      await run.restart(async () => {
        await run.note("retention moves the log start offsets past the application's position")
        await advanceLogStart(run, partitions)
        await run.write(rest)
      })
    }),
  ]
}

/** Moves whole keys, or whole partitions if the output may depend on their order. */
function moveToNewPartitions(spec: Spec, { entries }: Stream, count: number): [Entry[], Entry[]] {
  const needsOrder = !isDerived(spec) || spec.expectations.some(isOrdered)
  const units = [
    ...Map.groupBy(entries, ({ record: { partition, key } }, at) => {
      if (needsOrder) return partition
      return key ? fingerprint(key) : at
    }).values(),
  ]
  const moved = units.splice(Math.ceil(units.length / 2)).flatMap((unit, at) =>
    unit.map(({ record, source }) => ({
      record: { ...record, partition: count - 1 - (at % addedPartitionCount) },
      source,
    })),
  )
  return [units.flat(), moved]
}

/** Clients refresh their metadata when a leader moves, as in a reassignment. */
async function awaitDiscovery(run: SpecRun, spec: Spec, partition: number): Promise<boolean> {
  const { cluster, topic } = run
  if (spec.topics.find(({ name }) => name === topic)?.replicationFactor !== 1) {
    await run.note(`the leader of ${topic}-0 moves`)
    await cluster.moveLeader(topic, 0)
  }
  return run.until(() => run.hasFetched({ partition }), spec.discoveryTimeoutMs)
}

/** librdkafka and sarama assign new partitions only on a timer of minutes, or in a rebalance. */
async function forceDiscovery(run: SpecRun, partition: number): Promise<void> {
  const { cluster } = run
  const groups = cluster.groupIds().filter(id => cluster.membersOf(id) > 0)
  for (const id of groups) {
    await run.note(`group ${id} rebalances`)
    await cluster.evict(id)
  }
  const isFound = groups.length > 0 && (await run.until(() => run.hasFetched({ partition })))
  const reason = `the application did not discover the new partitions before a ${isFound ? 'rebalance' : 'restart'}. Its client may check only every few minutes, or never. To require the discovery, set discoveryTimeoutMs`
  await (isFound ? run.miss(reason) : run.restart(() => run.miss(reason)))
}

export function planAddedPartitions(spec: Spec, facts: Facts): InputPlan {
  const stream = findRestartableStream(spec, facts)
  if (typeof stream === 'string') return stream
  if (!canRepartition(spec)) return 'the spec has several inputs or explicit partitions'
  if (facts.groups.some(each => each.protocol === 'classic' && !each.hasStandardAssignor))
    return 'a custom assignor, as in Kafka Streams, may depend on the partition count'
  if (facts.groups.some(each => each.protocol === 'streams'))
    return 'the internal topics of a streams group depend on the partition count'
  const count = partitionCountOf(spec, stream.topic) + addedPartitionCount
  const [kept, moved] = moveToNewPartitions(spec, stream, count)
  if (moved.length === 0) return 'all input must stay in one partition to keep its order'
  const grow = async (run: SpecRun, entries: readonly Entry[]): Promise<void> => {
    await run.note(`${run.topic} grows to ${count} partitions`)
    await addPartitions(run, count)
    await run.write(entries)
  }
  const whileStopped = stepped('while the application is stopped', stream, async run => {
    const [first, rest] = split({ ...stream, entries: moved })
    await startWith(run, kept)
    await run.restart(() => grow(run, first))
    // The second restart loads the stored offsets of the new partitions.
    await ((await run.untilProcessed()) ? run.restart(() => run.write(rest)) : run.write(rest))
  })
  const whileRunning = stepped('while the application runs', stream, async run => {
    await startWith(run, kept)
    await grow(run, moved)
    if (await awaitDiscovery(run, spec, count - 1)) return
    if (spec.discoveryTimeoutMs !== undefined)
      throw assertionError(
        `The application did not discover the new partitions of ${run.topic} within ${spec.discoveryTimeoutMs} ms (discoveryTimeoutMs).`,
      )
    await forceDiscovery(run, count - 1)
  })
  return [whileStopped, whileRunning]
}

export function planDuplicateInput(spec: Spec, facts: Facts): InputPlan {
  const kinds = spec.expectations.flatMap(({ guarantees }) => guarantees.map(each => each.kind))
  if (!kinds.includes('exactlyOnce') && !kinds.includes('finalValues'))
    return 'no output is exactly-once or has final values'
  const adjacent = edited('each record twice, then all again', all => [
    ...all.flatMap(each => [each, each]),
    ...all,
  ])
  const stream = findRestartableStream(spec, facts)
  if (typeof stream === 'string') return [adjacent]
  const [first] = split(stream)
  const late = stepped('rewound offsets and duplicates after a restart', stream, async run => {
    const { cluster, topic } = run
    await startWith(run, first)
    await run.restart(async () => {
      for (const id of cluster.groupIds()) {
        if (cluster.lagOf(id, topic) >= first.length) continue
        await run.note(`the offsets of group ${id} are reset to the earliest`)
        await rewindGroup(run, id)
      }
      await run.write(stream.entries)
    })
  })
  return [adjacent, late]
}
