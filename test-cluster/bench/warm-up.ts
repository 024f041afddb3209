/**
 * Warms up both clusters with the same loads, because a JVM is not representative until its hot
 * code is compiled.
 */
import type { Address } from './client.ts'
import { consumeAll, produceTo, recordSizes, withTopic } from './load.ts'
import { createTopics, topicsOf, untilAllLed } from './many-topics.ts'

/**
 * The durations for large and small records. After ten seconds Trimaran is at full speed, but
 * Apache Kafka at only a third of its own.
 */
const produceMs = { ours: [10_000, 5_000], beside: [60_000, 30_000] } as const
const groupMembers = 3
const metadataTopics = 100
const metadataPartitions = 10

const secondsOf = ([large, small]: readonly [number, number]): number => (large + small) / 1000

/** The warm-up durations, for a measurement's method text. */
export const warmUpText = `Trimaran for ${secondsOf(produceMs.ours)} s and Kafka for ${secondsOf(produceMs.beside)} s`

/** Warms up the code that produces and consumes. */
export async function warmUp(
  addresses: readonly Address[],
  side: keyof typeof produceMs,
): Promise<void> {
  for (const [at, { valueBytes, batchBytes }] of recordSizes.entries()) {
    const topic = `warm-up-${valueBytes}-${process.pid}`
    await withTopic(addresses, topic, async () => {
      await produceTo(addresses, topic, {
        recordSizeBytes: valueBytes,
        batchBytes,
        durationMs: produceMs[side][at] ?? 0,
      })
      // The first group of a cluster waits for `__consumer_offsets`, which no measured one should.
      await consumeAll(addresses, topic, groupMembers)
    })
  }
}

/**
 * Warms up the code that creates topics, and returns their names. They stay, because a Kafka broker
 * is busy a minute after a topic was removed, when it deletes the files.
 */
export async function warmUpMetadata(addresses: readonly Address[]): Promise<readonly string[]> {
  const names = topicsOf(`warm-up-${process.pid}`, metadataTopics)
  for (const name of names) await createTopics(addresses, [name], metadataPartitions)
  await untilAllLed(addresses, names)
  return names
}
