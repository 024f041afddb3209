/** Deletes the volumes of a secured three-node cluster, and restores it from a real S3 server. */
import { globSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Kafka, Partitioners } from 'kafkajs'
import { expect, onTestFinished, test, vi } from 'vitest'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { hasKcat, parseLines } from '../../support/kcat.ts'
import { hasS3Server, S3Server, s3ServerKinds, s3Settings } from '../../support/s3-server.ts'
import { fastTieringSettings } from '../../support/tiering.ts'
import { labelsOf, password, startSecured } from './test/secured-cluster.ts'

const waitOptions = { timeout: 90_000, interval: 500 }
const partitions = [0, 1, 2]

/** Every third transaction is aborted. */
async function transact(shop: Kafka, label: string, count: number): Promise<void> {
  const producer = shop.producer({
    transactionalId: 'checkout',
    createPartitioner: Partitioners.DefaultPartitioner,
  })
  await producer.connect()
  for (let number = 0; number < count; number++) {
    const value = `${label}-${number}`
    const transaction = await producer.transaction()
    // If one broker makes kafkajs retry, it sends its pending requests to the others twice.
    for (const partition of partitions) {
      const messages = [{ partition, value: value.padEnd(100_000, '.') }]
      await transaction.send({ topic: 'orders', messages })
    }
    await transaction.send({ topic: 'stock', messages: [{ key: `${number % 5}`, value }] })
    await (number % 3 === 1 ? transaction.abort() : transaction.commit())
  }
  await producer.disconnect()
}

const endsOf = (report, topic: string): number[] =>
  report.topics.find(({ name }) => name === topic).partitions.map(each => each.endOffset)
const consumeAs = (group: string): string =>
  `consume orders --group ${group} --from-beginning -e --isolation read_committed`

async function prepare({ admin }, files: string): Promise<void> {
  writeFileSync(join(files, 'password'), password)
  writeFileSync(join(files, 'order.avsc'), '{"type":"enum","name":"Size","symbols":["SMALL"]}')
  await admin(`users create shop --password-file ${files}/password`)
  await admin(
    'topics create orders --partitions 3 --config remote.storage.enable=true --config segment.bytes=1048576',
  )
  await admin('topics create stock --partitions 1 --config cleanup.policy=compact')
  await admin('topics create payroll --partitions 1 --config remote.storage.enable=true')
  await admin('topics create scratch --partitions 1')
  for (const resource of ['--topic orders', '--topic stock', '--transactional-id checkout'])
    await admin(`acls allow shop all ${resource}`)
  await admin('quotas set --user shop producer_byte_rate=100MiB')
  await vi.waitFor(() => admin(`schemas register orders-value ${files}/order.avsc`), waitOptions)
  await admin('produce payroll', 'secret\n')
  await admin('produce scratch', 'lost\n')
}

test.runIf(hasS3Server && hasKcat).each(s3ServerKinds)(
  'a cluster that lost all volumes is restored from %s (S10)',
  { timeout: 600_000 },
  async kind => {
    const server = await S3Server.start(kind)
    onTestFinished(() => server.stop())
    const files = mkdtempSync(join(tmpdir(), 'trimaran-restore-'))
    onTestFinished(() => rmSync(files, { recursive: true }))
    const settings = {
      ...fastTieringSettings,
      ...s3Settings(server.access, 'restore/'),
      'remote.log.recovery.point.ms': '2000',
      'remote.log.delete.delay.ms': '2000',
      'group.initial.rebalance.delay.ms': '0',
      'offsets.topic.num.partitions': '1',
    }
    const lost = await startSecured(settings)
    async function untilUploaded(topic: string, records): Promise<void> {
      const pending = async () => {
        const report = await lost.admin('restore --dry-run --json')
        if (/abortedTransactions|groupOffsetsTimeMs/.test(report)) return records.length
        const ends = endsOf(JSON.parse(report), topic)
        return records.filter(({ partition, offset }) => offset >= ends[partition]).length
      }
      await expect.poll(pending, waitOptions).toBe(0)
    }
    await prepare(lost, files)
    await transact(lost.shop, 'early', 15)
    await lost.admin(consumeAs('behind'))
    await transact(lost.shop, 'uploaded', 1)
    const uploaded = await lost.readAsShop('orders')
    expect(uploaded).toHaveLength(33)
    await untilUploaded('orders', uploaded)

    // One group gets ahead of the bucket.
    await lost.admin('configs alter topic orders --set remote.log.copy.disable=true')
    await transact(lost.shop, 'local', 3)
    expect(labelsOf(await lost.admin(consumeAs('ahead')))).toContain('local-2')
    const groupRecords = await lost.admin(
      'consume __consumer_offsets --from-beginning -e -f %p:%o\\n',
    )
    const [orders, stock] = [await lost.readAsShop('orders'), await lost.readAsShop('stock')]
    await untilUploaded('__consumer_offsets', parseLines(groupRecords.replaceAll(':', ' ')))
    await untilUploaded('stock', stock)
    const queries = [
      'acls list',
      'quotas list',
      'users list',
      'schemas show orders-value',
      'configs describe topic orders',
    ]
    const responses = []
    for (const query of queries) responses.push(await lost.admin(query))
    lost.cluster.destroy()

    const { cluster, admin, shop, readAsShop } = await startSecured(settings)
    expect(await admin('users list')).not.toContain('shop')
    expect(await admin('restore --dry-run')).toMatch(/^Not covered .*: scratch$/m)
    const [asBob] = globSync(join(cluster.directory, '**/bob.properties'))
    const denied = await command(
      `restore --dry-run -b ${cluster.bootstrapServers} --command-config ${asBob}`,
    )
    expect(denied.stderr).toContain('CLUSTER_AUTHORIZATION_FAILED')
    const announced = JSON.parse(await admin('restore --dry-run --json'))

    expect(JSON.parse(await admin('restore --json'))).toEqual({ ...announced, isDone: true })

    const prefix = orders.filter(
      ({ partition, offset }) => offset < endsOf(announced, 'orders')[partition],
    )
    expect(prefix).toEqual(uploaded)
    expect(await readAsShop('orders')).toEqual(prefix)
    expect(await readAsShop('stock')).toEqual(stock)
    await expect(readAsShop('payroll')).rejects.toThrow(/authorization failed/i)
    expect(await admin('consume payroll --from-beginning -e')).toBe('secret\n')
    expect(await admin('consume scratch --from-beginning -e')).toBe('')
    for (const [at, query] of queries.entries())
      expect(await vi.waitFor(() => admin(query), waitOptions)).toBe(responses[at])

    await transact(shop, 'new', 4)
    const added = ['new-0', 'new-2', 'new-3'].flatMap(label => partitions.map(() => label))
    expect(labelsOf(await admin(consumeAs('ahead')))).toEqual(added)
    expect(labelsOf(await admin(consumeAs('behind')))).toEqual([
      ...added,
      ...partitions.map(() => 'uploaded-0'),
    ])
    await cluster.down()
  },
)
