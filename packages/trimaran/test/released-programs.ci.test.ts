import { expect, test } from 'vitest'
import * as main from 'trimaran'
import * as client from 'trimaran/client'
import * as history from 'trimaran/history'
import * as perf from 'trimaran/perf'

test('a cluster is driven as in 0.1.0', async () => {
  await using cluster = new main.Cluster({ nodes: 3, inMemory: true, logLevel: 'silent' })
  await cluster.start()
  await cluster.createTopic({ name: 'orders', partitions: 1, replicationFactor: 3, configs: {} })
  expect(cluster.node(1)).toBeInstanceOf(main.ClusterNode)
  expect(cluster.nodeIds).toContain(cluster.leaderOf('orders', 0))
  expect(cluster.nodeIds).toContain(cluster.controller())
  const added = await cluster.addNode([1, 2, 3])
  await cluster.addVoter(added)
  await cluster.removeVoter(added)
  cluster.failNext({ api: 'produce', error: 6, times: 1, nodeId: 1, topic: 'orders' })
  cluster.pause(added)
  cluster.resume(added)
  cluster.partition([1, 2, 3], [added])
  cluster.partitionOneWay({ from: [added], to: [1] })
  cluster.heal()
  await cluster.kill(added)
  await cluster.restart(added)
  await cluster.stop(added)
  expect(cluster.explain().nodes).toHaveLength(4)
})

test('the client writes, reads and commits as in 0.1.0', async () => {
  await using cluster = await main.startCluster({ nodes: 1 })
  expect(cluster).toBeInstanceOf(main.Cluster)
  await cluster.createTopic({ name: 'orders', partitions: 1 })
  const place = { topic: 'orders', partition: 0 }
  await client.withClient({ bootstrapServer: cluster.bootstrapServers }, async kafka => {
    expect(kafka).toBeInstanceOf(client.ClusterClient)
    const key = Buffer.from('abc')
    const producer = new client.Producer(kafka, { topic: 'orders', acks: -1 })
    await producer.open()
    await producer.send({ key, value: null }, client.partitionForKey(key, 1))
    await producer.flush()
    expect(client.murmur2(key)).toBe(479470107)
    expect([...client.byLeader(await kafka.topic('orders'), [0])]).toEqual([[1, [0]]])
    expect((await client.listOffsets(kafka, 'orders', [0], client.earliest)).get(0)).toBe(0)
    expect((await client.listOffsets(kafka, 'orders', [0], client.latest)).get(0)).toBe(1)
    const reader = new client.PartitionReader(kafka, { readCommitted: false })
    reader.assign([{ ...place, nextOffset: 0, highWatermark: -1 }])
    expect(await reader.poll()).toMatchObject([{ ...place, offset: 0 }])
    const outsider = { memberId: '', generationId: -1 }
    await client.commitOffsets(kafka, 'billing', [{ ...place, offset: 1 }], outsider)
    const committed = await client.fetchCommitted(kafka, 'billing', null)
    expect(committed.get(client.partitionName('orders', 0))).toBe(1)
    const member = new client.GroupMember(kafka, 'billing', ['orders'])
    expect(await member.join()).toEqual([place])
    await member.leave()
    await expect(kafka.topic('missing')).rejects.toMatchObject({ name: 'CliError', exitCode: 1 })
  })
  const [address] = client.parseBootstrap(cluster.bootstrapServers)
  const connection = await client.KafkaConnection.connect({ ...address!, clientId: 'old' })
  expect(connection.isOpen).toBe(true)
  connection.close()
  expect(new client.ConnectionError('gone').name).toBe('ConnectionError')
  expect(new client.RetriableError(client.outcomeText(6), true).message).toContain('NOT_LEADER')
})

test('loads run as in 0.1.0', async () => {
  await using cluster = await main.startCluster({ nodes: 1 })
  await cluster.createTopic({ name: 'orders', partitions: 1 })
  const { bootstrapServers } = cluster
  const load = { bootstrapServers, topic: 'orders', recordSizeBytes: 16, numRecords: 5 }
  const reading = { bootstrapServers, topics: ['orders'], fromBeginning: true, untilEnd: true }
  expect((await perf.runProduce(load)).records).toBe(5)
  expect((await perf.runConsume(reading)).records).toBe(5)
  expect((await perf.runEndToEnd({ ...load, throughput: 1000 })).records).toBe(5)
  const histogram = new perf.LatencyHistogram()
  histogram.record(2)
  expect([histogram.summary().maxMs, perf.MEGABYTE]).toEqual([2, 1024 * 1024])
})

test('a history is judged as in 0.1.0', () => {
  const past = new history.History()
  const reader = new history.HistoryReader(past)
  const at = { process: 'client', partition: 'orders/0' }
  for (const line of [
    {
      f: 'send',
      type: 'invoke',
      op: 1,
      time: 1,
      values: [1, 2],
      acks: -1,
      idempotent: true,
      ...at,
    },
    { f: 'fault', time: 2, what: 'kill', node: 1, harms: true },
    { f: 'send', type: 'ok', op: 1, time: 3, offset: 0 },
    { f: 'poll', time: 4, invoked: 4, records: [[0, 1]], ...at },
    { f: 'read-to-end', partition: 'orders/0' },
  ])
    reader.take(JSON.stringify(line))
  expect(() => reader.take('{"f":"send"}')).toThrow(history.HistoryFormatError)
  expect(history.judge(past, { countLeaderAcks: false }).kept).toBe(false)
  const [loss] = history.findAnomalies(past)
  expect(loss?.values).toEqual([2])
  expect(history.reorderings).not.toContain(loss?.name)
  expect(history.evidenceOf(past, loss!)).toBeTypeOf('object')
  expect(history.seenLogs(past).get('orders/0')).toBeInstanceOf(history.SeenLog)
  expect([...history.readsByValue(past)]).toEqual([1])
  expect(history.statusIn(history.transactionsById(past), past.sends[0]!)).toBe('acked')
  expect(history.faultCosts(past)).toHaveLength(1)
  expect(history.median([3, 1, 2])).toBe(2)
})
