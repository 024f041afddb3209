/**
 * Pairs the situation in which each health rule applies with the nearest harmless ones. Where a
 * node makes the judgement, a comment names the test that does the same there.
 */
import { describe, expect, test } from 'vitest'
import { ruleNames } from '../src/findings.ts'
import { evaluateRunningCluster } from '../src/verdict.ts'
import { fencing, hour, journal, of, second, viewOf } from './support/events.ts'

const minute = 60 * second
const event = journal()
/** An event of node 2, which by default happened a minute before the verdict. */
const happened = (kind, about, facts = {}, more = {}) =>
  event(2, hour - (more.agoMs ?? minute), kind, about, facts, more)
const then = (kind, about, facts = {}, more = {}) =>
  happened(kind, about, facts, { agoMs: second, ...more })
const restart = () => then('node.started', 2, { previous: 'stopped' })

const after = (...events) => ({ events })
const withNode = node => ({ node })
const withProblem = (kind, timeMs = -1) =>
  withNode({ replicaProblems: [{ topic: 'orders', partition: 0, kind, timeMs }] })
const withMirror = (state, cutover, inventory?) => ({
  topic: { mirror: { state, sourceClusterId: 'old', cutover, inventory } },
})
const cannotReach = nodeId =>
  withNode({ unreachable: [{ nodeId, address: 'host:9093', reason: 'ECONNREFUSED' }] })
const withSecondDir = state =>
  withNode({
    logDirs: ['online', state].map((each, at) => ({
      path: `d${at}`,
      id: 'id',
      state: each,
      waitMs: 0,
    })),
  })
const withTier = tier =>
  withNode({
    tier: {
      state: 'active',
      recoveryPointTargetMs: 10 * minute,
      pendingBytes: 0,
      pendingAgeMs: 0,
      backupAgeMs: 0,
      failures: [],
      ...tier,
    },
  })
const withTierFailure = (operation, reason, isPersistent) =>
  withTier({ failures: [{ operation, reason, isPersistent, topic: null, message: null }] })

const truncation = (lostRecords, agoMs) =>
  happened(
    'log.truncated',
    of('orders'),
    { reason: 'diverged', records: 5 },
    { cost: { lostRecords }, agoMs },
  )
const deletion = more =>
  then('segments.deleted', of('orders'), { reason: 'time', records: 9 }, more)
const changes = [{ key: 'retention.ms', from: '9000', to: '1', isSecret: false }]
const lowered = happened('config.changed', of('orders'), { resource: 'topic', changes })
const hung = happened('disk.hung', 2, { doing: 'sync', waitMs: 30 * second })
const slow = happened('disk.slow', 2, { doing: 'sync', waitMs: second })
const low = fullInMs => happened('disk.low', 2, { usableBytes: 1e9, fullInMs })
const hanging = happened('transaction.hanging', of('orders'), { producerId: 7, openMs: 1 })
const group = { group: 'billing', ...of('orders') }
const stuck = happened('group.stalled', group, { members: 1, lag: 5, idleMs: 1 })
const bug = { place: 'Fetch responses', code: 'TypeError', error: null }
const internalError = happened('node.internalError', 2, bug)
const pastStall = operation =>
  after(
    happened('requests.stalled', of('orders'), { operation, error: 'NONE', stalledMs: 1 }),
    then('requests.resumed', of('orders'), { operation }),
  )

/**
 * A situation has the options of `viewOf`, changes to node 2, and events. A quiet situation must be
 * healthy, unless `instead` names the only rule that applies to it.
 */
const situations = {
  cutOff: {
    fires: { view: { viaNodeId: 1, silent: [2, 3], hasLeader: false } },
    quiet: {
      'an election among reachable nodes': {
        view: { viaNodeId: 1, hasLeader: false },
        instead: 'noQuorum',
      },
      'client listeners that the console cannot reach': {
        view: { viaNodeId: 1, silent: [2, 3] },
        instead: 'unanswered',
      },
    },
  },
  recordsLost: {
    fires: after(truncation(5)),
    quiet: {
      'a truncation of unacknowledged records': after(truncation(0)),
      'a deletion by retention': after(deletion({ cost: { lostRecords: 9 } })),
      'a loss of an hour ago': after(truncation(5, hour)),
      'a loss in a topic that has been deleted': after(
        happened('replica.salvaged', of('scratch'), { reason: 'missing' }),
        then('topic.deleted', of('scratch')),
      ),
      'a loss that was restored': { ...withProblem('restored', hour), ...after(truncation(5)) },
    },
  },
  noQuorum: {
    fires: { view: { hasLeader: false } },
    quiet: {
      'a finished election': after(
        happened('quorum.lost', 2, { voters: [1, 2, 3] }),
        then('quorum.found', 2),
      ),
      'one voter of three that is down': { view: { down: [2] }, instead: 'fragile' },
    },
  },
  // storage/test/disk-detectors.test.ts
  diskHung: {
    fires: after(hung),
    quiet: {
      'a disk that has resumed': after(hung, then('disk.resumed', 2)),
      'a hang before a restart': after(hung, restart()),
    },
  },
  offline: {
    fires: { view: { leader: -1 } },
    quiet: {
      'a leader that only this client cannot reach': {
        view: { silent: [1] },
        instead: 'unanswered',
      },
      'an outage whose end is not in the journal': after(
        happened('partition.offline', of('orders'), { from: [1], waitsFor: [1] }),
      ),
    },
  },
  writesRefused: {
    fires: { view: { isr: [1] } },
    quiet: {
      'an ISR at the minimum': { view: { isr: [1, 2] }, instead: 'fragile' },
      'fewer replicas than min.insync.replicas': { view: { replicas: [1], isr: [1] } },
      'the move of a sole replica': { view: { replicas: [2, 1], isr: [1], addingReplicas: [2] } },
    },
  },
  logDirOffline: {
    fires: withSecondDir('offline'),
    quiet: {
      'a directory that is online again': {
        ...withSecondDir('online'),
        ...after(happened('disk.failed', 2, { logDirectory: 'd1', code: 'DISK_FAILED' })),
      },
    },
  },
  // replication/test/scrubber.ci.test.ts
  corrupt: {
    fires: withProblem('corrupt'),
    quiet: {
      'a repaired replica': after(happened('replica.damaged', of('orders'), { reason: 'corrupt' })),
      'a kind of problem that a later release adds': withProblem('unknown'),
    },
  },
  quarantined: {
    fires: withProblem('quarantined'),
    quiet: { 'restored records': withProblem('restored') },
  },
  linkDown: {
    fires: cannotReach(3),
    quiet: {
      'a removed node': cannotReach(4),
      'a bootstrap server': cannotReach(null),
      'a stopped node': { ...cannotReach(3), view: { down: [3] }, instead: 'fragile' },
      'a stopped node that is not fenced yet': {
        ...cannotReach(3),
        ...after(happened('broker.stopping', 3)),
        view: { silent: [3] },
        instead: 'unanswered',
      },
      'a link that was restored': after(
        happened('peer.unreachable', 3, { reason: 'ECONNREFUSED', isUnfenced: true }),
        then('peer.back', 3, { isSameProcess: true }),
      ),
    },
  },
  unanswered: {
    fires: { view: { silent: [2] } },
    quiet: { 'a controller that clients cannot query': withNode({ isResponsive: null }) },
  },
  diskFull: {
    fires: withNode({ hasFullDisk: true }),
    quiet: {
      'a disk that was full': after(happened('disk.reported', 2, { state: 'full' })),
      'little free space that does not shrink': after(low(null)),
    },
  },
  // The next three: tiering/test/monitor.test.ts
  tierUnavailable: {
    fires: withTierFailure('read', 'unavailable', true),
    quiet: { 'a read that is being retried': withTierFailure('read', 'unavailable', false) },
  },
  tierConflict: {
    fires: withTierFailure('ownership', 'notOwner', true),
    quiet: {
      'an unconfirmed ownership check': withTierFailure('ownership', 'notOwner', false),
      'ownership checks that time out': {
        ...withTierFailure('ownership', 'timeout', true),
        instead: 'tierFailing',
      },
    },
  },
  tierFailing: {
    fires: withTierFailure('upload', 'timeout', true),
    quiet: { 'an upload that is being retried': withTierFailure('upload', 'timeout', false) },
  },
  internalError: {
    fires: after(internalError),
    quiet: {
      'one error of six minutes ago': {
        view: { nowMs: hour + 5 * minute },
        ...after(internalError),
      },
      'an error before a restart': after(internalError, restart()),
      'an exit on a disk failure': after(
        happened('node.died', 2, { code: 'DISK_FAILED', error: 'fsync failed' }),
        restart(),
      ),
    },
  },
  // The next two: broker/test/request-stalls.ci.test.ts
  fetchStalled: {
    fires: withProblem('fetchStalled', 0),
    quiet: { 'a past stall': pastStall('fetch') },
  },
  produceStalled: {
    fires: withProblem('produceStalled', 0),
    quiet: { 'a past stall': pastStall('produce') },
  },
  // cli/test/mirror-cutover-state.ci.test.ts
  cutoverInterrupted: {
    fires: withMirror('mirroring', { command: 'promote', isRunning: false }),
    quiet: {
      'a mirror that is being copied': withMirror('mirroring', null),
      'a running promotion': withMirror('mirroring', { command: 'promote', isRunning: true }),
      'a running return': withMirror('frozen', { command: 'back', isRunning: true }),
      'a return on nodes that do not report its heartbeats': withMirror('frozen', null),
    },
  },
  // mirror/test/inventory/standby.ci.test.ts
  mirrorIncomplete: {
    fires: withMirror('mirroring', null, [{ kind: 'user', differenceCount: 1, isOutdated: false }]),
    quiet: {
      'a mirror without differences': withMirror('mirroring', null, []),
      'a mirror on nodes that report no inventory': withMirror('mirroring', null),
    },
  },
  // broker/test/share/dead-letters.ci.test.ts
  deadLettersStalled: {
    fires: withProblem('deadLettersStalled', 0),
    quiet: { 'a problem of an unknown kind': withProblem('deadLettersDelayed', 0) },
  },
  deadLettersDropped: {
    fires: withProblem('deadLettersDropped', 0),
    quiet: {
      'records that only wait for their queue': {
        ...withProblem('deadLettersStalled', 0),
        instead: 'deadLettersStalled',
      },
    },
  },
  // The next two: broker/test/stalls.ci.test.ts
  hanging: {
    fires: after(hanging),
    quiet: {
      'a transaction that has ended': after(
        hanging,
        then('transaction.released', of('orders'), { producerId: 7, reason: 'ended' }),
      ),
      'a deleted topic': after(hanging, then('topic.deleted', { topics: [{ name: 'orders' }] })),
    },
  },
  stuck: {
    fires: after(stuck),
    quiet: {
      'a group that has resumed': after(stuck, then('group.resumed', group, { reason: 'empty' })),
      'a stall before a restart of the coordinator': after(stuck, restart()),
    },
  },
  // server/test/disk-events.ci.test.ts
  soonFull: {
    fires: after(low(hour)),
    quiet: {
      'a disk that fills over days': after(low(48 * hour)),
      'a burst that has ended': after(low(second)),
      'freed space': after(low(hour), then('disk.freed', 2, { was: 'low' })),
    },
  },
  // storage/test/disk-detectors.test.ts
  slowDisk: {
    fires: after(slow),
    quiet: {
      'a disk that has recovered': after(slow, then('disk.recovered', 2, { slowMs: second })),
      'a slow disk before a restart': after(slow, restart()),
      'a moment of heavy writeback': withNode({ diskWaitMs: 2 * second }),
    },
  },
  // server/test/journal.ci.test.ts
  retention: {
    fires: after(lowered, deletion({ cause: lowered.id })),
    quiet: {
      'a routine deletion': after(deletion()),
      'a lower limit that deletes nothing': after(lowered),
      'a change of 20 minutes ago': {
        view: { nowMs: hour + 19 * minute },
        ...after(lowered, deletion({ cause: lowered.id })),
      },
    },
  },
  fragile: {
    fires: { view: { isr: [1, 2] } },
    quiet: {
      'a replica that a reassignment adds': { view: { isr: [1, 2], addingReplicas: [3] } },
      'a finished restart': after(...fencing(event, 2, 0), restart()),
      'a slow follower that is in sync': after(happened('replica.slow', 3, { waitMs: 100 })),
    },
  },
  tierLag: {
    fires: withTier({ pendingBytes: 1, pendingAgeMs: 12 * minute }),
    quiet: {
      'an upload in progress at the target': withTier({
        pendingBytes: 1,
        pendingAgeMs: 11 * minute,
      }),
    },
  },
  // An overdue scrub: replication/test/scrubber.ci.test.ts
  warning: {
    fires: withNode({ warnings: ['The certificate has expired.'] }),
    quiet: {
      'a warning that another rule reports': {
        node: { ...withSecondDir('offline').node, warnings: ['Log directory d1 is offline.'] },
        instead: 'logDirOffline',
      },
      'a node that has not been scrubbed yet': withNode({
        scrub: { isEnabled: true, isRunning: false, lastPassAgeMs: -1 },
      }),
    },
  },
}

function evaluate({ view, node, topic, events = [] }) {
  const snapshot = viewOf(view)
  Object.assign(snapshot.topics[0], topic)
  Object.assign(snapshot.nodes[1], node)
  const { status, conditions } = evaluateRunningCluster(snapshot, events)
  return { status, rules: conditions.map(({ rule }) => rule) }
}

describe.each(ruleNames)('the rule %s', rule => {
  const { fires, quiet = {} } = situations[rule] ?? {}

  test('applies to its problem, and has a harmless situation in this file', () => {
    expect(Object.keys(quiet)).not.toEqual([])
    expect(evaluate(fires).rules).toContain(rule)
  })

  test.each(Object.entries(quiet))('does not apply to %s', (_, { instead, ...situation }) => {
    const expected = instead === undefined ? { status: 'healthy', rules: [] } : { rules: [instead] }
    expect(evaluate(situation)).toMatchObject(expected)
  })
})
