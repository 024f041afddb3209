import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest'
import { hasJava } from '../../../support/java.ts'
import { kafkaJs } from '../../../support/kafkajs.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { cliMain, isolatedEnvironment, Running, until } from '../../../support/run.ts'
import { read, write } from '../images/project.ts'
import { createReplicated, waitTimeoutMs, whenFormed, whenInSync, Zookeeper } from './zookeeper.ts'

const host = '127.0.0.1'
const zookeeperPort = await allocatePorts()
const timeout = 300_000
const scratch = mkdtempSync(join(tmpdir(), 'trimaran-meeting-'))
const running = new Map<number, Running>()
let zookeeper: Zookeeper
let chroot = ''
/** Changing this gives all brokers new ports. */
let firstPort = await allocatePorts()

const addressOf = (at: number): string => `${host}:${firstPort + at}`
const dataOf = (at: number): string => join(scratch, `${chroot.replaceAll('/', '-')}-${at}`)
const client = (at = 1) => kafkaJs([addressOf(at)])
const formed = (ids = [1, 2, 3], at = 1): Promise<string> =>
  whenFormed(client(at), addressOf(at), ids)

/** The first server of the list is down. */
const settingsOf = (at: number): Record<string, string> => ({
  'zookeeper.connect': `${host}:${zookeeperPort + 1},${zookeeper.address}${chroot}`,
  'broker.id': String(at),
  listeners: `PLAINTEXT://${addressOf(at)}`,
  'log.dirs': dataOf(at),
  'offsets.topic.num.partitions': '1',
  'group.initial.rebalance.delay.ms': '0',
})

function start(places: readonly number[], more: Record<string, string> = {}): void {
  for (const at of places) {
    const settings = Object.entries({ ...settingsOf(at), ...more })
    const options = settings.flatMap(([key, value]) => ['-o', `${key}=${value}`])
    running.set(at, new Running(process.execPath, [cliMain, 'start', ...options]))
  }
}

async function kill(...places: readonly number[]): Promise<void> {
  await Promise.all(places.map(at => running.get(at)?.kill()))
}

async function wipe(...places: readonly number[]): Promise<void> {
  await kill(...places)
  for (const at of places) rmSync(dataOf(at), { recursive: true })
}

const logged = (at: number, words: string): Promise<boolean> =>
  until(
    `broker ${at} logs "${words}"`,
    () => running.get(at)?.stdout.includes(words),
    waitTimeoutMs,
    100,
  )

const troublesOf = ({ stdout, stderr }: Running): string =>
  [...stdout.split('\n').filter(line => /"level":[456]0|"cluster /.test(line)), stderr].join('\n')

describe.skipIf(!hasJava())('brokers that share a real ZooKeeper', () => {
  beforeAll(async () => {
    zookeeper = await Zookeeper.install(host, zookeeperPort)
  }, timeout)
  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail')
      for (const node of running.values()) process.stdout.write(troublesOf(node))
    await kill(...running.keys())
    running.clear()
  })
  afterAll(async () => {
    await zookeeper.remove()
    rmSync(scratch, { recursive: true, force: true })
  })

  test(
    'are one cluster though it comes late, and stay one whatever is lost',
    { timeout },
    async () => {
      chroot = '/late/kafka'
      start([1, 2, 3], { 'zookeeper.connection.timeout.ms': '60000' })
      await logged(2, 'ZooKeeper is unavailable')
      zookeeper.start()
      const clusterId = await formed()
      await createReplicated(client(), 'orders')
      await write(client(), 'orders', 'kept')

      // Every address now differs from the metadata, and ZooKeeper is empty.
      await kill(1, 2, 3)
      await zookeeper.loseData()
      zookeeper.start()
      firstPort += 10
      start([1, 2, 3])
      expect(await formed()).toBe(clusterId)

      // The bootstrap voter has a new disk, and the others are down.
      await kill(2, 3)
      await wipe(1)
      start([1])
      await logged(1, 'will not bootstrap a second cluster while they may still have their data')
      start([2, 3])
      expect(await formed()).toBe(clusterId)
      await whenInSync(client(), 'orders')

      // ZooKeeper and its config key are gone, and then the bootstrap voter gets a new disk again.
      await zookeeper.stop()
      await kill(1, 2, 3)
      start([1, 2, 3], { 'zookeeper.connect': '' })
      expect(await formed()).toBe(clusterId)
      await wipe(1)
      start([1])
      expect(await formed()).toBe(clusterId)
      expect(await read(client(), 'orders')).toBe('kept')
      await whenInSync(client(), '__consumer_offsets')
    },
  )

  test(
    "get ids from it, bootstrap again when all are wiped, and leave Kafka's nodes alone",
    { timeout },
    async () => {
      chroot = ''
      zookeeper.start()
      await zookeeper.zkCli(
        'create /brokers',
        'create /brokers/ids',
        'create /brokers/ids/1 of-kafka',
      )
      const ids = [1001, 1002, 1003]
      start([1, 2, 3], { 'broker.id': '' })
      const former = await formed(ids)
      await logged(1, 'zookeeper is shared with Kafka')
      await kill(2)
      start([2], { 'broker.id': '' })
      expect(await formed(ids, 2)).toBe(former)

      start([4], { 'broker.id': '1002' })
      expect(await running.get(4)?.outcome(waitTimeoutMs)).toMatchObject({
        code: 1,
        stdout: expect.stringContaining('already has the ID 1002'),
      })

      await wipe(1, 2, 3)
      start([1, 2, 3], { 'broker.id': '' })
      expect(await formed(ids)).not.toBe(former)

      // The recovery procedure if not all of them return.
      await wipe(1, 2, 3)
      start([1], { 'broker.id': '' })
      await logged(1, 'delete /trimaran')
      const tree = await zookeeper.zkCli('delete /trimaran', 'ls -R /brokers', 'get /brokers/ids/1')
      expect(tree).toContain('/brokers\n/brokers/ids\n/brokers/ids/1\nof-kafka\n')
      await formed([1001])
    },
  )

  test('join a broker that has been a cluster of its own without it', { timeout }, async () => {
    chroot = '/grown'
    zookeeper.start()
    // Its directory has no ZooKeeper discovery state, like those of earlier releases.
    const ownPort = { 'node.listener': addressOf(5) }
    start([1], { ...ownPort, 'zookeeper.connect': '' })
    await logged(1, 'node started')
    await write(client(), 'orders', 'kept')
    await kill(1)
    start([1], ownPort)
    await logged(1, 'node started')
    start([2, 3])
    await formed()
    expect(await read(client(3), 'orders')).toBe('kept')
  })

  test(
    'discover each other there when kafka-server-start runs them on three machines',
    { timeout },
    async () => {
      chroot = '/scripts'
      zookeeper.start()
      await zookeeper.zkCli('ls /')
      for (const at of [1, 2, 3]) {
        // Scripts on one machine find each other in its TMPDIR.
        const machine = mkdtempSync(join(scratch, 'machine-'))
        const file = join(machine, 'server.properties')
        writeFileSync(
          file,
          Object.entries(settingsOf(at))
            .map(pair => `${pair.join('=')}\n`)
            .join(''),
        )
        const env = isolatedEnvironment({ TMPDIR: machine, LOG_DIR: machine })
        running.set(
          at,
          new Running(process.execPath, [cliMain, 'script', 'kafka-server-start.sh', file], {
            env,
          }),
        )
      }
      await formed()
      await createReplicated(client(), 'orders')
      expect(await whenInSync(client(), 'orders')).toEqual([1, 2, 3])
    },
  )
})
