import { globSync, mkdtempSync, readdirSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { apis, errorCodes } from '@trimaran/protocol'
import { withClient } from '@trimaran/client'
import { afterAll, expect, test } from 'vitest'
import { kept, verdict } from '../../faults/chaos/numbers.ts'
import { startWorkload } from '../../faults/chaos/workload.ts'
import { ChildCluster } from '../../support/child-cluster.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { cannotMount, mountSmallDisk } from '../../support/small-disk.ts'

const scratch = mkdtempSync(join(tmpdir(), 'trimaran-disks-'))
const waitOptions = { timeout: 90_000, interval: 200 }
const topics = ['bundled', 'kafkajs']
const partitionCount = 6
const moveThrottle = 'replica.alter.log.dirs.io.max.bytes.per.second'
const mounted = new Map()
let cluster

afterAll(async () => {
  await cluster?.down()
  for (const disk of mounted.values()) disk.unmount()
  rmSync(scratch, { recursive: true, force: true })
}, 60_000)

const logDir = (nodeId, index) => join(scratch, `node-${nodeId}-disk-${index}`)
const nameOf = ({ topic, partition }) => `${topic}-${partition}`

/** A link keeps the path stable, because a mount without root has a different path each time. */
async function mount(path) {
  const disk = await mountSmallDisk(`${path}-mount`, '256m')
  if (disk === null) return false
  mounted.set(path, disk)
  rmSync(path, { force: true })
  symlinkSync(disk.directory, path)
  return true
}

const request = (nodeId, api, body) =>
  withClient({ bootstrapServer: cluster.brokers[nodeId - 1] }, async client =>
    (await client.anyBroker()).request(api, body),
  )

const describeLogDir = async (nodeId, index) =>
  (await request(nodeId, apis.describeLogDirs, { topics: null })).results[index]

/** Returns the names of the workload's replicas in a directory. */
async function replicasIn(nodeId, index) {
  return (await describeLogDir(nodeId, index)).topics
    .filter(({ name }) => topics.includes(name))
    .flatMap(({ name, partitions }) => partitions.map(each => `${name}-${each.partitionIndex}`))
}

const partitionsOn = async (nodeId, names) =>
  (await cluster.node(nodeId).status()).partitions.filter(each => names.includes(nameOf(each)))

/** Waits until the node's replicas have committed new records. */
async function expectProgress(nodeId, names) {
  const offsets = async () =>
    (await partitionsOn(nodeId, names)).map(each => each.local.highWatermark)
  const before = await offsets()
  expect(before).toHaveLength(names.length)
  const stalled = async () => (await offsets()).filter((offset, at) => !(offset > before[at] + 20))
  await expect.poll(stalled, waitOptions).toEqual([])
}

/** Expects a fault of a node's second disk to affect its replicas there, and no others. */
async function expectIsolation(nodeId, injectFault) {
  const [unaffected, affected] = [await replicasIn(nodeId, 0), await replicasIn(nodeId, 1)]
  expect(Math.min(unaffected.length, affected.length)).toBeGreaterThan(0)
  // The partition epoch also reveals a change that was reverted.
  const states = async () =>
    (await partitionsOn(nodeId, unaffected)).map(each => [
      each.leader,
      each.isr,
      each.partitionEpoch,
    ])
  const before = await states()
  expect(before.flat()).not.toContain(undefined)
  injectFault()
  const inSync = async () =>
    (await partitionsOn(nodeId, affected)).filter(({ isr }) => isr.includes(nodeId)).map(nameOf)
  await expect.poll(inSync, waitOptions).toEqual([])
  await expectProgress(nodeId, unaffected)
  await expectProgress((nodeId % 3) + 1, affected)
  expect(await states()).toEqual(before)
}

async function fillDisk(nodeId) {
  const disk = mounted.get(logDir(nodeId, 1))
  await expectIsolation(nodeId, () => disk.fill())
  disk.removeFiller()
  await cluster.whenHealed()
}

/** Follows "Replace a disk" in docs/operate/log-directories.md. */
async function removeAndReplaceDisk(nodeId) {
  const [node, path] = [cluster.node(nodeId), logDir(nodeId, 1)]
  await expectIsolation(nodeId, () => {
    mounted.get(path).unmount()
    mounted.delete(path)
  })
  const [{ hint }] = node.logged('log directory is offline')
  const [, key, id] = /(replaced\.log\.dir\.ids)=(\S+)/.exec(hint)
  await mount(path)

  // Without the setting, the empty disk must not be mistaken for empty logs.
  expect(await node.stop()).toMatchObject({ code: 0 })
  node.start()
  await expect.poll(async () => (await node.status())?.broker?.state, waitOptions).toBe('RUNNING')
  expect((await describeLogDir(nodeId, 1)).errorCode).toBe(errorCodes.KAFKA_STORAGE_ERROR)
  expect(readdirSync(path)).toEqual([])

  expect(await node.stop()).toMatchObject({ code: 0 })
  node.start({ [key]: id })
  await cluster.whenHealed()
  expect(await replicasIn(nodeId, 1)).not.toEqual([])
}

async function killDuringMove(nodeId) {
  const [node, path] = [cluster.node(nodeId), logDir(nodeId, 1)]
  const partitions = Array.from({ length: partitionCount }, (_, at) => at)
  const dirs = [{ path, topics: topics.map(name => ({ name, partitions })) }]
  await request(nodeId, apis.alterReplicaLogDirs, { dirs })
  const futureSegments = () => globSync('*-future/*.log', { cwd: `${path}/` })
  await expect.poll(futureSegments, waitOptions).not.toEqual([])
  await node.kill()
  expect(futureSegments()).not.toEqual([])

  node.start({ [moveThrottle]: '100000000' })
  await cluster.whenHealed()
  await expect.poll(() => replicasIn(nodeId, 0), waitOptions).toEqual([])
  await expect.poll(futureSegments, waitOptions).toEqual([])
  await expectProgress(nodeId, await replicasIn(nodeId, 1))
}

test(
  'no acknowledged record is lost when disks fill up, are replaced, or crash during a move',
  { timeout: 600_000 },
  async context => {
    const logDirsOf = nodeId => [logDir(nodeId, 0), logDir(nodeId, 1)]
    for (const path of [1, 2, 3].flatMap(logDirsOf))
      if (!(await mount(path))) return context.skip(cannotMount)
    cluster = new ChildCluster({
      port: await allocatePorts(),
      // Only the faults may move leaders, even on a busy machine.
      settings: {
        'auto.leader.rebalance.enable': 'false',
        'silence.detection.enable': 'false',
        'disconnect.detection.enable': 'true',
        [moveThrottle]: '1000',
      },
      settingsOf: nodeId => ({ 'log.dirs': logDirsOf(nodeId).join() }),
    })
    await cluster.launch()
    for (const topic of topics) await cluster.createTopic(topic, partitionCount)
    await cluster.whenHealed()
    const workload = await startWorkload(cluster.brokers, topics, partitionCount, {
      readsAlong: true,
    })
    await expectProgress(1, await replicasIn(1, 1))

    await fillDisk(1)
    await removeAndReplaceDisk(2)
    await killDuringMove(3)

    // The final read must also come from the replaced and the moved replicas.
    const election = { electionType: 0, topicPartitions: null, timeoutMs: 30_000 }
    await request(1, apis.electLeaders, election)
    const leaders = async () =>
      new Set((await cluster.partitionsOf(topics[0])).map(each => each.leader))
    await expect.poll(leaders, waitOptions).toEqual(new Set([1, 2, 3]))
    const history = await workload.finish()
    expect(history.sends.filter(({ status }) => status === 'acked').length).toBeGreaterThan(500)
    expect(verdict(history)).toBe(kept)
  },
)
