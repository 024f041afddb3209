import { cpSync, globSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { loadConfig } from '@trimaran/config/server-config'
import { snapshotRecords } from '@trimaran/metadata'
import kafkajs, { type Admin } from 'kafkajs'
import { expect, onTestFailed, onTestFinished, test } from 'vitest'
import { kafkaVersion } from '@trimaran/test-support/kafka-version'
import { readKafkaLog } from '../../../packages/kafka-import/src/kafka-log.ts'
import { convertLog } from '../../../packages/kafka-import/src/quorum-log.ts'
import { describeTree, temporaryDirectory } from '@trimaran/test-support/kafka-import/kafka-node'
import { hasApacheKafka } from '../../support/apache.ts'
import { hasKcat } from '../../support/kcat.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { runOk } from '../../support/run.ts'
import { MigratingCluster } from './migrating-cluster.ts'

const eventually = { timeout: 120_000, interval: 500 }
const topics = {
  orders: { 'retention.ms': '-1', 'min.insync.replicas': '2' },
  prices: { 'cleanup.policy': 'compact', 'segment.ms': '100', 'min.cleanable.dirty.ratio': '0' },
  payments: { 'segment.ms': '100' },
  pending: {},
  empty: {},
  single: { 'min.insync.replicas': '2' },
  deleted: {},
}
const topicNames = Object.keys(topics).filter(name => name !== 'deleted')

async function connected<T extends Pick<Admin, 'connect' | 'disconnect'>>(client: T): Promise<T> {
  await client.connect()
  onTestFinished(() => client.disconnect())
  return client
}

const createProducer = (cluster: MigratingCluster, user: string, transactionalId?: string) =>
  connected(
    cluster.client(user).producer({
      transactionalId,
      transactionTimeout: 900_000,
      idempotent: true,
      createPartitioner: kafkajs.Partitioners.DefaultPartitioner,
    }),
  )

const batch = (topic: string, prefix: string, length = 10) => ({
  topic,
  messages: Array.from({ length }, (_, at) => ({
    key: `key${at}`,
    value: `${prefix}-${at}`,
    headers: { at: `${at}` },
  })),
})

async function read(cluster: MigratingCluster, topic: string, isolation = 'read_committed') {
  const args = [
    '-C',
    '-e',
    '-q',
    '-b',
    cluster.bootstrap,
    '-t',
    topic,
    '-X',
    `isolation.level=${isolation}`,
  ]
  const { stdout } = await runOk('kcat', [...args, '-f', '%o %T %k %h %s\n'])
  return stdout.split('\n').filter(Boolean)
}

const listMetadata = async ({ bootstrap }: MigratingCluster) =>
  JSON.parse((await runOk('kcat', ['-L', '-J', '-b', bootstrap])).stdout)

const untilBrokers = (cluster: MigratingCluster, count: number): Promise<void> =>
  expect.poll(async () => (await listMetadata(cluster)).brokers, eventually).toHaveLength(count)

async function untilInSync(cluster: MigratingCluster): Promise<void> {
  await untilBrokers(cluster, 3)
  const underReplicated = async () =>
    (await listMetadata(cluster)).topics.filter(({ partitions }) =>
      partitions.some(({ isrs, replicas }) => isrs.length < replicas.length),
    )
  await expect.poll(underReplicated, eventually).toEqual([])
}

async function createMetadata(cluster: MigratingCluster, admin: Admin): Promise<void> {
  await admin.createTopics({
    waitForLeaders: false,
    topics: Object.entries(topics).map(([topic, configs]) => ({
      topic,
      replicaAssignment: [{ partition: 0, replicas: topic === 'single' ? [1, 2] : [1, 2, 3] }],
      configEntries: Object.entries(configs).map(([name, value]) => ({ name, value })),
    })),
  })
  for (const command of [
    'configs --alter --user alice --add-config SCRAM-SHA-512=[password=secret]',
    'configs --alter --user bob --add-config SCRAM-SHA-512=[password=secret]',
    'configs --alter --user alice --add-config producer_byte_rate=5000000',
    'configs --alter --broker-defaults --add-config message.max.bytes=2000000,min.insync.replicas=1',
    'acls --add --allow-principal User:alice --operation All --topic * --group * --transactional-id *',
    'acls --add --allow-principal User:bob --operation Write --topic empty',
  ])
    await cluster.tool(`kafka-${command}`)
}

/** Returns a transaction that is still open, and an idempotent producer. */
async function writeRecords(cluster: MigratingCluster, admin: Admin) {
  const producer = await createProducer(cluster, 'alice')
  const transactional = await createProducer(cluster, 'alice', 'payer')
  for (const topic of ['orders', 'deleted', 'single']) await producer.send(batch(topic, 'early'))
  for (let round = 0; round < 8; round++) {
    const transaction = await transactional.transaction()
    const outcome = round % 2 === 0 ? 'commit' : 'abort'
    for (const topic of ['payments', 'prices'])
      await transaction.send(batch(topic, outcome + round, 10 - round))
    await transaction[outcome]()
  }
  const compact = async () => {
    await producer.send(batch('prices', 'latest', 1))
    return (await read(cluster, 'prices', 'read_uncommitted')).join()
  }
  await expect.poll(compact, eventually).not.toContain('commit4-0')
  // Either broker could compact further, which would change what a consumer reads.
  await cluster.tool(
    'kafka-configs --alter --topic prices --add-config min.compaction.lag.ms=86400000',
  )

  // Node 1, the preferred leader, misses everything from here on.
  await cluster.stop('SIGTERM', [1])
  await admin.deleteTopics({ topics: ['deleted'] })
  await producer.send({ ...batch('orders', 'late'), compression: kafkajs.CompressionTypes.GZIP })
  await admin.deleteTopicRecords({ topic: 'orders', partitions: [{ partition: 0, offset: '3' }] })
  // Kafka 4 clears the ELR of the topic.
  await cluster.tool('kafka-configs --alter --topic single --add-config min.insync.replicas=1')
  const open = await (await createProducer(cluster, 'alice', 'slow')).transaction()
  await open.send(batch('pending', 'open'))
  return { producer, open }
}

async function observe(cluster: MigratingCluster) {
  const admin = await connected(cluster.client().admin())
  const records = {}
  for (const topic of topicNames) {
    // Replicas are compacted independently, so only the latest record of each key is comparable.
    const committed = await read(cluster, topic)
    records[topic] =
      topic === 'prices'
        ? new Map(committed.map(line => [line.split(' ')[2], line]))
        : [committed, await read(cluster, topic, 'read_uncommitted')]
  }
  const described = await cluster.tool('kafka-topics --describe')
  return {
    clusterId: (await admin.describeCluster()).clusterId,
    records,
    topics: described.map(line =>
      line
        .replaceAll(/Leader: \S+|Isr: .*/g, '')
        .replace(/(?<=Configs: ).*/, list => list.split(',').toSorted().join()),
    ),
    offsets: await admin.fetchOffsets({ groupId: 'classic' }),
    users: await cluster.tool('kafka-configs --describe --entity-type users'),
    acls: await cluster.tool('kafka-acls --list'),
    transactions: (await cluster.tool('kafka-transactions list')).map(line =>
      line.split(/\s+/).toSpliced(1, 1),
    ),
  }
}

/** Returns the next two records that each group reads with Apache's consumers. */
async function consumeInGroups(cluster: MigratingCluster, groups: string[]): Promise<string[]> {
  const values = []
  for (const group of groups) {
    const options = `--topic orders --group ${group} --max-messages 2`
    const lines = await cluster.tool(
      `kafka-console-consumer ${options} --from-beginning --command-property group.protocol=${group}`,
    )
    values.push(lines.filter(line => line.startsWith('early')).join())
  }
  return values
}

async function expectSharedRecord(cluster: MigratingCluster, value: string): Promise<void> {
  const command = 'kafka-console-share-consumer --topic single --group shared --max-messages 1'
  expect(await cluster.tool(command)).toEqual([value])
}

/** Checks our replay of Kafka's records against Kafka's own, which its snapshots contain. */
function expectSnapshotsToAgree(folder: string): void {
  const copy = temporaryDirectory()
  cpSync(folder, copy, { recursive: true })
  const convert = () => [
    ...snapshotRecords(convertLog(readKafkaLog(copy), '', loadConfig({})).translator.image),
  ]
  const expected = convert()
  const snapshots = globSync(`${copy}/*.checkpoint`).toSorted().toReversed()
  expect(snapshots.length).toBeGreaterThan(2)
  // The log may start at the oldest snapshot.
  for (const path of snapshots.slice(0, -1)) {
    rmSync(path)
    expect(convert(), `without ${path}`).toEqual(expected)
  }
}

test.runIf(hasApacheKafka && hasKcat).each([
  { version: kafkaVersion, controllerIds: [1, 2, 3], hasDynamicQuorum: false, signal: 'SIGTERM' },
  { version: kafkaVersion, controllerIds: [1, 2, 3], hasDynamicQuorum: true, signal: 'SIGKILL' },
  { version: '3.9.1', controllerIds: [4], hasDynamicQuorum: false, signal: 'SIGTERM' },
])(
  'clients resume after an import of Kafka $version, stopped with $signal',
  async layout => {
    const cluster = new MigratingCluster(temporaryDirectory(), await allocatePorts(), layout)
    onTestFinished(() => cluster.stop('SIGKILL'))
    onTestFailed(
      () => void process.stderr.write(cluster.logs.map(log => log.slice(-4000)).join('\n')),
    )
    await cluster.format()
    cluster.startKafka()
    await untilInSync(cluster)
    const admin = await connected(cluster.client().admin())
    await createMetadata(cluster, admin)
    // Kafka creates the internal topics only while three brokers are up.
    await expect.poll(() => admin.fetchOffsets({ groupId: 'classic' }), eventually).toEqual([])
    const isKafka4 = layout.version.startsWith('4.')
    if (isKafka4) {
      await (await createProducer(cluster, 'alice')).send(batch('single', 'shared', 1))
      await cluster.tool(
        'kafka-configs --alter --group shared --add-config share.auto.offset.reset=earliest',
      )
      await expectSharedRecord(cluster, 'shared-0')
    }
    const { producer, open } = await writeRecords(cluster, admin)
    const groups = isKafka4 ? ['classic', 'consumer'] : ['classic']
    expect(await consumeInGroups(cluster, groups)).toEqual(groups.map(() => 'early-3,early-4'))
    const before = await observe(cluster)
    const counts = ['orders', 'payments', 'pending'].map(name =>
      before.records[name].map(each => each.length),
    )
    expect(counts).toEqual([
      [17, 17],
      [28, 52],
      [0, 10],
    ])
    expect(await cluster.import(2)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('Kafka is running'),
    })
    await cluster.stop(layout.signal, [2, 3])
    await cluster.stop(layout.signal)

    expectSnapshotsToAgree(join(cluster.kafkaRoot, '3-metadata/__cluster_metadata-0'))
    const files = describeTree(cluster.kafkaRoot)
    for (const id of cluster.nodeIds) {
      const isClean = id === 1 || layout.signal === 'SIGTERM'
      const stderr = expect.stringMatching(isClean ? /^$/ : /did not shut down cleanly/)
      expect(await cluster.import(id)).toMatchObject({ code: 0, stderr })
    }
    for (const id of cluster.nodeIds) if (id !== 2) cluster.startTrimaran(id)
    await untilBrokers(cluster, 2)
    cluster.startTrimaran(2)
    await untilInSync(cluster)
    expect.soft(await observe(cluster)).toEqual(before)
    await cluster.tool('kafka-leader-election --election-type preferred --all-topic-partitions')
    const errorLines = cluster.logs.join('\n').match(/.*"level":[56]0.*/g)
    expect.soft(errorLines).toBeNull()
    await cluster.stop('SIGTERM')
    for (const id of cluster.nodeIds) cluster.startTrimaran(id)
    await untilInSync(cluster)
    expect.soft(await observe(cluster)).toEqual(before)

    expect(await consumeInGroups(cluster, groups)).toEqual(groups.map(() => 'early-5,early-6'))
    if (isKafka4) await expectSharedRecord(cluster, 'early-0')
    expect(await producer.send(batch('orders', 'new'))).toMatchObject([{ baseOffset: '20' }])
    await open.commit()
    await expect.poll(() => read(cluster, 'pending'), eventually).toHaveLength(10)
    const bob = await createProducer(cluster, 'bob')
    expect(await bob.send(batch('empty', 'new'))).toMatchObject([{ baseOffset: '0' }])
    await expect(bob.send(batch('orders', 'denied'))).rejects.toThrow(/Not authorized/)
    await cluster.stop('SIGTERM')

    expect(describeTree(cluster.kafkaRoot)).toEqual(files)
    cluster.startKafka()
    await untilInSync(cluster)
    expect.soft(await observe(cluster)).toEqual(before)
  },
  1_500_000,
)
