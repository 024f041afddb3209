/** Kills all of a running Apache Kafka under a transactional pipeline, and fails over. */
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { createTopics } from '@trimaran/admin/topics'
import { startCluster } from '@trimaran/testkit'
import { expect, onTestFinished, test } from 'vitest'
import { hasApacheKafka } from '../../support/apache.ts'
import { kafkaJs } from '../../support/kafkajs.ts'
import { hasKcat } from '../../support/kcat.ts'
import { cliMain, measured, Running, runOk } from '../../support/run.ts'
import { dump } from './consumers.ts'
import { startSecuredKafka, timeoutMs } from './secured-kafka.ts'

const eventually = { timeout: timeoutMs, interval: 250 }
const topics = ['input', 'output']
const partitions = [0, 1]

/**
 * Each transaction writes new input, and moves the group past the input that was committed before,
 * with one output record for each. Runs until the source fails.
 */
function startPipeline(address: string) {
  const acknowledged: { topic: string; partition: number; offset: number; atMs: number }[] = []
  const producer = kafkaJs([address]).producer({
    transactionalId: 'pipeline',
    transactionTimeout: 5000,
    retry: { retries: 5 },
  })
  const state = { acknowledged, commitCount: 0, isStopped: false, error: null }
  async function transact(): Promise<void> {
    const processed = partitions.flatMap(
      index => acknowledged.findLast(at => at.topic === 'input' && at.partition === index) ?? [],
    )
    const transaction = await producer.transaction()
    for (const topic of topics) {
      const messages = partitions.map(partition => ({ partition, value: `${state.commitCount}` }))
      for (const { partition, baseOffset } of await transaction.send({ topic, messages }))
        acknowledged.push({ topic, partition, offset: Number(baseOffset), atMs: Date.now() })
    }
    const offsets = processed.map(at => ({ partition: at.partition, offset: `${at.offset + 1}` }))
    if (offsets.length > 0)
      await transaction.sendOffsets({
        consumerGroupId: 'pipeline',
        topics: [{ topic: 'input', partitions: offsets }],
      })
    await transaction.commit()
    state.commitCount++
  }
  async function run(): Promise<void> {
    await producer.connect()
    while (!state.isStopped) await Promise.all([transact(), sleep(20)])
  }
  const ended = run()
    .catch(error => (state.error = error))
    .finally(() => producer.disconnect())
  onTestFinished(() => void (state.isStopped = true))
  return Object.assign(state, { ended })
}

const idOf = ({ partition, offset, payload }) => `${partition}@${offset}=${payload}`

test.runIf(hasApacheKafka && hasKcat)(
  'after the loss of Kafka 4.4, no group skips a copied record, and the report is accurate (X9, X10)',
  async () => {
    const root = mkdtempSync(join(tmpdir(), 'trimaran-failover-'))
    onTestFinished(() => rmSync(root, { recursive: true, force: true }))
    const [kafka, target] = await Promise.all([
      startSecuredKafka(root, '4.4.0', [1]),
      startCluster({ nodes: 1 }),
    ])
    onTestFinished(() => target.stop())
    const servers = target.bootstrapServers
    const start = (line: string, more = []) => {
      const args = [cliMain, 'mirror', ...line.split(' '), '-b', servers, ...more]
      const command = new Running(process.execPath, args)
      onTestFinished(() => command.kill())
      return command
    }
    await createTopics(
      kafka.client,
      topics.map(name => ({ name, partitions: partitions.length })),
    )
    for (const kind of ['group', 'transaction'] as const)
      await kafka.client.retry(() => kafka.client.findCoordinator(kind, 'pipeline'))
    const pipeline = startPipeline(kafka.address)
    // The throttle keeps the copy behind the group, whose offsets must then be clamped.
    const copier = start('run --throttle 2000 --exclude acl:*', kafka.sourceOptions('reader'))
    const admin = kafkaJs(servers.split(',')).admin()
    onTestFinished(() => admin.disconnect())
    await admin.connect()
    const hasOffsets = async () => {
      copier.assertAlive()
      assert.ifError(pipeline.error)
      const [input] = await admin.fetchOffsets({ groupId: 'pipeline' })
      return input?.partitions.filter(each => Number(each.offset) > 10).length === partitions.length
    }
    await expect.poll(hasOffsets, eventually).toBe(true)
    await Promise.all(Array.from(kafka.nodes.values(), node => node.kill()))
    pipeline.isStopped = true

    const startedAtMs = Date.now()
    const promotion = await start('promote --source-lost --yes --json').outcome(timeoutMs)
    assert.equal(promotion.code, 0, promotion.stderr)
    expect(promotion.stderr).toContain('A transaction can be incomplete across partitions')
    measured(promotion.stderr)
    const report = JSON.parse(promotion.stdout)
    const copies = await Promise.all(topics.map(topic => dump(servers, topic)))
    const [{ partitions: resumed }] = await admin.fetchOffsets({ groupId: 'pipeline' })
    for (const partition of partitions)
      await runOk('kcat', `-P -b ${servers} -t input -p ${partition}`.split(' '), {
        input: 'new\n',
      })
    const consume = `-q -e -b ${servers} -X auto.offset.reset=latest -G pipeline -f %p@%o=%s\\n input`
    const received = (await runOk('kcat', consume.split(' '), { timeoutMs })).stdout.split('\n')

    await pipeline.ended
    await kafka.start(1)
    const sourceAdmin = kafkaJs([kafka.address]).admin()
    onTestFinished(() => sourceAdmin.disconnect())
    await sourceAdmin.connect()
    const originals = await Promise.all(topics.map(topic => dump(kafka.address, topic)))
    const [{ partitions: processed }] = await sourceAdmin.fetchOffsets({ groupId: 'pipeline' })
    const offsetIn = (list, index) => Number(list.find(each => each.partition === index).offset)
    for (const index of partitions)
      expect(offsetIn(resumed, index)).toBeLessThanOrEqual(offsetIn(processed, index))
    const unread = (await dump(servers, 'input')).filter(
      each => each.payload === 'new' || each.offset >= offsetIn(processed, each.partition),
    )
    expect(unread.length).toBeGreaterThanOrEqual(partitions.length)
    expect(received).toEqual(expect.arrayContaining(unread.map(idOf)))

    expect(report.partitions).toHaveLength(topics.length * partitions.length)
    expect(report.partitions.some(each => each.lag > 0)).toBe(true)
    for (const { topic, partition, copiedOffset, lag, lagAgeMs } of report.partitions) {
      const [original, copy] = [originals, copies].map(dumps =>
        dumps[topics.indexOf(topic)].filter(each => each.partition === partition),
      )
      expect(copy).toEqual(original.filter(each => each.offset < copiedOffset))
      const writes = pipeline.acknowledged.filter(
        at => at.topic === topic && at.partition === partition,
      )
      const unreported = writes.filter(each => each.offset >= copiedOffset + lag)
      expect(unreported.filter(each => each.atMs < startedAtMs - lagAgeMs)).toEqual([])
      // The last write may be followed by its marker, and by a write without a response.
      expect(copiedOffset + lag).toBeLessThanOrEqual(writes.at(-1).offset + 3)
    }

    const status = await start('status', kafka.sourceOptions('reader')).outcome(timeoutMs)
    expect([status.code, status.stdout]).toEqual([1, expect.stringContaining('has diverged')])
    const salvage = await start('salvage --yes', kafka.sourceOptions('reader')).outcome(timeoutMs)
    assert.equal(salvage.code, 0, salvage.stdout + salvage.stderr)
    const payloadsOf = records => records.map(each => `${each.partition}=${each.payload}`)
    expect(payloadsOf(await dump(servers, 'output'))).toEqual(payloadsOf(originals[1]))
    const back = await start('back --yes', kafka.sourceOptions('operator')).outcome(timeoutMs)
    expect([back.code, back.stderr]).toEqual([1, expect.stringContaining('cannot be reversed')])
    expect(await copier.outcome(timeoutMs)).toMatchObject({ code: 0 })
  },
  3 * timeoutMs,
)
