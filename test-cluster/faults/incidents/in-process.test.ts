/** Incidents that in-process nodes can reproduce. Their journals are stored on a real disk. */
import { runToCompletion } from '@trimaran/common'
import { diagnoseAndConfirm } from '@trimaran/admin/diagnosis'
import { errorCodes } from '@trimaran/protocol'
import { expect, test, vi } from 'vitest'
import { until } from '@trimaran/test-support/testkit/clusters'
import { joinGroup } from '@trimaran/test-support/testkit/group-member'
import { allowsHanging, hang } from '@trimaran/test-support/testkit/transactions'
import { pollOptions, verdictAt } from './front-ends.ts'
import { up } from './in-process-cluster.ts'
import { expectReported, write } from './reports.ts'

vi.setConfig({ testTimeout: 60_000 })

test('a killed controller', async () => {
  const { cluster, controller, first, second, create, scene } = await up()
  await create('orders', [[controller, first, second]])
  await cluster.kill(controller)
  const ofFiles = await expectReported(scene, {
    rule: 'fragile',
    sentence: /^The cluster is available, but cannot tolerate another node failure\.$/,
    cause: new RegExp(`^Node ${controller} stopped accepting connections$`),
    effect: 'isr.shrunk',
    remedy: new RegExp(`became the quorum leader in epoch.*Start node ${controller}\\.`),
    inFiles: {
      sentence: new RegExp(`^Node ${controller} is down, and orders-0 is under-replicated`),
    },
  })
  expect(ofFiles).toContain('became the active controller')
})

test('an isolated node', async () => {
  const { cluster, controller, first, second, create, scene } = await up()
  await create('orders', [[first, controller, second]])
  cluster.partition([first], [controller, second])
  await cluster.clock.advance(10_000)
  const pageOf = (nodeId: number): string => new URL(cluster.consoleLink(nodeId)).origin
  await expect
    .poll(async () => (await verdictAt(pageOf(first))).sentence, pollOptions)
    .toBe(`Node ${first} cannot reach any other node.`)
  const ofFiles = await expectReported(
    { ...scene, consoleUrl: pageOf(second) },
    {
      rule: 'fragile',
      sentence: /^The cluster is available, but cannot tolerate another node failure\.$/,
      cause: new RegExp(`^Node ${first} is isolated from the other nodes$`),
      effect: 'isr.shrunk',
      remedy: new RegExp(`Repair the network between node ${first} and the other nodes`),
      // The console queries over the inter-node links, so it cannot read the isolated node's
      // journal.
      onPage: { cause: new RegExp(`^Node ${first} stopped responding$`) },
      inFiles: { sentence: new RegExp(`^Node ${first} is down`) },
    },
  )
  expect(ofFiles).toContain(`node ${first} is fenced, because its session timed out`)
})

test('a node that starts while it is isolated, and whose peers are idle', async () => {
  const { cluster, client, controller, first, second } = await up()
  await cluster.stop(first)
  cluster.partition([first], [controller, second])
  await cluster.clock.advance(10_000)
  await cluster.restart(first)
  await cluster.clock.advance(15_000)
  // An in-process node serves no clients before it has joined, so its journal is read directly.
  const extraEvents = runToCompletion(cluster.node(first).journal.eventsInSteps())
  const { history } = await diagnoseAndConfirm(client, { extraEvents })
  const outages = history.conditions.active.filter(({ kind }) => kind === 'nodeDown')
  expect(outages).toMatchObject([{ node: first, event: { facts: { how: 'cutOff' } } }])
})

test('too few replicas in sync', async () => {
  const { cluster, client, controller, first, second, create, isrOf, scene } = await up()
  const replicas = [
    [controller, first],
    [second, first],
    [second, controller],
  ]
  await create('audit-log', replicas, { 'min.insync.replicas': '2' })
  await cluster.kill(first)
  await expect
    .poll(() => write(client, 'audit-log'), pollOptions)
    .toBe(errorCodes.NOT_ENOUGH_REPLICAS)
  expect(isrOf('audit-log')).toEqual([controller])
  const ofFiles = await expectReported(scene, {
    rule: 'writesRefused',
    sentence: /^audit-log rejects writes on 2 of its 3 partitions\.$/,
    cause: new RegExp(`^Node ${first} stopped accepting connections$`),
    effect: 'writes.refused',
    remedy: new RegExp(`No committed record is lost.*Start node ${first}\\.`),
    // The journal only lists the partitions that a producer has tried to write to.
    inFiles: { sentence: /^audit-log-0 rejects writes\.$/ },
  })
  expect(ofFiles).toContain(`node ${first} left the ISR of audit-log 0 and 1`)
})

test('a lost quorum', async () => {
  const { cluster, controller, first, second, create, isrOf, scene } = await up()
  await create('orders', [[second, controller, first]])
  await cluster.kill(first)
  await until(() => isrOf('orders').length === 2)
  await cluster.kill(controller)
  await cluster.clock.advance(4000)
  const ofFiles = await expectReported(
    { ...scene, consoleUrl: cluster.consoleUrl },
    {
      rule: 'noQuorum',
      sentence: /^No quorum leader can be elected: 1 of 3 voters is available\.$/,
      cause: new RegExp(`^Node ${controller} stopped accepting connections$`),
      effect: 'quorum.lost',
      remedy: new RegExp(
        `Node ${first} stopped accepting connections.*Start node \\d\\. If it is running, [^.]*\\. Start node \\d\\.`,
      ),
    },
  )
  expect(ofFiles).toContain(`Node ${first} stopped accepting connections.`)
})

const stallsSoon = { 'journal.stalled.after.ms': 600, 'offsets.topic.num.partitions': 1 }

test('a stuck consumer', async () => {
  const { cluster, client, create, scene } = await up(stallsSoon, 1)
  await create('orders', [[1]])
  await write(client, 'orders', 120)
  await (await joinGroup(cluster, 'billing', 'orders')).commit('orders', { 0: 1 })
  const ofFiles = await expectReported(scene, {
    rule: 'stuck',
    why: /a lag of at least 120 records, but commits no new offsets/,
    sentence: /^Group billing has made no progress on orders for \d+ s\.$/,
    cause: /^Group billing is stalled on orders$/,
    effect: 'group.stalled',
    remedy: /lag of at least 120 records.*trimaran groups describe billing -b /,
  })
  expect(ofFiles).toContain('120 records behind')
})

test('a hanging transaction', async () => {
  const { client, create, scene } = await up({ ...stallsSoon, ...allowsHanging }, 1)
  await create('orders', [[1]])
  await hang(client, 'orders')
  const ofFiles = await expectReported(scene, {
    rule: 'hanging',
    sentence: /^An open transaction has blocked orders-0 for \d+ s\.$/,
    cause: /^A transaction of producer 4711 is still open in orders-0$/,
    effect: 'transaction.hanging',
    remedy: /trimaran transactions abort --topic orders --partition 0 --start-offset 1 -b /,
  })
  expect(ofFiles).toContain('from offset 1')
})

test('an unclean election', async () => {
  const { cluster, client, first, second, create, isrOf, trimaran, scene } = await up()
  await create('orders', [[first, second]])
  await cluster.kill(second)
  await until(() => isrOf('orders').length === 1)
  expect(await write(client, 'orders', 120)).toBe(errorCodes.NONE)
  await cluster.stop(first)
  await cluster.restart(second)
  await trimaran('elect --type unclean --topic orders --partition 0 --yes')
  await cluster.restart(first)
  const ofFiles = await expectReported(scene, {
    rule: 'recordsLost',
    sentence: /^orders-0 lost 120 committed records in an unclean election\.$/,
    cause: /^An unclean leader election was requested$/,
    effect: 'log.truncated',
    remedy: /trimaran strays restore /,
  })
  expect(ofFiles).toContain(`node ${first} truncated 120 records`)
})

test('a harmful setting', async () => {
  const { client, create, trimaran, scene } = await up(
    { 'log.retention.check.interval.ms': 200 },
    1,
  )
  await create('emails', [[1]], { 'retention.ms': '604800000' })
  await write(client, 'emails', 499)
  await trimaran('configs alter topic emails --set retention.ms=7')
  const ofFiles = await expectReported(scene, {
    rule: 'retention',
    sentence: /^Retention has removed 500 records of emails since a config change/,
    cause: /^retention\.ms of emails was changed from 7 days to 7 ms$/,
    effect: 'segments.deleted',
    remedy: /trimaran configs alter topic emails --set retention\.ms=604800000 -b /,
  })
  expect(ofFiles).toContain('by trimaran-cli at 127.0.0.1')
})
