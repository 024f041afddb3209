import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, expect, test } from 'vitest'
import type { NodeId } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import type { Cluster } from '@trimaran/testkit'
import { leaderClient, start, until } from '@trimaran/test-support/testkit/clusters'

const scratch = mkdtempSync(join(tmpdir(), 'trimaran-rot-'))
afterAll(() => rmSync(scratch, { recursive: true, force: true }))

/** More data than a log caches in memory, so that its first segments are read from disk. */
const values = Array.from({ length: 60 }, (_, at) => `${at} ${'x'.repeat(60_000)}`)
const modes = [true, false]

const firstSegment = (directory: string, nodeId: NodeId): string =>
  join(directory, `node-${nodeId}`, 'orders-0', '00000000000000000000.log')

function flipAByte(path: string): void {
  const bytes = readFileSync(path)
  bytes[200_000]! ^= 0x10
  writeFileSync(path, bytes, { flag: 'r+' })
}

async function filled(
  directory: string,
  replicationFactor: number,
  zeroCopy: boolean,
): Promise<Cluster> {
  const config = { 'log.segment.bytes': '1048576', 'zero.copy.enable': zeroCopy }
  const cluster = await start({ inMemory: false, directory, config, nodes: replicationFactor })
  await cluster.createTopic({ name: 'orders', partitions: 1, replicationFactor })
  const client = leaderClient(cluster, 'orders', 0)
  for (const value of values) await client.produce('orders', 0, value)
  // Zero-copy fetch notices a modification only if the file's coarse timestamp has advanced.
  await sleep(30)
  return cluster
}

async function readAll(cluster: Cluster): Promise<string[]> {
  const all: string[] = []
  while (all.length < values.length) {
    const got = await leaderClient(cluster, 'orders', 0).consume('orders', 0, all.length)
    if (got.errorCode !== errorCodes.NONE)
      throw new Error(`error ${got.errorCode} at ${all.length}`)
    all.push(...got.values)
  }
  return all
}

test.each(modes)(
  'a leader with a corrupt segment gives up leadership, and refetches its records from the new leader (zero-copy: %s)',
  async zeroCopy => {
    const directory = join(scratch, `three-${zeroCopy}`)
    const cluster = await filled(directory, 3, zeroCopy)
    const rotten = cluster.leaderOf('orders', 0) as NodeId
    const whole = readFileSync(firstSegment(directory, rotten))
    flipAByte(firstSegment(directory, rotten))
    await expect(readAll(cluster)).rejects.toThrow(`error ${errorCodes.KAFKA_STORAGE_ERROR}`)
    await until(() => ![null, rotten].includes(cluster.leaderOf('orders', 0)))
    expect(await readAll(cluster)).toEqual(values)
    const inSync = (): readonly NodeId[] =>
      cluster.node(rotten).image.topicsByName.get('orders')?.partitions[0]?.isr ?? []
    await until(() => cluster.node(rotten).broker.replicas.strays().length === 1)
    await until(() => inSync().length === 3)
    expect(readFileSync(firstSegment(directory, rotten)).equals(whole)).toBe(true)
    // The corrupt files are kept for investigation.
    expect(readdirSync(join(directory, `node-${rotten}`)).join()).toMatch(/orders-0\.[^,]*-stray/)
  },
)

test.each(modes)(
  'a corrupt replica that no other can replace continues with its intact records (zero-copy: %s)',
  async zeroCopy => {
    const directory = join(scratch, `one-${zeroCopy}`)
    const cluster = await filled(directory, 1, zeroCopy)
    flipAByte(firstSegment(directory, 1))
    await expect(readAll(cluster)).rejects.toThrow(`error ${errorCodes.CORRUPT_MESSAGE}`)
    const client = leaderClient(cluster, 'orders', 0)
    expect(await client.produce('orders', 0, 'one more')).toMatchObject({
      errorCode: errorCodes.NONE,
    })
    const { values: rest } = await client.consume('orders', 0, 50)
    expect(rest).toEqual([...values.slice(50), 'one more'])
    expect(cluster.leaderOf('orders', 0)).toBe(1)
  },
)
