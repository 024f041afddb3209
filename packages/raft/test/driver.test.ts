import { Prng } from '@trimaran/common'
import { expect, test } from 'vitest'
import { RaftDriver } from '../src/driver.ts'
import { defaultLimits, entryOverheadBytes } from '../src/limits.ts'
import type { Message } from '../src/messages.ts'
import type { DurableState, QuorumStore, RaftListener } from '../src/ports.ts'
import { DurableLog } from '../src/testing/simulated-store.ts'
import { decode, encode } from './lab.ts'
import { SimClock } from '@trimaran/common/testing/sim-clock'

interface Rig {
  readonly clock: SimClock
  readonly disk: DurableLog
  readonly notifications: string[]
  readonly sent: { to: number; message: Message }[]
  readonly roles: unknown[]
  driver: RaftDriver
}

/**
 * One driver, with the notices its listener received and the messages it sent. Writes complete
 * immediately unless a store is given.
 */
function rig(
  options: {
    voters?: readonly number[]
    disk?: DurableLog
    store?: (disk: DurableLog) => QuorumStore
    onNotification?: (rig: Rig, line: string) => void
    committedBytesPerIteration?: number
    loadBacklogBytesMax?: number
    /** The listener yields this many times before it has applied a set of entries. */
    applySteps?: number
  } = {},
): Rig {
  const { voters = [1], disk = new DurableLog(), onNotification = () => {} } = options
  const instant: QuorumStore = {
    write(write, done) {
      disk.apply(write)
      done()
    },
  }
  const notify = (line: string): void => {
    made.notifications.push(line)
    onNotification(made, line)
  }
  const listener: RaftListener = {
    *committed(entries, endOffset) {
      for (let step = 0; entries.length > 0 && step < (options.applySteps ?? 0); step++) yield
      const texts = entries.map(({ offset, payload }) => `${offset}=${decode(payload)}`)
      notify(['committed', ...texts, `end=${endOffset}`].join(' '))
    },
    snapshotLoaded: snapshot => notify(`snapshot ${decode(snapshot.state)}`),
    leading: epoch => notify(`leading ${epoch}`),
    truncated: ({ leader, from, to }) => notify(`truncated from ${from} to ${to} for ${leader}`),
    resigned: epoch => notify(`resigned ${epoch}`),
    leaderChanged: (epoch, leaderId) => notify(`leader ${leaderId} of ${epoch}`),
  }
  const clock = new SimClock()
  const made: Rig = { clock, disk, notifications: [], sent: [], roles: [], driver: null as never }
  made.driver = new RaftDriver({
    config: {
      nodeId: 1,
      directoryId: 'directory-1',
      electionTimeoutMs: 1000,
      fetchTimeoutMs: 2000,
      electionBackoffMaxMs: 1000,
      bootstrapVoters: voters.map(nodeId => ({
        nodeId,
        host: `node-${nodeId}`,
        port: 9093,
        directoryId: `directory-${nodeId}`,
      })),
      bootstrapNodeIds: voters,
      incarnationId: 'process',
      bootstrapHistoryId: 'history',
      bootstrapDelayMs: 0,
      externalCheckpoint: null,
      formatVersion: 2,
    },
    durable: disk.load(),
    clock,
    random: new Prng(1),
    network: { send: (to, message) => made.sent.push({ to, message }) },
    store: options.store?.(disk) ?? instant,
    listener,
    limits: {
      ...defaultLimits,
      committedBytesPerIteration:
        options.committedBytesPerIteration ?? defaultLimits.committedBytesPerIteration,
      loadBacklogBytesMax: options.loadBacklogBytesMax ?? defaultLimits.loadBacklogBytesMax,
      bootstrapWaitMs: 0,
    },
    logEvent: (level, phrase, fields) => made.roles.push([level, phrase, fields]),
  })
  made.driver.start()
  return made
}

/** Elects node 1 of three by node 2's votes. */
function lead({ clock, sent, driver }: Rig): void {
  clock.advance(150)
  for (const preVote of [true, false]) {
    const { epoch } = (sent.at(-1) as { message: Message }).message
    driver.receive(2, {
      kind: 'voteResponse',
      epoch,
      preVote,
      granted: true,
      leaderId: null,
      voterDirectoryId: null,
    })
  }
  expect(driver.status.role).toBe('leader')
}

test('a quorum of one leads at once and commits what it is given', () => {
  const { clock, notifications, driver } = rig()
  expect(driver.propose([encode('early')])).toBeNull()
  clock.advance(150)
  expect(driver.propose([encode('a'), encode('b')])).toEqual({
    epoch: 1,
    baseOffset: 2,
    endOffset: 4,
  })
  expect(notifications).toEqual([
    'leader null of 1',
    'leader 1 of 1',
    'committed end=2',
    'leading 1',
    'committed 2=a 3=b end=4',
  ])
})

test('a large commit reaches the listener in bounded parts, and no notice overtakes it', () => {
  const perTurn = 2 * (entryOverheadBytes + 1)
  const { clock, notifications, driver } = rig({ committedBytesPerIteration: perTurn })
  clock.advance(150)
  const before = notifications.length
  driver.propose(['a', 'b', 'c', 'd', 'e'].map(encode))
  driver.propose([encode('f')])
  expect(driver.status.highWatermark).toBe(8)
  expect(notifications.slice(before)).toEqual(['committed 2=a 3=b end=4'])
  clock.advance(10)
  expect(notifications.slice(before)).toEqual([
    'committed 2=a 3=b end=4',
    'committed 4=c 5=d end=6',
    'committed 6=e end=7',
    'committed 7=f end=8',
  ])
})

test('a stopped driver drops its deferred notices', () => {
  const { clock, notifications, driver } = rig({ committedBytesPerIteration: 1 })
  clock.advance(150)
  driver.propose(['a', 'b', 'c'].map(encode))
  const before = notifications.length
  driver.stop()
  clock.advance(10)
  expect(notifications).toHaveLength(before)
})

test('a listener that proposes from a callback gets every notice once and in order', () => {
  const { clock, notifications, driver } = rig({
    onNotification: (made, line) => {
      if (line === 'leading 1') made.driver.propose([encode('x')])
      if (line.includes('=x')) made.driver.propose([encode('y')])
    },
  })
  clock.advance(150)
  driver.propose([encode('z')])
  expect(notifications.slice(2)).toEqual([
    'committed end=2',
    'leading 1',
    'committed 2=x end=3',
    'committed 3=y end=4',
    'committed 4=z end=5',
  ])
})

test('after a restart the listener gets the snapshot first, and the entries after it once they are known committed', () => {
  const first = rig()
  first.clock.advance(150)
  first.driver.propose([encode('a')])
  first.driver.saveSnapshot(encode('state after a'), 3)
  first.driver.propose([encode('b')])
  first.driver.stop()
  const second = rig({ disk: first.disk })
  expect(second.notifications).toEqual(['snapshot state after a'])
  expect(second.driver.status).toMatchObject({
    logStartOffset: 3,
    logEndOffset: 4,
    highWatermark: 3,
  })
  second.clock.advance(150)
  expect(second.notifications.slice(1)).toEqual([
    'leader null of 2',
    'leader 1 of 2',
    'committed 3=b end=5',
    'leading 2',
  ])
})

test('a message that relies on a write leaves only when that write is durable, in order', () => {
  const waiting: (() => void)[] = []
  const made = rig({
    voters: [1, 2, 3],
    store: disk => ({
      write(write, done) {
        waiting.push(() => {
          disk.apply(write)
          done()
        })
      },
    }),
  })
  const { driver, sent } = made
  const request = (epoch: number): void =>
    driver.receive(2, {
      kind: 'voteRequest',
      epoch,
      preVote: false,
      candidateDirectoryId: null,
      lastEpoch: 0,
      endOffset: 1,
    })
  request(3)
  request(3)
  request(4)
  expect(sent).toEqual([])
  waiting.shift()?.()
  expect(sent).toEqual([])
  waiting.shift()?.()
  expect(sent.map(({ message }) => message.epoch)).toEqual([3, 3])
  waiting.shift()?.()
  expect(sent.map(({ message }) => message.epoch)).toEqual([3, 3, 4])
})

test('resigning resolves when another leads', async () => {
  const made = rig({ voters: [1, 2, 3] })
  lead(made)
  let resolved = false
  const resigning = made.driver.resign().then(() => {
    resolved = true
  })
  expect(made.sent.slice(-2).map(({ message }) => message.kind)).toEqual([
    'endQuorumEpoch',
    'endQuorumEpoch',
  ])
  await Promise.resolve()
  expect(resolved).toBe(false)
  made.driver.receive(2, { kind: 'beginQuorumEpoch', epoch: 2 })
  await resigning
  expect(made.driver.status).toMatchObject({ role: 'follower', leaderId: 2 })
})

test('resigning resolves after the election timeout when no node takes over, and on stop', async () => {
  const made = rig({ voters: [1, 2, 3] })
  lead(made)
  const resigning = made.driver.resign()
  made.clock.advance(1001)
  await expect(resigning).resolves.toBeUndefined()
  const other = rig({ voters: [1, 2, 3] })
  lead(other)
  const stopped = other.driver.resign()
  other.driver.stop()
  await expect(stopped).resolves.toBeUndefined()
  // A node that is not the leader has no leadership to transfer.
  await expect(rig({ voters: [1, 2, 3] }).driver.resign()).resolves.toBeUndefined()
})

test('a stopped driver calls neither its ports nor its listener', () => {
  const made = rig()
  made.driver.stop()
  made.clock.advance(10_000)
  made.driver.receive(2, { kind: 'beginQuorumEpoch', epoch: 5 })
  expect(made.driver.propose([encode('a')])).toBeNull()
  expect(made.notifications).toEqual([])
  expect(made.sent).toEqual([])
})

test('an idle leader’s status shows every replica and when it was caught up', () => {
  const made = rig({ voters: [1, 2, 3] })
  lead(made)
  const fetch = (fetchOffset: number, fetchId: number, highWatermark: number): void =>
    made.driver.receive(2, {
      kind: 'fetchRequest',
      fetchId,
      epoch: 1,
      replicaDirectoryId: 'directory-2',
      fetchOffset,
      lastFetchedEpoch: fetchOffset === 1 ? 0 : 1,
      lastFetchedIncarnationId: null,
      highWatermark,
    })
  fetch(1, 1, 0)
  made.clock.advance(7)
  fetch(2, 2, 0)
  const { status } = made.driver
  const [self, two, three] = status.replicas
  expect(self).toMatchObject({ nodeId: 1, isVoter: true, endOffset: 2 })
  expect(two).toMatchObject({ nodeId: 2, isVoter: true, endOffset: 2 })
  expect(two?.lastCaughtUpMs).toBe(two?.lastFetchMs)
  expect(three).toMatchObject({ nodeId: 3, endOffset: 0, lastCaughtUpMs: 0 })
  expect(status.highWatermark).toBe(2)
  expect(made.driver.describe()).toContain('majority 2')
  expect(made.roles.at(-1)).toEqual([
    'info',
    'quorum role changed',
    { nodeId: 1, role: 'leader', epoch: 1, leaderId: 1 },
  ])
})

test('a log that does not start where its snapshot ends is rejected', () => {
  const durable: DurableState = { ...new DurableLog().load(), logStartOffset: 4 }
  const disk = Object.assign(new DurableLog(), { load: () => durable })
  expect(() => rig({ disk })).toThrow('the log must start where the snapshot ends')
})

test('a follower reports which uncommitted entries it truncates, and for which leader', () => {
  const { driver, sent, notifications } = rig({ voters: [1, 2, 3] })
  const fromLeader = (leaderId, epoch, response) => {
    const signed = { epoch, history: '', isReceiverKnownVoter: true }
    driver.receive(leaderId, { ...signed, kind: 'beginQuorumEpoch' })
    const { fetchId } = sent.findLast(({ message }) => message.kind === 'fetchRequest').message
    const empty = { highWatermark: 0, logStartOffset: 0, baseOffset: 1, entries: [], hint: null }
    driver.receive(leaderId, {
      ...signed,
      kind: 'fetchResponse',
      fetchId,
      leaderId,
      ...empty,
      ...response,
    })
  }
  driver.start()
  const entries = ['a', 'b'].map(text => ({ epoch: 1, kind: 'data', payload: encode(text) }))
  fromLeader(2, 1, { outcome: 'entries', entries })
  fromLeader(3, 2, { outcome: 'diverging', hint: { epoch: 0, endOffset: 1 } })
  expect(notifications).toContain('truncated from 3 to 1 for 3')
})

test('a follower has caught up when it has all that its leader has committed, and not at the first entry of that epoch', () => {
  const { driver, sent } = rig({ voters: [1, 2, 3] })
  const signed = { epoch: 1, history: '', isReceiverKnownVoter: true }
  const getsEntryAt = baseOffset => {
    const { fetchId, history } = sent.findLast(
      ({ message }) => message.kind === 'fetchRequest',
    ).message
    const entries = [{ epoch: 1, kind: 'data', payload: encode('a') }]
    const log = { highWatermark: 3, logStartOffset: 0, baseOffset, entries, hint: null }
    driver.receive(2, {
      ...signed,
      kind: 'fetchResponse',
      fetchId,
      history,
      leaderId: 2,
      outcome: 'entries',
      ...log,
    })
    return driver.status
  }
  driver.start()
  driver.receive(2, { ...signed, kind: 'beginQuorumEpoch' })
  expect(getsEntryAt(1)).toMatchObject({ highWatermark: 2, hasCaughtUp: false })
  expect(getsEntryAt(2)).toMatchObject({ highWatermark: 3, hasCaughtUp: true })
})

test('a node has not caught up while its listener waits for a part of the commit', () => {
  const first = rig()
  first.clock.advance(150)
  first.driver.propose(['a', 'b', 'c'].map(encode))
  first.driver.stop()
  const seen = []
  const onNotification = ({ driver }, line) =>
    line.includes('=c') && seen.push(driver.status.hasCaughtUp)
  const { clock, driver } = rig({ disk: first.disk, committedBytesPerIteration: 1, onNotification })
  clock.advance(150)
  expect([...seen, driver.status.hasCaughtUp]).toEqual([false, true])
})

test('entries fetched during a snapshot load are bounded, and delivered in order afterwards', () => {
  const { clock, driver, sent, notifications } = rig({
    voters: [1, 2, 3],
    loadBacklogBytesMax: 2 * entryOverheadBytes,
  })
  const header = { epoch: 1, history: '', isReceiverKnownVoter: true }
  const receiveEntry = text => {
    const { fetchId, history, fetchOffset } = sent.findLast(
      ({ message }) => message.kind === 'fetchRequest',
    ).message
    const entries = [{ epoch: 1, kind: 'data', payload: encode(text) }]
    const log = {
      highWatermark: 4,
      logStartOffset: 0,
      baseOffset: fetchOffset,
      entries,
      hint: null,
    }
    const response = { kind: 'fetchResponse', fetchId, history, leaderId: 2, outcome: 'entries' }
    driver.receive(2, { ...header, ...response, ...log })
    clock.advance(100)
  }
  driver.receive(2, { ...header, kind: 'beginQuorumEpoch' })
  notifications.length = 0
  driver.beginSnapshotLoad()
  for (const text of 'abcc') receiveEntry(text)
  expect([notifications, driver.status.logEndOffset]).toEqual([[], 3])
  driver.endSnapshotLoad()
  receiveEntry('c')
  expect(notifications).toEqual([
    'committed 1=a end=2',
    'committed 2=b end=3',
    'committed 3=c end=4',
  ])
})

test.for([
  [false, 'candidate'],
  [true, 'unattached'],
])('a preferred successor with isLoadingSnapshot=%s becomes %s', ([isLoading, role]) => {
  const { driver } = rig({ voters: [1, 2, 3] })
  const header = { epoch: 1, history: '', isReceiverKnownVoter: true }
  driver.receive(2, { ...header, kind: 'beginQuorumEpoch' })
  if (isLoading) driver.beginSnapshotLoad()
  driver.receive(2, { ...header, kind: 'endQuorumEpoch', preferredSuccessors: [1, 3] })
  expect(driver.status.role).toBe(role)
})

/** A sole voter whose listener has run the first of three slices for the entry `a`. */
function applying(onNotification?: (rig: Rig, line: string) => void): Rig {
  const made = rig({ applySteps: 2, ...(onNotification && { onNotification }) })
  made.clock.advance(1000)
  made.clock.stepsPerSlice = 1
  made.notifications.length = 0
  made.driver.propose([encode('a')])
  expect(made.notifications).toEqual([])
  return made
}

const appliedOf = ({ notifications }: Rig): string[] =>
  notifications.map(line => line.replace(/ \d+=(\w) end=\d+/, ' $1'))

test('later entries wait until the listener has applied the earlier ones in slices', () => {
  const made = applying(({ driver }, line) => line.includes('=a') && driver.propose([encode('c')]))
  made.driver.propose([encode('b')])
  const counts = []
  while (made.clock.runIteration()) counts.push(made.notifications.length)
  expect(counts).toEqual([0, 1, 2, 3])
  expect(appliedOf(made)).toEqual(['committed a', 'committed b', 'committed c'])
})

test('a resignation does not wait for slices, and follows the entries before it', () => {
  const made = applying()
  made.driver.propose([encode('b')])
  void made.driver.resign()
  const delivered = appliedOf(made)
  expect(delivered.slice(0, 3)).toEqual(['committed a', 'committed b', 'resigned 1'])
  made.clock.advance(10)
  expect(appliedOf(made)).toEqual(delivered)
})

test('a stopped driver runs no further step of its listener', () => {
  const made = applying()
  made.driver.stop()
  made.clock.advance(10)
  expect(made.notifications).toEqual([])
})

test('a restarted node has not caught up until its last entry is applied', () => {
  const { disk } = applying()
  const caughtUp = []
  const { clock, driver } = rig({
    disk,
    applySteps: 2000,
    onNotification: made => caughtUp.push(made.driver.status.hasCaughtUp),
  })
  clock.advance(1000)
  expect(new Set(caughtUp)).toEqual(new Set([false]))
  expect(driver.status.hasCaughtUp).toBe(true)
})
