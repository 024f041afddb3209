/** The incidents that nodes in this process can have. Their journals are on a disk, as any node's. */
import { errorCodes } from '@trimaran/protocol'
import { expect, test, vi } from 'vitest'
import { until } from '../../packages/testkit/test/support/clusters.ts'
import { joinGroup } from '../../packages/testkit/test/support/group-member.ts'
import { allowsHanging, hang } from '../../packages/testkit/test/support/transactions.ts'
import { pollOptions, verdictAt } from './front-ends.ts'
import { up } from './in-process-cluster.ts'
import { expectTold, write } from './telling.ts'

vi.setConfig({ testTimeout: 60_000 })

test('a killed controller', async () => {
  const { cluster, controller, first, second, create, scene } = await up()
  await create('orders', [[controller, first, second]])
  await cluster.kill(controller)
  const ofFiles = await expectTold(scene, {
    rule: 'fragile',
    sentence: /^Everything works, but no further node may fail\.$/,
    cause: new RegExp(`^Node ${controller} stopped without a shutdown$`),
    effect: 'isr.shrunk',
    remedy: new RegExp(`leads the quorum in epoch.*Start node ${controller}\\.`),
    inFiles: { sentence: new RegExp(`^Node ${controller} is away, and orders-0 lacks a replica`) },
  })
  expect(ofFiles).toContain('becomes the active controller')
})

test('a cut-off node', async () => {
  const { cluster, controller, first, second, create, scene } = await up()
  await create('orders', [[first, controller, second]])
  cluster.partition([first], [controller, second])
  await cluster.clock.advance(10_000)
  const pageOf = (nodeId: number): string => new URL(cluster.consoleLink(nodeId)).origin
  await expect
    .poll(async () => (await verdictAt(pageOf(first))).sentence, pollOptions)
    .toBe(`Node ${first} reaches no other node.`)
  const ofFiles = await expectTold(
    { ...scene, consoleUrl: pageOf(second) },
    {
      rule: 'fragile',
      sentence: /^Everything works, but no further node may fail\.$/,
      cause: new RegExp(`^Node ${first} is cut off from the other nodes$`),
      effect: 'isr.shrunk',
      remedy: new RegExp(`Mend the network between node ${first} and the others`),
      // The page asks over the links between nodes, so it does not get the journal of that one.
      onPage: { cause: new RegExp(`^Node ${first} went silent$`) },
      inFiles: { sentence: new RegExp(`^Node ${first} is away`) },
    },
  )
  expect(ofFiles).toContain(`node ${first} is fenced, because its heartbeats stay out`)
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
  const ofFiles = await expectTold(scene, {
    rule: 'writesRefused',
    sentence: /^audit-log refuses writes on 2 of its 3 partitions\.$/,
    cause: new RegExp(`^Node ${first} stopped without a shutdown$`),
    effect: 'writes.refused',
    remedy: new RegExp(`No committed record is lost.*Start node ${first}\\.`),
    // The files know only of the partitions that a producer has tried.
    inFiles: { sentence: /^audit-log-0 refuses writes\.$/ },
  })
  expect(ofFiles).toContain(`audit-log 0 and 1 lost node ${first} from their ISR`)
})

test('a lost quorum', async () => {
  const { cluster, controller, first, second, create, isrOf, scene } = await up()
  await create('orders', [[second, controller, first]])
  await cluster.kill(first)
  await until(() => isrOf('orders').length === 2)
  await cluster.kill(controller)
  await cluster.clock.advance(4000)
  const ofFiles = await expectTold(
    { ...scene, consoleUrl: cluster.consoleUrl },
    {
      rule: 'noQuorum',
      sentence: /^No leader can be elected: 1 of 3 voters answers\.$/,
      cause: new RegExp(`^Node ${controller} stopped without a shutdown$`),
      effect: 'quorum.lost',
      remedy: new RegExp(
        `Node ${first} stopped without a shutdown.*Start node \\d\\. Start node \\d\\.`,
      ),
    },
  )
  expect(ofFiles).toContain(`Node ${first} stopped without a shutdown.`)
})

const stallsSoon = { 'journal.stalled.after.ms': 600, 'offsets.topic.num.partitions': 1 }

test('a stuck consumer', async () => {
  const { cluster, client, create, scene } = await up(stallsSoon, 1)
  await create('orders', [[1]])
  await write(client, 'orders', 120)
  await (await joinGroup(cluster, 'billing', 'orders')).commit('orders', { 0: 1 })
  const ofFiles = await expectTold(scene, {
    rule: 'stuck',
    why: /commits nothing new, while at least 120 records wait/,
    sentence: /^Group billing has not moved on orders for \d+ s\.$/,
    cause: /^Group billing does not move on orders$/,
    effect: 'group.stalled',
    remedy: /120 records wait.*trimaran groups describe billing -b /,
  })
  expect(ofFiles).toContain('120 records behind')
})

test('a hanging transaction', async () => {
  const { client, create, scene } = await up({ ...stallsSoon, ...allowsHanging }, 1)
  await create('orders', [[1]])
  await hang(client, 'orders')
  const ofFiles = await expectTold(scene, {
    rule: 'hanging',
    sentence: /^An open transaction has held back orders-0 for \d+ s\.$/,
    cause: /^A transaction of producer 4711 stays open in orders-0$/,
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
  await trimaran('elect --type unclean --topic orders --partition 0')
  await cluster.restart(first)
  const ofFiles = await expectTold(scene, {
    rule: 'recordsLost',
    sentence: /^orders-0 lost 120 committed records in an unclean election\.$/,
    cause: /^An unclean election was asked for$/,
    effect: 'log.truncated',
    remedy: /trimaran strays restore /,
  })
  expect(ofFiles).toContain(`node ${first} cuts 120 records`)
})

test('a harmful setting', async () => {
  const { client, create, trimaran, scene } = await up(
    { 'log.retention.check.interval.ms': 200 },
    1,
  )
  await create('emails', [[1]], { 'retention.ms': '604800000' })
  await write(client, 'emails', 499)
  await trimaran('configs alter topic emails --set retention.ms=7')
  const ofFiles = await expectTold(scene, {
    rule: 'retention',
    sentence: /^Retention has removed 500 records of emails since a change/,
    cause: /^retention\.ms of emails was changed from 7 days to 7 ms$/,
    effect: 'segments.deleted',
    remedy: /trimaran configs alter topic emails --set retention\.ms=604800000 -b /,
  })
  expect(ofFiles).toContain('by trimaran-cli at 127.0.0.1')
})
