/** The loads with many partitions or consumers, and small batches. */
import {
  type Flags,
  measureByteRate,
  measureLatency,
  measureRate,
  runFranzGo,
} from './load-client.ts'
import { type Load, type Round, type SharedTopic, underLoad, useTopic } from './rounds.ts'
import type { WorkloadRun } from './runner.ts'

type Size = 'single' | 'replicated'

export const wideTopic: SharedTopic = { partitions: 500 }
export const pacedTopic: SharedTopic = { partitions: 100 }

const wideFlags = {
  mode: 'produce',
  clients: 3,
  bytes: 200,
  'batch-bytes': 2048,
  'round-robin': true,
}
const pacedFlags = { mode: 'latency', clients: 4, rate: 20_000, linger: '1ms' }
const fetchFlags = { mode: 'consume', 'partition-bytes': 1 << 20, 'fetch-bytes': 50 << 20 }
const smokeRecords = 20_000

export const wideProduce: Load = round => measureRate(round, wideFlags)

export const pacedLatency: Load = round => measureLatency(round, pacedFlags)

export const tailingLatency: Load = round =>
  measureLatency(round, { mode: 'latency', consumers: 30, rate: 500, bytes: 200 })

/** Runs the producers only if the preceding workload was not selected, or wrote too little. */
async function fillTo(round: Round, producerFlags: Flags, records: number): Promise<void> {
  while ((await runFranzGo(round, { mode: 'count' })).records < records)
    await runFranzGo(round, producerFlags)
}

/** Reads the same number of records on every side, however many it has written. */
const consumeLatest =
  (
    shared: SharedTopic,
    producerFlags: Flags,
    sizes: Record<Size, number>,
    measure: typeof measureRate,
  ) =>
  (topology: Size, warmUpSecondsMax: number) =>
  async (run: WorkloadRun): Promise<void> => {
    await run.testbed.use(topology)
    const [records, durationMs] = run.isSmoke ? [smokeRecords, 500] : [sizes[topology], 3_000]
    for (const side of run.sides) {
      const topic = await useTopic(run, side, shared)
      await fillTo({ run, side, topic, durationMs }, producerFlags, records)
    }
    const flags = { ...fetchFlags, last: records / shared.partitions }
    await underLoad(topology, round => measure(round, flags), warmUpSecondsMax, shared)(run)
  }

export const wideConsume = consumeLatest(
  wideTopic,
  wideFlags,
  { single: 2_000_000, replicated: 1_000_000 },
  measureRate,
)

export const pacedReplay = consumeLatest(
  pacedTopic,
  pacedFlags,
  { single: 240_000, replicated: 240_000 },
  measureByteRate,
)
