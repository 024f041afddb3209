import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { setTimeout as sleep } from 'node:timers/promises'
import type { AsyncDisk } from '@trimaran/common'
import { apis, errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { loadConfig } from '../../config/src/server-config.ts'
import { DiskFaults, FaultyDisk } from '../../storage/src/faults/faulty-disk.ts'
import { NodeHost } from '../src/node-host.ts'
import { openDiskStorage } from '../src/directories/node-storage.ts'
import { systemClock } from '../../runtime/src/clock.ts'
import { systemRandom } from '../../runtime/src/random.ts'
import { KafkaClient } from '@trimaran/test-support/server/kafka-client'
import { scratchDirectory } from '@trimaran/test-support/scratch'

const directory = scratchDirectory()

const random = systemRandom()
const lagMsMax = 20
/** A single blocking call exceeds the limit by far. */
const delayMs = 10 * lagMsMax

/** Delays every call: an asynchronous one by its result, and any other by stopping the thread. */
function slowed<T extends object>(target: T, isSlow: () => boolean): T {
  return new Proxy(target, {
    get(_, name) {
      const value: unknown = Reflect.get(target, name, target)
      if (typeof value !== 'function') return value
      return (...args: unknown[]): unknown => {
        const wrap = (result: unknown): unknown =>
          typeof result === 'object' && result !== null && 'appendAsync' in result
            ? slowed(result, isSlow)
            : result
        const response: unknown = value.apply(target, args)
        if (!(response instanceof Promise)) {
          // A file is closed in the background.
          if (isSlow() && name !== 'close')
            Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, delayMs)
          return wrap(response)
        }
        return response.then(async result => {
          if (isSlow()) await sleep(delayMs)
          return wrap(result)
        })
      }
    },
  })
}

/** Records all blocking node:fs calls, regardless of the caller. */
function noteBlockingCalls(): { readonly calls: string[]; readonly end: () => void } {
  const calls: string[] = []
  const real = { ...fs }
  const names = Object.keys(fs).filter(name => name.endsWith('Sync'))
  for (const name of names) {
    const call = Reflect.get(real, name) as (...args: unknown[]) => unknown
    Reflect.set(fs, name, (...args: unknown[]) => {
      // The listener writes small responses to its sockets, which are non-blocking.
      const isSocketWrite = name === 'writeSync' && real.fstatSync(args[0]).isSocket()
      if (!isSocketWrite) calls.push(`${name} ${String(args[0])}`)
      return call(...args)
    })
  }
  syncBuiltinESMExports()
  const end = (): void => {
    for (const name of names) Reflect.set(fs, name, Reflect.get(real, name))
    syncBuiltinESMExports()
  }
  return { calls, end }
}

/** Returns how long this thread has waited for a CPU; 0 if the system does not report it. */
const queuedMs = (() => {
  const path = '/proc/thread-self/schedstat'
  const { existsSync, openSync, readSync } = fs
  if (!existsSync(path)) return () => 0
  const file = openSync(path, 'r')
  const text = Buffer.alloc(100)
  return () =>
    Number(text.toString('latin1', 0, readSync(file, text, 0, 100, 0)).split(' ')[1]) / 1e6
})()

/**
 * Returns the longest gap between two event loop iterations during the work, excluding delays
 * caused by concurrent tests.
 */
async function longestLagMs(work: () => Promise<void>): Promise<number> {
  const ownMs = (): number => performance.now() - queuedMs()
  let lastMs = ownMs()
  let longestMs = 0
  const timer = setInterval(() => {
    const nowMs = ownMs()
    longestMs = Math.max(longestMs, nowMs - lastMs)
    lastMs = nowMs
  }, 1)
  await work().finally(() => clearInterval(timer))
  return longestMs
}

/** Creates a topic, fills several segments, reads and searches old ones, and deletes the topic. */
async function useTopic(node, client: KafkaClient, name: string): Promise<void> {
  await client.request(apis.createTopics, 5, {
    topics: [{ name, numPartitions: 3, replicationFactor: 1, assignments: [], configs: [] }],
    timeoutMs: 10_000,
    validateOnly: false,
  })
  const responses = []
  for (let at = 0; at < 36; at++) {
    responses.push(client.produce(name, at % 3, 'x'.repeat(200_000)))
    await sleep(5)
  }
  for (const { errorCode } of await Promise.all(responses)) expect(errorCode).toBe(errorCodes.NONE)
  // The second segment is the oldest that retention leaves. It must be read from its file,
  // although the previous round's read has enlarged the tail cache.
  const { id } = node.image.topicsByName.get(name)
  node.broker.replicas.partition(id, 0).log.fileState.tailCache.clear()
  expect((await client.consume(name, 0, 5)).values).toHaveLength(5)
  const { topics } = await client.request(apis.listOffsets, 7, {
    replicaId: -1,
    isolationLevel: 0,
    topics: [{ name, partitions: [{ partitionIndex: 1, currentLeaderEpoch: -1, timestamp: 1 }] }],
  })
  expect([0, 5]).toContain(topics[0]?.partitions[0]?.offset)
  await client.request(apis.deleteTopics, 5, { topicNames: [name], timeoutMs: 10_000 })
}

// Retried because event loop lag also depends on other load on the machine.
test(
  'a disk that delays every operation never keeps the event loop waiting',
  { retry: 1, timeout: 180_000 },
  async () => {
    const clusterId = 'slowDiskSlowDiskSlowDi'
    const config = loadConfig({
      environment: {},
      overrides: {
        'node.id': '1',
        listeners: 'PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
        'log.dirs': directory,
        'log.segment.bytes': '1048576',
        // Segment rolls already sync, and a slow fsync for each write would only lengthen the test.
        'log.flush.interval.messages': '9223372036854775807',
        'log.retention.bytes': '1100000',
        'log.retention.check.interval.ms': '300',
        'log.segment.delete.delay.ms': '100',
      },
    })
    let isSlow = false
    const failures: unknown[] = []
    const host = await NodeHost.open({
      config,
      clusterId,
      clock: systemClock,
      random,
      logEvent: () => {},
      openStorage: async () => {
        const storage = await openDiskStorage({
          dataDirectory: directory,
          metadataDirectory: config.metadataDirectory,
          clusterId,
          nodeId: 1,
          random,
          onFailure: error => failures.push(error),
        })
        // The wrapper of `test.faults` must not block either.
        const faulty = new FaultyDisk(storage.disk, directory, new DiskFaults(random))
        const disk: AsyncDisk = slowed(faulty, () => isSlow)
        return { ...storage, disk }
      },
      onFatal: error => failures.push(error),
    })
    const node = host.start(config.voters)
    await node.whenImage(({ brokers }) => brokers.get(1)?.fenced === false)
    await node.diskSettled()
    const client = new KafkaClient(host.boundPorts.clients[0] ?? 0)
    // The first use compiles the code.
    await useTopic(node, client, 'warm')
    isSlow = true
    const blocking = noteBlockingCalls()
    // Blocking on the disk would occur in every round, unlike a machine pause or a GC.
    const lagsMs: number[] = []
    do lagsMs.push(await longestLagMs(() => useTopic(node, client, `round-${lagsMs.length}`)))
    while (Math.min(...lagsMs) >= lagMsMax && lagsMs.length < 5)
    isSlow = false
    blocking.end()
    client.close()
    await host.shutdown()
    expect(failures).toEqual([])
    expect(blocking.calls).toEqual([])
    expect(Math.min(...lagsMs), 'ms').toBeLessThan(lagMsMax)
  },
)
