import { Producer, withClient } from '@trimaran/client'
import { startCluster } from 'trimaran'
import { expect, test } from 'vitest'

const timeout = 180_000

async function call(url, schema?) {
  const options = schema && { method: 'POST', body: JSON.stringify({ schema }) }
  return (await fetch(url, options)).json()
}

test(
  'an isolated leader serves known IDs, and reports no newer one as missing (E4)',
  { timeout },
  async () => {
    await using cluster = await startCluster({ nodes: 3, registry: true })
    for (const url of cluster.registryUrls) await call(`${url}/subjects/a/versions`, '"int"')
    const leader = cluster.leaderOf('_schemas', 0)
    const [isolated, healthy] = [leader - 1, leader % 3].map(at => cluster.registryUrls[at])
    cluster.partition([leader])
    await expect
      .poll(() => call(`${healthy}/subjects/a/versions`, '"long"'), { timeout: 60_000 })
      .toMatchObject({ id: 2 })
    expect(await call(`${isolated}/schemas/ids/1`)).toMatchObject({ schema: '"int"' })
    expect(await call(`${isolated}/schemas/ids/2`)).toMatchObject({ error_code: 50001 })
    cluster.heal()
    expect(await call(`${isolated}/schemas/ids/2`)).toMatchObject({ schema: '"long"' })
  },
)

test(
  'a node loads a registry at its limits of 100,000 versions and nearly 64 MB',
  { timeout },
  async () => {
    await using cluster = await startCluster({ nodes: 1, registry: true })
    await cluster.createTopic({ name: '_schemas', configs: { 'cleanup.policy': 'compact' } })
    const count = 100_000
    await withClient({ bootstrapServer: cluster.bootstrapServers }, async client => {
      const producer = new Producer(client, { topic: '_schemas', acks: -1, onDelivery: () => {} })
      await producer.open()
      for (let id = 1; id <= count; id++) {
        const name = { subject: `subject${id}`, version: 1 }
        // One non-Latin character doubles the memory of a string.
        const schema = JSON.stringify({ type: 'int', note: `€${id}`.padEnd(540) })
        await producer.send({
          key: Buffer.from(JSON.stringify({ keytype: 'SCHEMA', ...name, magic: 1 })),
          value: Buffer.from(JSON.stringify({ ...name, id, schema })),
        })
      }
      await producer.flush()
    })
    const url = cluster.registryUrl
    await expect
      .poll(() => call(`${url}/schemas/ids/${count}/subjects`), { timeout })
      .toEqual([`subject${count}`])
    expect(await call(`${url}/subjects/a/versions`, '"int"')).toMatchObject({
      error_code: 42209,
      message: expect.stringContaining('100000 versions'),
    })
  },
)
