import { expect, test } from 'vitest'
import { describeEvent } from '../src/describe-event.ts'
import { evaluateRunningCluster } from '../src/verdict.ts'
import { fencing, hour, journal, of, second, titles, viewOf } from './support/events.ts'

test('the verdict does not rule out a loss if there is earlier evidence of one', () => {
  const event = journal()
  const facts = { from: [], to: [1], reason: 'unfenced', rule: 'compared' }
  const election = event('m', hour / 4, 'partition.leader', of('orders'), facts)
  const outage = fencing(event, 2, hour / 2)
  const view = viewOf({ down: [2] })
  expect(evaluateRunningCluster(view, outage).safe).not.toBeNull()
  expect(evaluateRunningCluster(view, [election, ...outage]).safe).toBeNull()
  expect(evaluateRunningCluster({ ...view, quorumRecoveredAtMs: 1 }, outage).safe).toBeNull()
  const rejecting = viewOf({ down: [2], isr: [1] })
  expect(evaluateRunningCluster(rejecting, outage).safe).not.toBeNull()
  rejecting.nodes[0].replicaProblems = [{ topic: 'orders', partition: 0, kind: 'quarantined' }]
  expect(evaluateRunningCluster(rejecting, outage).safe).toBeNull()
})

test('the verdict warns of three replicas with min.insync.replicas=1', () => {
  const view = viewOf()
  expect(evaluateRunningCluster(view, []).risk).toBeNull()
  view.topics[0].minInSync = 1
  expect(evaluateRunningCluster(view, []).risk).toMatch(/^orders-0 has min.insync.replicas=1/)
})

test('the verdict advises replicating a topic with one replica, and stays healthy', () => {
  const view = viewOf({ replicas: [1], isr: [1] })
  expect(evaluateRunningCluster(view, [])).toMatchObject({
    status: 'healthy',
    risk: expect.stringContaining('orders-0 has only one replica'),
  })
  const alone = { ...view, nodes: view.nodes.slice(0, 1) }
  expect(evaluateRunningCluster(alone, []).risk ?? '').not.toContain('only one replica')
})

test('the verdict excuses only the new replicas of a reassignment, even without its event', () => {
  const verdict = isr => evaluateRunningCluster(viewOf({ isr, addingReplicas: [3] }), [])
  expect(verdict([1, 2]).status).toBe('healthy')
  expect(verdict([1, 2]).why).toContain('orders-0 is being reassigned')
  expect(verdict([1, 3]).rule).toBe('fragile')
})

test('the verdict offers quorum recovery last, and only without a majority', () => {
  const last = unresponsive =>
    evaluateRunningCluster(viewOf({ silent: unresponsive, hasLeader: false }), []).remedies.at(-1)
  expect(last([2, 3]).text).toContain('quorum recover')
  expect(last([2]).text).not.toContain('quorum recover')
})

test('the verdict reverts a config change on every topic', () => {
  const event = journal()
  const outage = fencing(event, 2, 0)
  const changes = [{ key: 'min.insync.replicas', from: '1', to: '2', isSecret: false }]
  const about = { topics: [{ name: 'audit' }, { name: 'orders' }] }
  const change = event('m', second, 'config.changed', about, { resource: 'topic', changes })
  const { remedies } = evaluateRunningCluster(viewOf({ isr: [1] }), [...outage, change])
  expect(remedies[0].command).toMatch(/topic audit --set .* && .*topic orders --set/)
})

test('a decommissioned node is not reported as crashed', () => {
  const event = journal()
  const events = [
    event('m', 0, 'broker.stopping', 4),
    event('m', second, 'broker.unregistered', 4),
    event(1, 6 * second, 'peer.unreachable', 4, { reason: 'ECONNREFUSED' }),
  ]
  expect(titles(events)).toEqual(['Node 4 was shut down'])
})

test("a broker's num.partitions is not said to have no effect", () => {
  const facts = { key: 'num.partitions', configured: '3', effective: '1', source: '', remedy: '' }
  expect(titles([journal()(1, 0, 'config.overridden', 1, facts)])[0]).toContain('on first use')
})

const corrupt = (topic, partition = 0) => ({ topic, partition, kind: 'corrupt', timeMs: -1 })

function salvageEvents() {
  const event = journal()
  return [
    event('m', hour - second, 'records.lost', of('orders'), { reason: 'uncleanElection' }),
    event(1, hour - second, 'replica.salvaged', of('orders'), { reason: 'corrupt' }),
  ]
}

test('the verdict names the topics of corrupt replicas', () => {
  const view = viewOf()
  view.nodes[1].replicaProblems = [corrupt('orders'), corrupt('orders', 1), corrupt('users')]
  expect(evaluateRunningCluster(view, []).sentence).toBe(
    '3 partitions of orders and users have corrupt, unreadable or missing data on node 2.',
  )
})

test('a past loss does not hide the remedy of a current problem', () => {
  const view = viewOf()
  view.nodes[1].replicaProblems = [corrupt('users')]
  const { rule, remedies } = evaluateRunningCluster(view, salvageEvents())
  expect(rule).toBe('recordsLost')
  expect(remedies.map(({ text }) => text)).toContainEqual(expect.stringMatching(/disk.* node 2/))
})

test('after a salvage, a restore is suggested only if there are other replicas', () => {
  const remediesOf = view => evaluateRunningCluster(view, salvageEvents()).remedies
  expect(remediesOf(viewOf({ replicas: [1], isr: [1] }))).not.toContainEqual(
    expect.objectContaining({ command: expect.stringContaining('strays restore') }),
  )
  expect(remediesOf(viewOf())).toMatchObject([
    { command: expect.stringMatching(/strays restore.* --all --dry-run/) },
  ])
})

test('a salvaged replica is no longer called corrupt', () => {
  const event = journal()
  const events = [
    event(1, hour - 2 * second, 'replica.damaged', of('orders'), { reason: 'corrupt' }),
    event('m', hour - second, 'records.lost', of('orders'), { reason: 'uncleanElection' }),
    event(1, hour - second, 'replica.salvaged', of('orders'), { reason: 'corrupt' }),
  ]
  expect(evaluateRunningCluster(viewOf(), events).why).toMatch(/on node 1 was corrupt\.$/)
})

test('an outdated log directory is to be remounted, and only a failed one replaced', () => {
  const facts = { logDirectory: 'disk2', directoryId: 'id2' }
  const describe = code => describeEvent(journal()(1, 0, 'disk.failed', 1, { ...facts, code }))
  expect(describe('WRONG_DIRECTORY')).toMatchObject({
    sentence: 'Log directory disk2 of node 1 is an outdated copy',
    next: 'It stays offline until the node restarts with the current disk mounted.',
  })
  expect(describe('DISK_FAILED').next).toContain('replaced.log.dir.ids=id2')
})
