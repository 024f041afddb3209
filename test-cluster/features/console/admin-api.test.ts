import { groupLags } from '@trimaran/admin/lag'
import { deleteRecordsBefore } from '@trimaran/admin/records'
import { alterShareOffsets } from '@trimaran/admin/share-offsets'
import { ClusterClient } from '@trimaran/client'
import { ClusterError } from '@trimaran/common'
import { apis } from '@trimaran/protocol'
import { beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest'
import { handOver, joinShareGroup } from '@trimaran/test-support/cli/modern-groups'
import { storing, streamsMember } from '@trimaran/test-support/cli/streams-groups'
import { begin, hang, hangingProducerId } from '@trimaran/test-support/testkit/transactions'
import { adminCluster, commit, fill, join, withAuthorizer } from './support/admin-cluster.ts'

const { cluster, client, api, stranger } = await adminCluster({
  ...withAuthorizer,
  'allow.everyone.if.no.acl.found': 'true',
})
const rejection = (status: number, words: string) => ({
  status,
  error: expect.stringContaining(words),
})

test('listing groups and transactions creates no topic', async () => {
  await api.request('groups')
  await api.request('transactions')
  expect(await api.request('group?id=billing')).toEqual(rejection(404, 'no group billing'))
  expect(await api.preview('delete-group', { group: 'billing' })).toMatchObject({ status: 404 })
  expect(await api.preview('abort-transaction', { id: 'shop' })).toMatchObject({ status: 404 })
  expect((await client.metadata(null)).topics).toEqual([])
})

describe('with a topic', { timeout: 30_000 }, () => {
  beforeEach(async () => {
    await cluster.reset()
    await cluster.createTopic({ name: 'orders', partitions: 2, replicationFactor: 2 })
  })
  const replicasOf = async (partition: number) =>
    (await client.topic('orders')).partitions.find(each => each.partitionIndex === partition)!
      .replicaNodes

  test('a consumer group shows its pending assignments, and a share group its lag', async () => {
    await fill(client, 'orders', { count: 100, firstMs: Date.now() })
    await alterShareOffsets(
      client,
      'idle',
      [60, 0].map((offset, partition) => ({ topic: 'orders', partition, offset })),
    )
    await joinShareGroup(client, 'workers', 'orders')
    await handOver(client, 'billing', 'orders')
    expect((await api.request('groups?order=name')).rows).toMatchObject([
      { id: 'billing', type: 'consumer', members: 2, owned: 2 },
      { id: 'idle', type: 'share', members: 0, lag: 40 },
      { id: 'workers', type: 'share', members: 1, owned: 2 },
    ])
    const { members } = await api.request('group?id=billing')
    expect(members.toSorted((a, b) => a.epoch - b.epoch)).toMatchObject([
      { owns: 'orders:0,1', givesUp: 'orders:1', waitsFor: '' },
      { owns: '', givesUp: '', waitsFor: 'orders:1' },
    ])
    await api.run('reset-group', { group: 'idle', by: 15 })
    expect((await api.request('group?id=idle')).group.lag).toBe(25)
  })

  test('a streams group shows its tasks, and the topics that it is waiting for', async () => {
    await fill(client, 'orders', { count: 100, firstMs: Date.now() })
    const member = streamsMember(client, 'counter', storing(['orders'], []))
    await member.awaitTasks()
    await member.commit('orders', 0, 60)
    await streamsMember(client, 'waiting', storing(['absent', 'orders'], [])).join()
    expect((await api.request('groups')).rows).toMatchObject([
      { id: 'waiting', type: 'streams', members: 1, outlook: { kind: 'notReady' } },
      { id: 'counter', type: 'streams', members: 1, owned: 2, lagMax: 40 },
    ])
    const { group, members } = await api.request('group?id=counter')
    expect(group.outlook.kind).not.toBe('noOffsets')
    expect(members).toMatchObject([
      { owns: 'orders:0,1', streams: { processId: 'process-first', active: '0_0, 0_1' } },
    ])
    expect((await api.request('group?id=waiting')).missingTopics).toEqual(['absent'])
  })

  test('a streams group has its cause, even if newer events fill the first page', async () => {
    await cluster.createTopic({ name: 'clicks', partitions: 1 })
    await streamsMember(client, 'uneven', storing(['orders'], ['clicks'])).join()
    const { journal } = cluster.node(await client.findCoordinator('group', 'uneven'))
    const facts = { type: 'classic', members: 1, partition: 0 }
    for (let index = 0; index < 4000; index++)
      journal.emit({ kind: 'group.moved', about: { group: `other-${index}` }, facts })
    await expect
      .poll(async () => (await api.request('group?id=uneven')).notReadyExplanation.join(' '))
      .toMatch(/wrong partition count.* clicks .* expected 2, found 1/)
  })

  test("a streams group is shown even if its coordinator's journal cannot be read", async () => {
    await cluster.createTopic({ name: 'clicks', partitions: 1 })
    await streamsMember(client, 'unexplained', storing(['orders'], ['clicks'])).join()
    const { journal } = cluster.node(await client.findCoordinator('group', 'unexplained'))
    const read = vi
      .spyOn(journal, 'read')
      .mockRejectedValue(new ClusterError('CORRUPT', 'unreadable'))
    onTestFinished(() => read.mockRestore())
    const { notReadyExplanation } = await api.request('group?id=unexplained')
    expect(read).toHaveBeenCalled()
    expect(notReadyExplanation).not.toEqual([])
    expect(notReadyExplanation.join(' ')).not.toContain('expected 2')
  })

  test('a group has lag in records, and time lag from its first unread record', async () => {
    await fill(client, 'orders', { count: 100, firstMs: Date.now() - 600_000 })
    await commit(client, 'billing', 'orders', 60, 0)
    await commit(client, 'mailer', 'orders', 100, 0)
    await join(cluster.bootstrapServers, 'billing', 'orders')
    const { rows, silent: unresponsive } = await api.request('groups')
    expect(unresponsive).toEqual([])
    expect(rows).toMatchObject([
      {
        id: 'billing',
        type: 'classic',
        members: 1,
        lag: 40,
        owned: 2,
        partitions: 2,
        outlook: { kind: 'behind' },
      },
      { id: 'mailer', members: 0, lag: 0, behindMs: 0, outlook: { kind: 'idle' } },
    ])
    // The record at offset 60 is inside a batch, and is 60 s newer than the batch's first record.
    expect(rows[0].behindMs).toBeGreaterThanOrEqual(540_000)
    expect(rows[0].behindMs).toBeLessThan(570_000)
    expect(await api.request('group?id=billing')).toMatchObject({
      members: [{ clientId: 'app', host: '127.0.0.1', partitions: 2, lag: 40 }],
      partitions: { rows: [{ offset: 60, end: 100, lag: 40 }, { lag: 0 }] },
    })
    expect((await api.request('groups?search=MAIL')).total).toBe(1)
    expect((await api.request('groups?topic=other')).total).toBe(0)
  })

  test('a group with a malformed assignment is listed', async () => {
    const coordinator = await client.coordinator('odd')
    const protocols = [{ name: 'range', metadata: Buffer.of(1) }]
    const terms = {
      groupId: 'odd',
      protocolType: 'consumer',
      sessionTimeoutMs: 30_000,
      rebalanceTimeoutMs: 30_000,
    }
    const { memberId, generationId } = await coordinator.requestUpTo(apis.joinGroup, 3, {
      ...terms,
      memberId: '',
      protocols,
    })
    const assignments = [{ memberId, assignment: Buffer.of(0, 0, 127, 255, 255, 255) }]
    await coordinator.requestUpTo(apis.syncGroup, 2, {
      groupId: 'odd',
      memberId,
      generationId,
      assignments,
    })
    expect((await api.request('groups')).rows).toMatchObject([
      { id: 'odd', state: 'Stable', members: 1, owned: 0 },
    ])
  })

  test('a transaction marker does not count as an unread record', async () => {
    await (await begin(client, 'shop', 'orders')).commit()
    await commit(client, 'ledger', 'orders', 1, 0)
    await join(cluster.bootstrapServers, 'ledger', 'orders')
    await expect
      .poll(async () => (await api.request('group?id=ledger')).group)
      .toMatchObject({ lag: 1, behindMs: 0, outlook: { kind: 'keepsUp' } })
  })

  test('Overview lists a stopped group with more lag before a running group', async () => {
    await fill(client, 'orders')
    await commit(client, 'stopped', 'orders', 0, 0)
    await commit(client, 'running', 'orders', 10, 0)
    await join(cluster.bootstrapServers, 'running', 'orders')
    const { groups } = await api.request('overview')
    expect(groups.rows.map(({ id }) => id)).toEqual(['stopped', 'running'])
  })

  test('records that were deleted before a group has read them are counted', async () => {
    await fill(client, 'orders')
    await commit(client, 'slow', 'orders', 2, 0)
    await join(cluster.bootstrapServers, 'slow', 'orders')
    await deleteRecordsBefore(client, 'orders', new Map([[0, 7]]))
    const { group } = await api.request('group?id=slow')
    expect(group).toMatchObject({ lag: 8, unread: 3, outlook: { kind: 'overtaken', records: 5 } })
    // The CLI, Kafka's scripts and the test kit agree with the console.
    const lags = await groupLags(client, 'slow', { type: 'classic' })
    expect(lags[0]).toMatchObject({ lag: 8, unread: 3 })
    expect(cluster.lagOf('slow')).toBe(3)
  })

  test('a reset previews reprocessed and skipped records, and requires an empty group', async () => {
    await fill(client, 'orders')
    await commit(client, 'billing', 'orders', 4, 0)
    const reset = (input: object) => api.preview('reset-group', { group: 'billing', ...input })
    expect((await reset({ to: 'earliest' })).sentences[1]).toBe(
      'The group will reprocess 4 records.',
    )
    expect((await reset({ to: '99', topic: 'orders', partition: 0 })).warnings).toEqual([
      'The group will skip 6 unread records.',
      expect.stringContaining('Offset 99 is out of range for orders-0'),
    ])
    expect(await reset({ to: '2026-12-01T10:00' })).toEqual(rejection(400, 'with a zone'))
    expect(await reset({ to: 'latest', by: 1 })).toEqual(rejection(400, 'exactly one of'))
    expect(await reset({ by: 1, topic: 'orders', partition: 2 })).toEqual(
      rejection(404, 'partition 2'),
    )
    const input = { group: 'billing', by: -3 }
    expect(await stranger.run('reset-group', input)).toMatchObject({ status: 403 })
    await api.run('reset-group', input)
    expect((await api.request('groups')).rows).toMatchObject([{ lag: 9 }])
    await join(cluster.bootstrapServers, 'billing', 'orders')
    expect(await api.run('reset-group', input)).toEqual(rejection(409, 'billing has 1 member'))
    expect(await api.run('delete-group', { group: 'billing' }, 'billing')).toMatchObject({
      status: 409,
    })
  })

  test('a hanging transaction is distinguished from an active one, and only it can be aborted per partition', async () => {
    await hang(client, 'orders')
    await begin(client, 'shop', 'orders')
    const { rows, holds } = await api.request('transactions')
    expect(rows[0]).toMatchObject({
      transactionalId: 'shop',
      state: 'Ongoing',
      partitions: ['orders-0'],
    })
    expect(holds).toMatchObject([
      { startOffset: 0, heldOffsets: 2, producerId: hangingProducerId, hangs: true },
      { startOffset: 1, transactionalId: 'shop', hangs: false },
    ])
    expect((await api.request('producers?topic=orders')).rows).toMatchObject([
      { hangs: true },
      { transactionalId: 'shop' },
    ])
    const abort = (startOffset: number, confirm?: string) =>
      api.run('abort-hanging', { topic: 'orders', partition: 0, startOffset }, confirm)
    expect(await abort(1, 'orders')).toEqual(rejection(409, 'is not hanging'))
    expect(await abort(0)).toEqual(rejection(409, 'Confirm'))
    await abort(0, 'orders')
    expect((await api.request('transactions')).holds).toMatchObject([{ transactionalId: 'shop' }])
  })

  test('a reassignment previews its size, and reports its progress and throttle', async () => {
    await fill(client, 'orders', { count: 30, valueBytes: 100_000 })
    const from = await replicasOf(0)
    const target = cluster.nodeIds.find(id => !from.includes(id))
    const input = {
      moves: [{ topic: 'orders', partition: 0, replicas: [from[0], target] }],
      throttle: 1000,
    }
    expect((await api.preview('move-partitions', input)).sentences).toEqual([
      'Reassigns 1 partition of orders.',
      '1 new replica: 3 MB to copy.',
      'With this throttle, it will take at least 51 minutes.',
    ])
    await api.run('move-partitions', input)
    await expect
      .poll(() => api.request('moves'))
      .toMatchObject({
        rows: [{ to: [from[0], target], waitsFor: [target], down: [] }],
        nodes: [{ throttle: 1000 }, { throttle: 1000 }, { throttle: 1000 }],
        schedule: { isOn: true, intervalMs: 300_000 },
      })
    const { copiedBytes, totalBytes } = await api.request('moves')
    expect(copiedBytes).toBeLessThan(totalBytes)
    await api.run('cancel-moves', {})
    await expect
      .poll(() => api.request('moves'))
      .toMatchObject({
        rows: [],
        nodes: [{ throttle: null }, { throttle: null }, { throttle: null }],
      })
  })

  test('an election moves leadership to the preferred leader, and is reported as the last election', async () => {
    const replicas = (await replicasOf(0)).toReversed()
    await api.run('move-partitions', { moves: [{ topic: 'orders', partition: 0, replicas }] })
    await expect.poll(async () => (await api.request('moves')).leaders.electableCount).toBe(1)
    expect(await api.run('elect-preferred', { topic: 'orders' })).toEqual({
      sentence: 'Elected 1 leader.',
    })
    await expect.poll(() => cluster.leaderOf('orders', 0)).toBe(replicas[0])
    expect((await api.request('moves/last-election')).election.sentence).toContain('orders')
  })

  test('an invalid plan is rejected, and one with fewer replicas warns', async () => {
    const move = (replicas: number[], partition = 0, topic = 'orders') =>
      api.preview('move-partitions', { moves: [{ topic, partition, replicas }] })
    expect(await move([1, 1])).toEqual(rejection(400, 'contains a duplicate node'))
    expect(await move([1, 9])).toEqual(rejection(400, 'cannot be assigned to node 9'))
    expect(await move([1], 2)).toEqual(rejection(404, 'no partition orders-2'))
    expect(await move([1], 0, 'other')).toEqual(rejection(404, 'no topic other'))
    expect(await move(await replicasOf(0))).toEqual(rejection(409, 'already'))
    expect((await move([1])).warnings).toContain(
      'With one replica, a single disk failure loses the records.',
    )
    expect(await api.preview('spread-topics', { topics: ['orders'], nodes: [1] })).toEqual(
      rejection(400, 'Cannot place 2 replicas on node 1'),
    )
  })

  test('a subnet that the cluster stores without enforcing it is not reported as added', async () => {
    const { request } = ClusterClient.prototype
    // Releases up to 0.6.0 and Kafka before 4.4 do not report the feature.
    const spy = vi.spyOn(ClusterClient.prototype, 'request').mockImplementation(async function (
      ...args
    ) {
      return { ...(await request.apply(this, args)), finalizedFeatures: [] }
    })
    onTestFinished(() => spy.mockRestore())
    const acl = { permission: 'deny', principal: 'ann', host: '10.0.0.0/8', operations: ['read'] }
    const resource = { resourceType: 'topic', resourceName: 'net', patternType: 'literal' }
    expect(await api.run('create-acl', { ...acl, ...resource })).toMatchObject({
      error: expect.stringContaining('have no effect'),
    })
  })

  test('the first ACL of a resource warns, and the check names the rule of each operation', async () => {
    const acl = {
      permission: 'allow',
      principal: 'ann',
      resourceType: 'topic',
      resourceName: 'ord',
      patternType: 'prefixed',
    }
    const input = { ...acl, operations: ['read'] }
    expect((await api.preview('create-acl', input)).warnings).toEqual([
      expect.stringContaining('first ACL'),
    ])
    expect(await api.preview('create-acl', { ...input, host: 'example.org' })).toEqual(
      rejection(400, 'IP address'),
    )
    expect(await api.preview('create-acl', { ...acl, operations: ['cluster-action'] })).toEqual(
      rejection(400, 'not a valid operation'),
    )
    await api.run('create-acl', input)
    await expect.poll(async () => (await api.request('acls?topic=orders')).total).toBe(1)
    const { rows } = await api.request('acls/check', {
      principal: 'ann',
      resourceType: 'topic',
      resourceName: 'orders',
    })
    expect(rows.filter(row => row.isAllowed)).toEqual(
      ['read', 'describe'].map(operation => ({
        operation,
        isAllowed: true,
        reason: 'by the ACL "allow User:ann read on topic ord*"',
      })),
    )
    const [row] = (await api.request('acls')).rows
    expect((await api.preview('delete-acl', row)).warnings).toEqual([
      expect.stringContaining('last ACL'),
    ])
    expect(await api.run('delete-acl', row)).toEqual({ sentence: 'Deleted 1 ACL.' })
  })

  test("no response contains a user's password", async () => {
    const input = { name: 'ann', password: 'open-sesame' }
    const responses = [
      await api.preview('set-user', input),
      await api.run('set-user', input),
      await api.run('set-user', { ...input, iterations: 1 }),
    ]
    await expect.poll(async () => (await api.request('users')).rows[0]?.credentials.length).toBe(2)
    expect(JSON.stringify([responses, await api.request('users')])).not.toContain('sesame')
    expect(await api.run('set-user', { name: 'bob' })).toEqual(rejection(400, 'password is empty'))
  })

  test("CMAK's ten status endpoints respond with CMAK's fields", async () => {
    await fill(client, 'orders')
    await commit(client, 'a/b', 'orders', 4)
    const request = (path: string) => stranger.request(`/api/status/${path}`)
    const summary = {
      totalLag: 6,
      percentageCovered: 0,
      partitionOffsets: [4, -1],
      partitionLatestOffsets: [10, 0],
      owners: ['', ''],
    }
    expect(await request('clusters')).toMatchObject({
      clusters: { active: [{ name: cluster.clusterId }] },
    })
    expect(await request('any/brokers')).toEqual({ brokers: [1, 2, 3] })
    expect((await request('any/brokers/extended')).brokers[0]).toMatchObject({
      id: 1,
      host: '127.0.0.1',
    })
    expect((await request('any/topics')).topics).toContain('orders')
    expect((await request('any/topicIdentities')).topicIdentities.at(-1)).toMatchObject({
      topic: 'orders',
      replicationFactor: 2,
      summedTopicOffsets: 10,
      preferredReplicasPercentage: 100,
      partitionsIdentity: [{ partNum: 0, latestOffset: 10 }, { partNum: 1 }],
    })
    expect(await request('any/orders/underReplicatedPartitions')).toEqual({
      topic: 'orders',
      underReplicatedPartitions: [],
    })
    expect(await request('any/orders/unavailablePartitions')).toEqual({
      topic: 'orders',
      unavailablePartitions: [],
    })
    expect(await request('any/a%2Fb/orders/KF/topicSummary')).toEqual(summary)
    expect(await request('any/a%2Fb/KF/groupSummary')).toEqual({ orders: summary })
    expect((await request('any/consumersSummary')).consumers).toEqual([
      { name: 'a/b', type: 'KF', topics: ['orders'], lags: { orders: 6 } },
    ])
  })

  test('a paused node is reported, and its partitions do not show zero lag', async () => {
    await commit(client, 'billing', 'orders', 0, 0)
    const paused = [0, 1]
      .map(each => cluster.leaderOf('orders', each)!)
      .find(id => id !== cluster.coordinatorOf('billing'))!
    cluster.pause(paused)
    const { rows, silent: unresponsive } = await api.request('groups')
    expect([rows[0].lag, unresponsive]).toEqual([null, [paused]])
    expect(await api.request('transactions')).toMatchObject({ isComplete: false, silent: [paused] })
    expect((await api.request('moves')).silent).toEqual([paused])
  })
})
