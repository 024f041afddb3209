import { expect, test } from 'vitest'
import { runToCompletion } from '@trimaran/common'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import { MetricsRegistry } from '@trimaran/common/metrics'
import { encodeRecords, MetadataLoader, Settings } from '@trimaran/metadata'
import { decodeSnapshot } from '@trimaran/test-support/metadata/snapshots'
import { DiskSpace } from '../src/node/disks/disk-space.ts'
import { QuorumMetadataLog, snapshotSliceRecords } from '../src/node/quorum/metadata-log.ts'
import { ReplicatedEvents } from '../src/node/quorum/replicated-events.ts'
import { SlowDiskDetector } from '../../storage/src/write-behind/slow-disk-detector.ts'

/** A metadata log whose every commit is due for a snapshot. */
function rig() {
  const [events, lines, snapshots, states] = [[], [], [], []]
  const clock = new SimClock()
  const observer = new ReplicatedEvents(
    event => events.push(event),
    (_level, phrase) => lines.push(phrase),
  )
  const loader = new MetadataLoader({ publishers: [], observer })
  const raft = {
    saveSnapshot: (state, endOffset) => states.push(state) && snapshots.push(endOffset),
  }
  const settings = new Settings(new Map([['metadata.log.max.record.bytes.between.snapshots', '1']]))
  const log = new QuorumMetadataLog(raft, loader, observer, settings, clock)
  const commit = (stamp, records = [], ownEntries = 0) => {
    const offset = loader.image.endOffset
    const noOp = { kind: 'noOp', ...(stamp && { stamp: { time: 5, node: 1, epoch: 1, ...stamp } }) }
    const payload = encodeRecords([noOp, ...records])
    runToCompletion(log.committed([{ offset, payload }], offset + 1 + ownEntries))
  }
  return { events, lines, snapshots, states, clock, log, loader, commit }
}

const format = version => ({ kind: 'formatVersion', version })

test('an invalid stamp loses its own events, but neither the metadata nor later events', () => {
  const { events, lines, loader, commit } = rig()
  commit({ events: 7 }, [format(2)])
  commit({ events: [{ kind: 'leaders.rebalanced', about: {}, facts: {} }] })
  expect(loader.image.formatVersion).toBe(2)
  expect(lines).toEqual(['cannot derive events from a metadata entry'])
  expect(events.map(({ id }) => id)).toEqual(['m1.0'])
})

test('an entry of an earlier release gives no event, and ends a change that was left open', () => {
  const { events, commit } = rig()
  const producerIds = { kind: 'producerIds', brokerId: 1, nextProducerId: 1000 }
  commit({ goesOn: true }, [format(2)])
  expect(events).toEqual([])
  commit(null, [producerIds])
  expect(events).toMatchObject([{ id: 'm1.0', kind: 'format.raised', time: 5 }])
})

test('a snapshot waits for the end of a change and for the stamp of an election, but not forever', () => {
  const { snapshots, commit } = rig()
  commit({ goesOn: true })
  commit({ first: 0 }, [], 1)
  commit({})
  expect(snapshots).toEqual([4])
  for (let count = 0; count < 1001; count++) commit({ goesOn: true, first: 4 })
  expect(snapshots).toEqual([4, 1005])
})

const settingsOfGroups = count =>
  Array.from({ length: count }, (_, at) => ({
    kind: 'config',
    resourceType: 'group',
    resourceName: `g${at}`,
    key: 'k',
    value: 'v',
  }))

test('a large snapshot is encoded in slices, and has nothing that was committed between them', () => {
  const { snapshots, states, clock, commit } = rig()
  commit({}, settingsOfGroups(2.5 * snapshotSliceRecords))
  commit({}, [format(2)])
  clock.advance(1)
  expect(snapshots).toEqual([])
  clock.advance(1)
  expect(snapshots).toEqual([1])
  const { configs, formatVersion } = decodeSnapshot(states[0], 1)
  expect([configs.size, formatVersion]).toEqual([2.5 * snapshotSliceRecords, 1])
})

test("the leader's snapshot cancels the encoding of the node's own", () => {
  const { snapshots, clock, log, commit } = rig()
  commit({}, settingsOfGroups(snapshotSliceRecords))
  log.reset()
  clock.advance(1000)
  expect(snapshots).toEqual([])
})

const [mebibyte, gibibyte] = [2 ** 20, 2 ** 30]
const ports = () => ({
  clock: new SimClock(),
  metrics: new MetricsRegistry(),
  logEvent: () => {},
  emit: () => '',
  nodeId: 1,
})

test.each([
  [100 * gibibyte, 5 * gibibyte, null, undefined],
  [100 * gibibyte, 3 * gibibyte, null, 'low'],
  [100 * gibibyte, 3 * gibibyte, 1500, 'slow'],
  [100 * gibibyte, 400 * mebibyte, 1500, 'full'],
  [100 * gibibyte, 0, 1500, undefined],
  [64 * mebibyte, 60 * mebibyte, null, undefined],
  [2 ** 63, 2 ** 63, 1500, 'slow'],
])('a disk of %d bytes with %d free and a wait of %s ms is reported as %s', async (...row) => {
  const [totalBytes, usableBytes, waitMs, state] = row
  const volume = async () => ({ totalBytes, usableBytes })
  const space = new DiskSpace({ ...ports(), volume, reserveBytes: -1 })
  await space.check()
  const report = space.report(waitMs)
  expect(report?.state).toBe(state)
  expect(Number.isSafeInteger(report?.usableBytes ?? 0)).toBe(true)
})

test('a slow change is still reported by the heartbeats after it', () => {
  const options = ports()
  const watch = new SlowDiskDetector(options)
  const work = watch.begin('fsync', 'a')
  options.clock.advance(1200)
  watch.end(work)
  options.clock.advance(3000)
  expect(watch.slowWaitMs).toBe(1200)
  options.clock.advance(8000)
  expect(watch.slowWaitMs).toBeNull()
})
