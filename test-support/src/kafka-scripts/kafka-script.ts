import { vi } from 'vitest'
import { Producer, type ClusterClient } from '@trimaran/client'
import { runScript } from '../../../packages/kafka-scripts/src/run.ts'
import type { Outcome } from '../cli/local-cli.ts'
import { watchStopListeners } from '../cli/stop-listeners.ts'

/**
 * Runs one of Kafka's scripts within this process, which is quicker than a new one. Only one may
 * run at a time.
 */
export async function kafkaScript(name: string, args: readonly string[]): Promise<Outcome> {
  const texts = { stdout: '', stderr: '' }
  const spies = (['stdout', 'stderr'] as const).map(stream =>
    vi.spyOn(process[stream], 'write').mockImplementation((chunk, ...rest) => {
      texts[stream] += String(chunk)
      rest.find(each => typeof each === 'function')?.()
      return true
    }),
  )
  using _ = watchStopListeners()
  try {
    const code = await runScript(name, args)
    return { code, ...texts }
  } finally {
    for (const spy of spies) spy.mockRestore()
  }
}

/** Writes `count` records to one partition. */
export async function fill(
  client: ClusterClient,
  topic: string,
  partition: number,
  count: number,
): Promise<void> {
  const producer = new Producer(client, { topic, acks: -1, onDelivery: () => {} })
  await producer.open()
  for (let at = 0; at < count; at++)
    await producer.send({ key: null, value: Buffer.from(`record ${at}`) }, partition)
  await producer.flush()
}
