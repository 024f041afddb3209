/**
 * Alternately starts plaintext and secured clusters in this process, and prints each pair's times.
 */
import { startCluster } from 'trimaran'
import type { PairOfStarts, StartTimes } from './start-secured.ts'

async function timesOf(security: boolean): Promise<StartTimes> {
  const beganMs = performance.now()
  await using cluster = await startCluster({ security })
  const startMs = performance.now() - beganMs
  await cluster.createTopic({ name: 'first', records: [{ value: 'one' }] })
  return { startMs, firstRecordMs: performance.now() - beganMs }
}

for (let round = 0; round <= Number(process.argv[2]); round++) {
  // The second of a pair collects the garbage of the first.
  const pair: PairOfStarts =
    round % 2 === 0
      ? { plain: await timesOf(false), secured: await timesOf(true) }
      : { secured: await timesOf(true), plain: await timesOf(false) }
  if (round > 0) process.stdout.write(`${JSON.stringify(pair)}\n`)
}
