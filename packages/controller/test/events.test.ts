import { runToCompletion } from '@trimaran/common'
import { expect, test } from 'vitest'
import { EventDeriver } from '@trimaran/journal/derive'
import { MetadataLoader } from '@trimaran/metadata'
import { TestCluster } from '@trimaran/test-support/controller/harness'

const requester = { principal: 'User:ops', clientId: 'deploy', host: '10.0.0.7', isImplicit: false }
const client = { id: 'deploy', host: '10.0.0.7' }

/** Returns the events that `action` leads to. */
async function during(cluster: TestCluster, action: () => unknown) {
  const count = cluster.journal.length
  await action()
  return cluster.journal.slice(count)
}

/** Each event as `kind reason < kind of its cause`. */
const story = (cluster: TestCluster, events): string[] =>
  events.map(({ kind, facts, cause }) => {
    const before = cluster.journal.find(({ id }) => id === cause)
    return [kind, facts.reason, cause && `< ${before?.kind}`].filter(Boolean).join(' ')
  })

const election = (change = {}) => ({
  kind: 'leader',
  epoch: 2,
  leader: 1,
  isFirst: false,
  election: { former: 3, reason: 'linkBroken', votes: [1, 2], lostAtMs: 0, wonAtMs: 0, ...change },
})

async function large(count: number): Promise<TestCluster> {
  const cluster = await TestCluster.of([1, 2, 3])
  const half = Array.from({ length: count / 2 }, () => [3, 1, 2])
  for (const name of ['a', 'b']) await cluster.topic(name, half)
  return cluster
}

function finish(cluster: TestCluster): void {
  for (let turn = 0; turn < 20; turn++) {
    cluster.clock.advance(1)
    cluster.commit()
  }
}

test('a killed leader is a chain from the lost node to the new leaders and the smaller ISRs', async () => {
  const cluster = await TestCluster.withOrders([3, 1, 2])
  cluster.clock.advance(700)
  const events = await during(cluster, () => cluster.kill(3))
  expect(story(cluster, events)).toEqual([
    'node.lost linkBroken',
    'broker.fenced linkBroken < node.lost',
    'partition.leader fenced < broker.fenced',
    'isr.shrunk fenced < broker.fenced',
  ])
  expect(events[1].facts).toMatchObject({ silentMs: 700, replicaStates: ['online', 'offline'] })
  expect(events[2]).toEqual({
    v: 1,
    id: `m${cluster.log.nextOffset - 1}.2`,
    time: cluster.clock.wallMs(),
    node: 1,
    kind: 'partition.leader',
    about: { nodes: [1, 3], topics: [{ name: 'orders', partitions: [[0, 0]] }] },
    cause: events[1].id,
    certainty: 'known',
    by: null,
    facts: {
      from: [3],
      to: [1],
      reason: 'fenced',
      rule: 'isr',
      partitionStates: ['online', 'online'],
      acksOne: expect.any(String),
    },
    cost: { pauseMs: 0 },
  })
})

test('an unresponsive broker counts as lost from its last contact, and its partitions as paused since', async () => {
  const cluster = await TestCluster.withOrders([3, 1, 2])
  const heard = cluster.clock.wallMs()
  cluster.clock.advance(5000)
  for (const id of [1, 2]) await cluster.beat(id)
  const [lost, fenced, leader] = await during(cluster, () => {
    cluster.clock.advance(4000)
    cluster.commit()
  })
  expect(lost).toMatchObject({ time: heard, facts: { reason: 'silent' } })
  expect(fenced.facts).toMatchObject({ reason: 'sessionTimeout', silentMs: 9000 })
  expect(leader.cost).toEqual({ pauseMs: 9000 })
})

test.each([10_000, 1_200])('a fencing of %i partitions is one event of each kind', async count => {
  const cluster = await large(count)
  const events = await during(cluster, () => {
    cluster.kill(3)
    cluster.controller.peerDisconnected(3)
    finish(cluster)
  })
  expect(events.map(({ kind }) => kind)).toEqual([
    'node.lost',
    'broker.fenced',
    'partition.leader',
    'isr.shrunk',
  ])
  const partitions = [[0, count / 2 - 1]]
  expect(events[2].about.topics).toEqual(
    expect.arrayContaining(['a', 'b'].map(name => ({ name, partitions }))),
  )
  expect(JSON.stringify(events).length).toBeLessThan(1500)
})

test('a large election emits its events even if its last step has nothing to do', async () => {
  const cluster = await TestCluster.of([1])
  await cluster.topic(
    'a',
    Array.from({ length: 1000 }, () => [1]),
  )
  cluster.kill(1)
  finish(cluster)
  const events = await during(cluster, async () => {
    await cluster.beat(1)
    finish(cluster)
  })
  expect(story(cluster, events)).toEqual([
    'broker.unfenced',
    'partition.leader unfenced < broker.unfenced',
  ])
})

test('the completed part of a large fencing is reported in the first entry of the next controller', async () => {
  const cluster = await large(3000)
  cluster.kill(3)
  cluster.controller.resign()
  cluster.log.changes = [election({ former: 1, reason: 'noMajority' })]
  const events = await during(cluster, () => {
    cluster.controller.activate(2, cluster.image)
    cluster.clock.advance(100)
    cluster.commit()
  })
  const [first] = events.filter(({ kind }) => kind === 'partition.leader')
  expect(first.about.topics).toEqual([{ name: expect.any(String), partitions: [[0, 999]] }])
})

test('a new controller reports its election with the fencing, and writes no entry before it', async () => {
  const cluster = await TestCluster.withOrders([3, 1, 2])
  const next = new TestCluster({ after: cluster })
  const lostAtMs = next.clock.monotonicMs()
  next.controller.peerDisconnected(3)
  next.clock.advance(40)
  next.log.changes = [election({ lostAtMs, wonAtMs: lostAtMs + 38 })]
  const { nextOffset } = next.log
  next.load()
  const events = await during(next, async () => {
    next.activate()
    for (const id of [1, 2]) await next.beat(id)
  })
  expect(next.log.nextOffset).toBe(nextOffset + 1)
  expect(story(next, events).slice(0, 4)).toEqual([
    'node.lost linkBroken',
    'quorum.leader linkBroken < node.lost',
    'controller.active < quorum.leader',
    'broker.fenced linkBroken < node.lost',
  ])
  expect(events.map(({ time }) => time - events[0].time)).toEqual([0, 38, 40, 40, 40, 40])
  expect(events.map(({ cost }) => cost.pauseMs).filter(Boolean)).toEqual([38, 40])
})

test('a controlled shutdown is the cause of its leaders, its fencing and the next election', async () => {
  const cluster = await TestCluster.withOrders([3, 1, 2])
  const events = await during(cluster, async () => {
    for (const id of [3, 3, 1, 2, 3]) await cluster.beat(id, { wantShutDown: id === 3 })
    cluster.log.changes = [election({ reason: 'resigned' })]
    cluster.activate()
    for (const id of [1, 2]) await cluster.beat(id)
  })
  expect(story(cluster, events)).toEqual([
    'broker.stopping',
    'partition.leader controlledShutdown < broker.stopping',
    'isr.shrunk controlledShutdown < broker.stopping',
    'broker.fenced controlledShutdown < broker.stopping',
    'quorum.leader handedOver < broker.stopping',
    'controller.active < quorum.leader',
  ])
})

test('a broker that comes back explains the ISRs that it joins, also to a later controller', async () => {
  const cluster = await TestCluster.withOrders([1, 2, 3])
  const events = await during(cluster, () => cluster.start(3))
  expect(story(cluster, events)).toEqual([
    'broker.registered',
    'broker.fenced restarted < broker.registered',
    'isr.shrunk restarted < broker.fenced',
    'broker.unfenced < broker.registered',
  ])
  expect(events[0].facts).toEqual({ previous: 'unclean' })
  const next = cluster.successor()
  const joined = await during(next, () => next.alterIsr('orders', [1, 2, 3]))
  expect(story(next, joined)).toEqual(['isr.expanded caughtUp < broker.unfenced'])
})

test('a lagging follower has the reason and the lag that its leader gives, and its slow disk as a probable cause', async () => {
  const cluster = await TestCluster.withOrders([1, 2, 3])
  const disk = { state: 'slow', usableBytes: null, totalBytes: null, waitMs: 4000 }
  const shrinkReason = { reason: 'lagging', lagMs: 31_000, lagRecords: 12 }
  const events = await during(cluster, async () => {
    for (const _ of [1, 2]) await cluster.beat(3, { disk })
    await cluster.alterIsr('orders', [1, 2], { shrinkReason })
    await cluster.alterIsr('orders', [1, 2, 3])
    await cluster.alterIsr('orders', [1, 3])
  })
  expect(story(cluster, events)).toEqual([
    'disk.reported',
    'replica.failing lagging < disk.reported',
    'isr.shrunk lagging < replica.failing',
    'replica.caughtUp',
    'isr.expanded caughtUp < replica.caughtUp',
    'replica.failing unknown',
    'isr.shrunk unknown < replica.failing',
  ])
  expect(events[1]).toMatchObject({
    about: { nodes: [3] },
    certainty: 'probable',
    facts: shrinkReason,
  })
})

test('an unreachable follower gets its own event, which names the leader and blames no disk', async () => {
  const cluster = await TestCluster.withOrders([1, 2, 3])
  const disk = { state: 'slow', usableBytes: null, totalBytes: null, waitMs: 4000 }
  const shrinkReason = { reason: 'lagging', lagMs: 4_000, lagRecords: 1, isUnreachable: true }
  for (const _ of [1, 2]) await cluster.beat(3, { disk })
  const events = await during(cluster, () => cluster.alterIsr('orders', [1, 2], { shrinkReason }))
  expect(story(cluster, events)).toEqual([
    'replica.failing lagging',
    'isr.shrunk lagging < replica.failing',
  ])
  expect(events[0]).toMatchObject({ about: { nodes: [3] }, facts: { unreachableFrom: 1 } })
})

test('partitions that lose different nodes are in different events', async () => {
  const cluster = await TestCluster.of([1, 2, 3])
  await cluster.topic('orders', [
    [1, 2, 3],
    [1, 2, 3],
  ])
  const member = brokerId => ({ brokerId, brokerEpoch: cluster.epoch(brokerId) })
  const partitions = [[1, 2], [1]].map((isr, number) => ({
    ...cluster.partition('orders', number),
    topicId: cluster.image.topicsByName.get('orders').id,
    newIsr: isr.map(member),
    recovering: false,
    shrinkReason: null,
  }))
  const events = await during(cluster, () =>
    cluster.request('alterPartition', { ...member(1), partitions }),
  )
  const losses = events.flatMap(({ kind, facts, about }) =>
    kind === 'isr.shrunk' ? `${facts.removed} of ${about.topics[0].partitions}` : [],
  )
  expect(losses).toEqual(['3 of 0,0', '2,3 of 1,1'])
})

test('low disk space is reported at each halving and when full, without delaying heartbeats', async () => {
  const cluster = await TestCluster.of([1])
  const beat = (state, usableBytes) =>
    cluster.controller.request('heartbeat', {
      brokerId: 1,
      brokerEpoch: cluster.epoch(1),
      metadataOffset: cluster.image.endOffset,
      disk: { state, usableBytes, totalBytes: 9000, waitMs: null },
    })
  const events = await during(cluster, async () => {
    for (const bytes of [1000, 900, 501, 499, 400, 240]) await beat('low', bytes)
    for (const bytes of [130, 20]) await beat('full', bytes)
    cluster.commit()
  })
  expect(events.map(({ facts }) => facts.usableBytes)).toEqual([1000, 499, 240, 130])
})

test.each([
  [requester, undefined],
  [null, true],
])('a preferred election is automatic only without a requester', async (origin, isAutomatic) => {
  const cluster = await TestCluster.withOrders([1, 2])
  const partitions = [{ topic: 'orders', partition: 0, replicas: [2, 1] }]
  await cluster.request('alterPartitionReassignments', { partitions })
  const [event] = await during(cluster, () =>
    cluster.request('electLeaders', { kind: 'preferred', partitions: null, asker: origin }),
  )
  expect([event.kind, event.facts.isAutomatic]).toEqual(['election.requested', isAutomatic])
})

test('an offline partition lists the nodes it waits for, and an unclean election lists its requester', async () => {
  const cluster = await TestCluster.withOrders([1, 2])
  await cluster.alterIsr('orders', [1])
  const offline = (await during(cluster, () => cluster.kill(1))).at(-1)
  expect(offline.facts).toMatchObject({ waitsFor: [1], rule: 'eligibleReplicasDown' })
  await cluster.report(2)
  const events = await during(cluster, () =>
    cluster.request('electLeaders', { kind: 'unclean', partitions: null, asker: requester }),
  )
  expect(story(cluster, events).slice(0, 3)).toEqual([
    'election.requested',
    'partition.leader uncleanElection < election.requested',
    'records.lost uncleanElection < partition.leader',
  ])
  expect(events[0]).toMatchObject({ by: 'User:ops', facts: { type: 'unclean', client } })
  expect(events[1].facts).toMatchObject({
    rule: 'outOfSync',
    partitionStates: ['offline', 'online'],
  })
})

test('the election of an out-of-sync replica with the longest log is a recovery election', async () => {
  const cluster = await TestCluster.withOrders([1, 2])
  cluster.kill(2, 1)
  for (const id of [1, 2]) await cluster.start(id)
  await cluster.report(1, { logEndOffset: 50, previousEndOffset: 100 })
  const events = await during(cluster, () => cluster.report(2, { logEndOffset: 90 }))
  expect(events[0].facts).toMatchObject({ to: [2], rule: 'compared' })
})

const set = (resourceType, resourceName, name, value) => ({
  validateOnly: false,
  resources: [{ resourceType, resourceName, changes: [{ name, operation: 'set', value }] }],
  asker: requester,
})

test('a config change is reported with its values and client, and causes the election that it allows', async () => {
  const cluster = await TestCluster.withOrders([1, 2])
  await cluster.alterIsr('orders', [1])
  cluster.kill(1)
  await cluster.report(2)
  const key = 'unclean.leader.election.enable'
  const events = await during(cluster, () =>
    cluster.request('alterConfigs', set('topic', 'orders', key, 'true')),
  )
  expect(story(cluster, events).slice(0, 2)).toEqual([
    'config.changed',
    'partition.leader configChanged < config.changed',
  ])
  expect(events[0]).toMatchObject({
    by: 'User:ops',
    about: { topics: [{ name: 'orders' }] },
    facts: { client, resource: 'topic', changes: [{ key, from: null, to: 'true' }] },
  })
})

test('a reassignment is the cause of the ISR and leader changes that complete it, and can be cancelled', async () => {
  const cluster = await TestCluster.of([1, 2, 3])
  await cluster.topic('orders', [[1, 2]])
  const events = await during(cluster, async () => {
    await cluster.reassign('orders', [3, 2])
    await cluster.reassign('orders', null)
    await cluster.reassign('orders', [3, 2])
    await cluster.alterIsr('orders', [1, 2, 3])
    await cluster.reassign('orders', [2, 3])
  })
  expect(story(cluster, events)).toEqual([
    'reassign.started',
    'reassign.cancelled',
    'reassign.started',
    'isr.expanded caughtUp < reassign.started',
    'reassign.completed < reassign.started',
    'partition.leader reassignment < reassign.completed',
    'isr.shrunk reassignment < reassign.completed',
    'reassign.started',
    'reassign.completed < reassign.started',
  ])
  expect(events[0].facts).toEqual({ adding: [3], removing: [1] })
})

test('the lifecycle of a topic shows the four partition states and the seven replica states', async () => {
  const cluster = await TestCluster.of([1, 2])
  const events = await during(cluster, async () => {
    const topicId = await cluster.topic('orders', [[1, 2]], { 'retention.ms': '5' })
    const more = [{ name: 'orders', count: 3, assignments: null }]
    await cluster.request('createPartitions', { validateOnly: false, topics: more })
    cluster.kill(2)
    await cluster.request('deleteTopics', {
      topics: [{ name: 'orders', topicId: null }],
      asker: requester,
    })
    await cluster.beat(2)
    for (const brokerId of [1, 2]) {
      const brokerEpoch = cluster.epoch(brokerId)
      await cluster.request('replicasDeleted', { brokerId, brokerEpoch, topicIds: [topicId] })
    }
  })
  const states = name => new Set(events.flatMap(({ facts }) => facts[name] ?? [])).size
  expect([states('partitionStates'), states('replicaStates')]).toEqual([4, 7])
  const lines = story(cluster, events)
  expect(lines.slice(0, 3)).toEqual([
    'topic.created',
    'config.changed < topic.created',
    'topic.grown',
  ])
  expect(events[2].about).toEqual({ topics: [{ name: 'orders', partitions: [[1, 2]] }] })
  expect(lines.at(-1)).toBe('replica.deletion < topic.deleted')
})

test('no password and no key of a user reaches an event, and a list names only its first items', async () => {
  const cluster = await TestCluster.of([1], { config: { formatVersions: () => new Map([[1, 2]]) } })
  const key = new Uint8Array(32).fill(77)
  const user = {
    name: 'ann',
    mechanism: 1,
    iterations: 4096,
    salt: key,
    storedKey: key,
    serverKey: key,
  }
  const acl = {
    resourceType: 2,
    patternType: 3,
    principal: 'User:ann',
    host: '*',
    operation: 3,
    permissionType: 3,
  }
  const acls = Array.from({ length: 50 }, (_, at) => ({ ...acl, resourceName: `t${at}` }))
  const long = { ...acl, resourceName: 'x'.repeat(1000) }
  const entity = [{ entityType: 'user', entityName: 'ann' }]
  const entries = [{ entity, changes: [{ key: 'producer_byte_rate', value: '100' }] }]
  const secret = 'listener.name.ssl.ssl.keystore.password'
  const events = await during(cluster, async () => {
    await cluster.request('alterConfigs', set('broker', '1', secret, 'hunter2'))
    await cluster.request('alterScramCredentials', {
      deletions: [],
      upsertions: [user],
      asker: requester,
    })
    await cluster.request('createAcls', { acls: [long, ...acls], asker: requester })
    await cluster.request('alterClientQuotas', { validateOnly: false, entries, asker: requester })
  })
  expect(events.map(({ by }) => by)).toEqual(Array(4).fill('User:ops'))
  expect(events.map(({ facts: { client: _, ...facts } }) => facts)).toEqual([
    { resource: 'broker', changes: [{ key: secret, from: null, to: null, isSecret: true }] },
    { count: 1, users: [{ name: 'ann', mechanism: 'SCRAM-SHA-256', change: 'created' }] },
    { count: 51, acls: [{ ...long, resourceName: `${'x'.repeat(255)}…` }, ...acls.slice(0, 19)] },
    {
      count: 1,
      quotas: [{ entity: { user: 'ann' }, key: 'producer_byte_rate', from: null, to: 100 }],
    },
  ])
})

test('a node derives the same events however its entries are batched', async () => {
  const cluster = await large(1200)
  cluster.kill(3)
  finish(cluster)
  await cluster.start(3)
  const events = []
  const observer = new EventDeriver(event => events.push(event))
  const loader = new MetadataLoader({ publishers: [], observer })
  runToCompletion(loader.applyInSteps(cluster.log.entries, cluster.log.nextOffset))
  expect(events).toEqual(cluster.journal)
})
