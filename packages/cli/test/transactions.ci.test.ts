import { ClusterClient, fetchCommitted } from '@trimaran/client'
import { startCluster } from '@trimaran/testkit'
import { beforeEach, describe, expect, onTestFinished, test } from 'vitest'
import {
  allowsHanging,
  begin,
  hang,
  hangingProducerId,
} from '@trimaran/test-support/testkit/transactions'
import { openTransactions } from '@trimaran/admin/partition-producers'
import { sharedCluster } from '@trimaran/test-support/cli/fixtures'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { startTrimaran, trimaran } from '@trimaran/test-support/cli/local-cli'

const { cluster, client, script } = await sharedCluster(3, allowsHanging)
beforeEach(async () => {
  await cluster.reset()
  await cluster.createTopic({ name: 'orders', partitions: 2 })
})

const start = (line: string) =>
  startTrimaran([...line.split(' '), '--bootstrap-server', cluster.bootstrapServers])
const run = (line: string) => command(`${line} --bootstrap-server ${cluster.bootstrapServers}`)
async function ok(line: string): Promise<string> {
  const { code, stdout, stderr } = await run(line)
  expect(code === 0 ? '' : `exit code ${code}: ${stderr}`).toBe('')
  return stdout
}
const json = async (line: string): Promise<unknown> => JSON.parse(await ok(`${line} --json`))
const settled = () => expect.poll(() => cluster.explain().transactions).toEqual([])
const consume = 'consume orders --from-beginning --exit-at-end'
const committed = () => ok(`${consume} --isolation read_committed`)
const timeout = 30_000

describe('consumers', { timeout }, () => {
  const consoleConsumer =
    'script kafka-console-consumer --topic orders --max-messages 1 --isolation-level'

  test('read_committed skips aborted records, and stops before open transactions', async () => {
    await (await begin(client, 'aborted', 'orders')).abort()
    await (await begin(client, 'committed', 'orders')).commit()
    await settled()
    await begin(client, 'open', 'orders')
    expect(await committed()).toBe('committed\n')
    expect(await ok(consume)).toBe('aborted\ncommitted\nopen\n')
    expect(await ok(`${consoleConsumer} read_committed --from-beginning`)).toBe('committed\n')
    expect((await run(`${consoleConsumer} read_comitted`)).stderr).toContain('not "read_comitted"')
  })

  test('a consumer that starts at the end receives the transaction that is open there', async () => {
    const producer = await begin(client, 'open', 'orders')
    const fetching = cluster.failNext({ api: 'fetch', delayMs: 1 })
    const reading = ok(`${consoleConsumer} read_committed --partition 0 --timeout-ms 5000`)
    await fetching.happened
    await producer.commit()
    expect(await reading).toBe('open\n')
  })

  test('a group commits its way past markers and aborted records, but not past what it has not printed', async () => {
    const offsetAfter = async (more = '') => {
      await settled()
      await ok(`${consume} --isolation read_committed --group billing${more}`)
      return (await fetchCommitted(client, 'billing', null)).get('orders-0')
    }
    await (await begin(client, 'shop', 'orders')).commit()
    await (await begin(client, 'shop', 'orders')).commit()
    expect(await offsetAfter(' -n 1')).toBe(1)
    expect(await offsetAfter()).toBe(4)
    await (await begin(client, 'shop', 'orders')).abort()
    expect(await offsetAfter()).toBe(6)
  })
})

describe('trimaran transactions', { timeout }, () => {
  test('list and describe show an open transaction, and abort fences its producer', async () => {
    const idle = await begin(client, 'done', 'orders')
    await idle.commit()
    const producer = await begin(client, 'shop', 'orders')
    expect(await ok('transactions list')).toMatch(/^done +CompleteCommit +\d+ +\d$/m)
    expect(await json('transactions list --open')).toMatchObject([
      { transactionalId: 'shop', state: 'Ongoing' },
    ])
    expect(await ok('transactions describe shop')).toMatch(
      /^shop: Ongoing\n.* ago\n +partitions +orders-0\n$/s,
    )
    expect(await ok('transactions abort shop')).toContain('Fenced the producer of shop')
    await expect(producer.commit()).rejects.toThrow('PRODUCER_FENCED')
    expect(await json('transactions describe shop')).toMatchObject({
      state: 'Empty',
      timeoutMs: 60_000,
      partitions: [],
    })
    expect(await json('transactions abort done')).toMatchObject({ fenced: false })
    await idle.send('orders', 0, [{ key: null, value: Buffer.from('again') }])
    await idle.commit()
    expect(await committed()).toBe('done\nagain\n')
  })

  test('abort by partition aborts a hanging transaction, and rejects an active one', async () => {
    await hang(client, 'orders')
    const producer = await begin(client, 'shop', 'orders')
    expect(await json('transactions list --hanging')).toMatchObject([
      { topic: 'orders', partition: 0, startOffset: 0, producerId: hangingProducerId },
    ])
    const abort = 'transactions abort --topic orders --partition 0'
    const listed = await ok('transactions list --topic orders')
    expect(listed).toMatch(/^orders +0 +1 .* shop$/m)
    expect(listed).toContain(abort)
    expect(await run(`${abort} --start-offset 1`)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(
        'To abort the whole transaction: trimaran transactions abort shop',
      ),
    })
    expect(await ok(abort)).toBe(
      'Aborted the transaction of producer 4711 at offset 0 of orders-0.\n',
    )
    await producer.commit()
    expect(await committed()).toBe('shop\n')
  })

  test('a transaction that completes during the search is not reported as hanging', async () => {
    const producer = await begin(client, 'shop', 'orders')
    const times = 1_000_000
    const loading = cluster.failNext({
      api: 'listTransactions',
      error: 'COORDINATOR_LOAD_IN_PROGRESS',
      times,
    })
    const search = openTransactions(client, { topic: 'orders' })
    await expect.poll(() => loading.left).toBeLessThan(times)
    await producer.commit()
    await settled()
    loading.cancel()
    expect(await search).toEqual([])
  })

  test('no transaction is reported as hanging while its coordinator is down', async () => {
    const config = {
      'transaction.state.log.replication.factor': 1,
      'transaction.state.log.min.isr': 1,
    }
    await using frail = await startCluster({ config })
    const { bootstrapServers } = frail
    const hasty = new ClusterClient({ bootstrapServers, retryTimeoutMs: 1500 })
    onTestFinished(() => hasty.close())
    await begin(hasty, 'shop', 'orders')
    await frail.stop(frail.explain().transactions[0]!.coordinator)
    expect(await trimaran('transactions', 'list', '-b', bootstrapServers)).toMatchObject({
      code: 4,
    })
    await expect(openTransactions(hasty, { topic: 'orders' })).rejects.toThrow(
      'coordinator is unavailable',
    )
  })

  test.each([
    ['abort', 2, 'either a transactional id, or the --topic and --partition'],
    ['abort shop --topic orders -p 0', 2, 'either a transactional id'],
    ['abort nobody', 1, 'There is no transactional id "nobody"'],
    ['abort --topic orders -p 2', 1, 'orders has partitions 0 to 1, not 2'],
    ['abort --topic orders -p 1', 1, 'orders-1 has no open transaction'],
  ])('%s exits with %i: %s', async (line, code, text) => {
    expect(await run(`transactions ${line}`)).toMatchObject({
      code,
      stderr: expect.stringContaining(text),
    })
  })
})

describe("Kafka's scripts", { timeout }, () => {
  async function rows(line: string): Promise<object[]> {
    const { code, stdout, stderr } = await script('kafka-transactions', line)
    expect(code === 0 ? '' : `exit code ${code}: ${stderr}`).toBe('')
    const [head = [], ...others] = stdout
      .split('\n')
      .slice(0, -1)
      .map(row => row.split(/ *\t/))
    return others.map(cells => Object.fromEntries(head.map((name, at) => [name, cells[at]])))
  }

  test('kafka-transactions lists, describes and terminates a transaction', async () => {
    const producer = await begin(client, 'shop', 'orders')
    const shown = { TransactionalId: 'shop', TransactionState: 'Ongoing' }
    expect(await rows('list --transactional-id-pattern sh.*')).toMatchObject([shown])
    expect(await rows('list --transactional-id-pattern sh.* --duration-filter 60000')).toEqual([])
    expect(await rows('describe --transactional-id shop')).toMatchObject([
      { ...shown, TopicPartitions: 'orders-0' },
    ])
    await rows('forceTerminateTransaction --transactionalId shop')
    await expect(producer.commit()).rejects.toThrow('PRODUCER_FENCED')
  })

  test.each(['--start-offset 0', '--producer-id 4711 --producer-epoch 0 --coordinator-epoch -1'])(
    'kafka-transactions finds a hanging transaction, and aborts it with %s',
    async which => {
      await hang(client, 'orders')
      await begin(client, 'shop', 'orders')
      expect(await rows('find-hanging --topic orders')).toEqual([])
      expect(await rows('find-hanging --broker-id 2 --max-transaction-timeout 0')).toMatchObject([
        { Topic: 'orders', ProducerId: '4711', StartOffset: '0' },
      ])
      await rows(`abort --topic orders --partition 0 ${which}`)
      expect(await rows('describe-producers --topic orders --partition 0')).toMatchObject([
        { CurrentTransactionStartOffset: '1' },
        { ProducerId: '4711', CurrentTransactionStartOffset: 'None' },
      ])
    },
  )

  const perfTest =
    'script kafka-producer-perf-test --topic orders --payload-monotonic --num-records 300'

  test('kafka-producer-perf-test commits a transaction whenever its duration is over', async () => {
    const report = await ok(
      `${perfTest} --throughput 500 --transactional-id perf --transaction-duration-ms 50`,
    )
    expect(report).toMatch(/^300 records sent/m)
    const numbers = (await committed()).trimEnd().split('\n').map(Number)
    expect(numbers.toSorted((a, b) => a - b)).toEqual(Array.from({ length: 300 }, (_, at) => at))
    const { producerEpoch } = (await json('transactions describe perf')) as {
      producerEpoch: number
    }
    expect(producerEpoch).toBeGreaterThan(1)
    const log =
      'script kafka-console-consumer --topic __transaction_state --from-beginning --timeout-ms 1500'
    const { stdout } = await run(
      `${log} --formatter org.apache.kafka.tools.consumer.TransactionLogMessageFormatter`,
    )
    expect(stdout).toMatch(/"transactionalId":"perf".*"topic":"orders"/)
    const rejected = await run(`${perfTest} --producer-props transactional.id=perf acks=1`)
    expect(rejected.stderr).toContain('transactions need idempotence and acks -1')
  })

  test('kafka-producer-perf-test aborts its transaction at Ctrl-C', async () => {
    const running = start(`${perfTest} --throughput 10 --transaction-duration-ms 60000`)
    await expect.poll(() => cluster.explain().transactions, { timeout }).toHaveLength(1)
    running.child.kill('SIGINT')
    await running.ended
    await settled()
    expect(await committed()).toBe('')
  })
})
