/** An action applies exactly what was previewed, and a preview uses effective values. */
import { readPartitions } from '@trimaran/admin/balance/layout'
import { cancelMoves } from '@trimaran/admin/balance/plan-executor'
import { listReassignments } from '@trimaran/admin/reassignments'
import { findTransaction } from '@trimaran/admin/transactions'
import { deleteTopic } from '../../../packages/console/src/topics/actions.ts'
import { begin } from '@trimaran/test-support/testkit/transactions'
import { describe, expect, test } from 'vitest'
import { commandFor } from '@trimaran/test-support/cli/in-process-cli'
import { adminCluster, commit, fill } from './support/admin-cluster.ts'

const { cluster, client, api } = await adminCluster()

/** Requests a preview, and returns a function that confirms it as the dialog does. */
async function openDialog(name: string, input: object) {
  const { basis, confirm } = await api.preview(name, input)
  expect(basis).toEqual(expect.any(String))
  return () => api.request(`actions/${name}`, { input, basis, confirm })
}

const outdated = (subject: string) => ({
  status: 412,
  error: expect.stringContaining(`${subject} has changed since the preview`),
})
const applied = { sentence: expect.any(String) }
const replicasOf = async (topic: string) => (await client.topic(topic)).partitions[0]!.replicaNodes
const trimaran = commandFor(cluster.bootstrapServers)

/** Creates a topic on `from`, and starts a move that its throttle keeps in progress. */
async function startSlowMove(topic: string, from: number[], to: number[]): Promise<void> {
  await trimaran(`topics create ${topic} --partitions 1 --replication-factor ${from.length}`)
  await api.run('move-partitions', { moves: [{ topic, partition: 0, replicas: from }] })
  await expect.poll(() => replicasOf(topic), { timeout: 10_000 }).toEqual(from)
  await api.run('elect-preferred', { topic })
  await expect.poll(() => cluster.leaderOf(topic, 0)).toBe(from[0])
  await fill(client, topic, { count: 30, valueBytes: 100_000 })
  await api.run('move-partitions', { moves: [{ topic, partition: 0, replicas: to }], throttle: 1 })
  await expect.poll(() => replicasOf(topic)).toHaveLength(from.length + 1)
}

describe('an action', { timeout: 30_000 }, () => {
  test('aborts only the previewed transaction, even if that has grown', async () => {
    await cluster.createTopic({ name: 'payments', partitions: 3 })
    const record = [{ key: null, value: Buffer.from('paid') }]
    const producer = await begin(client, 'shop', 'payments')
    const abortFirst = await openDialog('abort-transaction', { id: 'shop' })
    await producer.commit()
    await producer.send('payments', 0, record)
    expect(await abortFirst()).toEqual(outdated('The open transaction of shop'))
    expect(await findTransaction(client, 'shop')).toMatchObject({ state: 'Ongoing' })

    const abortSecond = await openDialog('abort-transaction', { id: 'shop' })
    for (const partition of [1, 2]) await producer.send('payments', partition, record)
    expect(await api.request('transactions')).toMatchObject({
      blockingCount: 1,
      blockedPartitionCount: 3,
    })
    expect(await abortSecond()).toEqual(applied)
  })

  test('deletes a topic that has new records, but not a new topic of that name', async () => {
    await cluster.createTopic({ name: 'drafts' })
    const deleteFirst = await openDialog('delete-topic', { topic: 'drafts' })
    await cluster.deleteTopic('drafts')
    await cluster.createTopic({ name: 'drafts' })
    expect(await deleteFirst()).toEqual(outdated('The topic drafts'))
    await fill(client, 'drafts')
    const truncate = await openDialog('delete-records', { topic: 'drafts' })
    const deleteSecond = await openDialog('delete-topic', { topic: 'drafts' })
    await fill(client, 'drafts')
    expect(await truncate()).toEqual(applied)
    expect(await deleteSecond()).toEqual(applied)
  })

  test('spares a topic that is recreated between the last check and the deletion', async () => {
    await cluster.createTopic({ name: 'notes' })
    const input = { topic: 'notes' }
    const preview = await api.preview('delete-topic', input)
    await cluster.deleteTopic('notes')
    await cluster.createTopic({ name: 'notes' })
    await expect(deleteTopic.run({ client }, input, preview)).rejects.toThrow('UNKNOWN_TOPIC_ID')
    expect(await client.topic('notes')).toMatchObject({ name: 'notes' })
  })

  test('deletes records before a future time while more arrive', async () => {
    await cluster.createTopic({ name: 'clicks' })
    await fill(client, 'clicks')
    const input = { topic: 'clicks', beforeMs: Date.now() + 3_600_000 }
    const { warnings } = await api.preview('delete-records', input)
    const deleteOld = await openDialog('delete-records', input)
    await fill(client, 'clicks')
    expect(await deleteOld()).toEqual({ sentence: 'Deleted up to 20 records of clicks.' })
    expect(warnings[1]).toContain('are deleted too')
  })

  test.for([
    ['all', {}],
    ['offset', { partitions: [0], beforeOffset: 5 }],
  ] as const)('deletes no records of a recreated topic (%s)', async ([topic, limit]) => {
    await cluster.createTopic({ name: topic })
    await fill(client, topic)
    const deleteRecords = await openDialog('delete-records', { topic, ...limit })
    await cluster.deleteTopic(topic)
    await cluster.createTopic({ name: topic })
    await fill(client, topic)
    expect(await deleteRecords()).toEqual(outdated(`The topic ${topic}`))
  })

  test('resets a group to a past time without skipping new records', async () => {
    await cluster.createTopic({ name: 'quiet', partitions: 1 })
    await fill(client, 'quiet', { firstMs: Date.now() - 7_200_000 })
    await commit(client, 'reports', 'quiet', 4)
    const inHours = (hours: number) => ({
      group: 'reports',
      to: new Date(Date.now() + hours * 3_600_000).toISOString(),
    })
    expect((await api.preview('reset-group', inHours(1))).sentences[1]).toContain('skipped too')
    expect((await api.preview('reset-group', inHours(-1))).sentences).toHaveLength(1)
    const reset = await openDialog('reset-group', inHours(-1))
    await fill(client, 'quiet')
    expect(await reset()).toEqual(applied)
    expect(cluster.lagOf('reports')).toBe(10)
  })

  test('resets a group to a moving log end, but not from another offset', async () => {
    await cluster.createTopic({ name: 'orders' })
    await fill(client, 'orders')
    await commit(client, 'billing', 'orders', 4)
    const rewind = await openDialog('reset-group', { group: 'billing', by: -2 })
    await commit(client, 'billing', 'orders', 8)
    expect(await rewind()).toEqual(outdated('billing or of its partitions'))
    const skip = await openDialog('reset-group', { group: 'billing', to: 'latest' })
    await fill(client, 'orders')
    expect(await skip()).toEqual(applied)
    expect(cluster.lagOf('billing')).toBe(0)
  })

  test('copies only the previewed record, and not another of the same size', async () => {
    const create = async (text: string) => {
      await cluster.createTopic({ name: 'source', partitions: 1 })
      expect(await api.run('produce', { topic: 'source', value: { text } })).toMatchObject(applied)
    }
    await cluster.createTopic({ name: 'copies', partitions: 1 })
    await create('one')
    const input = { topic: 'copies', from: { topic: 'source', partition: 0, offset: 0 } }
    const copyFirst = await openDialog('produce-again', input)
    await cluster.deleteTopic('source')
    await create('two')
    expect(await copyFirst()).toEqual(outdated('The record or its destination'))
    expect(await (await openDialog('produce-again', input))()).toMatchObject({ offset: 0 })
  })

  test('without a declared basis is rejected if the text of its preview has changed', async () => {
    const quota = (rate: number) => ({
      entity: { user: 'ann' },
      values: { producer_byte_rate: rate },
    })
    const raise = await openDialog('set-quotas', quota(2000))
    await api.run('set-quotas', quota(9000))
    await expect
      .poll(async () => (await api.preview('set-quotas', quota(2000))).sentences[0])
      .toContain('currently')
    expect(await raise()).toEqual(outdated('The effect of this action'))
  })
})

describe('during a reassignment', { timeout: 30_000 }, () => {
  test('a new plan keeps the replication factor', async () => {
    await startSlowMove('single', [1], [2])
    const input = { topics: ['single'], nodes: [1, 3] }
    const preview = await api.preview('spread-topics', input)
    expect(preview.changes).toMatchObject([{ from: [1], to: [1] }])
    expect(preview.warnings).toEqual(['This replaces the ongoing reassignment of single-0.'])
    const generated = JSON.parse((await trimaran('reassign single --generate --json')).stdout)
    expect(generated.current.partitions).toMatchObject([{ replicas: [2] }])
    expect(generated.proposed.partitions).toMatchObject([{ replicas: [1] }])

    const spread = await openDialog('spread-topics', input)
    const cancel = await openDialog('cancel-moves', {})
    const { stdout } = await trimaran(
      'reassign single --partition 0 --replicas 3 --no-wait --throttle 1',
    )
    expect(stdout).toContain('"replicas":[2]')
    expect(await spread()).toEqual(outdated('The assignment'))
    expect(await cancel()).toEqual(outdated('The assignment'))
    expect(await (await openDialog('spread-topics', input))()).toEqual(applied)
    await expect.poll(() => replicasOf('single')).toEqual([1])
  })

  test('a new plan warns if it has fewer replicas than hold the records', async () => {
    await startSlowMove('shrinking', [1, 2], [3])
    const moves = [{ topic: 'shrinking', partition: 0, replicas: [2] }]
    const { warnings } = await api.preview('move-partitions', { moves })
    await cancelMoves(client, null)
    expect(warnings).toContain('With one replica, a single disk failure loses the records.')
  })

  test('cancelling is not blocked by a new topic or by a move that has ended', async () => {
    await startSlowMove('ended', [1], [2])
    await startSlowMove('remaining', [1], [2])
    const cancelAll = await openDialog('cancel-moves', {})
    await cluster.createTopic({ name: 'unrelated' })
    await api.run('cancel-moves', { topic: 'ended' })
    expect(await cancelAll()).toEqual({ sentence: 'Cancelled the reassignment of 1 partition.' })
  })

  test('cancelling is rejected if it would restore other replicas', async () => {
    await startSlowMove('reordered', [1, 2], [1, 2, 3])
    const cancel = await openDialog('cancel-moves', {})
    // The target stays the same, but the cancellation would now keep only node 1.
    await cancelMoves(client, null)
    const move = (replicas: number[]) =>
      api.run('move-partitions', {
        moves: [{ topic: 'reordered', partition: 0, replicas }],
        throttle: 1,
      })
    await move([1])
    await expect.poll(() => replicasOf('reordered')).toEqual([1])
    await fill(client, 'reordered', { count: 30, valueBytes: 100_000 })
    await move([1, 2, 3])
    const outcome = await cancel()
    await cancelMoves(client, null)
    expect(outcome).toEqual(outdated('The assignment'))
  })

  test('rebalance plans with the replication factor of the target', async () => {
    await startSlowMove('balanced', [1], [2])
    const moving = (await readPartitions(client, ['balanced']))[0]
    expect(moving).toMatchObject({ from: [1], replicas: [2] })
    await cancelMoves(client, null)
  })

  test.for([
    ['console', async () => (await openDialog('cancel-moves', {}))()],
    ['reassign', () => trimaran('reassign --cancel')],
    ['rebalance', () => trimaran('rebalance --cancel')],
  ] as const)('cancelling with %s keeps the preferred leader', async ([topic, cancel]) => {
    await startSlowMove(topic, [1, 2], [2, 3])
    expect((await api.preview('cancel-moves', {})).sentences[1]).toContain(`1,2 for ${topic}-0`)
    await cancel()
    await expect.poll(() => replicasOf(topic)).toEqual([1, 2])
    expect((await listReassignments(client, null)).size).toBe(0)
  })
})

test('deleting records warns of a time in the future', async () => {
  await cluster.createTopic({ name: 'dated', partitions: 1 })
  await fill(client, 'dated')
  const warnings = async (beforeMs: number) =>
    (await api.preview('delete-records', { topic: 'dated', beforeMs })).warnings.join(' ')
  expect(await warnings(Date.now() + 86_400_000)).toContain('This time is in the future')
  expect(await warnings(Date.now())).not.toContain('future')
})

describe('a change of settings', { timeout: 30_000 }, () => {
  const ofNode = (name: string, settings: object) => ({ of: 'node', name, settings })
  const previewAll = (settings: object) =>
    api.preview('change-settings', ofNode('default', settings))

  test('is rejected if the old value has changed', async () => {
    await cluster.createTopic({ name: 'audit' })
    const retain = (ms: string | null) => ({
      of: 'topic',
      name: 'audit',
      settings: { 'retention.ms': ms },
    })
    const keep = await openDialog('change-settings', retain('-1'))
    await api.run('change-settings', retain('3600000'), 'audit')
    await expect
      .poll(() => api.preview('change-settings', retain(null)))
      .toMatchObject({
        sentences: ['retention.ms of audit changes from 3600000 to 604800000.'],
        warnings: [],
      })
    expect(await keep()).toEqual(outdated('The current value'))
  })

  test.for([
    ['default', 'max.connections', ' now'],
    ['2', 'max.connections.per.ip', ' from one address'],
    ['default', 'listener.name.plaintext.max.connections', ' on that listener'],
  ])('warns that node %s with a low %s locks clients out', async ([name, key, scope]) => {
    const warningsOf = async (limit: number) =>
      (await api.preview('change-settings', ofNode(name, { [key]: String(limit) }))).warnings
    // An idle node would have room for a client, so only its open connections cause the warning.
    const lockout = `^Node \\d has [1-9]\\d* connections?${scope}.* locked out, .* this console\\.$`
    expect(await warningsOf(3)).toEqual([expect.stringMatching(lockout)])
    expect(await warningsOf(1000)).toEqual([])
  })

  test('does not warn of a cluster-wide connection limit that every node overrides', async () => {
    const key = 'max.connections.per.ip'
    const onEveryNode = async (flag: string) => {
      for (const id of [1, 2, 3]) await trimaran(`configs alter broker ${id} ${flag}`)
    }
    await onEveryNode(`--set ${key}=5000`)
    const { warnings } = await previewAll({ [key]: '3' })
    await onEveryNode(`--delete ${key}`)
    expect(warnings).toEqual([expect.stringContaining('a per-node value overrides')])
  })

  test.for(['retention.ms', 'log.retension.ms'])('rejects the broker key %s', async key => {
    const advice = expect.stringContaining(' log.retention.ms')
    expect(await previewAll({ [key]: '86400000' })).toEqual({ status: 400, error: advice })
    expect(await trimaran(`configs alter broker default --set ${key}=1`)).toMatchObject({
      code: 1,
      stderr: advice,
    })
    expect(await trimaran(`configs alter broker default --delete ${key}`)).toMatchObject({
      code: 0,
    })
  })

  test('suggests a topic key once the broker has rejected one', async () => {
    await cluster.createTopic({ name: 'typos' })
    const advice = expect.stringContaining('name: retension.ms. Did you mean retention.ms?')
    const input = { of: 'topic', name: 'typos', settings: { 'retension.ms': '1' } }
    expect(await api.preview('change-settings', input)).toEqual({ status: 400, error: advice })
    expect(await trimaran('configs alter topic typos --set retension.ms=1')).toMatchObject({
      code: 1,
      stderr: advice,
    })
  })

  test('warns of a loss only if the effective retention falls', async () => {
    const longer = await previewAll({ 'log.retention.ms': '2592000000' })
    expect(longer).toMatchObject({
      sentences: ['log.retention.ms of all nodes changes from 604800000 to 2592000000.'],
      warnings: [],
    })
    expect(longer.confirm).toBeUndefined()
    expect(await previewAll({ 'log.retention.ms': '3600000' })).toMatchObject({
      warnings: ['Records older than 1 h will be deleted.'],
      confirm: 'default',
    })
  })

  test('names the nodes that override a cluster-wide key', async () => {
    await api.run('change-settings', ofNode('2', { 'message.max.bytes': '2000000' }))
    await expect
      .poll(() => previewAll({ 'message.max.bytes': '3000000' }))
      .toMatchObject({
        sentences: [
          expect.stringMatching(/^message.max.bytes of nodes 1 and 3 changes from \d+ to 3000000/),
        ],
        warnings: [expect.stringContaining('message.max.bytes stays 2000000 on node 2')],
      })
  })

  test.for(['3', '5'])('warns of a cluster-wide min.insync.replicas of %s', async value => {
    expect((await previewAll({ 'min.insync.replicas': value })).warnings).toEqual([
      expect.stringContaining('writes with acks=all fail whenever one of them is down'),
      expect.stringContaining('That default cannot be restored'),
    ])
  })

  test('names every replication factor that a min.insync.replicas affects', async () => {
    await cluster.createTopic({ name: 'pair', replicationFactor: 2 })
    await expect
      .poll(async () => (await previewAll({ 'min.insync.replicas': '3' })).warnings[0])
      .toContain('With 3 or fewer replicas')
  })

  test('is recorded as a change from the default, not from the stored 1', async () => {
    await trimaran('configs alter broker default --set min.insync.replicas=1')
    await expect
      .poll(
        async () => (await api.request('events?kind=config.changed')).events.at(-1).facts.changes,
      )
      .toMatchObject([{ key: 'min.insync.replicas', from: null, to: '1' }])
  })
})

test('without a quorum, no killed node is up or the controller', { timeout: 40_000 }, async () => {
  const leader = (await api.request('nodes')).rows.find(row => row.isActiveController).nodeId
  const killed = [leader, (leader % 3) + 1].toSorted()
  await Promise.all(killed.map(id => cluster.kill(id)))
  const notUp = async (path: string, list: string) => {
    const response = await api.request(path)
    return (
      response[list]?.filter(row => row.state.text !== 'Up').map(row => row.id ?? row.nodeId) ??
      response
    )
  }
  await expect.poll(() => notUp('nodes', 'rows'), { timeout: 15_000 }).toEqual(killed)
  await expect.poll(() => notUp('moves', 'nodes'), { timeout: 10_000 }).toEqual(killed)
  await expect
    .poll(async () => (await api.request('nodes')).rows.filter(row => row.isActiveController), {
      timeout: 5000,
    })
    .toEqual([])
})
