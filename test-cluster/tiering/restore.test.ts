/** Deletes the volumes of a secured three-node cluster, and restores it from a real S3 server. */
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Kafka, logLevel, Partitioners } from 'kafkajs'
import { expect, onTestFinished, test, vi } from 'vitest'
import { command } from '../../packages/cli/test/support/in-process-cli.ts'
import { CliCluster } from '../support/cli-cluster.ts'
import { hasKcat, kcatConsume, parseLines } from '../support/kcat.ts'
import { allocatePorts } from '../support/ports.ts'
import { hasS3Server, S3Server, s3ServerKinds, s3Settings } from '../support/s3-server.ts'
import { fastTieringSettings } from '../support/tiering.ts'

const patiently = { timeout: 90_000, interval: 500 }
const password = 'password-of-shop'
const partitions = [0, 1, 2]

async function startSecured(settings) {
  const port = await allocatePorts()
  const cluster = new CliCluster({ port })
  onTestFinished(() => cluster.destroy())
  const overrides = Object.entries(settings).flatMap(pair => ['--override', pair.join('=')])
  await cluster.command(
    'up',
    '--detach',
    '--secure',
    '--port',
    `${port}`,
    '--registry-port',
    `${port + 3300}`,
    ...overrides,
  )
  const [caFile] = globSync(join(cluster.directory, '**/ca.{crt,pem}'))
  const asShop = [
    'security.protocol=SASL_SSL',
    'sasl.mechanism=SCRAM-SHA-512',
    'sasl.username=shop',
    `sasl.password=${password}`,
    `ssl.ca.location=${caFile}`,
  ].flatMap(each => ['-X', each])
  return {
    cluster,
    async admin(line: string, input = ''): Promise<string> {
      const { code, stdout, stderr } = await command(`${line} --dir ${cluster.directory}`, input)
      expect(code, `${line}: ${stderr}`).toBe(0)
      return stdout
    },
    shop: new Kafka({
      brokers: cluster.brokers,
      logLevel: logLevel.NOTHING,
      connectionTimeout: 10_000,
      ssl: { ca: readFileSync(caFile) },
      sasl: { mechanism: 'scram-sha-512', username: 'shop', password },
    }),
    async readAsShop(topic: string) {
      const lines = await kcatConsume(cluster.bootstrapServers, topic, ...asShop)
      return lines
        .map(line => ({ ...line, text: `${labelsOf(line.text)} ${line.text.length}` }))
        .toSorted((a, b) => a.partition - b.partition || a.offset - b.offset)
    },
  }
}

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

const labelsOf = (output: string): string[] => (output.match(/^\w+-\d+/gm) ?? []).toSorted()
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
  await vi.waitFor(() => admin(`schemas register orders-value ${files}/order.avsc`), patiently)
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
      await expect.poll(pending, patiently).toBe(0)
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
      expect(await vi.waitFor(() => admin(query), patiently)).toBe(responses[at])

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
