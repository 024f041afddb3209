import { alterConfigs, topicResource } from '@trimaran/admin/configs'
import { writeAbortMarker } from '@trimaran/admin/partition-producers'
import { deleteRecordsBefore } from '@trimaran/admin/records'
import { alterShareOffsets, fetchShareOffsets } from '@trimaran/admin/share-offsets'
import { createPartitions } from '@trimaran/admin/topics'
import { ConnectionError, KafkaConnection } from '@trimaran/client'
import { apis, errorCodes } from '@trimaran/protocol'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { begin } from '@trimaran/test-support/testkit/transactions'
import { expect, onTestFinished, test, vi } from 'vitest'
import { back, cancelBack } from '../../src/cutover/back.ts'
import { fenceConfigs } from '../../src/cutover/details.ts'
import { promote } from '../../src/cutover/promote.ts'
import { finishMirrors } from '../../src/cutover/recover.ts'
import { runMirror } from '../../src/run.ts'
import { mirrorStatus } from '../../src/status.ts'
import { alterMirrors, describeMirrors } from '../../src/target-state.ts'
import { crash, mirrorFactory } from './clusters.ts'

const mirrored = await mirrorFactory()
const limit = { 'max.message.bytes': '5000' }
const configure = ({ client }, name, configs) =>
  alterConfigs(client, [topicResource(name)], Object.entries(configs))

/** The tail has more batches than the five that a broker remembers per producer. */
async function promoted(configs = limit) {
  const mirror = await mirrored(configs)
  await promote(mirror.context, mirror.options)
  for (const value of 'abcdefgh') await mirror.target.produce(value)
  return mirror
}

test('it returns records, added partitions and group offsets, and restores the configs', async () => {
  const { name, source, target, context, options } = await promoted()
  await createPartitions(target.client, [{ name, count: 2, assignments: null }])
  await configure(target, name, { 'message.timestamp.type': 'LogAppendTime' })
  await expect.poll(() => target.produce('added', { partition: 1 })).toBe(errorCodes.NONE)
  await target.commit(4)
  await expect(back(context, options)).rejects.toThrow(`${name}-1 does not exist on the source`)
  expect(await source.overrides()).toEqual(fenceConfigs)
  await createPartitions(source.client, [{ name, count: 2, assignments: null }])
  expect(await back(context, options)).toEqual({ topics: [name], groups: [name] })
  expect(await source.read()).toEqual(await target.read())
  expect(await source.read(1)).toEqual(['0:added'])
  expect(await source.committed()).toEqual([4, -1, 'at 4'])
  expect(await source.overrides()).toEqual(limit)
  expect(await target.produce('late')).not.toBe(errorCodes.NONE)

  await source.commit(9)
  await back(context, options)
  expect(await source.committed()).toEqual([9, 7, 'at 9'])
})

test.for([
  [
    'the marker of the transaction',
    async ({ name, target }) => (await begin(target.client, name, name)).commit(),
  ],
  [
    'has deleted offsets 1 to 2',
    ({ name, target }) => deleteRecordsBefore(target.client, name, new Map([[0, 3]])),
  ],
  [
    'would reject offset 9',
    async ({ name, target }) => {
      await configure(target, name, { 'max.message.bytes': '9000' })
      await target.produce('x'.repeat(6000))
    },
  ],
  [
    'as by compaction',
    async ({ name, target }) => {
      await configure(target, name, {
        'cleanup.policy': 'compact',
        'segment.ms': '1',
        'min.cleanable.dirty.ratio': '0',
      })
      await expect
        .poll(() => target.produce('newer').then(() => target.read()), { timeout: 30_000 })
        .not.toContain('1:a')
    },
  ],
  [
    'The source has moved',
    async ({ name, source }) => {
      await configure(source, name, limit)
      await source.produce('a')
      await configure(source, name, fenceConfigs)
    },
  ],
])(
  'it is rejected with "%s" before writing, and leaves the target writable',
  async ([reason, arrange]) => {
    const mirror = await promoted()
    const { source, target, context, options } = mirror
    await arrange(mirror)
    const records = await source.read()
    await expect(back(context, options)).rejects.toThrow(new RegExp(`${reason}.*MirrorMaker`, 's'))
    expect([await source.read(), await source.overrides()]).toEqual([records, fenceConfigs])
    expect(await target.produce('more')).toBe(errorCodes.NONE)
  },
)

test('it needs consent, and a registry that accepts the schemas', async () => {
  const { source, context, options, state } = await promoted()
  await expect(back(context, { ...options, confirm: async () => false })).rejects.toThrow(
    'add --yes',
  )
  await expect(
    back(context, { ...options, schemas: { check: async () => {}, copy: crash } }),
  ).rejects.toThrow('crashed')
  expect([await state(), await source.overrides()]).toEqual(['promoted', fenceConfigs])
})

test('it resumes after a crash at each step, and after a cancellation', async () => {
  const { name, source, target, context, options, before } = await promoted()
  await target.commit(4)
  for (const step of [
    'Checking the new',
    'Lifting',
    '6 left',
    '2 left',
    'Copying group',
    'target again',
  ])
    await expect(
      back(before(step, crash), { ...options, breakLock: step === 'target again' }),
    ).rejects.toThrow('crashed')
  expect(await cancelBack(context, options)).toEqual([name])
  expect(await source.overrides()).toEqual(fenceConfigs)
  expect(await target.produce('more')).toBe(errorCodes.NONE)
  await back(context, options)
  expect(await source.read()).toEqual(await target.read())
})

test.for(['8 left', '2 left'])(
  'a command that is overtaken with %s repeats and rewinds nothing',
  async step => {
    const { source, target, context, options, before } = await promoted()
    await target.commit(4)
    await back(
      before(step, () => back(context, options).then(() => source.commit(9))),
      options,
    )
    expect(await source.read()).toEqual(await target.read())
    expect(await source.committed()).toEqual([9, 7, 'at 9'])
  },
)

test('a foreign write stops the replay for good, which can be cancelled without the source', async () => {
  const { name, source, target, context, options, before } = await promoted()
  await expect(
    back(
      before('7 left', () => source.produce('foreign')),
      options,
    ),
  ).rejects.toThrow(`stored offset 2 of ${name}-0 at 3`)
  await expect(back(context, options)).rejects.toThrow('The source has moved')
  expect(await source.read()).toEqual(['0:first', '1:a', '2:foreign', '3:b'])
  await cancelBack({ ...context, source: null }, { ...options, sourceFenced: true })
  expect(await target.produce('more')).toBe(errorCodes.NONE)
})

test('status tells replayed records and a late marker from later writes', async () => {
  const { name, source, context, options, before } = await promoted()
  const laterWrites = async () =>
    (await mirrorStatus(context, [name])).topics[0].partitions[0].laterWrites
  await expect(back(before('6 left', crash), options)).rejects.toThrow('crashed')
  await cancelBack(context, options)
  expect([(await source.read()).length, await laterWrites()]).toEqual([3, 0])
  const marker = {
    topic: name,
    partition: 0,
    producerId: 999,
    producerEpoch: 0,
    coordinatorEpoch: 0,
  }
  await writeAbortMarker(source.client, marker)
  expect(await laterWrites()).toBe(0)
  await configure(source, name, limit)
  await source.produce('foreign')
  await writeAbortMarker(source.client, marker)
  expect(await laterWrites()).toBe(5)
})

test('the requests for a group name only its own topics', async () => {
  const [a, b] = [await promoted(), await promoted()]
  for (let index = 0; index < 20; index++) await a.target.commit(1, `${a.name}-${index}`)
  using request = vi.spyOn(a.context.target, 'request')
  using requestUpTo = vi.spyOn(KafkaConnection.prototype, 'requestUpTo')
  await back(a.context, { ...a.options, topics: [a.name, b.name] })
  const countOf = ({ mock }, apiName) =>
    mock.calls.filter(
      ([api, ...rest]) => api.name === apiName && JSON.stringify(rest).includes(b.name),
    ).length
  expect.soft(countOf(requestUpTo, apis.offsetFetch.name)).toBe(0)
  expect(countOf(request, 'DescribeMirrors')).toBeLessThan(10)
})

test('a command that is suspended at its offset commit cannot rewind the group', async () => {
  const { source, target, context, options } = await promoted()
  await target.commit(4)
  const coordinator = await source.client.coordinator('any')
  const request = coordinator.requestUpTo.bind(coordinator)
  let second
  using spy = vi.spyOn(coordinator, 'requestUpTo').mockImplementation(async (...args) => {
    if (args[0].name === apis.offsetCommit.name) {
      spy.mockRestore()
      second = await back(context, options).then(() => 'finished', String)
    }
    return request(...args)
  })
  await back(context, options)
  expect(second).toContain('--break-lock')
  expect(await source.committed()).toEqual([4, -1, 'at 4'])
})

test.for(['OffsetCommit', 'AlterShareGroupOffsets'])(
  'it does not finish while an %s request without a response can still arrive',
  async apiName => {
    const { name, source, target, context, options, state } = await promoted()
    const offsets = [{ topic: name, partition: 0, offset: 9 }]
    await alterShareOffsets(target.client, `${name}-share`, offsets)
    await target.commit(4)
    const coordinator = await source.client.coordinator('any')
    let isLost = false
    for (const method of ['request', 'requestUpTo']) {
      const send = coordinator[method].bind(coordinator)
      const spy = vi.spyOn(coordinator, method).mockImplementation(async (api, ...rest) => {
        if (isLost || api.name !== apiName) return send(api, ...rest)
        isLost = true
        throw new ConnectionError('timed out')
      })
      onTestFinished(() => spy.mockRestore())
    }
    await expect(back(context, options)).rejects.toThrow(/timed out.*--break-lock/s)
    await expect(back(context, options)).rejects.toThrow('has locked')
    expect(await state()).toBe('frozen')
    await back(context, { ...options, breakLock: true })
    expect(await source.committed()).toEqual([4, -1, 'at 4'])
    expect(await fetchShareOffsets(source.client, `${name}-share`)).toMatchObject(offsets)
  },
)

test('the lock on the group offsets outlasts a cancellation', async () => {
  const { target, context, options, before, state } = await promoted()
  await target.commit(4)
  await expect(back(before('Copying group', crash), options)).rejects.toThrow('crashed')
  await cancelBack(context, options)
  await expect(back(context, options)).rejects.toThrow('--break-lock')
  expect(await state()).toBe('promoted')
})

test('a topic cannot be deleted during its return', async () => {
  const { name, target, context, options, before } = await promoted()
  await expect(back(before('Lifting', crash), options)).rejects.toThrow('crashed')
  await expect(target.cluster.deleteTopic(name)).rejects.toThrow('mirror back --cancel')
  await back(context, options)
  await target.cluster.deleteTopic(name)
})

test('status reports offsets that the source has deleted, but not as later writes', async () => {
  const { name, source, target, context, options, before } = await promoted()
  const line = `mirror status -t ${name} --source ${source.cluster.bootstrapServers} -b ${target.cluster.bootstrapServers}`
  await expect(back(before('6 left', crash), options)).rejects.toThrow('crashed')
  await cancelBack(context, options)
  await deleteRecordsBefore(source.client, name, new Map([[0, 3]]))
  expect(await command(line)).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('has deleted 2 offsets'),
  })
  await configure(source, name, limit)
  await source.produce('foreign')
  // A missing fence would cause the same exit code.
  await configure(source, name, { 'max.message.bytes': '78' })
  const { code, stdout } = await command(line)
  expect([code, stdout.match(/error: .*/g)]).toEqual([1, [expect.stringContaining('has grown by')]])
})

test('--source-fenced does not silently apply to the topics of another source', async () => {
  const { name, target, context, options, events } = await promoted()
  await target.cluster.createTopic({ name: 'foreign' })
  const [own] = await describeMirrors(target.client, [name])
  const { topicId } = await target.client.topic('foreign')
  const foreign = { ...own, topicId, sourceClusterId: 'other', details: '{"step":"replaying"}' }
  for (const [revision, state] of ['preparing', 'mirroring', 'promoted', 'frozen'].entries())
    await alterMirrors(target.client, [{ ...foreign, state, revision }])
  const cancel = topics => cancelBack(context, { ...options, topics, sourceFenced: true })
  await expect(cancel([])).rejects.toThrow('several source clusters')
  expect(await cancel(['foreign'])).toEqual(['foreign'])
  expect(events.at(-1)).toContain('"foreign" was not fenced again')
})

test('run distinguishes a finished topic from a recreated one', async () => {
  const [finished, recreated, last] = [await mirrored(), await mirrored(), await mirrored()]
  const { context, options, target } = finished
  await last.source.produce('second')
  const topics = [finished.name, recreated.name, last.name]
  const running = runMirror(context, { topics }).catch(String)
  await expect.poll(() => last.target.read(), { timeout: 30_000 }).toHaveLength(2)
  await promote(context, options)
  await finishMirrors(target.client, options)
  await target.cluster.deleteTopic(recreated.name)
  await target.cluster.createTopic({ name: recreated.name })
  await promote(context, last.options)
  expect(await running).toContain(`Deleted on the target: ${recreated.name}.`)
  await expect(runMirror(context, options)).rejects.toThrow(/^.*--exclude\.$/)
})
