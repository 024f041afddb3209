import assert from 'node:assert/strict'
import { ClusterError, randomUuid, runToCompletion } from '@trimaran/common'
import { explainLeaderlessFromStatus } from '@trimaran/diagnostics/leaderless'
import { describeEvent } from '@trimaran/diagnostics/describe-event'
import { evaluateRunningCluster, evaluateStoppedCluster } from '@trimaran/diagnostics/verdict'
import { SimDisk } from '@trimaran/log/testing'
import { privateApis } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { visibleEvents } from '../../broker/src/access/visible-events.ts'
import { loadConfig } from '../../config/src/server-config.ts'
import { healthMetrics } from '../src/health/health-metrics.ts'
import { snapshotOfStatuses } from '../src/health/status-snapshot.ts'
import { Readiness } from '../src/readiness/readiness.ts'
import { BadDisks } from './support/bad-disks.ts'

const capacityBytes = 2 ** 30
const properties = new Map([...loadConfig({}).properties, ['replica.lag.time.max.ms', '5000']])

/** Node 1 leads `first` from its primary directory, and `orders` from `disk2`. */
class Cluster extends BadDisks {
  ids = [1, 2, 3]
  /** While this is an array, it collects the I/O of `disk2` instead of completing it. */
  held = null

  static async withReplicas(replicas, configs = {}) {
    const nodes = new Cluster()
    const after = complete => (nodes.held ? nodes.held.push(complete) : queueMicrotask(complete))
    nodes.machine(1).secondaryLogDirs = ['disk2', 'disk3'].map((path, at) => {
      const io = at === 0 ? { afterWork: after, afterSync: after } : {}
      const disk = Object.assign(new SimDisk({ random: nodes.random.fork(at), ...io }), {
        capacityBytes,
      })
      return { id: randomUuid(nodes.random), path, disk }
    })
    for (const id of nodes.ids) nodes.start(id, nodes.ids, { properties })
    await nodes.run(5000)
    for (const topic of ['first', 'orders']) {
      await nodes.create(topic, replicas, configs)
      assert.equal(await nodes.produce(1, topic), 0)
    }
    assert.deepEqual(
      nodes.status(1).partitions.map(each => each.logDir),
      ['logs', 'disk2'],
    )
    return nodes
  }

  dir = number => this.machine(1).secondaryLogDirs[number - 2]
  events = () =>
    [...this.running.values()].flatMap(node => runToCompletion(node.journal.eventsInSteps()))
  metrics = () => this.node(1).metrics.prometheusText()
  write = () => void this.client(1).produce('orders', 0, 'value', this.clock.wallMs())
  move = path => this.node(1).broker.replicas.logDirs().requestMove('orders', 0, path)

  verdict(events = this.events()) {
    const observed = this.ids.map(id => ({
      id,
      status: this.node(id)?.status() ?? null,
      hasJournal: true,
    }))
    return evaluateRunningCluster(snapshotOfStatuses(observed, this.clock.wallMs()), events)
  }

  async failDisk() {
    this.dir(2).disk.fault = () => 'DISK_FAILED'
    this.write()
    await this.run(1000)
  }
}

const chainOf = ({ chain }) => chain.map(({ event }) => event.kind)
const remediesOf = ({ remedies }) => remedies.map(({ text }) => text).join(' ')
const offline = 'Log directory disk2 of node 1 is offline.'

test('a failed directory is named with its effect and its fix', async () => {
  const nodes = await Cluster.withReplicas([1, 2, 3], { 'min.insync.replicas': '1' })
  expect(nodes.verdict().status).toBe('healthy')
  await nodes.failDisk()
  for (const verdict of [
    nodes.verdict(),
    nodes.verdict([]),
    evaluateStoppedCluster(nodes.events()),
  ]) {
    expect(verdict).toMatchObject({ rule: 'logDirOffline', sentence: offline, others: [] })
    expect(verdict.risk).toContain('orders-0 has an offline replica.')
    expect(verdict.conditions.map(each => each.sentence)).toEqual([
      offline,
      'orders-0 is under-replicated.',
    ])
    expect(remediesOf(verdict)).toContain(`replaced.log.dir.ids=${nodes.dir(2).id}`)
  }
  expect(chainOf(nodes.verdict())).toEqual(['disk.failed', 'disk.offline', 'isr.shrunk'])
  expect(nodes.metrics()).toContain('offlinelogdirectorycount 1\n')
  expect(nodes.metrics()).toContain('logdirectoryoffline{logDirectory="disk2"} 1\n')
  expect(nodes.metrics().match(/(?<=volumefull\{logDirectory=")\w+/g)).toEqual(['logs', 'disk3'])
  expect(nodes.node(2).metrics.prometheusText()).toContain('volumefull 0\n')
  for (const id of nodes.ids)
    expect(runToCompletion(healthMetrics(nodes.node(id)))).toContain('{rule="logDirOffline"} 1')

  nodes.kill(3)
  await nodes.run(3000)
  expect(nodes.verdict().others[0].sentence).toContain('Node 3 is down')
})

test.each([
  ['offline', [1]],
  ['writesRefused', [1, 2]],
])(
  'the rule %s blames the directory, also after a restart, which becomes ready',
  async (rule, replicas) => {
    const nodes = await Cluster.withReplicas(replicas, { 'min.insync.replicas': '2' })
    await nodes.settle(nodes.node(1).shutdown())
    nodes.kill(1)
    nodes.dir(3).disk.crash('process')
    const { id, path } = nodes.dir(2)
    nodes.machine(1).secondaryLogDirs[0] = {
      id,
      path,
      failure: new ClusterError('DISK_FAILED', 'not mounted'),
    }
    const node = nodes.start(1, nodes.ids, { properties })
    const ports = { clock: nodes.clock, logEvent: () => {}, ensureLink: () => true }
    const readiness = new Readiness({ nodeId: 1, node, reclaimsLeadership: true, ...ports })
    await nodes.until(() => readiness.waits.length === 0, 4000)
    await nodes.run(500)
    for (const verdict of [nodes.verdict(), nodes.verdict([])]) {
      expect(verdict).toMatchObject({ rule, why: expect.stringContaining(offline) })
      expect(verdict.why).not.toMatch(/down|lagging/)
      expect(remediesOf(verdict)).toMatch(/^Repair or mount log directory disk2/)
    }
  },
)

test('a partition in an offline directory is not described as about to be elected', async () => {
  const nodes = await Cluster.withReplicas([1])
  await nodes.failDisk()
  const { partitions, brokers } = nodes.status(2)
  const report = explainLeaderlessFromStatus({
    partition: partitions[1],
    brokers,
    hasController: true,
    replicaReports: [],
  })
  expect(report).toMatchObject({ state: 'waitsForWhole', choice: null })
  expect(report.why).toContain('Its log directory on node 1 is offline')
  expect(chainOf(nodes.verdict())).toEqual(['disk.failed', 'disk.offline', 'partition.offline'])
})

test('a hung secondary directory is not a hung node, and its return causes the election', async () => {
  const nodes = await Cluster.withReplicas([1])
  const held = (nodes.held = [])
  nodes.write()
  await nodes.run(4000)
  expect(nodes.verdict().sentence).toBe('Log directory disk2 of node 1 is slow.')
  await nodes.run(4000)
  const verdict = nodes.verdict()
  expect(verdict.why).toBe('Log directory disk2 of node 1 is hung.')
  expect(verdict.conditions.map(({ rule }) => rule)).toEqual(['offline', 'logDirOffline'])
  expect(chainOf(verdict).slice(-3)).toEqual(['disk.hung', 'disk.offline', 'partition.offline'])
  expect(remediesOf(verdict)).not.toMatch(/Kill|replaced/)
  expect(nodes.node(1).isDiskHung).toBe(false)

  nodes.held = null
  for (const complete of held) complete()
  await nodes.run(15_000)
  const last = kind => nodes.events().findLast(event => event.kind === kind)
  expect(last('partition.leader')).toMatchObject({
    cause: last('disk.online').id,
    facts: { reason: 'logDirOnline' },
  })
  expect(nodes.verdict().status).toBe('healthy')
  expect(runToCompletion(healthMetrics(nodes.node(2)))).toContain('{rule="logDirOffline"} 0')
})

test('a full directory affects only its partitions, and freeing another does not hide it', async () => {
  const nodes = await Cluster.withReplicas([1])
  const leave = async (number, mebibytes) => {
    nodes.dir(number).disk.externallyUsedBytes = capacityBytes - mebibytes * 2 ** 20
    await nodes.run(3000)
  }
  await leave(3, 400)
  await leave(3, 300)
  await nodes.run(3000)
  await leave(3, 250)
  expect(nodes.verdict().sentence).toMatch(/^At this rate, log directory disk3 of node 1 will be/)
  await leave(3, 100)
  expect(nodes.verdict()).toMatchObject({
    rule: 'diskFull',
    sentence: 'Log directory disk3 of node 1 is full.',
  })
  await leave(2, 100)
  await leave(3, 1000)
  const why = 'Log directory disk2 of node 1 is full.'
  expect(nodes.verdict()).toMatchObject({ sentence: 'orders rejects writes.', why, others: [] })
  expect(evaluateStoppedCluster(nodes.events()).sentence).toBe(why)
  const flags = { includeReplicas: false, includeRates: false, includeClients: false }
  const request = { topics: [], range: null, cursor: null, ...flags }
  const { node } = await nodes.client(1).request(privateApis.describeNode, 0, request)
  expect(node.disk).toMatchObject({ state: 'hasRoom', totalBytes: 2 * capacityBytes })
  expect(node.logDirs.map(({ state }) => state)).toEqual(['online', 'full', 'online'])
  expect(node.replicaProblems).toMatchObject([{ topic: 'orders', kind: 'logDirFull' }])
  await leave(2, 1000)
  expect(nodes.verdict().status).toBe('healthy')
})

test('moves appear in the status, the metrics and the journal', async () => {
  const nodes = await Cluster.withReplicas([1])
  expect(nodes.move('disk3')).toBe(0)
  const [, source, target] = nodes.status(1).logDirs
  expect(source.outgoingMoveCount).toBe(1)
  expect(target).toMatchObject({ incomingMoveCount: 1, incomingBytesRemaining: source.sizeBytes })
  expect(nodes.metrics()).toContain(`movebytesremaining ${source.sizeBytes}\n`)
  await nodes.run(1000)
  expect(nodes.metrics()).toContain('pendingmovecount 0\n')
  nodes.dir(2).disk.fault = () => 'DISK_FAILED'
  expect(nodes.move('disk2')).toBe(0)
  await nodes.run(1000)
  const events = nodes.events().filter(({ kind }) => kind.startsWith('replica.move'))
  expect(events.map(event => describeEvent(event).sentence)).toEqual([
    'Node 1 moved orders-0 from disk2 to disk3',
    'Node 1 failed to move orders-0 from disk3 to disk2',
  ])
  expect(visibleEvents(events, { isAllowed: (_, resource) => resource === 'topic' })).toEqual([])
})
