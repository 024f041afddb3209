import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { errorCodes } from '@trimaran/protocol'
import { scratchDirectory } from '@trimaran/test-support/scratch'
import { KafkaClient } from '@trimaran/test-support/server/kafka-client'
import {
  anyPorts,
  killNodes,
  NodeProcess,
  portOf,
} from '@trimaran/test-support/server/node-process'
import { afterEach, expect, test } from 'vitest'

const directory = scratchDirectory()
afterEach(killNodes)

async function start() {
  const node = new NodeProcess(
    { ...anyPorts, 'http.listener': '127.0.0.1:0', 'log.dirs': directory, 'test.faults': 'true' },
    { KAFKA_CREATE_TOPICS: 'orders:1:1' },
  )
  await node.logged('partition leader')
  const http = `http://127.0.0.1:${String((await node.logged('http served'))['port'])}`
  return { node, http, client: new KafkaClient(portOf(await node.logged('node started'))) }
}

test(
  'with default settings, one node keeps its acks=all writes in a power cut, and can show it (P31)',
  { timeout: 60_000 },
  async () => {
    const values = Array.from({ length: 50 }, (_, index) => `order ${index}`)
    const first = await start()
    for (const value of values)
      expect((await first.client.produce('orders', 0, value)).errorCode).toBe(errorCodes.NONE)
    await expect.poll(() => existsSync(join(directory, '.trimaran_synced'))).toBe(true)
    first.client.close()
    // The node exits before it responds.
    await Promise.allSettled([fetch(`${first.http}/faults/power-cut`, { method: 'POST' })])
    await first.node.exited
    await first.node.logged('fault injected: power loss')

    const { client, http } = await start()
    await expect
      .poll(() => client.consume('orders', 0), { timeout: 10_000 })
      .toMatchObject({ values })
    client.close()
    const events = await (await fetch(`${http}/status?events`)).text()
    expect(events).toMatch(/"hadSyncedWrites": ?true/)
  },
)
