/** Moves from a running Apache Kafka and back, with the commands that a user runs. */
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import {
  alterConfigs,
  configSources,
  describeConfigs,
  topicResource,
} from '@trimaran/admin/configs'
import { alterShareOffsets } from '@trimaran/admin/share-offsets'
import { createPartitions, createTopics } from '@trimaran/admin/topics'
import { findTransaction } from '@trimaran/admin/transactions'
import { ShareConsumer, TransactionalProducer } from '@trimaran/client'
import { allocatePorts } from '@trimaran/test-support/ports'
import { startCluster } from '@trimaran/testkit'
import { expect, onTestFinished, test } from 'vitest'
import { hasApacheKafka } from '../../support/apache.ts'
import { CliCluster } from '../../support/cli-cluster.ts'
import { hasKcat } from '../../support/kcat.ts'
import { cliMain, installed, measured, run, Running, runOk, seconds } from '../../support/run.ts'
import { createConsumers, dump } from './consumers.ts'
import { Load, topicConfigs } from './load.ts'
import { startSecuredKafka, timeoutMs } from './secured-kafka.ts'

const canRun = hasApacheKafka && hasKcat && installed('go', ['version'], 'kafka-go needs it')
const eventually = { timeout: timeoutMs, interval: 1000 }
/** The target has no authorizer. */
const withoutAcls = '--exclude acl:*'
const testTimeoutMs = 6 * timeoutMs

async function setUp(version: string, kafkaNodes: number[], nodes: number) {
  const root = mkdtempSync(join(tmpdir(), 'trimaran-mirror-'))
  onTestFinished(() => rmSync(root, { recursive: true, force: true }))
  const kafka = await startSecuredKafka(root, version, kafkaNodes)
  const target = await CliCluster.up({ port: await allocatePorts(), nodes, hasRegistry: true })
  onTestFinished(() => target.destroy())
  const load = await Load.create(kafka.client, kafka.address)
  const start = (user, line) => {
    const args = ['mirror', ...line.split(' '), '--bootstrap-server', target.bootstrapServers]
    const command = new Running(process.execPath, [cliMain, ...args, ...kafka.sourceOptions(user)])
    onTestFinished(() => command.kill())
    return command
  }
  const mirror = async (user, line, expectedCode = 0) => {
    const { code, stdout, stderr, elapsedMs } = await start(user, line).outcome(timeoutMs)
    measured(`mirror ${line.split(' ')[0]}: ${seconds(elapsedMs)}`)
    assert.equal(code, expectedCode, stdout + stderr)
    expect(stdout + stderr).not.toContain('-secret')
    return stdout + stderr
  }
  const servers = { source: kafka.address, target: target.bootstrapServers }
  return { root, kafka, target, load, start, mirror, servers }
}

const latestPerKey = records =>
  records.filter(each => records.findLast(({ key }) => key === each.key) === each)

async function expectSameDumps({ servers }, topics = Object.keys(topicConfigs)) {
  for (const topic of topics) {
    const dumps = await Promise.all([dump(servers.source, topic), dump(servers.target, topic)])
    // The clusters compact at different times.
    const [original, copy] = topic === 'profiles' ? dumps.map(latestPerKey) : dumps
    expect(original.length).toBeGreaterThan(0)
    expect(copy).toEqual(original)
  }
}

async function copyWithFailures({ kafka, target, load, start, servers }, line) {
  let copier = start('reader', line)
  const untilCopyAdvances = async () => {
    const count = (load.rounds + 1) * 40
    const copied = async () =>
      copier.child.exitCode === null ? (await dump(servers.target, 'orders')).length : Infinity
    await expect.poll(copied, eventually).toBeGreaterThan(count)
    copier.assertAlive()
  }
  await expect
    .poll(() => copier.child.exitCode ?? target.leaderOf('orders', 0), eventually)
    .not.toBe(-1)
  await untilCopyAdvances()
  await copier.kill()
  copier = start('reader', line)
  await untilCopyAdvances()

  const leader = await target.leaderOf('orders', 0)
  await target.one('kill', leader)
  await untilCopyAdvances()
  await target.one('restart', leader)

  expect((await kafka.client.topic('orders')).partitions.map(each => each.leaderId)).toContain(2)
  await kafka.nodes.get(2).kill()
  await untilCopyAdvances()
  return copier
}

/** The fence must reject the smallest record, but no transaction marker. */
async function expectFenced({ kafka }) {
  for (const codec of ['none', 'gzip']) {
    const { stderr } = await run('kcat', ['-P', '-b', kafka.address, '-t', 'orders', '-z', codec], {
      input: 'x\n',
    })
    expect(stderr).toContain('too large')
  }
  const late = await TransactionalProducer.open(kafka.client, { transactionalId: 'late' })
  await expect(late.send('payments', 0, [{ key: null, value: null }])).rejects.toThrow(
    'MESSAGE_TOO_LARGE',
  )
  expect(await findTransaction(kafka.client, 'late')).toMatchObject({ state: 'Ongoing' })
  // The new producer starts only after the abort marker of its predecessor is written.
  await TransactionalProducer.open(kafka.client, { transactionalId: 'late' })
}

/** This is why the fence is not simply `max.message.bytes=1`. */
async function expectLowerLimitToRejectMarkers({ kafka }) {
  await createTopics(kafka.client, [{ name: 'tight', configs: [['max.message.bytes', '77']] }])
  const producer = await TransactionalProducer.open(kafka.client, { transactionalId: 'stuck' })
  await producer.send('tight', 0, [{ key: null, value: null }])
  await producer.commit()
  const logs = () => Array.from(kafka.nodes.values(), node => node.stderr).join()
  await expect.poll(logs, eventually).toMatch(/fatal.*RecordTooLarge.*stuck/)
  expect(await findTransaction(kafka.client, 'stuck')).toMatchObject({ state: 'PrepareCommit' })
}

/** Node 2 has missed batches that exceed the fence's size limit, and so has the log cleaner. */
async function expectMaintenanceWhileFenced({ kafka }) {
  const { length } = await dump(kafka.address, 'profiles')
  await alterConfigs(kafka.client, [topicResource('profiles')], [['min.compaction.lag.ms', null]])
  await expect
    .poll(async () => (await dump(kafka.address, 'profiles')).length, eventually)
    .toBeLessThan(length)
  await kafka.start(2)
  const inSync = async () =>
    (await kafka.client.topic('orders')).partitions.map(each => each.isrNodes.length)
  await expect.poll(inSync, eventually).toEqual([2, 2])
}

/** Apache Kafka has no schema registry, so that of a third cluster stands in for a managed one. */
async function setUpAvro({ target, servers }) {
  const other = await startCluster({ nodes: 1, registry: true })
  onTestFinished(() => other.stop())
  const urls = { source: other.registryUrl, target: target.registryUrls[0] }
  const trimaran = (side, line, input = '') =>
    runOk(
      process.execPath,
      [cliMain, ...line.split(' '), '--bootstrap-server', servers[side], '--registry', urls[side]],
      { input, timeoutMs },
    )
  const written = []
  return {
    options: `--source-registry ${urls.source} --registry ${target.registryUrls.join()}`,
    async produceWithNewSchema(side, record) {
      const fields = Object.keys(record).map(name => ({ name, type: 'int', default: 0 }))
      const schema = JSON.stringify({ type: 'record', name: 'Reading', fields })
      const response = await fetch(`${urls[side]}/subjects/readings-value/versions`, {
        method: 'POST',
        body: JSON.stringify({ schema }),
      })
      assert.equal(response.status, 200, await response.text())
      await trimaran(side, 'produce readings --value-schema latest', JSON.stringify(record))
      written.push(record)
    },
    async expectDecoded(side) {
      const { stdout } = await trimaran(
        side,
        'consume readings --from-beginning --exit-at-end --decode-values',
      )
      expect(
        stdout
          .trim()
          .split('\n')
          .map(line => JSON.parse(line)),
      ).toEqual(written)
    },
  }
}

async function setUpConsumers({ root, kafka, servers }) {
  const topics = ['orders', 'invoices']
  const consumers = Object.entries(await createConsumers(root, '4.4.0', topics))
  const received = Object.fromEntries(
    [...consumers.map(([name]) => name), 'share'].map(name => [name, []]),
  )
  const valuesOn = async side =>
    (await Promise.all(topics.map(topic => dump(servers[side], topic))))
      .flat()
      .map(each => each.payload)
  await alterShareOffsets(
    kafka.client,
    'share',
    topics.flatMap(topic => [0, 1].map(partition => ({ topic, partition, offset: 0 }))),
  )
  return {
    /** The share group always drains. */
    async read(side, unreadCount) {
      const { length } = await valuesOn(side)
      await Promise.all(
        consumers.map(async ([name, take]) => {
          received[name].push(
            ...(await take(servers[side], length - unreadCount - received[name].length)),
          )
        }),
      )
      const share = new ShareConsumer({ bootstrapServers: servers[side], groupId: 'share', topics })
      onTestFinished(() => share.close())
      while (received.share.length < length)
        for (const record of await share.poll()) {
          received.share.push(String(Buffer.from(record.value)))
          share.acknowledge(record)
        }
      expect(await share.close()).toEqual([])
    },
    async expectEachRecordOnce() {
      const expected = (await valuesOn('source')).toSorted()
      for (const [name, values] of Object.entries(received))
        expect({ [name]: values.toSorted() }).toEqual({ [name]: expected })
    },
  }
}

test.runIf(canRun)(
  'a secured Kafka 4.4 moves under load and failures, and its consumers follow there and back',
  async () => {
    const setup = await setUp('4.4.0', [1, 2], 3)
    const { kafka, target, load, mirror, servers } = setup
    const [avro, consumers] = await Promise.all([setUpAvro(setup), setUpConsumers(setup)])
    await avro.produceWithNewSchema('source', { a: 1 })
    let copier
    await load.during(async () => {
      await expect
        .poll(async () => (await dump(servers.source, 'profiles'))[0].offset, eventually)
        .toBeGreaterThan(0)
      await alterConfigs(
        kafka.client,
        [topicResource('profiles')],
        [['min.compaction.lag.ms', '3600000']],
      )
      expect(await mirror('reader', `plan ${avro.options}`, 1)).toMatch(/not drained.*1 error/s)
      copier = await copyWithFailures(setup, `run ${withoutAcls} ${avro.options}`)
      expect(await mirror('reader', 'status')).toContain('orders')
    })
    await consumers.read('source', 25)
    expect(await mirror('reader', `promote --yes ${avro.options}`, 1)).toContain('--source-fenced')
    await mirror('operator', `promote --yes ${avro.options}`)
    expect(await copier.outcome(timeoutMs)).toMatchObject({ code: 0 })
    await expectSameDumps(setup)
    await avro.expectDecoded('target')
    await expectFenced(setup)
    await expectMaintenanceWhileFenced(setup)

    await load.produce(servers.target, 'orders')
    await load.produce(servers.target, 'invoices')
    await avro.produceWithNewSchema('target', { a: 2, b: 3 })
    await consumers.read('target', 25)
    expect(await mirror('operator', `back --yes ${avro.options}`, 1)).toMatch(
      /has moved: payments-0.*MirrorMaker/s,
    )
    await mirror('operator', `back -t orders -t invoices -t readings --yes ${avro.options}`)
    await expectSameDumps(setup, ['orders', 'invoices'])
    await avro.expectDecoded('source')
    const [{ configs }] = await describeConfigs(kafka.client, [topicResource('orders')])
    const overrides = configs.filter(each => each.configSource === configSources.topic)
    expect(overrides.map(each => [each.name, each.value])).toEqual(
      Object.entries(topicConfigs.orders),
    )

    await load.produce(servers.source, 'orders')
    await consumers.read('source', 0)
    await consumers.expectEachRecordOnce()
    expect(target.complaints()).toEqual([])
    await expectLowerLimitToRejectMarkers(setup)
  },
  testTimeoutMs,
)

test.runIf(canRun)(
  'a secured Kafka 3.9 moves, and takes back new records and partitions',
  async () => {
    const setup = await setUp('3.9.1', [1], 1)
    const { target, load, mirror, servers } = setup
    await mirror('reader', 'plan')
    await mirror('reader', `run --until-caught-up ${withoutAcls}`)
    await load.round()
    await mirror('operator', 'promote --yes')
    await expectSameDumps(setup)
    await expectFenced(setup)
    await target.trimaran('topics', 'alter', 'orders', '--partitions', '3')
    await createPartitions(setup.kafka.client, [{ name: 'orders', count: 3, assignments: null }])
    await load.produce(servers.target, 'orders')
    await load.produce(servers.target, 'clicks')
    await mirror('operator', 'back -t orders -t clicks --yes')
    await expectSameDumps(setup, ['orders'])
    const clicksOn = async side =>
      (await dump(servers[side], 'clicks')).map(each => [each.offset, each.payload])
    expect(await clicksOn('source')).toEqual(await clicksOn('target'))
  },
  testTimeoutMs,
)
