/** Measures the first read of data that is older than the verification window. */
import { setTimeout as sleep } from 'node:timers/promises'
import { must } from '@trimaran/common'
import { createLoadTopic, deleteLoadTopic } from './cluster.ts'
import { type Flags, measureRate, runFranzGo, toRecords } from './load-client.ts'
import { consume, measureConsumers } from './loads.ts'
import type { Sample, Side } from './results.ts'
import { type Round, warmUp } from './rounds.ts'
import type { Workload, WorkloadRun } from './runner.ts'
import type { Topology } from './testbed.ts'

/** Exceeds the 60 s after which a zero-copy fetch verifies checksums again. */
const ageMs = 65_000
const smokeRecords = 30_000

interface Backlog {
  readonly partitions: number
  /** The records on each side, which are divided among the rounds. */
  readonly records: number
  readonly fillFlags: Flags
  read(round: Round, records: number): Promise<Sample>
}

export const bulkBacklog: Backlog = {
  partitions: 6,
  records: toRecords(2.4e9),
  fillFlags: {},
  read: (round, records) => measureConsumers(round, 1, records),
}

export const singleRecordBacklog: Backlog = {
  // A produce request has one batch per partition, so fewer partitions would take longer to fill.
  partitions: 60,
  records: 300_000,
  // A second record does not fit in a batch.
  fillFlags: { bytes: 300, 'batch-bytes': 512 },
  read: (round, records) => measureRate(round, { mode: 'consume', records }),
}

/** Each round has its own topic, because a second read would find the data already verified. */
const fillOnce = (run: WorkloadRun, side: Side, backlog: Backlog) =>
  run.testbed.once(side, backlog, async () => {
    const records = run.isSmoke ? smokeRecords : Math.ceil(backlog.records / run.rounds)
    const rounds: Round[] = []
    while (rounds.length < run.rounds) {
      // Only leaders serve the read, and replicating single-record batches would take minutes.
      const topic = await createLoadTopic(run.testbed.cluster(side), {}, backlog.partitions, 1)
      const round = { run, side, topic, durationMs: 0 }
      await runFranzGo(round, { mode: 'fill', records, ...backlog.fillFlags })
      rounds.push(round)
    }
    run.log(`  wrote the data of ${side}`)
    run.testbed.startWriteback()
    return { rounds, records, oldAtMs: performance.now() + (run.isSmoke ? 0 : ageMs) }
  })

/** Writes the data ahead of the workload named `before`. */
export function consumeBacklog(
  topology: Topology,
  backlog: Backlog,
  before: string,
): Pick<Workload, 'preparation' | 'measure'> {
  const prepare = async (run: WorkloadRun): Promise<void> => {
    await run.testbed.use(topology)
    for (const side of run.sides) await fillOnce(run, side, backlog)
  }
  const measure = async (run: WorkloadRun): Promise<void> => {
    await prepare(run)
    // The consume workloads precede this one, so one round suffices unless the cluster is new.
    // It also evicts the old data from the nodes' tail caches.
    await warmUp(run, consume(1), 0)
    await run.interleave(async (side, number) => {
      const { rounds, records, oldAtMs } = await fillOnce(run, side, backlog)
      const round = must(rounds[number - 1], 'a topic')
      await sleep(Math.max(0, oldAtMs - performance.now()))
      const sample = await backlog.read(round, records)
      await deleteLoadTopic(run.testbed.cluster(side), round.topic)
      return sample
    })
  }
  return { preparation: { before, prepare }, measure }
}
