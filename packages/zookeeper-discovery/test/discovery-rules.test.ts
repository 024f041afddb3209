import { describe, expect, test } from 'vitest'
import { loadConfig } from '../../config/src/server-config.ts'
import { shouldStartStandalone } from '../src/first-start.ts'
import { decodeRoster, emptyRoster, encodeRoster, memberStep, newcomerStep } from '../src/roster.ts'
import type { JoinResult, NewcomerContext, Newcomer, MemberContext, Roster } from '../src/roster.ts'
import { nextVoter } from '../src/voters.ts'

const [memberResponseMs, extendedWaitMs] = [3_000, 18_000]
let tickets = 0
const newcomer = (nodeId: number | null, host = `kafka${nodeId}`): Newcomer => ({
  ticket: `ticket-${++tickets}`,
  nodeId,
  host,
  port: 9092,
})

/** A fake ZooKeeper that brokers poll sequentially. Each roster is encoded and decoded. */
class Place {
  roll = emptyRoster

  #store(roll: Roster): void {
    this.roll = decodeRoster(encodeRoster(roll))!
  }

  arrive(self: Newcomer, unchangedMs = 0, more: Partial<NewcomerContext> = {}) {
    const clusterId = `of-${self.ticket}`
    const arrival = {
      self,
      clusterId,
      memberResponseMs,
      extendedWaitMs,
      suspectsStandaloneBroker: false,
      ...more,
    }
    for (;;) {
      const step = newcomerStep(this.roll, { ...arrival, unchangedMs })
      if (step.kind !== 'write') return step
      this.#store(step.write)
    }
  }

  joinResult(self: Newcomer, unchangedMs = 0): JoinResult | undefined {
    const step = this.arrive(self, unchangedMs)
    return step.kind === 'start' ? step.joinResult : undefined
  }

  startPolling(nodeId: number, more: Partial<MemberContext> = {}) {
    const self = { nodeId, host: `kafka${nodeId}`, port: 9092 }
    const clusterId = this.roll.clusterId ?? 'kept'
    for (;;) {
      const step = memberStep(this.roll, {
        self,
        clusterId,
        hasMetadataLog: true,
        brokers: [],
        ...more,
      })
      if (step.kind !== 'write') return step
      this.#store(step.write)
    }
  }

  static of(...ids: readonly number[]): Place {
    const place = new Place()
    for (const id of ids) place.startPolling(id)
    return place
  }
}

const broker = (nodeId: number, isLive: boolean) => ({
  nodeId,
  host: `kafka${nodeId}`,
  port: 9092,
  isLive,
})

describe('new brokers', () => {
  test('bootstrap exactly one cluster, and the first node admits the others when it has a quorum', () => {
    const place = new Place()
    const [one, two, three] = [newcomer(1), newcomer(2), newcomer(3)]
    for (const each of [one, two, three])
      expect(place.arrive(each, memberResponseMs - 1).kind).toBe('wait')
    const clusterId = `of-${two.ticket}`
    expect(place.joinResult(two, memberResponseMs)).toEqual({
      role: 'founder',
      nodeId: 2,
      clusterId,
      brokerCount: 3,
    })
    place.startPolling(2, { hasMetadataLog: false })
    for (const each of [one, three]) expect(place.arrive(each, Infinity).kind).toBe('wait')
    place.startPolling(2)
    for (const each of [one, three])
      expect(place.joinResult(each)).toMatchObject({
        role: 'joiner',
        nodeId: each.nodeId,
        clusterId,
      })
  })

  test('wait for a first node that died after its claim, which bootstraps when it is back', () => {
    const place = new Place()
    const two = newcomer(2)
    place.arrive(newcomer(1), memberResponseMs)
    expect(place.arrive(two, Infinity)).toMatchObject({ kind: 'wait', missing: [{ nodeId: 1 }] })
    expect(place.joinResult(newcomer(1), memberResponseMs)?.role).toBe('founder')
    place.startPolling(1)
    expect(place.joinResult(two)?.role).toBe('joiner')
  })

  test('do not bootstrap while any member may have its disk, and start over when none has', () => {
    const place = Place.of(1, 2, 3)
    expect(place.arrive(newcomer(1), Infinity).kind).toBe('wait')
    expect(place.arrive(newcomer(4), Infinity).kind).toBe('wait')
    expect(place.arrive(newcomer(2), Infinity)).toMatchObject({ missing: [{ nodeId: 3 }] })
    const three = newcomer(3)
    expect(place.arrive(three, memberResponseMs - 1).kind).toBe('wait')
    expect(place.joinResult(three, memberResponseMs)).toMatchObject({
      role: 'founder',
      clusterId: `of-${three.ticket}`,
    })
  })

  test('do not count a broker as new that has come back with its disk', () => {
    const place = Place.of(1, 2)
    place.arrive(newcomer(1))
    place.startPolling(1)
    expect(place.arrive(newcomer(2), Infinity)).toMatchObject({ missing: [{ nodeId: 1 }] })
  })

  test('are rejected if they have the ID of a running member, and no other member admits them', () => {
    const place = Place.of(1, 2)
    const twin = newcomer(2, 'elsewhere')
    place.arrive(twin)
    place.startPolling(1, { brokers: [broker(2, true)] })
    expect(place.arrive(twin).kind).toBe('wait')
    place.startPolling(2)
    expect(place.arrive(twin).kind).toBe('rejected')
  })

  test('wait longer where a broker may have started alone', () => {
    const [place, two] = [new Place(), newcomer(2)]
    expect(place.arrive(two, memberResponseMs, { suspectsStandaloneBroker: true }).kind).toBe(
      'wait',
    )
    expect(place.arrive(two, extendedWaitMs, { suspectsStandaloneBroker: true }).kind).toBe('start')
  })

  test('without ids are numbered from 1001, and get the id of the member that had their address', () => {
    const place = new Place()
    const [a, b, c] = ['a', 'b', 'c'].map(host => newcomer(null, host))
    expect(place.joinResult(a, memberResponseMs)?.nodeId).toBe(1001)
    for (const each of [b, c]) place.arrive(each)
    place.startPolling(1001)
    expect([b, c].map(each => place.joinResult(each)?.nodeId)).toEqual([1002, 1003])
    const again = newcomer(null, 'b')
    expect(place.arrive(again, Infinity).kind).toBe('wait')
    place.startPolling(1001)
    expect(place.joinResult(again)?.nodeId).toBe(1002)
  })

  test('without an ID or a host name replace such a member only after a long timeout', () => {
    const place = new Place()
    place.arrive(newcomer(null, '0123456789ab'), memberResponseMs)
    const next = newcomer(null, 'ba9876543210')
    expect(place.arrive(next, extendedWaitMs - 1).kind).toBe('wait')
    expect(place.joinResult(next, extendedWaitMs)?.role).toBe('founder')
  })
})

describe('a member', () => {
  test('recreates a lost roster, including the brokers that are down', () => {
    const place = new Place()
    place.startPolling(2, { brokers: [broker(1, false), broker(2, true), broker(3, false)] })
    expect(place.roll.clusterId).toBe('kept')
    expect(place.arrive(newcomer(2), Infinity)).toMatchObject({
      missing: [{ nodeId: 1 }, { nodeId: 3 }],
    })
  })

  test("publishes its new address, which the others' older metadata does not overwrite", () => {
    const place = Place.of(1, 2)
    place.startPolling(2, { self: { nodeId: 2, host: 'moved', port: 9093 } })
    expect(place.startPolling(1, { brokers: [broker(2, true)] })).toMatchObject({
      members: [{ nodeId: 1 }, { nodeId: 2, host: 'moved', port: 9093 }],
    })
  })

  test('does not modify the roster of another cluster', () => {
    const place = Place.of(1)
    const { roll } = place
    expect(place.startPolling(1, { clusterId: 'mine' })).toEqual({
      kind: 'otherCluster',
      clusterId: 'kept',
    })
    expect(place.roll).toBe(roll)
  })
})

test.each([
  'text',
  'null',
  encodeRoster(emptyRoster).replace('"version":1', '"version":2'),
  encodeRoster({ ...emptyRoster, clusterId: 'a\nnode.id=7' }),
  encodeRoster({
    ...emptyRoster,
    clusterId: 'a',
    members: [{ nodeId: 1, host: 'a', port: 70_000 }],
  }),
])('%j is not a valid roster', text => expect(decodeRoster(text)).toBeNull())

test.each([
  [{}, {}, true],
  [{ 'broker.id': '1' }, {}, true],
  [{}, { waitedMs: 1_999 }, false],
  [{}, { isOnlyLocalBroker: false }, false],
  [{}, { hasSeenZookeeper: true }, false],
  [{ 'broker.id': '2' }, {}, false],
  [{ 'min.insync.replicas': '2' }, {}, false],
])('a new broker with %j and %j starts without ZooKeeper: %s', (overrides, state, expected) => {
  const { discovery } = loadConfig({ overrides, file: 'zookeeper.connect=localhost' })
  const wait = { waitedMs: Infinity, hasSeenZookeeper: false, isOnlyLocalBroker: true, ...state }
  expect(shouldStartStandalone(discovery, wait)).toBe(expected)
})

test.each([
  // voters, observers that have caught up, the next voter
  [[2], [1], undefined],
  [[2], [3, 1], 1],
  [[1, 2], [4, 3], 3],
  [[1, 2], [2], undefined],
  [[1, 2], [9], undefined],
  [[1, 2, 3], [4], undefined],
])('with the voters %j and the observers %j, the next voter is %s', (voters, observers, next) => {
  const replicas = (ids: readonly number[], logEndOffset = 5): never[] =>
    ids.map(nodeId => ({ nodeId, logEndOffset }) as never)
  const all = [...replicas([0], 4), ...replicas(observers)]
  const quorum = { voters: replicas(voters), observers: all, highWatermark: 5 }
  expect(nextVoter(quorum, nodeId => nodeId !== 9)?.nodeId).toBe(next)
})
