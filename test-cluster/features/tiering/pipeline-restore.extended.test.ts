/** Restores a transactional Avro pipeline from a real S3 server, with a drill beside it. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startCluster } from '@trimaran/testkit'
import { type Kafka, Partitioners } from 'kafkajs'
import { expect, onTestFinished, test, vi } from 'vitest'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { hasS3Server, S3Server, s3Settings } from '../../support/s3-server.ts'
import { fastTieringSettings } from '../../support/tiering.ts'
import { password, startSecured } from './test/secured-cluster.ts'

const waitOptions = { timeout: 60_000, interval: 500 }
const groupId = 'billing'
/** A record starts with a zero byte and the schema ID. */
const schemaHeaderBytes = 5
const ordersPerBatch = 10

function temporaryFile(content: string): string {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-pipeline-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  writeFileSync(join(directory, 'file'), content)
  return join(directory, 'file')
}

/** All schemas have the same encoding, so a reused ID would decode, but with the wrong field. */
async function register({ admin }, subject: string, field: string): Promise<number> {
  const file = temporaryFile(
    JSON.stringify({
      type: 'record',
      name: 'Event',
      fields: [{ name: field, type: 'string', default: '' }],
    }),
  )
  const line = `schemas register ${subject} ${file} --type avro --json`
  return JSON.parse(await vi.waitFor(() => admin(line), waitOptions)).id
}

/** Registers a schema, and produces orders whose IDs start with the name of its field. */
async function order(cluster, field: string): Promise<void> {
  const schemaId = await register(cluster, 'orders-value', field)
  const lines = Array.from(
    { length: ordersPerBatch },
    (_, index) => `${index}|{"${field}":"${field}-${index}"}\n`,
  )
  await cluster.admin(`produce orders -k | --value-schema id:${schemaId}`, lines.join(''))
}

/** Returns the IDs of the committed records, and checks that each decodes with its own schema. */
async function decode({ admin }, topic: string): Promise<string[]> {
  const output = await admin(
    `consume ${topic} --from-beginning -e --isolation read_committed --decode-values`,
  )
  return output
    .split('\n')
    .filter(Boolean)
    .map(line => {
      const record = JSON.parse(line)
      const [id] = Object.values(record)
      expect(record).toEqual({ [topic === 'orders' ? id.split('-')[0] : 'invoiced']: id })
      return id
    })
    .toSorted()
}

/** Writes an invoice per order. Each batch is preceded by an aborted record that cannot decode. */
async function startPipeline(shop: Kafka, schemaId: number): Promise<() => Promise<void>> {
  const producer = shop.producer({
    transactionalId: groupId,
    createPartitioner: Partitioners.DefaultPartitioner,
  })
  const consumer = shop.consumer({ groupId, maxWaitTimeInMs: 200 })
  const header = Buffer.alloc(schemaHeaderBytes)
  header.writeInt32BE(schemaId, 1)
  await producer.connect()
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  await consumer.run({
    autoCommit: false,
    async eachBatch({ batch }) {
      const { topic, partition } = batch
      const aborted = await producer.transaction()
      await aborted.send({ topic: 'invoices', messages: [{ partition, value: 'aborted' }] })
      await aborted.abort()
      const transaction = await producer.transaction()
      const messages = batch.messages.map(({ value }) => ({
        partition,
        value: Buffer.concat([header, value.subarray(schemaHeaderBytes)]),
      }))
      await transaction.send({ topic: 'invoices', messages })
      const partitions = [{ partition, offset: String(Number(batch.lastOffset()) + 1) }]
      await transaction.sendOffsets({ consumerGroupId: groupId, topics: [{ topic, partitions }] })
      await transaction.commit()
    },
  })
  return async () => {
    await consumer.disconnect()
    await producer.disconnect()
  }
}

async function untilInvoiced(cluster): Promise<string[]> {
  const orders = await decode(cluster, 'orders')
  await expect
    .poll(async () => [...new Set(await decode(cluster, 'invoices'))], waitOptions)
    .toEqual(orders)
  return orders
}

const untilUploaded = ({ admin }) =>
  expect
    .poll(async () => JSON.parse(await admin('tier status --json')), waitOptions)
    .toMatchObject({ recoveryPointAgeMs: 0, failures: [] })

/** The drill deletes a topic and attempts a takeover, neither of which may reach production. */
async function runDrill({ access }: S3Server): Promise<void> {
  const source = Object.entries(s3Settings(access, 'production/')).map(([key, value]) => [
    key.replace('rsm.config.', 'rsm.config.source.'),
    value,
  ])
  const config = {
    ...fastTieringSettings,
    ...s3Settings(access, 'drill/'),
    ...Object.fromEntries(source),
  }
  const drill = await startCluster({ nodes: 1, config })
  onTestFinished(() => drill.stop())
  await expect.poll(() => drill.node(1).broker.image.tier, waitOptions).not.toBeNull()
  const run = (line: string) => command(`${line} -b ${drill.bootstrapServers}`)
  const restored = await run('restore --max-replication-factor 1 --allow-no-authorizer')
  expect(restored.code, `restore: ${restored.stderr}`).toBe(0)
  expect((await run('consume orders --from-beginning -e')).stdout.match(/early-\d/g)).toHaveLength(
    ordersPerBatch,
  )
  expect(await run('topics delete orders')).toMatchObject({ code: 0 })
  expect((await run('tier take-over --force --yes')).stderr).toContain('read-only source')
}

test.runIf(hasS3Server)(
  'after a drill and the loss of all disks, records decode and no input is skipped',
  { timeout: 600_000 },
  async () => {
    const server = await S3Server.start('minio')
    onTestFinished(() => server.stop())
    const settings = {
      ...fastTieringSettings,
      ...s3Settings(server.access, 'production/'),
      'remote.log.recovery.point.ms': '2000',
      'group.initial.rebalance.delay.ms': '0',
      'offsets.topic.num.partitions': '1',
      'transaction.state.log.num.partitions': '1',
    }
    const lost = await startSecured(settings)
    await lost.admin(`users create shop --password-file ${temporaryFile(password)}`)
    await lost.admin('topics create orders invoices -p 2 -c remote.storage.enable=true')
    for (const resource of [
      'topic orders',
      'topic invoices',
      `group ${groupId}`,
      `transactional-id ${groupId}`,
    ])
      await lost.admin(`acls allow shop all --${resource}`)
    const invoiceSchemaId = await register(lost, 'invoices-value', 'invoiced')
    const stopLost = await startPipeline(lost.shop, invoiceSchemaId)
    await order(lost, 'early')
    await untilInvoiced(lost)
    await untilUploaded(lost)
    await Promise.all([runDrill(server), order(lost, 'during')])
    await untilInvoiced(lost)
    await untilUploaded(lost)

    // An open transaction holds back the output, while its input and the offsets reach the bucket.
    await lost.admin('acls allow shop all --transactional-id hanging')
    const hanging = lost.shop.producer({ transactionalId: 'hanging', transactionTimeout: 600_000 })
    await hanging.connect()
    const open = await hanging.transaction()
    for (const partition of [0, 1])
      await open.send({ topic: 'invoices', messages: [{ partition, value: 'open' }] })
    await hanging.disconnect()
    await order(lost, 'late')
    const uncommitted = 'consume invoices --from-beginning -e --isolation read_uncommitted'
    await expect
      .poll(async () => (await lost.admin(uncommitted)).match(/late-\d/g), waitOptions)
      .toHaveLength(ordersPerBatch)
    await stopLost()
    const uploaded = await decode(lost, 'orders')
    await expect
      .poll(
        async () => JSON.parse(await lost.admin('tier status orders --json')).topics,
        waitOptions,
      )
      .toMatchObject([{ pendingBytes: 0 }])
    await order(lost, 'last')
    lost.cluster.destroy()

    const restored = await startSecured(settings)
    await restored.admin('restore')
    await register(restored, 'refunds-value', 'refunded')
    expect(await decode(restored, 'invoices')).toEqual(
      uploaded.filter(id => !id.startsWith('late')),
    )
    await order(restored, 'next')
    const stopRestored = await startPipeline(restored.shop, invoiceSchemaId)
    expect(await untilInvoiced(restored)).toEqual(expect.arrayContaining(uploaded))
    await stopRestored()
    await restored.cluster.down()
  },
)
