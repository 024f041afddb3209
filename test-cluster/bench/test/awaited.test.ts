import { mkdirSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { GrpcTransport } from '@trimaran/transport/grpc-transport'
import type { LinkStream } from '@trimaran/transport/link-stream'
import { expect, onTestFinished, test } from 'vitest'
import { UsageError } from '../arguments.ts'
import { kafkajs, recordBytes } from '../awaited/clients.ts'
import { floorHost, FloorNode } from '../floor/node.ts'
import { Peer } from '../floor/peer.ts'
import { partitionCount } from '../load.ts'
import { findRelease, mainPath } from '../release.ts'
import { running } from '../running.ts'
import { inOrderOf } from '../sides.ts'
import { warmUntilSteady } from '../steady.ts'
import { scratchDirectory } from './fixtures.ts'

test('every record that the baseline acknowledges to kafkajs is in the files of all its nodes', async () => {
  const transports = await Promise.all([0, 1, 2].map(() => GrpcTransport.load()))
  const directories = transports.map(() => scratchDirectory())
  const nodes = transports.map(
    (transport, at) => new FloorNode(transport, directories[at] ?? '', partitionCount),
  )
  onTestFinished(() => nodes.forEach(node => node.close()))
  const ports = await Promise.all(nodes.map(node => node.listen()))
  await Promise.all(nodes.map((node, nodeId) => node.link(ports, nodeId)))
  const bytesIn = (directory: string): number =>
    Array.from(
      { length: partitionCount },
      (_, partition) => statSync(join(directory, `${partition}.log`)).size,
    ).reduce((sum, size) => sum + size)
  const marks: number[][] = []
  const clients = 4
  const { records } = await kafkajs.run({
    addresses: ports.map(({ clients: port }) => ({ host: floorHost, port })),
    topic: 'awaited',
    clients,
    durationMs: 50,
    mark: () => void marks.push(directories.map(bytesIn)),
  })
  const uncounted = clients * partitionCount
  const batchBytes = (marks[0]?.[0] ?? 0) / uncounted
  expect(batchBytes).toBeGreaterThan(recordBytes)
  expect(marks).toEqual(
    [uncounted, uncounted + records].map(count => nodes.map(() => count * batchBytes)),
  )
})

test('a baseline node acknowledges a message once it is written, and gets the next only then', async () => {
  const receivers: ((message: Buffer) => void)[] = []
  const linkOf = (end: number) =>
    ({
      write: pieces => receivers[1 - end]?.(Buffer.concat(pieces)),
      onMessage: receive => void (receivers[end] = receive),
    }) as LinkStream
  const writes: (() => void)[] = []
  const events: string[] = []
  const leader = new Peer(
    linkOf(0),
    () => {},
    () => queueMicrotask(() => leader.flush()),
  )
  const follower = new Peer(
    linkOf(1),
    (partition, batch, written) => {
      events.push(`${partition} gets ${Buffer.from(batch).toString()}`)
      writes.push(written)
    },
    () => queueMicrotask(() => follower.flush()),
  )
  const copy = (partition: number, text: string): void =>
    leader.copy(partition, Buffer.from(text), () => events.push(`${text} is confirmed`))
  const finishWrite = async (): Promise<string[]> => {
    writes.shift()?.()
    await setImmediate()
    return events.splice(0)
  }
  copy(1, 'a')
  copy(2, 'bb')
  leader.flush()
  copy(1, 'c')
  leader.flush()
  expect(await finishWrite()).toEqual(['1 gets a', '2 gets bb'])
  expect(await finishWrite()).toEqual(['a is confirmed', 'bb is confirmed', '1 gets c'])
})

test('a warm-up ends when the rate is steady, and reports reaching its time limit', async () => {
  const rates = { ours: [1, 5, 9, 10, 9, 10, 10, 9, 10], beside: [1, 2, 3, 4, 5, 6, 7, 8, 9] }
  const paces = {
    own: { stretchMs: 1_000, limitMs: 60_000 },
    beside: { stretchMs: 10_000, limitMs: 70_000 },
  }
  const clusters = [running('ours', []), running('beside', [])]
  const told = await warmUntilSteady(
    { progress: () => {} },
    clusters,
    paces,
    async ({ side }) => rates[side === 'ours' ? side : 'beside'].shift() ?? 0,
  )
  expect(told).toMatch(/Trimaran for 9 s, Kafka for 70 s \(the limit.*still rising/)
})

test('the working tree and the release alternate between rounds', () => {
  const clusters = (['ours', 'release', 'beside'] as const).map(side => ({ side }))
  const orders = [1, 2].map(round => inOrderOf(round, clusters).map(({ side }) => side))
  expect(orders).toEqual([
    ['ours', 'release', 'beside'],
    ['release', 'ours', 'beside'],
  ])
})

test('a release is a checkout or a commit, and anything else is refused', () => {
  const checkout = scratchDirectory()
  for (const wrong of [checkout, '', '--all'])
    expect(() => findRelease(import.meta.dirname, wrong)).toThrow(UsageError)
  mkdirSync(dirname(join(checkout, mainPath)), { recursive: true })
  writeFileSync(join(checkout, mainPath), '')
  expect(findRelease(import.meta.dirname, checkout)).toMatchObject({ checkout })
})
