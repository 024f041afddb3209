import { diagnose } from '@trimaran/admin/diagnosis'
import { createTopics } from '@trimaran/admin/topics'
import { EventHistory } from '@trimaran/diagnostics/event-history'
import { computeHealth } from '@trimaran/diagnostics/health'
import { evaluateRunningCluster } from '@trimaran/diagnostics/verdict'
import { expect, onTestFinished, test } from 'vitest'
import { formatStatus } from '../src/commands/cluster-status.ts'
import { applyCheck } from '../src/commands/health-check.ts'
import { describeRemoteCluster } from '../src/commands/remote-cluster-view.ts'
import { verdictLines } from '../src/why/format.ts'
import { sharedCluster } from '@trimaran/test-support/cli/fixtures'

const { cluster, client } = await sharedCluster(1)
const { snapshot, events } = await diagnose(client)
const about = { topics: [{ name: 'orders', partitions: [[0, 0]] }] }

const snapshotOf = (...nodes) => ({
  ...snapshot,
  nodes: nodes.map((node, index) => ({ ...snapshot.nodes[0], id: index + 1, ...node })),
  quorum: { voters: [1, 2, 3], hasLeader: true, missing: [] },
})

test.each([
  ['nothing is missing', snapshot, undefined],
  ['permissions hide evidence', snapshotOf({ unchecked: 'unauthorized' }, {}, {}), 4],
  ['a node is Apache Kafka', snapshotOf({ unchecked: 'unsupported' }, {}, {}), 5],
  ['the quorum was just recovered', { ...snapshot, quorumRecoveredAtMs: snapshot.nowMs }, 5],
])('--check sets its exit code if %s', (_, observed, exitCode) => {
  onTestFinished(() => void (process.exitCode = undefined))
  applyCheck(computeHealth(observed, new EventHistory([])))
  expect(process.exitCode).toBe(exitCode)
})

test('a degraded cluster with a warning is not described as working', () => {
  const textWith = warnings =>
    verdictLines(
      evaluateRunningCluster(
        snapshotOf({ warnings }, {}, { isResponsive: false, isFenced: true }),
        [],
      ),
    ).join(' ')
  expect(textWith([])).toMatch(/^The cluster is available/)
  expect(textWith(['Node 1 lacks the oldest records.'])).toMatch(/^Node 3 is down.*oldest records/)
})

test('each warning starts a line, and its command is not wrapped', () => {
  const command = `trimaran configs alter topic ${'t'.repeat(40)} --set min.insync.replicas=2`
  const nodes = [1, 2].map(id => ({ warnings: [`Node ${id} differs. Run: ${command}`] }))
  expect(verdictLines(evaluateRunningCluster(snapshotOf(...nodes, {}), [])).slice(1)).toEqual(
    [1, 2].flatMap(id => [`Node ${id} differs. Run:`, `  ${command}`]),
  )
})

test('a restored loss is reported for an hour by a collector that lacks the folder', () => {
  const { nowMs } = snapshot
  const loss = {
    ...events[0],
    time: nowMs,
    kind: 'records.lost',
    about,
    facts: { reason: 'uncleanElection' },
  }
  const replicaProblems = [{ topic: 'orders', partition: 0, kind: 'restored', timeMs: nowMs }]
  const without = snapshotOf({}, {}, {})
  const snapshots = [
    snapshotOf({ replicaProblems }, {}, {}),
    without,
    { ...without, nowMs: nowMs + 3_600_000 },
  ]
  expect(snapshots.map(each => evaluateRunningCluster(each, [loss]).rule)).toEqual([
    'well',
    'recordsLost',
    'well',
  ])
})

test('a remote status marks unknown end offsets, and suggests a restore', async () => {
  await createTopics(client, [{ name: 'wide', partitions: 41 }])
  const look = () => describeRemoteCluster(client, cluster.bootstrapServers, () => true)
  await expect.poll(async () => (await look()).topics.length, { timeout: 20_000 }).toBe(1)
  const status = await look()
  status.topics[0].partitions[0].highWatermark = null
  const replicaProblems = [{ topic: 'wide', partition: 0, kind: 'quarantined', timeMs: 0 }]
  const health = evaluateRunningCluster(snapshotOf({ replicaProblems }, {}, {}), [])
  const stdout = formatStatus(
    { ...status, health },
    { connectionArgs: ['-b', 'kafka:9092'], bootstrapServer: 'kafka:9092' },
  ).join('\n')
  expect(stdout).toMatch(/wide +41 +0 +0 +-$/)
  expect(stdout).toMatch(/quarantined on node 1\.\n.*trimaran strays restore DATA_DIRECTORY -b /)
})

test('a loss behind a flood of events is found, or reported as not checked', async () => {
  const { journal } = cluster.node(1)
  for (let n = 0; n < 3000; n++)
    journal.emit({ kind: 'group.moved', about: { group: `g${n}` }, facts: { members: 1 } })
  expect(await diagnose(client, { eventsMax: 10 })).toMatchObject({
    isTruncated: true,
    verdict: { status: 'healthy' },
  })
  journal.emit({ kind: 'replica.salvaged', about, facts: { reason: 'corrupt' } })
  for (let n = 0; n < 3000; n++)
    journal.emit({ kind: 'replica.readable', about: { topics: [{ name: `t${n}` }] }, facts: {} })
  expect((await diagnose(client, { eventsMax: 1000 })).verdict).toMatchObject({
    rule: 'recordsLost',
    unchecked: [],
  })
  expect((await diagnose(client, { eventsMax: 10 })).verdict).toMatchObject({
    status: 'unknown',
    unchecked: [expect.stringContaining('not all events of the last hour')],
  })
})
