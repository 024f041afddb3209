import { join } from 'node:path'
import { partitionFor } from '@trimaran/coordinator'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { apache, hasApacheKafka, rows } from '../../../support/apache.ts'
import { CliCluster } from '../../../support/cli-cluster.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { RawProducer } from '../../../support/raw-producer.ts'
import { freshName, TransactionProbe } from '../../../support/transaction-probe.ts'

const timeout = 240_000

describe.skipIf(!hasApacheKafka)("Apache's tools for operators", { timeout }, () => {
  let cluster: CliCluster
  let probe: TransactionProbe
  beforeAll(async () => {
    // Without verification a client can open a transaction that its coordinator does not know,
    // which then hangs.
    const settings = { 'transaction.partition.verification.enable': 'false' }
    cluster = await CliCluster.up({ port: await allocatePorts(), settings })
    probe = new TransactionProbe(cluster.bootstrapServers)
  })
  afterAll(async () => {
    await probe?.close()
    await cluster?.down()
  })

  /** Returns the rows that kafka-transactions prints, by the titles of their columns. */
  async function transactions(line: string): Promise<Record<string, string | undefined>[]> {
    const args = ['--bootstrap-server', cluster.bootstrapServers, ...line.split(' ')]
    const [titles = [], ...table] = rows((await apache('kafka-transactions', args)).stdout)
    return table.map(row => Object.fromEntries(titles.map((title, at) => [title, row[at]])))
  }

  async function openTransaction(topic: string): Promise<RawProducer> {
    const producer = new RawProducer(probe, freshName('open'))
    await producer.init()
    expect(await producer.write(topic, 0, 'open')).toBe('NONE')
    return producer
  }

  test('kafka-transactions lists and describes an open transaction and its producer, and ends it by force', async () => {
    const topic = await probe.newTopic('described', 1)
    await probe.write(topic, ['before'])
    const producer = await openTransaction(topic)
    const { id } = producer
    const ProducerId = String(producer.identity.producerId)
    const coordinator = String(await probe.coordinatorId(id))
    const open = { TransactionalId: id, ProducerId, TransactionState: 'Ongoing' }
    expect(await transactions('list')).toContainEqual({ ...open, Coordinator: coordinator })
    expect(await transactions(`describe --transactional-id ${id}`)).toMatchObject([
      {
        ...open,
        CoordinatorId: coordinator,
        TransactionTimeoutMs: '600000',
        TopicPartitions: `${topic}-0`,
      },
    ])
    expect(await transactions(`describe-producers --topic ${topic} --partition 0`)).toContainEqual(
      expect.objectContaining({
        ProducerId,
        LastSequence: '0',
        CurrentTransactionStartOffset: '1',
      }),
    )
    await transactions(`forceTerminateTransaction --transactionalId ${id}`)
    expect(await probe.values(topic)).toEqual(['before'])
    expect(await producer.end('commit')).toBe('PRODUCER_FENCED')
  })

  test('find-hanging distinguishes a hanging transaction from an open one, and abort unblocks readers', async () => {
    const topic = await probe.newTopic('held', 1)
    const hanging = new RawProducer(probe, freshName('hanging'), 1)
    await hanging.init()
    expect(await hanging.produce(topic, 0, 'hanging')).toBe('NONE')
    const open = await openTransaction(topic)
    const findHanging = `find-hanging --topic ${topic} --max-transaction-timeout 0`
    expect(await transactions(findHanging)).toMatchObject([
      {
        Topic: topic,
        Partition: '0',
        ProducerId: String(hanging.identity.producerId),
        StartOffset: '0',
      },
    ])
    await open.end('commit')
    await probe.untilState(open.id, 'CompleteCommit')
    expect(await probe.ends(topic, { readCommitted: true })).toEqual([0])
    await transactions(`abort --topic ${topic} --partition 0 --start-offset 0`)
    expect(await probe.values(topic)).toEqual(['open'])
    expect(await transactions(findHanging)).toEqual([])
  })

  test('kafka-dump-log decodes the log of transactions and the markers', async () => {
    const topic = await probe.newTopic('dumped', 1)
    const producer = await openTransaction(topic)
    const { id } = producer
    await producer.end('commit')
    await producer.write(topic, 0, 'undone')
    await producer.end('abort')
    await probe.untilState(id, 'CompleteAbort')
    const dump = async (name: string, partition: number, option: string): Promise<string> => {
      const data = cluster.dataDirectory(await cluster.leaderOf(name, partition))
      const file = join(data, `${name}-${partition}`, `${'0'.repeat(20)}.log`)
      return (await apache('kafka-dump-log', ['--files', file, option])).stdout
    }
    const log = await dump('__transaction_state', partitionFor(id, 50), '--transaction-log-decoder')
    const records = log.split('\n').filter(line => line.includes(`"transactionalId":"${id}"`))
    const states = records.map(line => /"transactionStatus":"(\w+)"/.exec(line)?.[1])
    expect(states).toEqual(
      'Empty Ongoing PrepareCommit CompleteCommit Ongoing PrepareAbort CompleteAbort'.split(' '),
    )
    expect(records[1]).toContain(`{"topic":"${topic}","partitionIds":[0]}`)
    const data = await dump(topic, 0, '--print-data-log')
    expect(data.match(/(?<=endTxnMarker: )\w+/g)).toEqual(['COMMIT', 'ABORT'])
  })
})
