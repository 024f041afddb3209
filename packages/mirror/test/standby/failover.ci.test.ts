import { deleteRecordsBefore } from '@trimaran/admin/records'
import { createPartitions } from '@trimaran/admin/topics'
import { KafkaConnection } from '@trimaran/client'
import { observationGroupId } from '@trimaran/metadata/mirror-observation'
import { errorCodes } from '@trimaran/protocol'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { joinGroup } from '@trimaran/test-support/testkit/group-member'
import { begin } from '@trimaran/test-support/testkit/transactions'
import { expect, onTestFinished, test, vi } from 'vitest'
import { readCheckpoints, writeCheckpoints } from '../../src/copy/checkpoints.ts'
import { readRoutes } from '../../src/copy/routes.ts'
import { back } from '../../src/cutover/back.ts'
import { withChange, withDetails } from '../../src/cutover/details.ts'
import { promote } from '../../src/cutover/promote.ts'
import { runMirror } from '../../src/run.ts'
import { compareReturnedSource } from '../../src/standby/divergence.ts'
import { failOver } from '../../src/standby/failover.ts'
import { observeSource } from '../../src/standby/observer.ts'
import { alterMirrors, commitMirrorOffsets, describeMirrors } from '../../src/target-state.ts'
import { crash, mirrorFactory } from '../cutover/clusters.ts'

const create = await mirrorFactory()

async function mirrored() {
  const mirror = await create()
  const { name, context, options, target } = mirror
  const states = async () => (await describeMirrors(context.target, [name])).map(withDetails)
  const routes = async () => readRoutes(context, await states())
  return {
    ...mirror,
    routes,
    catchUp: () => runMirror(context, { topics: [name], untilCaughtUp: true }),
    observe: async () =>
      observeSource(context, await states(), { stops: new Map(), schemasAtMs: null }),
    lose: (more = {}, own = context) => failOver({ ...own, source: null }, { ...options, ...more }),
    divergence: async () => (await compareReturnedSource(context, await routes()))[0].divergence,
    async store(groupId, offset) {
      const partitions = [{ partition: 0, offset, metadata: '' }]
      await commitMirrorOffsets(target.client, groupId, [{ ...(await states())[0], partitions }])
    },
    cli: line => command(`mirror ${line} -t ${name} -b ${target.cluster.bootstrapServers}`),
  }
}

test('it reports the lag, clamps the group, detects the other records, and cannot go back', async () => {
  const { name, source, target, context, options, ...mirror } = await mirrored()
  await (await begin(source.client, name, name)).commit()
  await mirror.catchUp()
  for (const value of ['lost', 'lost too']) await source.produce(value)
  await source.commit(5)
  await mirror.observe()
  const { groups, partitions } = await mirror.lose()
  expect(groups).toEqual([name])
  expect(partitions).toMatchObject([{ copiedOffset: 3, sourceEndOffset: 5, lag: 2 }])
  expect(await target.committed()).toEqual([2, -1, 'at 5'])
  for (const value of ['new', 'new too']) await target.produce(value)
  expect(await target.read()).toEqual(['0:first', `1:${name}`, '3:new', '4:new too'])
  expect(await mirror.divergence()).toMatchObject({ kind: 'uncopied', offset: 3 })
  expect((await mirror.lose()).partitions).toEqual(partitions)
  await expect(back(context, options)).rejects.toThrow('cannot be reversed')
})

test('a source that returns has diverged only once it has another committed record', async () => {
  const { name, source, target, lose, divergence } = await mirrored()
  await lose()
  await target.produce('new')
  await (await begin(source.client, name, name)).abort()
  expect(await divergence()).toBeNull()
  await source.produce('stray')
  expect(await divergence()).toMatchObject({ kind: 'uncopied', offset: 3 })
  await source.cluster.deleteTopic(name)
  await source.cluster.createTopic({ name, partitions: 1 })
  await expect.poll(divergence).toMatchObject({ kind: 'recreated' })
})

test('an open transaction on the returned source does not hide the records after it', async () => {
  const { name, source, lose, divergence } = await mirrored()
  const producer = await begin(source.client, name, name)
  await source.produce('not copied')
  await lose()
  expect(await divergence()).toMatchObject({ kind: 'open-transaction', offset: 1 })
  await producer.abort()
  await expect.poll(divergence).toMatchObject({ kind: 'uncopied', offset: 2 })
})

test('a record in a partition that only the returned source has is a divergence', async () => {
  const { name, source, context, routes, lose } = await mirrored()
  await lose()
  await createPartitions(source.client, [{ name, count: 2, assignments: null }])
  await expect.poll(() => source.produce('stray', { partition: 1 })).toBe(errorCodes.NONE)
  expect(await compareReturnedSource(context, await routes())).toMatchObject([
    { divergence: null },
    { divergence: { kind: 'uncopied', offset: 0 } },
  ])
})

test('a planned promotion after a failover warns that the source stays writable', async () => {
  const { source, context, options, events, lose } = await mirrored()
  await lose()
  await promote(context, options)
  expect(await source.overrides()).toEqual({})
  expect(events.join()).toContain('both clusters may accept writes')
})

test('it warns before the consent if the age of the schemas is unknown', async () => {
  const { name, context, events, lose } = await mirrored()
  const decline = () => expect(lose({ confirm: async () => false })).rejects.toThrow('--yes')
  await decline()
  expect(events.join()).not.toContain('includes schemas')
  const [mirror] = await describeMirrors(context.target, [name])
  const [marked] = await alterMirrors(context.target, [withChange(mirror, { copiesSchemas: true })])
  // The other tests share this source, and would need a registry.
  onTestFinished(() => alterMirrors(context.target, [{ ...marked, details: mirror.details }]))
  await decline()
  expect(events.join()).toContain('includes schemas')
})

test('it warns before the consent about nodes of 0.6.0', async () => {
  const { events, lose } = await mirrored()
  const decline = () => expect(lose({ confirm: async () => false })).rejects.toThrow('--yes')
  await decline()
  expect(events.join()).not.toContain('0.6.0')
  const { versionOf } = KafkaConnection.prototype
  using _ = vi.spyOn(KafkaConnection.prototype, 'versionOf').mockImplementation(function (api) {
    return api.name === 'AlterMirrors' ? 0 : versionOf.call(this, api)
  })
  await decline()
  expect(events.join()).toContain('nodes of release 0.6.0')
})

test('a prefix does not silently omit an unconfirmed topic', async () => {
  const [a, b] = [await mirrored(), await mirrored()]
  const { target } = a.context
  const request = target.request.bind(target)
  using _ = vi.spyOn(target, 'request').mockImplementation(async (api, ...rest) => {
    const response = await request(api, ...rest)
    if (api.name === 'DescribeMirrors')
      for (const each of response.topics) if (each.name === b.name) each.state = 'unconfirmed'
    return response
  })
  await expect(a.lose({ topics: ['topic*'], confirm: async () => false })).rejects.toThrow(
    `${b.name}: A quorum recovery`,
  )
  expect(await a.lose()).toMatchObject({ topics: [a.name] })
})

test('a source that returns without records that were read has diverged', async () => {
  const { target, routes, lose, divergence } = await mirrored()
  const [route] = await routes()
  const [{ version, ...checkpoint }] = await readCheckpoints(target.client, [route])
  const ahead = { ...checkpoint, version: version + 1, readEndOffset: 9 }
  await writeCheckpoints(target.client, [{ route, checkpoint: ahead }])
  await lose()
  expect(await divergence()).toMatchObject({ kind: 'truncated', offset: 9 })
})

test('it clamps offsets outside the log, and fills in the other partitions of a topic', async () => {
  const { name, source, catchUp, store, lose } = await mirrored()
  await createPartitions(source.client, [{ name, count: 2, assignments: null }])
  await source.produce('second')
  await deleteRecordsBefore(source.client, name, new Map([[0, 1]]))
  await catchUp()
  await Promise.all([store(`${name} ahead`, 7), store(`${name} behind`, 0)])
  const { clampedOffsets } = await lose()
  expect(clampedOffsets.map(each => [each.partition, each.previousOffset, each.offset])).toEqual([
    [0, 7, 2],
    [1, null, 0],
    [0, 0, 1],
    [1, null, 0],
  ])
})

test('it restarts the retention of unchanged offsets, except in a group with members', async () => {
  const { name, source, target, events, observe, store, lose } = await mirrored()
  const busy = `${name} busy`
  await source.commit(1)
  await observe()
  await store(busy, 1)
  await joinGroup(target.cluster, busy, name)
  const committedAtMs = () =>
    Array.from(target.cluster.node(1).broker.groups.committed())
      .find(each => each.groupId === name)
      .offsets.get(name)
      .get(0).commitTimestampMs
  const copiedAtMs = committedAtMs()
  expect(await lose()).toMatchObject({ groups: [name, busy], clampedOffsets: [] })
  expect(committedAtMs()).toBeGreaterThan(copiedAtMs)
  expect(await target.committed()).toEqual([1, -1, 'at 1'])
  expect(events.join()).toContain(`keep their current positions: ${busy}.`)
})

test('it takes over from a planned promotion, and resumes after crashes', async () => {
  const { source, target, options, before, state, store, name, lose } = await mirrored()
  await source.commit(1)
  const interfere = async () => {
    await store(name, 9)
    for (const step of ['Fencing the copiers', 'Clamping', 'Promoting'])
      await expect(lose({}, before(step, crash))).rejects.toThrow('crashed')
    expect(await state()).toBe('mirroring')
    await lose()
  }
  await expect(promote(before('Copying group', interfere), options)).rejects.toThrow('taken over')
  expect([await state(), await target.committed()]).toEqual(['promoted', [1, -1, '']])
  expect(await source.overrides()).toHaveProperty(['max.message.bytes'], '78')
})

test('after an interrupted failover, a rejected promotion does not claim a fence', async () => {
  const { context, options, events, before, lose } = await mirrored()
  await expect(lose({}, before('Promoting', crash))).rejects.toThrow('crashed')
  const declining = { ...options, confirm: async () => false }
  await expect(promote(context, declining)).rejects.toThrow('was not changed')
  expect(events.join()).not.toContain('still rejects writes')
})

test('a stopped partition and a split group each need their own consent', async () => {
  const [a, b] = [await mirrored(), await mirrored()]
  await Promise.all([a.store(a.name, 0), b.store(a.name, 0)])
  await a.source.cluster.deleteTopic(a.name)
  await a.source.cluster.createTopic({ name: a.name, partitions: 1 })
  const stops = new Map([[`${a.name}-0`, { kind: 'recreated' }]])
  const mirrors = await describeMirrors(a.target.client, [a.name])
  await observeSource(a.context, mirrors, { stops, schemasAtMs: null })
  await expect(a.lose()).rejects.toThrow(/stopped copying \(recreated\).*--allow-stopped/s)
  await expect(a.lose({ allowStopped: true })).rejects.toThrow(`also reads ${b.name}`)
  await a.lose({ allowStopped: true, allowSplitGroups: true })
  expect([await a.state(), await b.state()]).toEqual(['promoted', 'mirroring'])
})

test('a topic that the source has deleted blocks no failover, unless it has deleted all', async () => {
  const [{ name, source, context, cli, state }, live] = [await mirrored(), await mirrored()]
  await source.cluster.deleteTopic(name)
  const stops = new Map([[`${name}-0`, { kind: 'deleted' }]])
  const mirrors = await describeMirrors(context.target, [name])
  await observeSource(context, mirrors, { stops, schemasAtMs: null })
  expect((await cli('promote --source-lost --yes')).stderr).toContain('--allow-stopped')
  const { code, stdout } = await cli(`promote --source-lost --yes -t ${live.name}`)
  expect([code, await state()]).toEqual([0, 'promoted'])
  expect(stdout).toContain(`The source had deleted ${name}.`)
})

test('a copy in the wrong direction is rejected', async () => {
  const { context } = await mirrored()
  const swapped = { ...context, source: context.target, target: context.source }
  await expect(runMirror(swapped, { topics: [] })).rejects.toThrow('Swap --source')
})

test('the command needs consent but no --source, and shows a missing figure as unknown', async () => {
  const { name, store, state, cli } = await mirrored()
  // Release 0.6.0 stored no observations.
  await store(observationGroupId, -1)
  expect(await cli('promote')).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('--source-lost'),
  })
  const declined = await cli('promote --source-lost')
  expect(declined).toMatchObject({ code: 1, stderr: expect.stringContaining('--yes') })
  expect(declined.stdout).toMatch(new RegExp(`${name}-0 +1 +unknown +unknown +unknown`))
  expect(declined.stdout).toContain('A transaction can be incomplete across partitions')
  expect([await state(), (await cli('promote --cancel --source-fenced')).code]).toEqual([
    'mirroring',
    0,
  ])
  const { code, stdout } = await cli('promote --source-lost --yes --json')
  expect([code, JSON.parse(stdout).partitions]).toMatchObject([0, [{ lag: null, lagAgeMs: null }]])
  for (const line of ['back --cancel --source-fenced', 'recover --state promoted --source-fenced'])
    expect([line, await cli(line)]).toMatchObject([line, { code: 0 }])
  expect(await cli('back')).toMatchObject({ code: 2, stderr: expect.stringContaining('--source') })
})
