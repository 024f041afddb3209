import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import kafkajs, { type Admin, type Kafka } from 'kafkajs'
import { expect, onTestFinished, test } from 'vitest'
import { kafkaVersion } from '@trimaran/test-support/kafka-version'
import { fetchJars, javaEnvironment } from '../../support/apache-programs.ts'
import { apache, hasApacheKafka, startApache } from '../../support/apache.ts'
import { hasJava } from '../../support/java.ts'
import { kafkaJs } from '../../support/kafkajs.ts'
import { hasKcat } from '../../support/kcat.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { measured, Running, runOk, until } from '../../support/run.ts'
import { Operator, recipe, seq } from './operator.ts'

const heading = 'Move from Apache Kafka'
const waitOptions = { timeout: 300_000, interval: 1000 }
const port = await allocatePorts()
const addresses = { old: `127.0.0.1:${port + 20}`, new: `127.0.0.1:${port + 1}` }

const topics = {
  orders: { partitions: 3, settings: { 'retention.ms': '-1', 'min.insync.replicas': '1' } },
  prices: { partitions: 4, settings: { 'cleanup.policy': 'compact' } },
  empty: { partitions: 2, settings: { 'message.timestamp.type': 'LogAppendTime' } },
  payments: { partitions: 1, settings: { 'unclean.leader.election.enable': 'true' } },
  // MirrorMaker 2 would leave this name out, and fail on its record.
  'large.replica': { partitions: 1, settings: { 'max.message.bytes': '3000000' } },
}

async function startKafka(directory: string): Promise<void> {
  const controller = `127.0.0.1:${port + 21}`
  const file = join(directory, 'kafka.properties')
  writeFileSync(
    file,
    `process.roles=broker,controller
    node.id=1
    controller.quorum.voters=1@${controller}
    controller.listener.names=CONTROLLER
    listeners=PLAINTEXT://${addresses.old},CONTROLLER://${controller}
    log.dirs=${directory}/kafka-data
    offsets.topic.replication.factor=1
    offsets.topic.num.partitions=1
    transaction.state.log.replication.factor=1
    transaction.state.log.num.partitions=1
    transaction.state.log.min.isr=1`,
  )
  await apache('kafka-storage', ['format', '-t', 'oldClusterAAAAAAAAAAAA', '-c', file])
  const broker = startApache(kafkaVersion, 'kafka.Kafka', [file])
  onTestFinished(() => broker.kill())
  const responses = (): Promise<unknown> => {
    broker.assertAlive()
    return runOk('kcat', ['-L', '-b', addresses.old]).catch(() => null)
  }
  await until('Kafka responds', responses, waitOptions.timeout, waitOptions.interval)
}

async function connected<T extends Pick<Admin, 'connect' | 'disconnect'>>(client: T): Promise<T> {
  await client.connect()
  onTestFinished(() => client.disconnect())
  return client
}

async function fill(kafka: Kafka, admin: Admin): Promise<void> {
  await admin.createTopics({
    waitForLeaders: false,
    topics: Object.entries(topics).map(([topic, { partitions, settings }]) => ({
      topic,
      numPartitions: partitions,
      configEntries: Object.entries(settings).map(([name, value]) => ({ name, value })),
    })),
  })
  const isLed = async (): Promise<unknown> => admin.fetchTopicOffsets('orders').catch(() => null)
  await until('the topics have leaders', isLed, waitOptions.timeout, waitOptions.interval)
  const producer = await connected(kafka.producer({ allowAutoTopicCreation: false }))
  // The partitions are not those that the keys would get.
  const order = (n: number) => ({
    partition: n % 3,
    key: 'k',
    value: `${n}`,
    headers: { n: `${n}` },
  })
  await producer.send({ topic: 'orders', messages: seq(0, 299).map(order) })
  const prices = [
    { key: 'a', value: '1' },
    { key: 'b', value: '2' },
    { key: 'c', value: null },
  ]
  await producer.send({ topic: 'prices', messages: prices })
  await producer.send({ topic: 'large.replica', messages: [{ value: 'x'.repeat(2_000_000) }] })
  const payer = await connected(kafka.producer({ transactionalId: 'payer', idempotent: true }))
  for (const [value, end] of [
    ['first', 'commit'],
    ['aborted', 'abort'],
    ['last', 'commit'],
  ]) {
    const transaction = await payer.transaction()
    await transaction.send({ topic: 'payments', messages: [{ value }] })
    await transaction[end]()
  }
  const commit = (groupId: string, topic: string, offsets: number[]): Promise<void> => {
    const partitions = offsets.map((offset, partition) => ({ partition, offset: `${offset}` }))
    return admin.setOffsets({ groupId, topic, partitions })
  }
  await commit('billing', 'orders', [100, 100, 100])
  await commit('behind', 'orders', [60, 60, 60])
  // Three records and their markers; MirrorMaker 2 would leave this name out.
  await commit('connect-payments', 'payments', [6])
}

/** Returns each record with all that it consists of, in the order of its partition. */
async function recordsOf(address: string, topic: string, level: string): Promise<string[]> {
  const how = ['-C', '-e', '-q', '-Z', '-X', `isolation.level=${level}`, '-f', '%p %T %k %h %s\n']
  const { stdout } = await runOk('kcat', ['-b', address, '-t', topic, ...how])
  return stdout.split('\n').toSorted((a, b) => a.slice(0, 1).localeCompare(b.slice(0, 1)))
}

async function shapeOf(admin: Admin, name: string, keys: string[]) {
  const type = kafkajs.ConfigResourceTypes.TOPIC
  const resources = [{ type, name, configNames: keys }]
  const [{ configEntries }] = (await admin.describeConfigs({ resources, includeSynonyms: false }))
    .resources
  const [{ partitions }] = (await admin.fetchTopicMetadata({ topics: [name] })).topics
  expect(partitions.map(({ replicas }) => replicas.length)).toEqual(partitions.map(() => 3))
  const settings = configEntries.map(({ configName, configValue }) => [configName, configValue])
  return { partitions: partitions.length, settings: Object.fromEntries(settings) }
}

async function offsetsOf(admin: Admin, groupId: string, topic: string): Promise<number[]> {
  const [{ partitions }] = await admin.fetchOffsets({ groupId, topics: [topic] })
  return partitions.map(({ offset }) => Number(offset))
}

test.skipIf(!hasApacheKafka || !hasKcat || !hasJava())(
  'a move from Apache Kafka keeps topics, settings, committed records and the offsets of groups',
  async () => {
    const operator = new Operator(port)
    await startKafka(operator.directory)
    const old = kafkaJs([addresses.old])
    const oldAdmin = await connected(old.admin())
    await fill(old, oldAdmin)
    await operator.run('trimaran cluster up --detach')
    const admin = await connected(kafkaJs([addresses.new]).admin())

    const [prepare, copy, look] = recipe(heading).map(block =>
      block.replaceAll('old:9092', addresses.old).replaceAll('new:9092', addresses.new),
    )
    await operator.run(prepare)
    await fetchJars(join(operator.directory, 'kafka'))
    const options = { cwd: operator.directory, env: javaEnvironment() }
    const mirror = new Running('bash', ['-c', `exec ${copy}`], options)
    onTestFinished(() => mirror.kill())

    const names = Object.keys(topics)
    await expect.poll(() => admin.listTopics(), waitOptions).toEqual(expect.arrayContaining(names))
    for (const [name, shape] of Object.entries(topics)) {
      await expect
        .poll(() => shapeOf(admin, name, Object.keys(shape.settings)), waitOptions)
        .toEqual(shape)
      const committed = await recordsOf(addresses.old, name, 'read_committed')
      await expect
        .poll(() => recordsOf(addresses.new, name, 'read_uncommitted'), waitOptions)
        .toEqual(committed)
    }
    expect(await operator.run('trimaran consume payments --from-beginning --exit-at-end')).toBe(
      'first\nlast\n',
    )
    await expect
      .poll(() => offsetsOf(admin, 'billing', 'orders'), waitOptions)
      .toEqual([100, 100, 100])
    await expect
      .poll(() => offsetsOf(admin, 'connect-payments', 'payments'), waitOptions)
      .toEqual([2])
    const shown = await operator.run(look)
    expect(shown).toMatch(/^orders:0:100$[^]*^billing +orders +0 +100 +100 +0 /m)
    expect(shown).not.toContain('.internal:')

    // MirrorMaker drops offset syncs during a burst, so `behind` may get no offset. It must
    // translate an offset above the sync that it used for `billing`.
    const messages = seq(300, 359).map(n => ({ partition: n % 3, value: `${n}` }))
    await (await connected(old.producer())).send({ topic: 'orders', messages })
    const partitions = seq(0, 2).map(partition => ({ partition, offset: '110' }))
    await oldAdmin.setOffsets({ groupId: 'lagging', topic: 'orders', partitions })
    const lagging = (): Promise<number[]> => offsetsOf(admin, 'lagging', 'orders')
    await expect.poll(async () => Math.min(...(await lagging())), waitOptions).toBeGreaterThan(0)
    await expect.poll(() => operator.values('orders'), waitOptions).toHaveLength(360)

    mirror.child.kill('SIGINT')
    await mirror.outcome(waitOptions.timeout)
    const behind = await offsetsOf(admin, 'behind', 'orders')
    measured(`a group at offset 60 resumes at ${behind.join(', ')}`)
    expect(Math.max(...behind)).toBeLessThanOrEqual(60)
    expect(Math.max(...(await lagging()))).toBeLessThanOrEqual(110)
    expect(await operator.values('orders')).toHaveLength(360)
    const inOld = (await oldAdmin.listTopics()).filter(name => !name.startsWith('__'))
    expect(inOld.toSorted()).toEqual(names.toSorted())
  },
  1_200_000,
)
