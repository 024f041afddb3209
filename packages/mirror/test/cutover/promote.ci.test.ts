import { retryUnlessSuccess } from '@trimaran/admin/client'
import { alterConfigs, topicResource } from '@trimaran/admin/configs'
import { deleteGroup } from '@trimaran/admin/groups'
import { logOffsets } from '@trimaran/admin/log-offsets'
import { deleteRecordsBefore } from '@trimaran/admin/records'
import { alterShareOffsets, fetchShareOffsets } from '@trimaran/admin/share-offsets'
import { ClientError, earliest, KafkaConnection } from '@trimaran/client'
import { apis, encodeBatch, errorCodes, privateApis } from '@trimaran/protocol'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { joinGroup } from '@trimaran/test-support/testkit/group-member'
import { begin } from '@trimaran/test-support/testkit/transactions'
import { expect, test, vi } from 'vitest'
import { fenceConfigs } from '../../src/cutover/details.ts'
import { cancelPromotion, promote } from '../../src/cutover/promote.ts'
import { runMirror } from '../../src/run.ts'
import { mirrorStatus } from '../../src/status.ts'
import { rehearsePromotion } from '../../src/cutover/rehearsal.ts'
import { describeMirrors } from '../../src/target-state.ts'
import { crash, mirrorFactory } from './clusters.ts'

const mirrored = await mirrorFactory()
const limit = { 'max.message.bytes': '5000' }

test('it drains, pads, copies the log start and group offsets, and fences only the source', async () => {
  const { name, source, target, context, options } = await mirrored(limit)
  await (await begin(source.client, 'kept', name)).commit()
  await (await begin(source.client, 'dropped', name)).abort()
  await deleteRecordsBefore(source.client, name, new Map([[0, 1]]))
  await source.commit(5)
  expect(await promote(context, options)).toEqual({ topics: [name], groups: [name] })
  expect(await source.produce('', { key: null })).toBe(errorCodes.MESSAGE_TOO_LARGE)
  await target.produce('new')
  expect(await target.read(0, 1)).toEqual(['1:kept', '5:new'])
  expect([
    ...(await logOffsets(target.client, [{ topic: name, partition: 0 }], earliest)).values(),
  ]).toEqual([1])
  expect(await target.committed()).toEqual([5, -1, 'at 5'])
  expect(await target.overrides()).toMatchObject(limit)
  expect((await target.overrides())['compression.type']).not.toBe('gzip')

  await target.commit(6)
  await promote(context, options)
  expect(await target.committed()).toEqual([6, 7, 'at 6'])
  await expect(cancelPromotion(context, options)).rejects.toThrow('is promoted')
})

test('an offset beyond the end is lowered, with a warning', async () => {
  const { source, target, context, options, events } = await mirrored()
  await source.commit(99)
  await promote(context, options)
  expect(await target.committed()).toEqual([1, -1, 'at 99'])
  expect(events.join()).toContain('It continues at 1.')
})

test.for([
  [
    'has members on the source',
    async ({ name, source }) =>
      (await joinGroup(source.cluster, name, name)).commit(name, { 0: 1 }),
  ],
  [
    'has members on the target',
    ({ name, source, target }) =>
      source.commit(1).then(() => joinGroup(target.cluster, name, name)),
  ],
  ['open transaction at offset 1', ({ name, source }) => begin(source.client, name, name)],
  [
    'unacknowledged records',
    ({ name, source }) =>
      alterShareOffsets(source.client, name, [{ topic: name, partition: 0, offset: 0 }]),
  ],
  [
    '--accept-gap',
    ({ name, source }) =>
      source
        .commit(1)
        .then(() => source.produce('lost'))
        .then(() => deleteRecordsBefore(source.client, name, new Map([[0, 2]]))),
  ],
  [
    'was recreated',
    async ({ name, source }) => {
      const { topicId } = await source.client.topic(name)
      await source.client.request(apis.deleteTopics, {
        topics: [{ name: null, topicId }],
        timeoutMs: 30_000,
      })
      await source.cluster.createTopic({ name })
    },
  ],
])('it leaves the source alone when it is rejected with "%s"', async ([reason, arrange]) => {
  const mirror = await mirrored()
  await arrange(mirror)
  await expect(promote(mirror.context, mirror.options)).rejects.toThrow(reason)
  expect([await mirror.state(), await mirror.source.overrides()]).toEqual(['mirroring', {}])
})

test('a group moves with all of its topics, unless the user allows a split', async () => {
  const [a, b] = [await mirrored(), await mirrored()]
  await a.source.commit(1)
  await b.source.commit(1, a.name)
  await expect(promote(a.context, a.options)).rejects.toThrow(`also reads ${b.name}`)
  await promote(a.context, { ...a.options, allowSplitGroups: true })
  expect((await promote(b.context, b.options)).groups).toEqual([a.name])
})

test('a share group with only a marker left continues at the end', async () => {
  const { name, source, target, context, options } = await mirrored()
  await (await begin(source.client, name, name)).commit()
  await alterShareOffsets(source.client, name, [{ topic: name, partition: 0, offset: 2 }])
  await promote(context, options)
  expect(await fetchShareOffsets(target.client, name)).toMatchObject([{ offset: 3 }])
})

test('after crashes at each step, it can be cancelled or finished', async () => {
  const { name, source, target, context, options, before, state } = await mirrored(limit)
  await source.commit(1)
  for (const step of ['Fencing', 'Comparing', 'Copying group', 'source again', 'Promoting'])
    await expect(promote(before(step, crash), options)).rejects.toThrow('crashed')
  expect(await cancelPromotion(context, options)).toEqual([name])
  expect([await state(), await source.overrides()]).toEqual(['mirroring', limit])
  await source.produce('second')
  await source.commit(2)
  await expect(promote(before('Promoting', crash), options)).rejects.toThrow('crashed')
  await promote(context, options)
  expect(await target.read()).toEqual(['0:first', '1:second'])
  expect(await target.committed()).toEqual([2, -1, 'at 2'])
})

test('a transaction that starts just before the fence can still commit', async () => {
  const { name, source, target, context, options, before } = await mirrored()
  let producer
  const slipIn = async () => (producer = await begin(source.client, 'late', name))
  await expect(promote(before('Fencing', slipIn), options)).rejects.toThrow('open transaction')
  await producer.commit()
  await promote(context, options)
  expect(await target.read()).toEqual(['0:first', '1:late'])
})

test('a slow promotion beside a copier does not rewind a group after another has finished', async () => {
  const { source, target, context, options, before } = await mirrored()
  await source.commit(0)
  const copier = runMirror(context, { topics: options.topics })
  await promote(
    before('Copying group', () => promote(context, options).then(() => target.commit(1))),
    options,
  )
  expect(await target.committed()).toEqual([1, 7, 'at 1'])
  expect(await copier).toMatchObject({ outcome: 'promoted' })
})

test('a cancellation stops a running promotion, whose offsets do not revive a group', async () => {
  const { name, source, target, context, options, before, state } = await mirrored()
  await source.commit(1)
  const cancelled = before('Promoting', () => cancelPromotion(context, options))
  await expect(promote(cancelled, options)).rejects.toThrow('has taken over')
  expect([await state(), await source.overrides()]).toEqual(['mirroring', {}])
  await deleteGroup(source.client, name)
  expect(await target.committed()).toEqual([1, -1, 'at 1'])
  await promote(context, options)
  expect(await target.committed()).toEqual([-1, -1, ''])
})

test.for([
  ['is 2 instead of 1', true, ({ source }) => source.produce('late')],
  ['is still active', false, ({ source }) => source.commit(1)],
  [
    'was removed',
    false,
    ({ name, source }) =>
      alterConfigs(source.client, [topicResource(name)], [['max.message.bytes', null]]),
  ],
])('the last check of the source reports "%s"', async ([reason, sourceFenced, disturb]) => {
  const mirror = await mirrored()
  const disturbed = mirror.before('Copying schemas', () => disturb(mirror))
  await expect(promote(disturbed, { ...mirror.options, sourceFenced })).rejects.toThrow(reason)
  expect(await mirror.state()).toBe('mirroring')
})

test.for([
  ['delete', 'differs between the clusters at offset 1'],
  ['compact', 'promoted'],
])('a copy with an extra key and cleanup.policy=%s: %s', async ([policy, outcome]) => {
  const { name, source, target, options, before, state } = await mirrored()
  const { topicId } = await target.client.topic(name)
  await (await begin(source.client, name, name)).abort()
  await alterConfigs(source.client, [topicResource(name)], [['cleanup.policy', policy]])
  const records = encodeBatch({
    baseOffset: 1,
    records: [{ key: Buffer.from('extra'), value: Buffer.from('aborted'), timestampMs: 1 }],
  })
  const partitions = [
    { topicId, partition: 0, expectedEndOffset: 1, records, padToOffset: -1, logStartOffset: -1 },
  ]
  const append = () =>
    target.client.request(privateApis.appendAt, { timeoutMs: 30_000, partitions })
  expect(await promote(before('Fencing', append), options).then(state, String)).toContain(outcome)
})

test('without a terminal, the command changes the source only with --yes', async () => {
  const { name, source, target } = await mirrored()
  const line = `mirror promote --quiet-period 0 -t ${name} --source ${source.cluster.bootstrapServers} --bootstrap-server ${target.cluster.bootstrapServers}`
  expect(await command(line)).toMatchObject({ code: 1, stderr: expect.stringContaining('--yes') })
  expect(JSON.parse((await command(`${line} --source-fenced --json`)).stdout)).toEqual({
    topics: [name],
    groups: [],
  })
  expect(await source.overrides()).toEqual({})
})

test('a matching topic without a mirror must be named before the source is fenced', async () => {
  const { name, source, context, options, state } = await mirrored()
  for (const suffix of ['forgotten', 'retired'])
    await source.cluster.createTopic({ name: `${name}.${suffix}` })
  const leaving = leaveBehind => promote(context, { ...options, topics: [`${name}*`], leaveBehind })
  await expect(leaving([`${name}.retired`])).rejects.toThrow(`add --leave-behind=${name}.forgotten`)
  expect([await state(), await source.overrides()]).toEqual(['mirroring', {}])
  await leaving([`${name}.*`])
  expect(await state()).toBe('promoted')
})

test('a promotion is rejected if it cannot find out what it would leave behind', async () => {
  const { source, context, options, state } = await mirrored()
  const { request } = context.source
  using _ = vi.spyOn(context.source, 'request').mockImplementation(function (api, ...rest) {
    if (api.name === 'DescribeAcls') throw new ClientError('It is down.')
    return request.call(this, api, ...rest)
  })
  await expect(promote(context, options)).rejects.toThrow(/Cannot compare the topics.*It is down/)
  expect([await state(), await source.overrides()]).toEqual(['mirroring', {}])
})

test('a dry run names every obstacle, and changes nothing', async () => {
  const { name, source, context, options, state } = await mirrored()
  const rehearse = () => rehearsePromotion(context, { ...options, topics: [`${name}*`] })
  await source.produce('second')
  await source.commit(1)
  expect(await rehearse()).toMatchObject({ topics: [name], groups: [name], lag: 1, rejections: [] })
  await source.cluster.createTopic({ name: `${name}.new` })
  await joinGroup(source.cluster, name, name)
  const [before] = await describeMirrors(context.target, [name])
  expect((await rehearse()).rejections).toEqual([
    expect.stringContaining(`--leave-behind=${name}.new`),
    expect.stringContaining('has members on the source'),
  ])
  expect([await state(), await source.overrides()]).toEqual(['mirroring', {}])
  expect(await describeMirrors(context.target, [name])).toEqual([before])
})

/** Returns a function that commits the transaction. */
async function beginOffsetCommit({ name, source }) {
  const ids = { transactionalId: name, groupId: name }
  const send = (api, body) =>
    source.client.retry(async () => {
      await source.client.findCoordinator('transaction', name)
      const response = await (
        await source.client.coordinator(name)
      ).requestUpTo(api, 2, { ...body, ...ids })
      retryUnlessSuccess(response.topics?.[0].partitions[0] ?? response)
      return response
    })
  const producer = await send(apis.initProducerId, { transactionTimeoutMs: 60_000 })
  await send(apis.addOffsetsToTxn, producer)
  const partitions = [{ partitionIndex: 0, committedOffset: 1, committedMetadata: '' }]
  await send(apis.txnOffsetCommit, { ...producer, topics: [{ name, partitions }] })
  return () => send(apis.endTxn, { ...producer, committed: true })
}

test("the last check waits for a group's pending first commit", async () => {
  const { name, source, context, options } = await mirrored()
  const commit = await beginOffsetCommit({ name, source })
  const coordinator = await source.client.coordinator(name)
  const request = coordinator.requestUpTo.bind(coordinator)
  using _ = vi.spyOn(coordinator, 'requestUpTo').mockImplementation(async (...args) => {
    const response = await request(...args)
    if (
      response.groups?.[0]?.topics?.[0]?.partitions[0].errorCode ===
      errorCodes.UNSTABLE_OFFSET_COMMIT
    )
      await commit()
    return response
  })
  await expect(promote(context, options)).rejects.toThrow('is still active')
})

test('a short transaction of another application does not make the last check quadratic', async () => {
  const [other, { options, before }] = [await mirrored(), await mirrored()]
  const commit = await beginOffsetCommit(other)
  using requestUpTo = vi.spyOn(KafkaConnection.prototype, 'requestUpTo')
  await promote(before('pending offset commits', commit), options)
  const fetches = requestUpTo.mock.calls.filter(
    ([api, , body]) => api.name === apis.offsetFetch.name && body.groupId === other.name,
  )
  expect(new Set(fetches.map(([, , body]) => body.topics))).toEqual(new Set([null]))
})

test('a topic cannot be deleted until its promotion is cancelled, even without the source', async () => {
  const { name, target, context, options, before, events } = await mirrored(limit)
  await expect(promote(before('Comparing', crash), options)).rejects.toThrow('crashed')
  await expect(target.cluster.deleteTopic(name)).rejects.toThrow('mirror promote --cancel')
  await cancelPromotion({ ...context, source: null }, { ...options, sourceFenced: true })
  expect(events.at(-1)).toContain('set max.message.bytes=5000')
  expect(events.at(-1)).toContain('delete compression.type')
  await target.cluster.deleteTopic(name)
})

test('status reports a leftover fence and a missing one', async () => {
  const { name, source, context, options, before } = await mirrored()
  const problem = async () => (await mirrorStatus(context, [name])).topics[0].partitions[0].problem
  await expect(promote(before('Comparing', crash), options)).rejects.toThrow('crashed')
  expect(await problem()).toBeUndefined()
  await cancelPromotion({ ...context, source: null }, { ...options, sourceFenced: true })
  expect(await problem()).toContain('both clusters reject writes')
  expect(await cancelPromotion(context, options)).toEqual([name])
  expect([await problem(), await cancelPromotion(context, options)]).toEqual([undefined, []])
  await promote(context, options)
  expect(await problem()).toBeUndefined()
  for (const [key, value] of Object.entries(fenceConfigs)) {
    await alterConfigs(source.client, [topicResource(name)], [[key, null]])
    await expect.poll(problem, { timeout: 10_000 }).toContain('both clusters may accept writes')
    await alterConfigs(source.client, [topicResource(name)], [[key, value]])
    await expect.poll(problem, { timeout: 10_000 }).toBeUndefined()
  }
})
