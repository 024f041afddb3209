/**
 * Runs the real workload against a cluster that is made to violate transactions. The verdict must
 * detect each violation.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ClusterClient } from '@trimaran/client'
import { startCluster } from '@trimaran/testkit'
import { apis } from '@trimaran/protocol'
import { describe, expect, onTestFinished, test } from 'vitest'
import { allowsHanging, hang } from '@trimaran/test-support/testkit/transactions'
import { HistoryFile, readHistory } from '../src/history-file.ts'
import { checkHistory } from '../src/history/index.ts'
import { Load } from '../src/load/load.ts'
import { singleTopic } from '../src/load/topics.ts'
import { transactionSettings } from '../src/load/transaction-writer.ts'
import { story } from './story.ts'

const timeout = 40_000
const always = 1_000_000
const how = { countLeaderAcks: false }

async function setUp() {
  const cluster = await startCluster({
    nodes: 1,
    config: { ...allowsHanging, ...transactionSettings },
  })
  await cluster.createTopic({ name: 'orders', partitions: 2 })
  const { bootstrapServers } = cluster
  const client = new ClusterClient({ bootstrapServers })
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-history-'))
  const file = new HistoryFile(join(directory, 'history.jsonl'))
  const topics = singleTopic('orders', 2, {})
  const clients = { producers: 2, consumers: 1, acks: -1, recordsPerSecond: 500 } as const
  const load = new Load({ bootstrapServers, topics, ...clients, transactions: true, seed: 1, file })
  onTestFinished(async () => {
    await Promise.all([load.close(), client.close()])
    await cluster.stop()
    file.close()
    rmSync(directory, { recursive: true })
  })
  const judgeNow = async () => {
    file.flush()
    return checkHistory(await readHistory(file.path), how)
  }
  /**
   * Blocks the writers from ending their transactions, and meanwhile writes markers to partition 0
   * only.
   */
  const forgeMarkers = async (transactionResult: boolean): Promise<void> => {
    const held = cluster.failNext({
      api: 'endTxn',
      error: 'CONCURRENT_TRANSACTIONS',
      times: always,
    })
    await expect.poll(() => always - held.left, { timeout }).toBeGreaterThan(8)
    const { openTransactions } = cluster
      .explain()
      .partitions.find(({ topic }) => topic === 'orders')!
    const marker = {
      transactionResult,
      coordinatorEpoch: 0,
      topics: [{ name: 'orders', partitionIndexes: [0] }],
    }
    await client.request(apis.writeTxnMarkers, {
      markers: openTransactions.map(open => ({ ...open, ...marker })),
    })
    held.cancel()
    await commits(load.counters.committedTransactionCount + 2)
  }
  const commits = async (count: number): Promise<void> => {
    await expect
      .poll(() => load.counters.committedTransactionCount, { timeout })
      .toBeGreaterThanOrEqual(count)
  }
  load.start()
  return { cluster, client, load, file, judgeNow, forgeMarkers, commits }
}

describe('a load with transactions', { timeout }, () => {
  test('produces commits, aborts and unknown outcomes with both protocols, and a correct cluster passes', async () => {
    const { load, file, judgeNow, commits } = await setUp()
    await commits(20)
    await expect
      .poll(() => (file.flush(), readFileSync(file.path, 'utf8')), { timeout })
      .toContain('"f":"txn","type":"info"')
    expect(await load.finish()).toEqual([])
    const { kept, anomalies, transactions } = await judgeNow()
    expect({ kept, anomalies }).toEqual({ kept: true, anomalies: {} })
    expect(Object.values(transactions)).not.toContain(0)
    for (const version of [1, 2])
      expect(readFileSync(file.path, 'utf8')).toContain(`"version":${version}`)
  })

  test('finds a commit that one partition has aborted: it is torn, and its writes are lost', async () => {
    const { load, judgeNow, forgeMarkers } = await setUp()
    await forgeMarkers(false)
    await load.finish()
    const { kept, lost, evidence } = await judgeNow()
    expect(kept).toBe(false)
    expect(lost).toBeGreaterThan(0)
    const torn = evidence.find(({ name }) => name === 'torn-transaction')
    expect(torn?.operations.map(({ what }) => what)).toContainEqual(
      expect.stringMatching(/^transaction \d+: committed$/),
    )
  })

  test('finds an abort that one partition has committed', async () => {
    const { load, judgeNow, forgeMarkers } = await setUp()
    // Only a fifth of the transactions are aborted, so it may take a few rounds to hit one.
    while ((await judgeNow()).anomalies['aborted-read'] === undefined) await forgeMarkers(true)
    await load.finish()
    expect(await judgeNow()).toMatchObject({
      kept: false,
      lost: 0,
      anomalies: { 'aborted-read': expect.any(Number) },
    })
  })

  test('finds a hanging transaction, and does not report the records after it as lost', async () => {
    const { client, load, judgeNow, commits } = await setUp()
    await hang(client, 'orders')
    await commits(5)
    expect(await load.finish(1000)).toContain('orders-0 could not be read to its end')
    const { kept, anomalies } = await judgeNow()
    expect({ kept, anomalies }).toEqual({ kept: false, anomalies: { 'hanging-transaction': 1 } })
  })

  test('is inconclusive for a cluster that rejects every transaction', async () => {
    const { cluster, load } = await setUp()
    cluster.failNext({
      api: 'findCoordinator',
      error: 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
      times: always,
    })
    expect(await load.finish()).toContainEqual(
      expect.stringMatching(/^transactor-1 committed no transaction .*AUTHORIZATION/),
    )
  })
})

test('a transaction of unknown outcome is torn if only its record in a compacted partition is read', () => {
  const table = { partition: 'table/0' }
  const history = story().transaction(1, { status: 'unknown' }).readToEnd()
  history.compacted.set(table.partition, { retentionMs: Infinity })
  history.send([1], 0, { transaction: 1 }).send([2], 0, { ...table, keys: ['a'], transaction: 1 })
  expect(checkHistory(history, how).anomalies).toEqual({})
  expect(checkHistory(history.poll('2@0', table), how).anomalies).toEqual({ 'torn-transaction': 1 })
})
