import { ObjectStoreError } from '@trimaran/common/object-store'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import { expect, test } from 'vitest'
import { TierError, TierMonitor } from '../src/monitor.ts'

const outage = new ObjectStoreError('unavailable', 'PUT s3://bucket/key failed')
const orders = (partition = 0) => ({ topicName: 'orders', partition })

function setUp() {
  const [clock, events, lines] = [new SimClock(), [], []]
  const emit = event => String(events.push(event))
  const monitor = new TierMonitor({
    brokerId: 1,
    clock,
    emit,
    logEvent: (...line) => lines.push(line),
  })
  return { monitor, clock, events, lines }
}

test('a failure that a retry resolves is logged, but not journaled', () => {
  const { monitor, clock, events, lines } = setUp()
  monitor.fail('upload', orders(), outage)
  clock.advance(9999)
  monitor.fail('upload', orders(), outage)
  expect(monitor.problems).toMatchObject([{ isPersistent: false }])
  monitor.clear('upload', orders())
  expect([monitor.problems, events, lines.length]).toEqual([[], [], 1])
})

test('an outage of 1,000 partitions emits two events, and one warning per minute', () => {
  const { monitor, clock, events, lines } = setUp()
  const subjects = Array.from({ length: 1000 }, (_, at) => orders(at))
  for (let attempt = 0; attempt < 12; attempt++) {
    for (const subject of subjects) monitor.fail('upload', subject, outage)
    clock.advance(10_000)
  }
  for (const subject of subjects.slice(1)) monitor.clear('upload', subject)
  expect(events).toHaveLength(1)
  monitor.clear('upload', orders())
  expect(events.map(({ kind, facts }) => [kind, facts])).toEqual([
    ['tier.failing', { operation: 'upload', reason: 'unavailable' }],
    ['tier.recovered', { operation: 'upload', failedMs: 120_000 }],
  ])
  expect(lines).toHaveLength(2)
})

test.each([
  ['upload', new ObjectStoreError('denied', 'expired')],
  ['integrity', new ObjectStoreError('missing', 'lost')],
  ['ownership', new TierError('notOwner', 'conflict')],
])('a failure of %s that needs an operator is reported at once', (operation, error) => {
  const { monitor, events } = setUp()
  monitor.fail(operation, null, error)
  expect(events).toMatchObject([{ facts: { operation, reason: error.reason } }])
})

test('the first timeout is persistent', () => {
  const { monitor, events } = setUp()
  monitor.fail('upload', orders(), new ObjectStoreError('timeout', 'PUT timed out'))
  expect(monitor.problems).toMatchObject([{ isPersistent: true }])
  expect(events).toMatchObject([{ kind: 'tier.failing', facts: { reason: 'timeout' } }])
})

// A broker that resumes after a pause has stale metadata, which can name deleted objects.
test('a missing object is reported only if it stays missing, even after another failure', () => {
  const { monitor, clock, events } = setUp()
  const missing = new ObjectStoreError('missing', 'The object does not exist.')
  const reasons = () => events.map(({ facts }) => facts.reason)
  monitor.fail('read', orders(), new ObjectStoreError('timeout', 'GET timed out'))
  clock.advance(600_000)
  monitor.fail('read', orders(), missing)
  expect(reasons()).toEqual(['timeout'])
  expect(monitor.problems).toMatchObject([{ reason: 'missing', isPersistent: true }])
  clock.advance(10_000)
  monitor.fail('read', orders(), missing)
  expect(reasons()).toEqual(['timeout', 'missing'])
})

test('a read problem expires after five minutes, and an upload problem when it is obsolete', () => {
  const { monitor, clock } = setUp()
  for (const operation of ['read', 'upload']) monitor.fail(operation, orders(), outage)
  const remainingAfter = (ms: number, isObsolete: boolean) => {
    clock.advance(ms)
    monitor.prune(() => isObsolete)
    return monitor.problems.map(each => each.operation)
  }
  expect(remainingAfter(299_999, false)).toEqual(['read', 'upload'])
  expect(remainingAfter(1, false)).toEqual(['upload'])
  expect(remainingAfter(0, true)).toEqual([])
})

test('a programming error is rethrown', () => {
  expect(() => setUp().monitor.fail('read', null, new TypeError('bug'))).toThrow(TypeError)
})
