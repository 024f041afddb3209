import { existsSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { Prng } from '@trimaran/common'
import { decodeBatch, errorCodes, forEachBatch } from '@trimaran/protocol'
import { ClusterClient, PartitionReader, Producer } from '@trimaran/client'
import type { NodeProcess } from '../../support/child-cluster.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { until, within } from '../../support/run.ts'
import { activeSegment, append, cut, listFiles, flipBit } from './support/corruption.ts'
import { RawClient } from './support/raw-client.ts'
import { Scene } from './support/scene.ts'

const segmentBytes = 1024 * 1024
const filledCount = 3_000
const prng = new Prng(7)

let scene: Scene
beforeAll(async () => {
  scene = await Scene.open({
    port: await allocatePorts(),
    settings: { 'log.segment.bytes': String(segmentBytes) },
  })
  await scene.createTopic('filled')
  await fill()
})
afterEach(() => scene.expectHealthy())
afterAll(() => scene.close())

const valueOf = (at: number): string => `${at}/${'v'.repeat(1_000)}`

/** Writes three megabytes in segments of one. The value of each record names its offset. */
async function fill(): Promise<void> {
  const client = new ClusterClient({ bootstrapServers: scene.cluster.bootstrapServers })
  const failed: (string | null)[] = []
  const producer = new Producer(client, {
    topic: 'filled',
    acks: -1,
    batchBytes: 16 * 1024,
    onDelivery: ({ error }) => failed.push(error),
  })
  await producer.open()
  for (let at = 0; at < filledCount; at++) {
    await producer.send({ key: null, value: Buffer.from(valueOf(at)) }, 0)
  }
  await producer.flush()
  await client.close()
  expect(failed.filter(error => error !== null)).toEqual([])
}

const filled = Array.from({ length: filledCount }, (_, at) => valueOf(at))

/** Reads every value of the topic from its present leader. */
async function readFilled(): Promise<readonly string[]> {
  const client = new ClusterClient({ bootstrapServers: scene.cluster.bootstrapServers })
  const reader = new PartitionReader(client, { readCommitted: false })
  reader.assign([{ topic: 'filled', partition: 0, nextOffset: 0, highWatermark: -1 }])
  const seen: string[] = []
  await until('all of it is read', async () => {
    for (const { value } of await reader.poll()) seen.push(Buffer.from(value ?? []).toString())
    return seen.length >= filledCount
  })
  await client.close()
  return seen
}

/**
 * Kills the node during writes, corrupts its files, restarts it and waits until its replicas catch
 * up.
 */
async function crashWith(node: NodeProcess, corrupt: () => void): Promise<void> {
  await scene.bystander.madeProgress(20)
  await node.kill()
  corrupt()
  await scene.bystander.madeProgress(20)
  node.start()
  await scene.expectHealthy()
}

const partitions = [0, 1, 2]
const bystanderLogs = (node: NodeProcess): string[] =>
  partitions.map(partition => activeSegment(node.dataDirectory, 'bystander', partition))

type Corruption = (path: string) => void
const garbage: Corruption = path => append(path, prng.bytes(777))
const zeros: Corruption = path => append(path, Buffer.alloc(4096))
const halfAHeader: Corruption = path => append(path, Buffer.alloc(30, 1))
const cutInHalf: Corruption = path => cut(path, 40)
const kilobyteLost: Corruption = path => cut(path, 1_000)
const allLost: Corruption = path => truncateSync(path, 0)

const tails: readonly [what: string, corrupters: readonly Corruption[]][] = [
  [
    'garbage, zeros as after a power loss, or half a header behind the last batch',
    [garbage, zeros, halfAHeader],
  ],
  [
    'the last batch cut in half, the last kilobyte or the whole active segment lost',
    [cutInHalf, kilobyteLost, allLost],
  ],
]
for (const [what, corrupters] of tails) {
  test(`kill -9 while writing, and ${what}: nothing acknowledged is lost (F1)`, async () => {
    for (const node of scene.cluster.nodes) {
      await crashWith(node, () => {
        for (const [at, path] of bystanderLogs(node).entries()) corrupters[at]?.(path)
      })
    }
    const recoveries = scene.cluster.nodes.map(node => node.logged('log recovered').length)
    expect(Math.min(...recoveries)).toBeGreaterThan(0)
  })
}

test('kill -9 of all nodes at once while they write: what was acknowledged is there again', async () => {
  await scene.bystander.madeProgress(50)
  await Promise.all(scene.cluster.nodes.map(node => node.kill()))
  for (const node of scene.cluster.nodes) {
    for (const path of bystanderLogs(node)) append(path, prng.bytes(100))
  }
  for (const node of scene.cluster.nodes) node.start()
  await scene.cluster.whenHealed()
  expect(await readFilled()).toEqual(filled)
})

test('a flipped bit in the active segment is detected after a crash, and the replica is repaired (F2)', async () => {
  const node = scene.cluster.node(2)
  await crashWith(node, () => {
    for (const path of bystanderLogs(node)) flipBit(path, -300)
  })
  const noticed = [...node.logged('log recovered'), ...node.logged('log damaged')]
  expect(noticed.length).toBeGreaterThan(0)
})

const cachesIn = (directory: string): string[] =>
  ['.index', '.timeindex', '.txnindex', '.snapshot', 'leader-epoch-checkpoint'].flatMap(suffix =>
    listFiles(directory, suffix),
  )

test('indexes, snapshots and epochs that are removed, empty, garbage or too short after a clean stop change nothing (F4, F5, D4)', async () => {
  const leader = await scene.leaderOf('filled')
  await leader.stop()
  const corrupters: readonly Corruption[] = [
    path => rmSync(path),
    path => truncateSync(path, 0),
    path => writeFileSync(path, prng.bytes(500)),
    path => cut(path, 1),
  ]
  for (const name of ['bystander-0', 'bystander-1', 'bystander-2', 'filled-0']) {
    for (const path of cachesIn(join(leader.dataDirectory, name))) prng.pick(corrupters)(path)
  }
  leader.start()
  await scene.cluster.whenHealed()
  expect(await readFilled()).toEqual(filled)
})

test('checkpoints of the directory that are garbage change nothing (F6)', async () => {
  const node = scene.cluster.node(1)
  await node.stop()
  for (const path of listFiles(node.dataDirectory, '-checkpoint'))
    writeFileSync(path, '0\n2\nx -7\n')
  node.start()
  await scene.cluster.whenHealed()
  expect(await readFilled()).toEqual(filled)
})

test('a wiped log of one partition is fetched again', async () => {
  const node = scene.cluster.node(3)
  await node.stop()
  rmSync(join(node.dataDirectory, 'filled-0'), { recursive: true })
  node.start()
  await scene.cluster.whenHealed()
  await until('the replica is complete', async () => {
    const status = await node.status()
    return (
      status?.partitions.some(
        one => one.topic === 'filled' && one.local?.logEndOffset === filledCount,
      ) === true
    )
  })
  expect(await readFilled()).toEqual(filled)
})

test('a corrupt meta.properties is named in the startup error, and repairing it is enough', async () => {
  const node = scene.cluster.node(2)
  await node.stop()
  const path = join(node.dataDirectory, 'meta.properties')
  const whole = readFileSync(path)
  writeFileSync(path, prng.bytes(100))
  node.start()
  const { code } = await within(node.exited, 10_000, 'a node without identity lives')
  expect(code).toBeGreaterThan(0)
  expect(node.log()).toContain(path)
  writeFileSync(path, whole)
  node.start()
})

test('bit flips on a running leader reach no consumer or follower, and other replicas stay intact (F3)', async () => {
  const leader = await scene.leaderOf('filled')
  // This segment was sealed long ago, so nothing of it is in the leader's memory.
  const [first] = listFiles(join(leader.dataDirectory, 'filled-0'), '.log')
  const sealed = readFileSync(first as string)
  flipBit(first as string, 500_000, 2)
  const client = await RawClient.connect(leader.ports.client)
  const errors = new Set<number>()
  const wrong: number[] = []
  for (let offset = 0; offset < filledCount; offset += 7) {
    const response = await client.fetch('filled', { fetchOffset: offset, maxBytes: 1 })
    const records = response.records ?? new Uint8Array(0)
    errors.add(response.errorCode)
    forEachBatch(records, (_header, at) => {
      for (const { offset: own, value } of decodeBatch(records, at).records) {
        if (Buffer.from(value ?? []).toString() !== valueOf(own)) wrong.push(own)
      }
    })
  }
  client.destroy()
  expect(wrong).toEqual([])
  // The leader reports the corruption until failover, and then refetches the log as a follower.
  expect(errors).toContain(errorCodes.KAFKA_STORAGE_ERROR)
  const { NONE, KAFKA_STORAGE_ERROR, NOT_LEADER_OR_FOLLOWER, OFFSET_NOT_AVAILABLE } = errorCodes
  const allowed: number[] = [
    NONE,
    KAFKA_STORAGE_ERROR,
    NOT_LEADER_OR_FOLLOWER,
    OFFSET_NOT_AVAILABLE,
  ]
  expect([...errors].filter(code => !allowed.includes(code))).toEqual([])
  await until(
    'the leader logs the corruption',
    () => leader.logged('rebuilding corrupt replica').length > 0,
  )
  expect((await scene.leaderOf('filled')).nodeId).not.toBe(leader.nodeId)
  expect(await readFilled()).toEqual(filled)
  await scene.expectHealthy()
  await until('the segment is fetched again', () => existsSync(first as string))
  await until('the replica is complete', () => readFileSync(first as string).equals(sealed))
})
