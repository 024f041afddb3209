/** Warms both clusters up in the same way, because a JVM's speed says nothing until it has compiled its hot code. */
import type { Address } from './client.ts'
import { consumeAll, produceTo, recordSizes, withTopic } from './load.ts'
import { createTopics, topicsOf, untilAllLed } from './many-topics.ts'

/** The times for large and for small records. After ten seconds Apache Kafka has only a third of its speed. */
const produceMs = [60_000, 30_000] as const
const metadataTopics = 100
const metadataPartitions = 10

/** Warms up the code that produces and consumes. */
export async function warmUp(addresses: readonly Address[]): Promise<void> {
  for (const [at, { valueBytes, batchBytes }] of recordSizes.entries()) {
    const topic = `warm-up-${valueBytes}-${process.pid}`
    await withTopic(addresses, topic, async () => {
      await produceTo(addresses, topic, {
        recordSizeBytes: valueBytes,
        batchBytes,
        durationMs: produceMs[at] ?? 0,
      })
      await consumeAll(addresses, topic, null)
    })
  }
}

/**
 * Warms up the code that creates topics, and returns their names. They stay, because a Kafka broker is busy a minute
 * after a topic was removed, when it deletes the files.
 */
export async function warmUpMetadata(addresses: readonly Address[]): Promise<readonly string[]> {
  const names = topicsOf(`warm-up-${process.pid}`, metadataTopics)
  for (const name of names) await createTopics(addresses, [name], metadataPartitions)
  await untilAllLed(addresses, names)
  return names
}
