import { deleteGroup } from '@trimaran/admin/groups'
import { ClusterClient, clientSecurityOf, KafkaConnection } from '@trimaran/client'
import { zeroUuid } from '@trimaran/common'
import { parseProperties } from '@trimaran/security/properties-file'
import { apis } from '@trimaran/protocol'
import { startCluster } from 'trimaran'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { offsetsTopic } from '../../src/cluster-logs.ts'
import { emptyCheckpoint, readCheckpoints, writeCheckpoints } from '../../src/copy/checkpoints.ts'
import { checkGaps } from '../../src/copy/gaps.ts'
import { PartitionCopy } from '../../src/copy/partition-copy.ts'
import { readRoutes } from '../../src/copy/routes.ts'
import { openSessions } from '../../src/copy/stages.ts'
import { promote } from '../../src/cutover/promote.ts'
import { describeMirrors } from '../../src/target-state.ts'
import { commitOffset, patiently, setUp, values } from './fixture.ts'

/** The target has the offsets 0 and 1 of t-0, and the source has 4 and 5. */
async function setUpGap() {
  const fixture = await setUp()
  await fixture.from.produce('t', ...values(2))
  await fixture.run()
  await fixture.from.produce('t', ...values(4), ...values(3, 1))
  await fixture.deleteBefore(4)
  return fixture
}

const caughtUp = (missedOffsets: number) => ({
  outcome: 'caught-up',
  missed: [{ topic: 't', partition: 0, missedOffsets }],
})

describe('a deletion of uncopied records', { timeout: 60_000 }, () => {
  test('is skipped and counted once if the groups had consumed them', async () => {
    const { from, messages, controller, commit, deleteBefore, follow, run, status, expectSame } =
      await setUpGap()
    await commit('tally', 4)
    await commit('other-partition', 0, 1)
    expect((await status())[0]).toMatchObject({ stop: null, missedOffsets: 0 })
    const copiers = [follow(), follow()]
    await expectSame()
    await expect
      .poll(() => messages.join('\n'), patiently)
      .toMatch(/t: skipped 2 offsets.* 2 deleted offsets skipped/s)
    controller.abort()
    await Promise.all(copiers)
    await from.produceAborted('t', ...values(2))
    await commit('tally', 9)
    await deleteBefore(9)
    for (let round = 0; round < 2; round++)
      expect(await run({}, new AbortController().signal)).toMatchObject(caughtUp(5))
    expect((await status())[0]).toMatchObject({ lag: 0, missedOffsets: 5 })
    await expectSame()
  })

  test('is skipped and reported by the promotion', async () => {
    const { context, messages, commit, expectSame } = await setUpGap()
    await commit('tally', 5)
    await promote(context, { confirm: async () => true, quietPeriodMs: 0 })
    await expectSame()
    expect(messages.join('\n')).toContain('t: skipped 2 offsets')
  })

  test('is skipped in a partition that version 0.6.0 has stopped', async () => {
    const { context, run, expectSame } = await setUpGap()
    const [route] = await readRoutes(context, await describeMirrors(context.target))
    const [{ missedOffsets: _, waivedOffset: __, version, ...released }] = await readCheckpoints(
      context.target,
      [route],
    )
    const stop = { kind: 'overtaken', message: 't-0: the source deleted offsets 2 to 3', offset: 2 }
    const checkpoint = { ...released, version: version + 1, stop }
    await writeCheckpoints(context.target, [{ route, checkpoint }])
    expect(await run()).toMatchObject(caughtUp(2))
    await expectSame()
  })

  test('keeps the last copy of unconsumed records until the gap is accepted', async () => {
    const { from, to, commit, deleteBefore, run, status, expectStop, expectSame } = await setUpGap()
    await commit('slow', 1)
    await commit('abandoned', 3)
    await expectStop('overtaken')
    expect(await status()).toMatchObject([
      { lag: 4, stop: { message: expect.stringMatching(/"slow".*only copy of offset 1,/) } },
      { lag: 0, stop: null },
    ])
    await commit('slow', 100)
    await commit('abandoned', 100)
    await expectStop('overtaken')
    expect(await to.records('t')).toHaveLength(5)
    await commit('abandoned', 3)
    await expect(run({ acceptedGaps: ['t:2'] })).rejects.toThrow('matches no mirrored partition')
    expect((await run({ acceptedGaps: ['t:1'] })).outcome).toBe('stopped')
    expect(await run({ acceptedGaps: ['t:0'] })).toMatchObject(caughtUp(2))
    await expectSame()
    // The consent covers the group that was behind then.
    await from.produce('t', ...values(2))
    await deleteBefore(7)
    expect(await run()).toMatchObject(caughtUp(3))
  })

  test('stops only while a group is behind, if the target has nothing for it', async () => {
    const { context, commit, run, status, expectStop } = await setUpGap()
    await commit('slow', 2)
    await expectStop('overtaken')
    expect((await status())[0].stop.message).toMatch(/offsets 2 to 3.*only transaction markers/)
    await deleteGroup(context.source, 'slow')
    expect(await run()).toMatchObject(caughtUp(2))
  })

  test('ignores a group that had lost its position before the copy began', async () => {
    const { from, commit, deleteBefore, run } = await setUp()
    await from.produce('t', ...values(2))
    await commit('abandoned', 0)
    await deleteBefore(1)
    expect((await run()).missed).toBeUndefined()
    await from.produce('t', ...values(2))
    await deleteBefore(3)
    expect(await run()).toMatchObject(caughtUp(1))
  })

  test('waits for an unavailable coordinator, and for a pending offset commit', async () => {
    const { from, context, commit, run, status } = await setUpGap()
    await commit('tally', 1)
    const error = 'COORDINATOR_LOAD_IN_PROGRESS'
    const outage = from.failNext({ api: 'listGroups', error, times: Infinity })
    expect(await status()).toMatchObject([
      { problem: expect.stringContaining('coordinator is unavailable') },
      { stop: null },
    ])
    outage.cancel()
    // The commit becomes visible only to a request that waits for it.
    const coordinator = await context.source.coordinator('tally')
    const requestUpTo = coordinator.requestUpTo.bind(coordinator)
    coordinator.requestUpTo = async (api, version, body) => {
      if (api === apis.offsetFetch && body.requireStable) await commit('tally', 4)
      return requestUpTo(api, version, body)
    }
    expect(await run()).toMatchObject(caughtUp(2))
  })

  test('can be accepted while a coordinator is unavailable', async () => {
    const { from, context, messages } = await setUpGap()
    const routes = await readRoutes(context, await describeMirrors(context.target))
    from.failNext({ api: 'listGroups', error: 'COORDINATOR_LOAD_IN_PROGRESS', times: Infinity })
    async function open(acceptsGap: boolean) {
      const copy = new PartitionCopy(context.clock, routes[0], acceptsGap)
      await openSessions(context, [copy])
      return [copy.problem?.message, copy.missedOffsets]
    }
    expect(await open(false)).toEqual([expect.stringContaining('coordinator is unavailable'), 0])
    expect(await open(true)).toEqual([undefined, 2])
    expect(messages).toContain('Accepted the gap in t-0.')
  })

  test('is not assumed for a topic that was recreated since its route was read', async () => {
    const { from, context, deleteBefore } = await setUpGap()
    const [route] = await readRoutes(context, await describeMirrors(context.target))
    const before = await readCheckpoints(context.target, [route])
    const broker = await context.source.anyBroker()
    await broker.requestUpTo(apis.deleteTopics, 5, { topicNames: ['t'], timeoutMs: 30_000 })
    await from.createTopic({ name: 't', partitions: 2 })
    await from.produce('t', ...values(6))
    await deleteBefore(4)
    const copy = new PartitionCopy(context.clock, route, false)
    await openSessions(context, [copy])
    expect(copy.problem?.message).toContain('no longer lists t-0')
    expect(await readCheckpoints(context.target, [route])).toEqual(before)
  })

  test('is not skipped if a lagging broker hides the partition and its groups', async () => {
    const { context, commit } = await setUpGap()
    await commit('slow', 1)
    const [route] = await readRoutes(context, await describeMirrors(context.target))
    const metadata = context.source.metadata.bind(context.source)
    context.source.metadata = names => metadata(names ?? [])
    const copy = new PartitionCopy(context.clock, route, false)
    await openSessions(context, [copy])
    expect(copy.problem?.message).toContain('no longer lists t-0')
    expect(copy.missedOffsets).toBe(0)
  })

  test('is not skipped if an election hides a group from the listing', async () => {
    const { context, commit } = await setUpGap()
    await commit('slow', 1)
    const [route] = await readRoutes(context, await describeMirrors(context.target))
    // The first listing falls between the old coordinator's resignation and the new one's start.
    let isElected = false
    const { requestVersion } = KafkaConnection.prototype
    const spy = vi.spyOn(KafkaConnection.prototype, 'requestVersion')
    onTestFinished(() => spy.mockRestore())
    spy.mockImplementation(async function (api, ...rest) {
      const response = await requestVersion.call(this, api, ...rest)
      if (api === apis.listGroups && !isElected) {
        isElected = true
        return { ...response, groups: [] }
      }
      for (const { name, partitions } of api === apis.metadata && isElected ? response.topics : [])
        if (name === offsetsTopic) partitions[0].leaderEpoch++
      return response
    })
    const copy = new PartitionCopy(context.clock, route, false)
    await openSessions(context, [copy])
    expect(copy.missedOffsets).toBe(0)
    expect(copy.problem?.message).toContain('coordinator is unavailable')
    await openSessions(context, [copy])
    expect(copy.stop?.message).toContain('the group "slow"')
  })

  test('stops if the user may not read every group', async () => {
    const topic = { allow: 'describe', topic: '*' }
    const users = {
      complete: { acls: [topic, { allow: 'describe', group: '*', cluster: true }] },
      lister: { acls: [topic, { allow: 'describe', cluster: true }] },
      visitor: { acls: [topic] },
    }
    const security = { protocol: 'SASL_PLAINTEXT', mechanism: 'PLAIN', users }
    await using cluster = await startCluster({ nodes: 1, security })
    await cluster.createTopic({ name: 't', partitions: 1, records: values(4) })
    async function connect(user: string) {
      const client = new ClusterClient({
        bootstrapServers: cluster.bootstrapServers,
        security: await clientSecurityOf(parseProperties(cluster.credentials(user).properties)),
      })
      onTestFinished(() => client.close())
      return client
    }
    const admin = await connect('admin')
    await commitOffset(admin, 'tally', 4)
    const position = {
      checkpoint: emptyCheckpoint,
      source: { topic: 't', partition: 0, start: 4 },
      target: { logStartOffset: 0, logEndOffset: 2 },
      offset: 2,
      sourceTopicId: zeroUuid,
    }
    const check = async (user: string) =>
      (await checkGaps(await connect(user), [position])).get('t-0')
    expect(await check('complete')).toBeUndefined()
    for (const user of ['lister', 'visitor'])
      expect(await check(user)).toEqual({
        kind: 'overtaken',
        message: expect.stringMatching(/Grant it DESCRIBE.*--accept-gap t:0/),
      })
  })
})

test('tombstones never expire on a source that reports delete.retention.ms=-1', async () => {
  const { context, run } = await setUp({ configs: { 'cleanup.policy': 'compact' } })
  await run()
  const mirrors = await describeMirrors(context.target)
  expect((await readRoutes(context, mirrors))[0].deleteRetentionMs).toBe(86_400_000)
  const broker = await context.source.anyBroker()
  const request = broker.request.bind(broker)
  broker.request = async (api, ...rest) => {
    const response = await request(api, ...rest)
    for (const config of api === apis.describeConfigs ? response.results[0].configs : [])
      if (config.name === 'delete.retention.ms') config.value = '-1'
    return response
  }
  const centuryMs = 100 * 365 * 86_400_000
  expect((await readRoutes(context, mirrors))[0].deleteRetentionMs).toBeGreaterThan(centuryMs)
}, 60_000)
