import { startCluster } from 'trimaran'
import { describe, expect, onTestFinished, test } from 'vitest'
import { ClusterClient, TransactionalProducer } from '@trimaran/client'

const batch = (...values: string[]) =>
  values.map(value => ({ key: null, value: Buffer.from(value) }))

async function setUp(
  versionMax: 1 | 2,
  options: Parameters<typeof startCluster>[0] = { nodes: 1 },
) {
  const cluster = await startCluster(options)
  const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers })
  onTestFinished(async () => {
    await client.close()
    await cluster.stop()
  })
  await cluster.createTopic({ name: 'orders', partitions: 2 })
  const open = () => TransactionalProducer.open(client, { transactionalId: 'shop', versionMax })
  const values = async () =>
    (await cluster.records<string>('orders')).map(({ value }) => value).toSorted()
  return { cluster, open, values, producer: await open() }
}

describe.each([1, 2] as const)('with version %i of the protocol', version => {
  test('what is committed is read, and what is aborted is not', async () => {
    const { cluster, producer, values } = await setUp(version)
    const adds = cluster.failNext({ api: 'addPartitionsToTxn', delayMs: 1, times: 10 })
    const offsets = [
      producer.send('orders', 0, batch('a', 'b')),
      producer.send('orders', 0, batch('c')),
      producer.send('orders', 1, batch('d')),
    ]
    await producer.commit()
    expect(await Promise.all(offsets)).toEqual([0, 2, 0])
    expect(10 - adds.left).toBe(version === 1 ? 2 : 0)
    await producer.send('orders', 0, batch('aborted'))
    await producer.abort()
    await producer.commit()
    await producer.send('orders', 0, batch('e'))
    await producer.commit()
    expect(await values()).toEqual(['a', 'b', 'c', 'd', 'e'])
  })

  test('a transaction with a failed send is never committed', async () => {
    const { cluster, producer, open, values } = await setUp(version)
    await producer.send('orders', 0, batch('half'))
    cluster.failNext({ api: 'produce', error: 'INVALID_RECORD' })
    void producer.send('orders', 1, batch('other half'))
    await expect(producer.commit()).rejects.toThrow('orders-1: INVALID_RECORD')
    await expect(producer.send('orders', 0, batch('more'))).rejects.toThrow('INVALID_RECORD')
    await expect(producer.commit()).rejects.toThrow('INVALID_RECORD')
    const next = await open()
    await next.send('orders', 0, batch('whole'))
    await next.commit()
    expect(await values()).toEqual(['whole'])
  })

  test('a fenced producer reports the fencing', async () => {
    const { producer, open } = await setUp(version)
    await producer.send('orders', 0, batch('a'))
    await open()
    await expect(producer.commit()).rejects.toThrow('Transactional id "shop": PRODUCER_FENCED')
  })

  test('lost responses cause no duplicates, and the next transaction has a new epoch', async () => {
    const { cluster, producer, values } = await setUp(version)
    cluster.failNext({ api: 'produce', after: 'stored' })
    cluster.failNext({ api: 'endTxn', after: 'stored' })
    await producer.send('orders', 0, batch('a'))
    await producer.commit()
    await producer.send('orders', 0, batch('b'))
    expect(cluster.explain().transactions).toMatchObject([{ producerEpoch: 1 }])
    await producer.commit()
    expect(await values()).toEqual(['a', 'b'])
  })

  test('a transaction survives the failure of its coordinator', async () => {
    const { cluster, producer, values } = await setUp(version, { nodes: 3 })
    await producer.send('orders', 0, batch('a'))
    await cluster.kill(cluster.explain().transactions[0]!.coordinator)
    await producer.send('orders', 1, batch('b'))
    await producer.commit()
    expect(await values()).toEqual(['a', 'b'])
  }, 20_000)
})

test('the producer uses version 1 where the cluster has not finalized version 2', async () => {
  const { producer } = await setUp(2, { nodes: 1, config: { 'test.transaction.version': 1 } })
  expect(producer.version).toBe(1)
})
