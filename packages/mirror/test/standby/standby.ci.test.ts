import { deleteGroup, listGroups } from '@trimaran/admin/groups'
import { alterShareOffsets, fetchShareOffsets } from '@trimaran/admin/share-offsets'
import { KafkaConnection } from '@trimaran/client'
import { CliError } from '@trimaran/common/tool'
import { observationGroupId } from '@trimaran/metadata/mirror-observation'
import { errorCodes } from '@trimaran/protocol'
import { joinGroup } from '@trimaran/test-support/testkit/group-member'
import { begin } from '@trimaran/test-support/testkit/transactions'
import { expect, onTestFinished, test, vi } from 'vitest'
import { withDetails } from '../../src/cutover/details.ts'
import { promote } from '../../src/cutover/promote.ts'
import { runMirror } from '../../src/run.ts'
import { NewTopics } from '../../src/standby/new-topics.ts'
import { readLastKnown } from '../../src/standby/observations.ts'
import { observeSource } from '../../src/standby/observer.ts'
import { describeMirrors, MirrorConflictError } from '../../src/target-state.ts'
import { crash, mirrorFactory } from '../cutover/clusters.ts'

const create = await mirrorFactory()
const eventually = { timeout: 20_000 }
const facts = { stops: new Map(), schemasAtMs: null }

const write = async ({ client }, topic) => (await begin(client, topic, topic)).commit()

async function mirrored() {
  const mirror = await create()
  const { name, context } = mirror
  const states = async () => (await describeMirrors(context.target, [name])).map(withDetails)
  return {
    ...mirror,
    states,
    pass: async () => observeSource(context, await states(), facts),
    lastKnown: async () => (await readLastKnown(context.target, await states()))[0],
    start(options) {
      const stopping = new AbortController()
      const run = runMirror({ ...context, signal: stopping.signal }, { topics: [name], ...options })
      onTestFinished(async () => void (stopping.abort(), await run))
    },
  }
}

test('offsets follow the source within the copied records, and so do deletions', async () => {
  const { name, source, target, pass, lastKnown } = await mirrored()
  const share = `${name} share`
  await source.produce('not copied')
  await source.commit(2)
  await alterShareOffsets(source.client, share, [{ topic: name, partition: 0, offset: 2 }])
  const startMs = Date.now()
  expect((await pass()).differences).toEqual([])
  expect(await target.committed()).toEqual([1, -1, 'at 2'])
  expect(await fetchShareOffsets(target.client, share)).toMatchObject([{ offset: 1 }])
  const known = await lastKnown()
  expect(known).toMatchObject({ copiedOffset: 1, sourceEndOffset: 2, lag: 1, stop: null })
  expect(Math.min(known.observedAtMs, known.groupOffsetsAtMs)).toBeGreaterThanOrEqual(startMs)

  for (const each of [name, share]) await deleteGroup(source.client, each)
  expect((await pass()).differences).toEqual([])
  expect(await fetchShareOffsets(target.client, share)).toEqual([])
  expect((await listGroups(target.client)).map(each => each.groupId)).toEqual([share])
})

test('a pass commits only the changed groups, and its reads do not grow with their number', async () => {
  const { name, source, pass } = await mirrored()
  using request = vi.spyOn(KafkaConnection.prototype, 'request')
  using requestUpTo = vi.spyOn(KafkaConnection.prototype, 'requestUpTo')
  const calls = () => [...request.mock.calls, ...requestUpTo.mock.calls]
  const countRequests = async () => {
    for (const spy of [request, requestUpTo]) spy.mockClear()
    await pass()
    return calls().length
  }
  const withoutGroups = await countRequests()
  await Promise.all(Array.from({ length: 100 }, (_, at) => source.commit(0, `${name} ${at}`)))
  await pass()
  expect(await countRequests()).toBeLessThanOrEqual(withoutGroups + 4)
  await source.commit(1, `${name} 7`)
  await countRequests()
  const commits = request.mock.calls.filter(([api]) => api.name === 'CommitMirrorOffsets')
  expect(commits.map(([, body]) => body.groupId)).toEqual([`${name} 7`, observationGroupId])
})

test('a group that cannot be stored is reported and keeps its age, while the others continue', async () => {
  const { name, source, target, pass, lastKnown } = await mirrored()
  const before = await lastKnown()
  const busy = `${name} busy`
  await joinGroup(target.cluster, busy, name)
  await Promise.all([source.commit(1), source.commit(1, busy)])
  expect(await pass()).toEqual({
    count: 2,
    differences: [{ name: busy, reason: expect.stringMatching(/has members there/) }],
  })
  expect(await target.committed()).toEqual([1, -1, 'at 1'])
  const after = await lastKnown()
  expect(after.groupOffsetsAtMs).toBe(before.groupOffsetsAtMs)
  expect(after.observedAtMs).toBeGreaterThan(before.observedAtMs)
})

test('the offsets of a recreated source topic do not reach the copy of the old one', async () => {
  const { name, source, target, pass } = await mirrored()
  await source.commit(0)
  await pass()
  await source.cluster.deleteTopic(name)
  await source.cluster.createTopic({ name, partitions: 1 })
  await source.commit(1)
  await pass()
  expect(await target.committed()).toEqual([0, -1, 'at 0'])
})

test('a pass changes no offset once a promotion has begun, even if it began first (X4)', async () => {
  const { name, source, target, context, options, before, states, pass } = await mirrored()
  const stale = await states()
  await source.commit(1)
  await expect(promote(before('Promoting', crash), options)).rejects.toThrow('crashed')
  for (const change of [() => source.commit(0), () => deleteGroup(source.client, name)]) {
    await change()
    await pass()
    await expect(observeSource(context, stale, facts)).rejects.toThrow(MirrorConflictError)
    expect(await target.committed()).toEqual([1, -1, 'at 1'])
  }
})

test('a planned promotion deletes stale offsets, and needs no access to other groups', async () => {
  const [own, other] = [await mirrored(), await mirrored()]
  for (const { source, pass } of [own, other]) await source.commit(1).then(pass)
  for (const { name, source } of [own, other]) await deleteGroup(source.client, name)
  const { requestVersion } = KafkaConnection.prototype
  let deniedCount = 0
  using _ = vi
    .spyOn(KafkaConnection.prototype, 'requestVersion')
    .mockImplementation(async function (api, ...rest) {
      const response = await requestVersion.call(this, api, ...rest)
      const groups = api.name === 'OffsetFetch' ? response.groups : []
      for (const each of groups.filter(({ groupId }) => groupId === other.name)) {
        Object.assign(each, { errorCode: errorCodes.GROUP_AUTHORIZATION_FAILED, topics: [] })
        deniedCount++
      }
      return response
    })
  await promote(own.context, own.options)
  expect(deniedCount).toBeGreaterThan(0)
  expect([await own.state(), (await own.target.committed())[0]]).toEqual(['promoted', -1])
})

test('a new topic is started without the readiness check', async () => {
  const { name, source, context } = await mirrored()
  const topics = [name]
  await source.cluster.createTopic({ name: `${name}.added`, partitions: 1 })
  using spy = vi.spyOn(KafkaConnection.prototype, 'requestVersion')
  await new NewTopics(context, { topics: [`${name}.*`] }).follow([`${name}.added`], topics)
  expect(topics).toEqual([name, `${name}.added`])
  const sent = spy.mock.calls.map(([api]) => api.name)
  expect(sent).toContain('CreateTopics')
  expect(sent.filter(each => ['ListGroups', 'ListTransactions'].includes(each))).toEqual([])
})

test('a rejected new topic does not keep a standby from restarting', async () => {
  const { name, source, target, context, events, start } = await mirrored()
  const occupied = `${name}.occupied`
  for (const { cluster } of [source, target]) await cluster.createTopic({ name: occupied })
  await write(target, occupied)
  await source.produce('second')
  const topics = [name, `${name}.*`]
  await expect(runMirror(context, { topics, untilCaughtUp: true })).rejects.toThrow('had records')
  start({ topics })
  await expect.poll(() => target.read(), eventually).toEqual(['0:first', '1:second'])
  expect(events.join('\n')).toMatch(/occupied.*had records/)
})

test('run follows new topics and offsets, while a rejected topic and the schemas fail', async () => {
  const { name, source, target, events, start, lastKnown } = await mirrored()
  const [added, occupied] = [`${name}.added`, `${name}.occupied`]
  let copyCount = 0
  const schemas = {
    check: async () => ({ issues: [] }),
    async copy() {
      if (++copyCount > 1) throw new CliError('The registry is down.')
      return { subjectCount: 0, skipped: [] }
    },
  }
  start({ topics: [`${name}*`], exclude: [`${name}.excluded`], schemas })
  await expect.poll(async () => (await lastKnown()).schemasAtMs, eventually).not.toBeNull()
  const { schemasAtMs } = await lastKnown()
  await target.cluster.createTopic({ name: occupied, partitions: 1 })
  await write(target, occupied)
  for (const each of [added, occupied, `${name}.excluded`, 'unselected'])
    await source.cluster.createTopic({ name: each, partitions: 1 })
  await write(source, added)
  for (const pattern of [/all topics.*occupied.*had records/, /schemas.*registry is down/])
    await expect.poll(() => events.join('\n'), eventually).toMatch(pattern)
  await source.produce('second')
  await source.commit(2)
  await expect.poll(target.committed, eventually).toEqual([2, -1, 'at 2'])
  expect((await lastKnown()).schemasAtMs).toBe(schemasAtMs)
  const mirrors = () =>
    describeMirrors(target.client, [added, occupied, `${name}.excluded`, 'unselected'])
  await expect
    .poll(async () => readLastKnown(target.client, await mirrors()), eventually)
    .toMatchObject([{ topic: added, copiedOffset: 2 }])
}, 60_000)

test.for([
  [
    'a registry is down',
    () => Promise.reject(new CliError('The registry is down.')),
    'The registry is down.',
  ],
  [
    'a subject conflicts',
    async () => ({ subjectCount: 1, skipped: [{ name: 's', reason: 'A subject conflicts.' }] }),
    'A subject conflicts.',
  ],
])(
  'a copier restarts although %s, and its schemas stay as old as they are',
  async ([, copy, warning]) => {
    const { name, source, context, events, start, lastKnown } = await mirrored()
    const healthy = {
      check: async () => ({ issues: [] }),
      copy: async () => ({ subjectCount: 0, skipped: [] }),
    }
    const faulty = { check: () => Promise.reject(new CliError('The check has failed.')), copy }
    const catchUp = schemas => runMirror(context, { topics: [name], untilCaughtUp: true, schemas })
    await catchUp(healthy)
    const { schemasAtMs } = await lastKnown()
    expect(schemasAtMs).not.toBeNull()
    await expect(catchUp(faulty)).rejects.toThrow('The check has failed.')
    await source.produce('second')
    start({ schemas: faulty })
    await expect.poll(lastKnown, eventually).toMatchObject({ sourceEndOffset: 2, lag: 0 })
    await expect.poll(() => events.join(), eventually).toContain(warning)
    expect((await lastKnown()).schemasAtMs).toBe(schemasAtMs)
  },
)

test('a copier restarts although one of its named topics was deleted on the source', async () => {
  const retired = await mirrored()
  const { name, source, start, lastKnown } = await mirrored()
  await source.cluster.deleteTopic(retired.name)
  await source.produce('second')
  const options = { topics: [retired.name, name], skipSchemas: true }
  await expect(runMirror(retired.context, { ...options, untilCaughtUp: true })).rejects.toThrow(
    `No topic on the source matches "${retired.name}"`,
  )
  start(options)
  await expect.poll(retired.lastKnown, eventually).toMatchObject({ stop: 'deleted' })
  await expect.poll(lastKnown, eventually).toMatchObject({ sourceEndOffset: 2, lag: 0 })
})
