import { expect, test } from 'vitest'
import { evaluateRunningCluster, evaluateStoppedCluster } from '../src/verdict.ts'

const healthyNode = {
  host: null,
  rack: null,
  isResponsive: true,
  unchecked: null,
  hasController: true,
  isFenced: false,
  hasFullDisk: false,
  diskWaitMs: 0,
  warnings: [],
  replicaProblems: [],
}
const idle = {
  state: 'active',
  recoveryPointTargetMs: 600_000,
  pendingBytes: 0,
  pendingAgeMs: 0,
  delayedBy: null,
  backupAgeMs: 0,
  failures: [],
}

function verdictOf(tier, thirdNode = {}) {
  const nodes = [{ tier: { ...idle, ...tier } }, { tier: idle }, thirdNode].map((each, at) => ({
    ...healthyNode,
    id: at + 1,
    ...each,
  }))
  const quorum = { voters: [1, 2, 3], hasLeader: true, missing: [] }
  return evaluateRunningCluster(
    { nowMs: 1e12, viaNodeId: null, nodes, quorum, quorumRecoveredAtMs: -1, topics: [] },
    [],
  )
}

const example = { partitionCount: 3, topic: 'orders', partition: 0, message: 'Failed.' }
const failing = (operation, reason, isPersistent = true) => ({
  failures: [{ ...example, operation, reason, isPersistent }],
})
const late = { pendingBytes: 1000, pendingAgeMs: 660_001 }

test.each([
  ['well', 'healthy', { pendingAgeMs: 660_000 }],
  ['well', 'healthy', failing('upload', 'timeout', false)],
  ['tierFailing', 'orders-0 and 2 other partitions: Failed.', failing('upload', 'timeout')],
  ['tierFailing', 'credentials', failing('delete', 'denied')],
  ['tierFailing', 'newReason', failing('newOperation', 'newReason')],
  ['tierUnavailable', 'topics truncate', failing('read', 'missing')],
  ['tierUnavailable', 'after the last lost one', failing('integrity', 'missing')],
  ['tierUnavailable', 'ISR', failing('bootstrap', 'unavailable')],
  ['tierUnavailable', 'trimaran restore', { state: 'restoring' }],
  ['tierUnavailable', 'quorum recovery', { state: 'adopting' }],
  ['tierConflict', 'tier fork', failing('ownership', 'notOwner')],
  ['tierFailing', 'tier confirm-move', failing('ownership', 'copied')],
  ['well', 'healthy', failing('delete', 'copied')],
  ['tierFailing', 'make another replica the leader', failing('audit', 'incompleteLog')],
  ['tierLag', 'uploads have not caught up', late],
  ['tierLag', 'open transaction', { ...late, delayedBy: 'openTransaction' }],
  ['tierLag', 'copy quota', { ...late, delayedBy: 'copyQuota' }],
  ['tierLag', 'time out', { ...late, ...failing('upload', 'timeout', false) }],
  ['tierLag', 'backups', { backupAgeMs: 660_001 }],
])('the verdict is %s, and mentions "%s"', (rule, text, tier) => {
  const verdict = verdictOf(tier)
  expect(verdict).toMatchObject({ rule, others: [] })
  expect(JSON.stringify(verdict)).toContain(text)
})

test('an outage of the store never suggests deleting records', () => {
  expect(JSON.stringify(verdictOf(failing('read', 'unavailable')))).not.toContain('truncate')
})

test('a failing store does not hide a node that is down', () => {
  const verdict = verdictOf(failing('upload', 'timeout'), { isResponsive: false, isFenced: true })
  expect(verdict).toMatchObject({ rule: 'tierFailing', others: [{ rule: 'fragile' }] })
})

test('journal files show a failure until the same operation recovers', () => {
  const common = { v: 1, node: 1, about: { nodes: [1] }, cause: null, by: null, cost: {} }
  const events = [
    { kind: 'tier.failing', facts: { operation: 'upload', reason: 'denied' } },
    { kind: 'tier.recovered', facts: { operation: 'delete', failedMs: 1 } },
    { kind: 'tier.recovered', facts: { operation: 'upload', failedMs: 2 } },
  ].map((each, at) => ({ ...common, ...each, id: `1.1.${at}`, time: 1000 + at }))
  expect(evaluateStoppedCluster(events.slice(0, 2)).rule).toBe('tierFailing')
  expect(evaluateStoppedCluster(events).rule).toBe('well')
})

test('a mistyped key prefix does not lead to the advice to delete records', () => {
  const failures = [failing('read', 'missing'), failing('ownership', 'missing', false)]
  const verdict = JSON.stringify(verdictOf({ failures: failures.flatMap(each => each.failures) }))
  expect(verdict).not.toContain('truncate')
  expect(verdict).toContain('rsm.config.key.prefix')
})
