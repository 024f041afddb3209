import { createPartitions } from '@trimaran/admin/topics'
import { ClusterClient, TransactionalProducer } from '@trimaran/client'
import { describe, expect, onTestFinished, test } from 'vitest'
import { emptyCheckpoint, writeCheckpoints } from '../../src/copy/checkpoints.ts'
import { drain } from '../../src/copy/drain.ts'
import { readRoutes } from '../../src/copy/routes.ts'
import { runMirror } from '../../src/run.ts'
import { alterMirrors, describeMirrors } from '../../src/target-state.ts'
import { clock, patiently, setUp, values } from './fixture.ts'

describe('the copier', { timeout: 60_000 }, () => {
  test('copies committed records from a log start inside a batch, and pads only on request', async () => {
    const { from, context, run, deleteBefore, ends, expectSame } = await setUp()
    await from.produce('t', ...values(5), ...values(3, 1))
    await from.produceAborted('t', ...values(2))
    await from.produce('t', ...values(1))
    await from.produceAborted('t', ...values(1))
    await Promise.all([deleteBefore(2), deleteBefore(3, 1)])
    expect((await run()).outcome).toBe('caught-up')
    await expectSame()
    expect(await ends()).toMatchObject([
      { logStartOffset: 2, logEndOffset: 9 },
      { logEndOffset: 0 },
    ])
    // Only an aborted record and its marker lie beyond the target's log end.
    await deleteBefore(11)
    expect(await run()).toEqual({ outcome: 'caught-up', copiedBytes: 0, stopped: [] })
    for (let round = 0; round < 2; round++)
      expect(await drain(context, new Map([['t', [11, 3]]]), { pads: true })).toEqual([])
    expect(await ends()).toMatchObject(
      [11, 3].map(end => ({ logStartOffset: end, logEndOffset: end })),
    )
  })

  test('stops a partition whose records the target rejects, without a retry or an estimate', async () => {
    const { from, context, messages, run, status, expectStop, expectSame } = await setUp()
    await run()
    await from.produceAborted('t', ...values(1))
    await from.produce('t', ...values(2))
    for (let index = 0; index < 8; index++)
      await from.produce('t', { partition: 1, value: 'x'.repeat(10_000) })
    const leader = await context.target.broker(1, 'fetch')
    const request = leader.request.bind(leader)
    let attempts = 0
    leader.request = (api, body) => {
      const records = body.partitions.find(each => each.partition === 0)?.records
      if (records) {
        attempts++
        records[records.length - 1] ^= 1
      }
      return request(api, body)
    }
    // The throttle keeps the command running beyond its next check of the stopped partition.
    const { stopped } = await run({ bytesPerSecond: 10_000 })
    expect(attempts).toBe(1)
    expect(stopped[0].message).toMatch(/t-0: .* offset 2 on: .*INVALID_RECORD.*MirrorMaker/)
    const progress = messages.filter(each => each.includes('1 partition stopped')).join()
    expect(progress).toContain('Lag: ')
    expect(progress).not.toContain('remaining')
    await expectStop('rejected')
    leader.request = request
    expect((await run()).outcome).toBe('caught-up')
    expect((await status())[0].stop).toBeNull()
    await expectSame()
  })

  test('gives up catching up if an error persists, after copying the other partitions', async () => {
    const { from, to, context } = await setUp()
    await from.produce('t', ...values(1), ...values(1, 1))
    const fault = { api: 'fetch', clientId: 'mirror', topic: 't', partition: 1, times: Infinity }
    let skippedMs = 0
    const skipping = {
      ...clock,
      monotonicMs: () => clock.monotonicMs() + skippedMs,
      wakeAt: (deadlineMs, wake) => clock.wakeAt(deadlineMs - skippedMs, wake),
    }
    const onEvent = ({ message }) => {
      if (message.startsWith('Created'))
        from.failNext({ ...fault, error: 'TOPIC_AUTHORIZATION_FAILED' })
      if (/Lag: 1 offset.* 1 partition unavailable/.test(message)) skippedMs += 60_000
      expect(skippedMs).toBeLessThan(600_000)
    }
    await expect(
      runMirror({ ...context, clock: skipping, onEvent }, { topics: ['t'], untilCaughtUp: true }),
    ).rejects.toThrow(/t-1 has made no progress.*TOPIC_AUTHORIZATION_FAILED/)
    expect(await to.records('t')).toHaveLength(1)
  })

  test('stops if tombstones may have expired, and copies a deleted target topic again', async () => {
    const configs = { 'cleanup.policy': 'compact', 'delete.retention.ms': '1' }
    const { from, to, run, expectStop, expectSame } = await setUp({ configs })
    await from.produce('t', ...values(2))
    await run()
    await from.produce('t', { key: 'k0', value: null, partition: 0 }, ...values(1))
    await from.compact('t')
    await expectStop('tombstones')
    await to.deleteTopic('t')
    expect((await run()).outcome).toBe('caught-up')
    await expectSame()
  })

  test('accepts missed tombstones that no earlier run has reported', async () => {
    const configs = { 'cleanup.policy': 'compact', 'delete.retention.ms': '1' }
    const { from, run } = await setUp({ configs })
    await from.produce('t', ...values(2))
    await run()
    await from.produce('t', ...values(1), ...values(1))
    await from.compact('t')
    expect(await run({ acceptedGaps: ['t'] })).toMatchObject({ outcome: 'caught-up', stopped: [] })
  })

  test('stops after an unclean election, even if the source has grown again', async () => {
    const configs = { 'unclean.leader.election.enable': 'true', 'min.insync.replicas': '1' }
    const { from, to, context, run, expectStop } = await setUp({
      sourceNodes: 3,
      partitions: 1,
      replicationFactor: 2,
      configs,
    })
    const [{ leaderId, replicaNodes }] = (await context.source.topic('t')).partitions
    await from.produce('t', ...values(1))
    const follower = replicaNodes.find(id => id !== leaderId)
    await from.stop(follower)
    await from.produce('t', ...values(2))
    await run()
    await from.kill(leaderId)
    await from.restart(follower)
    await expect.poll(() => from.leaderOf('t', 0), patiently).toBe(follower)
    await from.produce('t', ...values(5))
    await expectStop('truncated')
    expect((await run({ acceptedGaps: ['t'] })).outcome).toBe('stopped')
    expect(await to.records('t')).toHaveLength(3)
  })

  test('does not report success if a target topic was deleted', async () => {
    const { from, to, run } = await setUp()
    await from.createTopic({ name: 'u' })
    const running = run({
      topics: ['t', 'u'],
      schemas: {
        check: async () => ({ issues: [] }),
        copy: () => to.deleteTopic('u').then(() => ({ skipped: [] })),
      },
    })
    await expect(running).rejects.toThrow('Deleted on the target: u')
  })

  test('keeps the records of a recreated topic', async () => {
    const { from, to, follow, status, expectSame } = await setUp()
    await from.produce('t', ...values(2))
    const running = follow()
    await expectSame()
    await from.deleteTopic('t')
    await from.createTopic({ name: 't', partitions: 2, records: values(5) })
    expect((await running).outcome).toBe('stopped')
    expect((await status())[0].stop.kind).toBe('recreated')
    expect(await to.records('t')).toHaveLength(2)
  })

  test('survives failovers beside a second copier, and an append that a failover drops', async () => {
    const { from, to, context, controller, run, follow, expectSame } = await setUp({
      sourceNodes: 3,
      targetNodes: 3,
      partitions: 3,
    })
    const write = () => from.produce('t', ...values(3), ...values(3, 1), ...values(3, 2))
    await run()
    const copiers = [follow(), follow()]
    await write()
    await from.kill(from.leaderOf('t', 0))
    await write()
    await expectSame()
    const isolated = to.leaderOf('t', 0)
    const leader = await context.target.broker(isolated, 'fetch')
    const request = leader.request.bind(leader)
    const { promise: unreplicated, resolve } = Promise.withResolvers()
    leader.request = (api, body) => {
      if (body.partitions[0].expectedEndOffset < 6) return request(api, body)
      to.partition(
        [isolated],
        to.nodeIds.filter(id => id !== isolated),
      )
      const response = request(api, { ...body, timeoutMs: 1 })
      resolve(response)
      return response
    }
    await write()
    expect((await unreplicated).partitions[0]).toMatchObject({ logEndOffset: 9, highWatermark: 6 })
    await to.kill(isolated)
    // The crash of an isolated node is noticed only when its session times out.
    await to.clock.advance(12_000)
    await expectSame()
    controller.abort()
    for (const result of await Promise.all(copiers))
      expect(result).toMatchObject({ outcome: 'interrupted', stopped: [] })
  })

  test('reports what holds up a partition, follows added ones, and ends at the promotion', async () => {
    const { from, context, messages, run, follow, status, expectSame } = await setUp()
    const expectMessage = (text: RegExp) =>
      expect.poll(() => messages.join('\n'), patiently).toMatch(text)
    await run()
    const running = follow()
    const producer = await TransactionalProducer.open(context.source, { transactionalId: 'slow' })
    await producer.send('t', 0, [{ key: null, value: Buffer.from('x') }])
    await expectMessage(/1 partition waiting for a transaction/)
    await expectMessage(/Lag: 1 offset\./)
    expect((await status())[0]).toMatchObject({
      lag: 1,
      blockingTransaction: expect.stringContaining('"slow"'),
    })
    const outage = from.failNext({
      api: 'fetch',
      clientId: 'mirror',
      topic: 't',
      partition: 1,
      error: 'KAFKA_STORAGE_ERROR',
      times: Infinity,
    })
    await producer.commit()
    await createPartitions(context.source, [{ name: 't', count: 3, assignments: null }])
    await from.produce('t', ...values(2, 2))
    await expectSame()
    await expectMessage(/Retrying t-1\. The source returned KAFKA_STORAGE_ERROR/)
    outage.cancel()
    await drain(context, new Map([['t', [2, 0, 2]]]), { pads: true })
    const [mirror] = await describeMirrors(context.target)
    await alterMirrors(context.target, [
      { ...mirror, state: 'promoted', details: '{"ends":[2,0,2]}' },
    ])
    expect((await running).outcome).toBe('promoted')
    await from.produce('t', ...values(3, 2))
    expect((await status()).map(each => each.laterWrites)).toEqual([0, 0, 3])
  })

  test('alternates between partitions within the throttle', async () => {
    const { from, context, run, expectSame } = await setUp()
    await run()
    for (let index = 0; index < 8; index++)
      await from.produce('t', { partition: index % 2, value: 'x'.repeat(10_000) })
    const leader = await context.target.broker(1, 'fetch')
    const request = leader.request.bind(leader)
    const appended: number[] = []
    leader.request = (api, body) => {
      appended.push(...body.partitions.map(each => each.partition))
      return request(api, body)
    }
    const startMs = clock.monotonicMs()
    await run({ bytesPerSecond: 20_000 })
    expect(clock.monotonicMs() - startMs).toBeGreaterThan(3000)
    expect(appended.slice(0, 4).toSorted()).toEqual([0, 0, 1, 1])
    await expectSame()
  })

  test('stores each checkpoint version once, and stops if the checkpoint is lost', async () => {
    const { from, context, run, expectStop } = await setUp()
    await from.produce('t', ...values(2))
    await run()
    const [route] = await readRoutes(context, await describeMirrors(context.target))
    const other = new ClusterClient({
      bootstrapServers: `127.0.0.1:${(await context.target.anyBroker()).port}`,
    })
    onTestFinished(() => other.close())
    await other.coordinator('__trimaran_mirror')
    const updates = [{ route, checkpoint: { ...emptyCheckpoint, version: 2 } }]
    const results = await Promise.allSettled(
      [context.target, other].map(each => writeCheckpoints(each, updates)),
    )
    expect(results.map(each => each.status).toSorted()).toEqual(['fulfilled', 'rejected'])
    await expectStop('no-checkpoint')
  })
})
