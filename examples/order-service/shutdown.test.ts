import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { expect, test } from 'trimaran/vitest'

test('SIGTERM: the current order is finished, and none is handled twice', async ({ cluster }) => {
  const ids = Array.from({ length: 30 }, (_, n) => `${n}`)
  const records = ids.map(id => ({ value: { id } }))
  await cluster.createTopic({ name: 'orders', partitions: 1, records })
  const handled: string[] = []
  for (const stopAt of [10, 30]) {
    const env = { ...process.env, KAFKA_BROKERS: cluster.bootstrapServers }
    const worker = spawn(process.execPath, [`${import.meta.dirname}/worker.ts`], { env })
    const exited = once(worker, 'exit')
    for await (const id of createInterface(worker.stdout))
      if (handled.push(id) === stopAt) worker.kill()
    expect(await exited).toEqual([0, null])
  }
  expect(handled).toEqual(ids)
  expect(cluster.lagOf('billing')).toBe(0)
})
