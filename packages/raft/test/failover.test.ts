import { Prng } from '@trimaran/common'
import { expect, test } from 'vitest'
import { RaftDriver } from '../src/driver.ts'
import type { RaftListener } from '../src/ports.ts'
import { SimulatedStore } from '../src/testing/simulated-store.ts'
import { SimClock } from '@trimaran/common/testing/sim-clock'

const seeds = 200
const voters = [1, 2, 3]

/**
 * Three nodes on a healthy network with ordinary disks. Connection changes are reported as the
 * kernel would report them.
 */
class Cluster {
  readonly clock = new SimClock()
  readonly up = new Map<number, RaftDriver>()
  readonly #prng: Prng
  readonly #stores = new Map<number, SimulatedStore>()
  leading: { readonly nodeId: number; readonly atMs: number } | null = null
  isDropped: (from: number, to: number) => boolean = () => false

  constructor(seed: number) {
    this.#prng = new Prng(seed)
  }

  start(nodeId: number): void {
    const store =
      this.#stores.get(nodeId) ??
      new SimulatedStore({
        clock: this.clock,
        random: this.#prng.fork(nodeId),
        delayMs: { min: 1, max: 8 },
      })
    this.#stores.set(nodeId, store)
    const driver = new RaftDriver({
      config: {
        nodeId,
        directoryId: `directory-${nodeId}`,
        electionTimeoutMs: 1000,
        fetchTimeoutMs: 2000,
        electionBackoffMaxMs: 1000,
        bootstrapVoters: voters.map(id => ({ nodeId: id, host: `node-${id}`, port: 9093 })),
        bootstrapNodeIds: voters,
        incarnationId: `process-${nodeId}`,
        bootstrapHistoryId: `history-${nodeId}`,
        bootstrapDelayMs: 0,
        externalCheckpoint: null,
        formatVersion: 2,
      },
      durable: store.durable.load(),
      clock: this.clock,
      random: this.#prng.fork(nodeId),
      network: {
        send: (to, message) => {
          if (this.isDropped(nodeId, to)) return
          this.clock.after(this.#prng.between(1, 2), () =>
            this.up.get(to)?.receive(nodeId, message),
          )
        },
      },
      store,
      listener: noopListener(() => {
        this.leading = { nodeId, atMs: this.clock.nowMs }
      }),
    })
    this.up.set(nodeId, driver)
    driver.start()
    for (const other of this.up.keys()) {
      if (other === nodeId) continue
      this.clock.after(this.#prng.between(5, 20), () => {
        this.up.get(nodeId)?.peerReachable(other)
        this.up.get(other)?.peerReachable(nodeId)
      })
    }
  }

  kill(nodeId: number): void {
    this.up.get(nodeId)?.stop()
    this.up.delete(nodeId)
    this.#stores.get(nodeId)?.crash()
    this.leading = null
    for (const driver of this.up.values()) {
      this.clock.after(this.#prng.between(2, 25), () => driver.peerDisconnected(nodeId))
    }
  }

  /** Runs until a node leads and has applied everything, and returns how long that took. */
  untilLeading(): number {
    const sinceMs = this.clock.nowMs
    while (this.leading === null) this.clock.step()
    return this.leading.atMs - sinceMs
  }
}

function noopListener(leading: () => void): RaftListener {
  return {
    committed: () => {},
    snapshotLoaded: () => {},
    leading,
    resigned: () => {},
    leaderChanged: () => {},
  }
}

const at = (sorted: readonly number[], percent: number): number =>
  sorted[Math.ceil((sorted.length * percent) / 100) - 1] as number

function sample(measure: (seed: number) => number): readonly number[] {
  const times = Array.from({ length: seeds }, (_, index) => measure(index + 1))
  times.sort((a, b) => a - b)
  return times
}

test('a killed leader is replaced within 150 ms, nearly always', () => {
  const times = sample(seed => {
    const cluster = new Cluster(seed)
    for (const nodeId of voters) cluster.start(nodeId)
    cluster.untilLeading()
    cluster.clock.advance(1000)
    cluster.kill(cluster.leading?.nodeId as number)
    return cluster.untilLeading()
  })
  expect(at(times, 50)).toBeLessThan(100)
  expect(at(times, 95)).toBeLessThan(150)
  expect(at(times, 100)).toBeLessThan(600)
})

test('three nodes that start within 100 ms have a leader 200 ms after the last, nearly always', () => {
  const times = sample(seed => {
    const cluster = new Cluster(seed)
    const prng = new Prng(seed, 7)
    cluster.start(1)
    cluster.clock.advance(prng.between(1, 50))
    cluster.start(2)
    cluster.clock.advance(prng.between(1, 50))
    cluster.start(3)
    return cluster.untilLeading()
  })
  expect(at(times, 50)).toBeLessThan(120)
  expect(at(times, 95)).toBeLessThan(200)
  expect(at(times, 100)).toBeLessThan(600)
})

test('new nodes that connect after their election timers expire do not split the vote', () => {
  const times = sample(seed => {
    const cluster = new Cluster(seed)
    cluster.isDropped = () => true
    for (const nodeId of voters) cluster.start(nodeId)
    cluster.clock.advance(200)
    cluster.isDropped = () => false
    for (const [nodeId, driver] of cluster.up)
      for (const peer of voters) if (peer !== nodeId) driver.peerReachable(peer)
    return cluster.untilLeading()
  })
  // One election takes at most three sequential disk writes of 8 ms and ten messages of 2 ms.
  expect(at(times, 100)).toBeLessThan(50)
})

test('a new node with the lowest ID that receives nothing does not block the bootstrap', () => {
  const times = sample(seed => {
    const cluster = new Cluster(seed)
    cluster.isDropped = (_, to) => to === 1
    for (const nodeId of voters) cluster.start(nodeId)
    cluster.clock.advance(10_000)
    return cluster.leading?.atMs ?? Infinity
  })
  expect(at(times, 100)).toBeLessThan(8000)
})

test('two of three new nodes wait five seconds for the third, and then elect a leader', () => {
  const times = sample(seed => {
    const cluster = new Cluster(seed)
    cluster.start(1)
    cluster.start(2)
    return cluster.untilLeading()
  })
  expect(Math.min(...times)).toBeGreaterThanOrEqual(5000)
  expect(at(times, 95)).toBeLessThan(7000)
})

test('a leader that is killed and restarts immediately does not delay the next election', () => {
  const times = sample(seed => {
    const cluster = new Cluster(seed)
    for (const nodeId of voters) cluster.start(nodeId)
    cluster.untilLeading()
    cluster.clock.advance(1000)
    const leaderId = cluster.leading?.nodeId as number
    cluster.kill(leaderId)
    cluster.start(leaderId)
    return cluster.untilLeading()
  })
  expect(at(times, 50)).toBeLessThan(150)
  expect(at(times, 95)).toBeLessThan(400)
})
