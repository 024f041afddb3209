import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { Cluster } from '@trimaran/testkit'
import { LocalCluster } from '@trimaran/testkit/local-cluster'
import { ClusterError, startCluster } from 'trimaran'
import * as chaos from '@trimaran/chaos/scenarios'
import * as client from '@trimaran/client'
import * as history from '@trimaran/chaos/history'
import * as perf from 'trimaran/perf'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import {
  clientCalls,
  clusterCalls,
  openClients,
  perfCalls,
  record,
  startWithOrders,
} from './calls.ts'

/** Shorter than the timeouts of clients and clusters, which would end a call that hangs. */
const timeout = 20_000
const times = (count: number, call) => Array.from({ length: count }, async (_, n) => call(n))
const runningNodes = cluster => cluster.explain().nodes.filter(({ state }) => state === 'running')

/** An interrupted call may fail, but only with an error of the library. */
async function unexpectedErrors(calls: Promise<unknown>[]) {
  const kinds = [ClusterError, client.ClientError, client.ConnectionError]
  return (await Promise.allSettled(calls)).filter(
    each => each.status === 'rejected' && !kinds.some(kind => each.reason instanceof kind),
  )
}

/** Reads the sources, because a function without `async` may return a promise too. */
function exportedAsyncNames(): string[] {
  const exported = { Cluster, LocalCluster, startCluster, ...chaos, ...client, ...history, ...perf }
  const sources = '../../../packages/{chaos,client,perf,testkit}/src/**/*.ts'
  const returnsPromise = /^[^]*?\)(?:: (Promise<)?| \{$| =>$)/m
  const isAsync = (text: string) => returnsPromise.exec(text)?.[1] !== undefined
  return globSync(join(import.meta.dirname, sources))
    .flatMap(file => readFileSync(file, 'utf8').split(/^(?=[a-z])/m))
    .flatMap(text => {
      const [, kind, name] = /^export (async function|function|const|class) (\w+)/.exec(text) ?? []
      if (typeof exported[name] !== 'function') return []
      if (kind !== 'class') return kind === 'async function' || isAsync(text) ? [name] : []
      return [...text.matchAll(/^  (?:static |override )?(async )?([\w.[\]]+)[(<]/gm)]
        .filter(method => method[1] !== undefined || isAsync(text.slice(method.index)))
        .map(method => `${name.replace('LocalCluster', 'Cluster')}.${method[2]}`)
    })
}

let shared: LocalCluster
beforeAll(async () => {
  shared = await startWithOrders()
})
afterAll(() => shared.stop())

test('the tables cover every exported async API', () => {
  const { clock, events, until } = shared
  const nested = Object.entries({ clock, events, until: Object.getPrototypeOf(until) }).flatMap(
    ([owner, value]) => Object.getOwnPropertyNames(value).map(name => `Cluster.${owner}.${name}`),
  )
  const synchronousOrInternal = /\.(nowMs|all|constructor|event|markers|answer|stopped)$/
  const found = [
    ...exportedAsyncNames(),
    ...nested.filter(name => !synchronousOrInternal.test(name)),
  ]
  expect(new Set(found)).toEqual(
    new Set([
      ...Object.keys({ ...clientCalls, ...perfCalls }),
      ...Object.keys(clusterCalls).map(name => `Cluster.${name}`),
      'startCluster',
    ]),
  )
})

describe('clients', { timeout }, () => {
  const open = (id: string) => openClients(shared.bootstrapServers, id)

  test.for(Object.entries(clientCalls))(
    '%s: concurrent calls succeed, and close ends them',
    async ([name, call]) => {
      await shared.disconnect()
      const first = await open(name)
      await Promise.all(times(8, n => call(first, n)))
      await first.close()
      for (const isInFlight of [false, true]) {
        const clients = await open(`${name}-${isInFlight}`)
        const before = unexpectedErrors(times(4, n => call(clients, n)))
        if (isInFlight) await nextTurn()
        const during = unexpectedErrors([clients.close(), ...times(4, n => call(clients, n))])
        expect([...(await before), ...(await during)]).toEqual([])
      }
      await expect.poll(() => shared.explain().nodes[0].clients, { timeout, interval: 2 }).toBe(0)
    },
  )

  test('a call that would replace a broken connection during close opens none', async () => {
    const clients = await open('reconnect')
    clients.connection.close()
    const [result] = await Promise.allSettled([
      clients.client.nodeAt(clients.address),
      clients.close(),
    ])
    expect(result.status).toBe('rejected')
  })

  test('sends that wait for buffer space reject if onDelivery throws, and end on close', async () => {
    const clients = await open('full-buffer')
    const large = { ...record, value: Buffer.alloc(900_000) }
    const fill = async onDelivery => {
      const producer = new client.Producer(clients.client, { topic: 'orders', acks: 1, onDelivery })
      await producer.open()
      return Promise.all(
        [...times(45, () => producer.send(large)), producer.flush()].map(call =>
          call.catch(String),
        ),
      )
    }
    expect((await fill(() => expect.fail('bug'))).slice(-2)).toEqual(
      Array(2).fill('AssertionError: bug'),
    )
    const errors = []
    await fill(({ error }) => (errors.push(error), clients.close()))
    expect(errors).toHaveLength(45)
    expect(errors.at(-1)).toContain('closed')
  })

  test('flush does not wait for later sends, except those from onDelivery', async () => {
    const clients = await open('flush')
    let delivered = 0
    let isFlushed = false
    const onDelivery = () => {
      if (++delivered < 3) void producer.send(record)
      else if (!isFlushed) queueMicrotask(() => producer.send(record))
    }
    const producer = new client.Producer(clients.client, { topic: 'orders', acks: -1, onDelivery })
    await producer.open()
    await producer.send(record)
    await producer.flush()
    isFlushed = true
    expect(delivered).toBe(3)
    await clients.close()
  })

  test('sends during open keep their order and the partition of their key', async () => {
    await shared.createTopic({ name: 'wide', partitions: 7 })
    const clients = await open('opening')
    const producer = new client.Producer(clients.client, { topic: 'wide', acks: -1, batchBytes: 1 })
    const send = (n: number) => producer.send({ ...record, value: Buffer.from(`v${n}`) })
    await Promise.all([producer.open().then(() => send(2)), send(0), producer.open(), send(1)])
    await producer.flush()
    const partition = client.partitionForKey(record.key, 7)
    expect(await shared.records('wide')).toMatchObject(
      ['v0', 'v1', 'v2'].map(value => ({ partition, value })),
    )
    await clients.close()
  })

  test('concurrent polls return each record once', async () => {
    await shared.createTopic({ name: 'polled', partitions: 1, records: [record, record] })
    const { reader, close } = await open('polls')
    reader.assign([{ topic: 'polled', partition: 0, nextOffset: 0, highWatermark: -1 }])
    expect((await Promise.all(times(8, () => reader.poll()))).flat()).toHaveLength(2)
    await close()
  })

  test('leave cancels a join that waits for an earlier cancelled join', async () => {
    const { member, id, close } = await open('leave-twice')
    const calls = [member.join(), member.leave(), member.join(), member.leave()]
    expect(await unexpectedErrors(calls)).toEqual([])
    expect(shared.membersOf(id)).toBe(0)
    await close()
  })

  test.for([0, 1, 2, 3, 4, 6, 8, 12])(
    'leave %i event loop iterations into a join leaves no member behind',
    async turns => {
      const { member, id, close } = await open(`leave-${turns}`)
      const joining = unexpectedErrors([member.join()])
      for (let turn = 0; turn < turns; turn++) await nextTurn()
      await member.leave()
      expect(await joining).toEqual([])
      expect(shared.membersOf(id)).toBe(0)
      expect(await member.join()).toHaveLength(1)
      await close()
    },
  )
})

describe('clusters', { timeout }, () => {
  test.for(Object.entries(clusterCalls))(
    '%s: concurrent calls succeed, and stop ends them',
    async ([, call]) => {
      const [first, second] = await Promise.all(times(2, startWithOrders))
      await Promise.all(times(2, n => call(first, n))).finally(() => first.stop())
      const calls = [call(second, 0), second.stop(), call(second, 1), second.stop()]
      expect(await unexpectedErrors(calls)).toEqual([])
      expect(runningNodes(second)).toEqual([])
    },
  )

  test.for([0, 1, 3, 9])(
    'stop %i event loop iterations into a start or restart leaves no node running',
    async turns => {
      const [running, fresh] = [await startWithOrders(), new LocalCluster({ nodes: 1 })]
      const calls = unexpectedErrors([running.restart(1), fresh.start()])
      for (let turn = 0; turn < turns; turn++) await nextTurn()
      await Promise.all([running.stop(), fresh.stop()])
      expect(await calls).toEqual([])
      expect([running, fresh].flatMap(runningNodes)).toEqual([])
    },
  )

  test('calls do not wait for a node that is killed meanwhile', async () => {
    await using cluster = await startWithOrders()
    expect(
      await unexpectedErrors([cluster.createTopic({ name: 'late' }), cluster.kill(1)]),
    ).toEqual([])
    const restarting = unexpectedErrors([cluster.restart(1)])
    while (runningNodes(cluster).length === 0) await nextTurn()
    await cluster.kill(1)
    expect(await restarting).toEqual([])
  })

  test('kill interrupts a shutdown that waits for other nodes', async () => {
    await using cluster = await startCluster()
    cluster.partition([1])
    await Promise.all([cluster.stop(1), cluster.kill(1)])
    expect(cluster.explain().nodes[0].state).toBe('killed')
    cluster.heal()
    await cluster.restart(1)
  })

  test('a stopped cluster can be restarted', async () => {
    await using cluster = await startWithOrders()
    await cluster.stop()
    await cluster.restart(1)
    expect(await cluster.records('orders')).toHaveLength(1)
  })
})

test(
  'concurrent load generators end when their signal is aborted',
  { timeout: 60_000 },
  async () => {
    await shared.createTopic({ name: 'load', partitions: 1 })
    const controller = new AbortController()
    const options = { bootstrapServers: shared.bootstrapServers, signal: controller.signal }
    const reports = Promise.all(Object.values(perfCalls).map(call => call(options)))
    await Promise.race([reports, shared.until.stored('load', 5)])
    controller.abort()
    expect((await reports).map(({ aborted }) => aborted)).toEqual([true, true, true])
  },
)
