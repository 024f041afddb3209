import { alterConfigs, groupResource, topicResource } from '@trimaran/admin/configs'
import { alterShareOffsets } from '@trimaran/admin/share-offsets'
import { createPartitions } from '@trimaran/admin/topics'
import { ConnectionError, KafkaConnection, TransactionalProducer } from '@trimaran/client'
import { apis, errorCodes } from '@trimaran/protocol'
import { expect, onTestFinished, test, vi } from 'vitest'
import { promote } from '../src/cutover/promote.ts'
import { finishMirrors } from '../src/cutover/recover.ts'
import { checkReadiness } from '../src/plan/readiness.ts'
import { runMirror } from '../src/run.ts'
import { mirrorFactory } from './cutover/clusters.ts'

const mirrored = await mirrorFactory()

async function check({ name, context }, options = {}) {
  const issues = await checkReadiness(context, { topics: [name], patterns: [name], ...options })
  return issues.map(({ level, message }) => `${level}: ${message}`).join('\n')
}

/** Edits one cluster's responses by API name, to imitate another broker. */
function imitate({ cluster }, edits) {
  const { requestVersion } = KafkaConnection.prototype
  const spy = vi
    .spyOn(KafkaConnection.prototype, 'requestVersion')
    .mockImplementation(async function (api, ...rest) {
      const response = await requestVersion.call(this, api, ...rest)
      if (cluster.bootstrapServers.endsWith(`:${this.port}`)) edits[api.name]?.(response)
      return response
    })
  onTestFinished(() => spy.mockRestore())
  return spy
}

const replaceConfigs = values => response => {
  for (const each of response.results.flatMap(result => result.configs))
    each.value = values[each.name] ?? each.value
}

test('it names the topics with recent records by age, and leaves the source unchanged', async () => {
  const mirror = await mirrored()
  const { name, source, context } = mirror
  const after = laterMs => {
    const clock = { ...context.clock, wallMs: () => Date.now() + laterMs }
    return check({ name, context: { ...context, clock } })
  }
  expect(await after(-60_000)).toMatch(/^info: Producers .* In the last 10 seconds: topic\d+\.$/)
  expect(await after(120_000)).toContain(`In the last 10 minutes: ${name}.`)
  expect(await after(7_200_000)).toBe('')
  expect(await source.overrides()).toEqual({})
})

test("a group's configs are reported until they are set, and are validated on the target", async () => {
  const mirror = await mirrored()
  const { name, source, target } = mirror
  const configure = ({ client }) =>
    alterConfigs(client, [groupResource(name)], [['share.record.lock.duration.ms', '20000']])
  await alterShareOffsets(source.client, name, [{ topic: name, partition: 0, offset: 1 }])
  await configure(source)
  expect(await check(mirror)).toContain('duration.ms=20000). Set them with trimaran configs alter')
  const spy = imitate(source, {
    DescribeConfigs: replaceConfigs({ 'share.record.lock.duration.ms': '9000000' }),
  })
  expect(await check(mirror)).toMatch(/=9000000\). The target currently rejects them: .* less than/)
  spy.mockRestore()
  await configure(target)
  expect(await check(mirror)).not.toContain('configs are not copied')
})

test('a group protocol that the target has disabled is reported', async () => {
  const mirror = await mirrored()
  const { name, source, target } = mirror
  await alterShareOffsets(source.client, name, [{ topic: name, partition: 0, offset: 1 }])
  expect(await check(mirror)).not.toContain('has disabled')
  const featureUpdates = level => [
    { feature: 'share.version', maxVersionLevel: level, upgradeType: level === 0 ? 2 : 1 },
  ]
  const setLevel = level =>
    target.client.request(apis.updateFeatures, {
      timeoutMs: 30_000,
      featureUpdates: featureUpdates(level),
    })
  await setLevel(0)
  onTestFinished(() => setLevel(1))
  await expect
    .poll(() => check(mirror), { timeout: 10_000 })
    .toContain(`disabled the share group protocol, which these groups use: ${name}.`)
})

test('a fence that the source would reject is reported with its reason', async () => {
  const mirror = await mirrored()
  imitate(mirror.source, {
    IncrementalAlterConfigs({ responses }) {
      const errorMessage = 'compression.type is not editable'
      Object.assign(responses[0], { errorCode: errorCodes.POLICY_VIOLATION, errorMessage })
    },
  })
  expect(await check(mirror)).toMatch(
    /warning: .* reject the fence .*not editable.*--source-fenced/,
  )
})

test('a missing API or a failure is reported, and the other checks still run', async () => {
  const mirror = await mirrored()
  const { versionOf } = KafkaConnection.prototype
  using _ = vi.spyOn(KafkaConnection.prototype, 'versionOf').mockImplementation(function (api) {
    const isMissing = ['ListTransactions', 'IncrementalAlterConfigs'].includes(api.name)
    return isMissing ? null : versionOf.call(this, api)
  })
  imitate(mirror.source, {
    DescribeConfigs: ({ results }) => (results[0].errorCode = errorCodes.INVALID_REQUEST),
    ListOffsets: ({ topics }) =>
      (topics[0].partitions[0].errorCode = errorCodes.KAFKA_STORAGE_ERROR),
  })
  expect((await check(mirror)).split('\n')).toEqual(
    [
      /^warning: Cannot check the topic configs: .*INVALID_REQUEST/,
      /^warning: The source cannot be fenced/,
      /^warning: Cannot check for transactional producers/,
      /^warning: Cannot check topic\d+ for producers/,
    ].map(each => expect.stringMatching(each)),
  )
  const source = { metadata: () => Promise.reject(new ConnectionError('It is down.')) }
  expect(await check({ ...mirror, context: { ...mirror.context, source } })).toMatch(
    /^warning: Cannot check .* It is down\.$/,
  )
})

test('a new topic is reported as not being mirrored, but a finished one is not', async () => {
  const [finished, mirror] = [await mirrored(), await mirrored()]
  const { source, target, context } = mirror
  await promote(context, finished.options)
  await finishMirrors(target.client, finished.options)
  for (const name of ['new', 'namesake', 'excluded']) await source.cluster.createTopic({ name })
  await target.cluster.createTopic({ name: 'namesake' })
  const found = await check(mirror, { patterns: [], exclude: ['excluded'] })
  expect(found).toContain('stay on the source: namesake, new.')
  expect(found).not.toContain(finished.name)
})

test('a new topic is reported although the target has migrated an earlier one of its name', async () => {
  const [{ name, source, target, context, options }, mirror] = [await mirrored(), await mirrored()]
  await promote(context, options)
  await source.cluster.deleteTopic(name)
  await source.cluster.createTopic({ name })
  const reported = new RegExp(`These topics are not being mirrored, .*: ${name}\\.`)
  expect(await check(mirror, { patterns: [name] })).toMatch(reported)
  await finishMirrors(target.client, options)
  expect(await check(mirror, { patterns: [name] })).toMatch(reported)
})

test('a config that would block the promotion is an error', async () => {
  const mirror = await mirrored()
  imitate(mirror.source, { DescribeConfigs: replaceConfigs({ 'segment.bytes': '100' }) })
  expect(await check(mirror)).toMatch(/error: Config segment.bytes of topic .* on the source/)
})

test("a topic with Redpanda's values is mirrored and promoted", async () => {
  const { source, target, context, options } = await mirrored()
  const values = { 'delete.retention.ms': '-1', 'segment.ms': '-1' }
  const spy = imitate(source, { DescribeConfigs: replaceConfigs(values) })
  await alterConfigs(
    source.client,
    [topicResource(options.topics[0])],
    [['cleanup.policy', 'compact']],
  )
  await source.produce('second')
  const copy = () => runMirror(context, { ...options, untilCaughtUp: true })
  expect(await copy()).toMatchObject({ outcome: 'caught-up' })
  expect(await target.overrides()).toMatchObject({ 'delete.retention.ms': '9223372036854' })
  spy.mockRestore()
  imitate(source, { DescribeConfigs: replaceConfigs({ ...values, 'cleanup.policy': 'none' }) })
  await promote(context, options)
  expect(await target.overrides()).toMatchObject({ 'cleanup.policy': '' })
})

test('the number of requests does not depend on the number of groups and partitions', async () => {
  const mirror = await mirrored()
  const { name, source } = mirror
  async function countRequests() {
    const spy = imitate(source, {})
    await check(mirror)
    const { length } = spy.mock.calls
    spy.mockRestore()
    return length
  }
  await source.commit(0)
  await check(mirror)
  const few = await countRequests()
  await createPartitions(source.client, [{ name, count: 20, assignments: null }])
  await Promise.all(Array.from({ length: 50 }, (_, index) => source.commit(0, `many${index}`)))
  expect(few).toBeGreaterThan(10)
  await expect.poll(countRequests, { timeout: 10_000 }).toBe(few)
})

test('it names similar transactional IDs once, and a timeout that the target would reject', async () => {
  const mirror = await mirrored()
  for (const transactionalId of ['sink-0-1', 'sink-0-2', 'sink-1-1', 'billing'])
    await TransactionalProducer.open(mirror.source.client, { transactionalId })
  const found = await check(mirror)
  expect(found).toContain('transactional IDs billing, sink-0-1 (and 2 similar).')
  expect(found).not.toMatch(/transaction.max.timeout.ms|savepoint/)
  imitate(mirror.source, {
    DescribeTransactions({ transactionStates }) {
      for (const each of transactionStates)
        if (each.transactionalId === 'sink-0-2') each.transactionTimeoutMs = 3_600_000
        else if (each.transactionalId === 'billing')
          each.errorCode = errorCodes.TRANSACTIONAL_ID_NOT_FOUND
    },
  })
  const changed = await check(mirror)
  expect(changed).toMatch(/of sink-0-2 cannot start .* is 900000\. Raise it to 3600000 /)
  expect(changed).not.toContain('coordinator is unavailable')
})
