import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { monitorEventLoopDelay } from 'node:perf_hooks'
import { setTimeout as sleep } from 'node:timers/promises'
import type { LaterDisk } from '@trimaran/common'
import { apis, errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { loadConfig } from '../src/config/server-config.ts'
import { DiskTrouble, FaultyDisk } from '../src/faults/faulty-disk.ts'
import { NodeHost } from '../src/node-host.ts'
import { openDiskStorage } from '../src/node-storage.ts'
import { systemClock } from '../src/ports/clock.ts'
import { systemRandom } from '../src/ports/random.ts'
import { KafkaClient } from './support/kafka-client.ts'
import { scratchDirectory } from './support/scratch.ts'

const directory = scratchDirectory()

const random = systemRandom()
const delayMs = 500
/** Delays the result of every asynchronous call. */
function slowed<T extends object>(target: T, isSlow: () => boolean): T {
  return new Proxy(target, {
    get(_, name) {
      const value: unknown = Reflect.get(target, name, target)
      if (typeof value !== 'function') return value
      return (...args: unknown[]): unknown => {
        const wrap = (result: unknown): unknown =>
          typeof result === 'object' && result !== null && 'appendLater' in result
            ? slowed(result, isSlow)
            : result
        const answer: unknown = value.apply(target, args)
        if (!(answer instanceof Promise)) return wrap(answer)
        return answer.then(async result => {
          if (isSlow()) await sleep(delayMs)
          return wrap(result)
        })
      }
    },
  })
}

/** These calls read files that were written a moment ago, so the page cache answers them. */
const allowed: ReadonlySet<string> = new Set(['readSync'])

/** Notes the calls of node:fs that block the event loop for as long as the device takes, whichever code makes them. */
function noteBlockingCalls(): { readonly calls: string[]; readonly end: () => void } {
  const calls: string[] = []
  const real = { ...fs }
  const names = Object.keys(fs).filter(name => name.endsWith('Sync') && !allowed.has(name))
  for (const name of names) {
    const call = Reflect.get(real, name) as (...args: unknown[]) => unknown
    Reflect.set(fs, name, (...args: unknown[]) => {
      calls.push(`${name} ${String(args[0])}`)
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

test('a disk that takes half a second for everything never keeps the event loop waiting', async () => {
  const clusterId = 'slowDiskSlowDiskSlowDi'
  const config = loadConfig({
    environment: {},
    overrides: {
      'node.id': '1',
      listeners: 'PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
      'log.dirs': directory,
      'log.segment.bytes': '1048576',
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
      const faulty = new FaultyDisk(storage.disk, directory, new DiskTrouble(random))
      const disk: LaterDisk = slowed(faulty, () => isSlow)
      return { ...storage, disk }
    },
    onFatal: error => failures.push(error),
  })
  const node = host.start(config.voters)
  await node.whenImage(({ brokers }) => brokers.get(1)?.fenced === false)
  await node.diskSettled()
  const client = new KafkaClient(host.boundPorts.clients[0] ?? 0)
  const lag = monitorEventLoopDelay({ resolution: 10 })
  lag.enable()
  isSlow = true
  const blocking = noteBlockingCalls()
  const text = 'x'.repeat(200_000)
  let written = 0
  for (const topic of ['first', 'second']) {
    await client.request(apis.createTopics, 5, {
      topics: [
        { name: topic, numPartitions: 3, replicationFactor: 1, assignments: [], configs: [] },
      ],
      timeoutMs: 10_000,
      validateOnly: false,
    })
    const answers = await Promise.all(
      Array.from({ length: 36 }, (_, at) => client.produce(topic, at % 3, text)),
    )
    written += answers.filter(({ errorCode }) => errorCode === errorCodes.NONE).length
    expect((await client.consume(topic, 0, 10)).values).toHaveLength(2)
    await client.request(apis.deleteTopics, 5, { topicNames: [topic], timeoutMs: 10_000 })
  }
  isSlow = false
  lag.disable()
  blocking.end()
  client.close()
  await host.shutdown()
  expect(failures).toEqual([])
  expect(written).toBe(72)
  expect(blocking.calls).toEqual([])
  expect(lag.max / 1e6, 'ms').toBeLessThan(delayMs / 2)
}, 60_000)
