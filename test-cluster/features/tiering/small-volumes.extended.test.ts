import { mkdtempSync, rmSync, statfsSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ClusterClient, listOffsets, latest } from '@trimaran/client'
import { expect, onTestFinished, test } from 'vitest'
import { kafkaVersion } from '@trimaran/test-support/kafka-version'
import { hasApacheKafka, startApache } from '../../support/apache.ts'
import { ChildCluster } from '../../support/child-cluster.ts'
import { hasKcat } from '../../support/kcat.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { measured, Running, seconds, until } from '../../support/run.ts'
import { hasS3Server, S3Server, s3ServerKinds, s3Settings } from '../../support/s3-server.ts'
import { cannotMount, mountSmallDisk } from '../../support/small-disk.ts'
import { fastTieringSettings, readOffsets, tieredTopicConfigs } from '../../support/tiering.ts'
import { clientTimeoutMs, TransactionLoad } from './transaction-load.ts'

const megabyte = 1e6
/** The faults repeat until this much is committed. One cycle commits about 400 MB. */
const totalMegabytes = Number(process.env['TRIMARAN_TIERING_MB'] ?? 2000)
const topic = 'archive'
const partitions = [0, 1, 2]
const waitUntil = (what, condition) => until(what, condition, 180_000, 50)

async function setUp(kind, skip) {
  const parent = mkdtempSync(join(tmpdir(), 'trimaran-volumes-'))
  onTestFinished(() => rmSync(parent, { recursive: true, force: true }))
  const volumes = []
  for (const name of ['1', '2', '3']) {
    const disk = await mountSmallDisk(join(parent, name), String(200 * megabyte))
    if (disk === null) skip(cannotMount)
    onTestFinished(disk.unmount)
    volumes.push(disk.directory)
  }
  const server = await S3Server.start(kind)
  onTestFinished(server.stop)
  const cluster = new ChildCluster({
    port: await allocatePorts(),
    settings: {
      ...s3Settings(server.access),
      ...fastTieringSettings,
      // The sweeper then runs during the test, where deleting a live object would be detected.
      'remote.log.delete.delay.ms': '5000',
    },
    settingsOf: nodeId => ({ 'log.dirs': join(volumes[nodeId - 1], 'data') }),
  })
  onTestFinished(() => cluster.down())
  await cluster.launch()
  const configs = { ...tieredTopicConfigs(8 * megabyte), 'min.insync.replicas': '2' }
  await cluster.createTopic(topic, partitions.length, configs)
  const connect = () => {
    const { bootstrapServers } = cluster
    const client = new ClusterClient({ bootstrapServers, retryTimeoutMs: clientTimeoutMs })
    onTestFinished(() => client.close())
    return client
  }
  const load = new TransactionLoad(topic, partitions)
  for (const version of [1, 2, 2]) await load.addProducer(connect(), version)
  return { volumes, server, cluster, load, client: connect() }
}

async function untilRecovered({ cluster, volumes }) {
  await waitUntil('the uploaded segments are deleted from every volume', () =>
    volumes.map(path => statfsSync(path)).every(({ bfree, blocks }) => bfree > 0.65 * blocks),
  )
  await cluster.whenHealed()
}

/** Kills the leader during writes, and also writes while it is down and while it restarts. */
async function killLeader({ cluster, load }, partition, sizeBytes = 150 * megabyte) {
  const leader = cluster.node(await cluster.leaderOf(topic, partition))
  const crashBytes = load.committedBytes + sizeBytes / 8
  const crash = async () => {
    await waitUntil('transactions commit', () => load.committedBytes >= crashBytes)
    await leader.kill()
  }
  await Promise.all([load.write(sizeBytes / 2), crash()])
  await load.write(sizeBytes / 4)
  leader.start()
  await load.write(sizeBytes / 4)
}

/** Produce, failover and startup must not need the store while the volumes have space (S8). */
async function killLeaderDuringOutage(scene, partition) {
  await scene.server.pause()
  await killLeader(scene, partition, 30 * megabyte)
  await scene.cluster.whenHealed()
  await scene.server.resume()
}

/** Full volumes must keep the records that are not uploaded, and recover without an operator. */
async function fillVolumesDuringOutage({ cluster, load, server }) {
  const resumeWhenFull = async () => {
    await waitUntil('two volumes are full', async () => {
      const statuses = await cluster.statuses()
      return statuses.filter(({ warnings }) => /is full/.test(warnings.join())).length >= 2
    })
    await server.resume()
  }
  await server.pause()
  await Promise.all([load.write(200 * megabyte), resumeWhenFull()])
}

const streamed = { streamsStdout: true }

function startKcat({ cluster }, partition) {
  const args = [
    ['-C', '-b', cluster.bootstrapServers, '-t', topic, '-p', String(partition)],
    ['-o', '0', '-e', '-q', '-f', 'Offset:%o\t%k\t%s\n'],
    ['-X', 'isolation.level=read_committed', '-X', 'auto.offset.reset=error'],
  ]
  return new Running('kcat', args.flat(), streamed)
}

function startJavaConsumer({ cluster, load }, partition) {
  const args = [
    ['--bootstrap-server', cluster.bootstrapServers, '--topic', topic],
    ['--partition', String(partition), '--offset', '0'],
    ['--max-messages', String(load.committedIn(partition).length)],
    ['--isolation-level', 'read_committed', '--command-property', 'auto.offset.reset=none'],
    ['--formatter-property', 'print.offset=true', '--formatter-property', 'print.key=true'],
  ]
  return startApache(kafkaVersion, 'kafka-console-consumer', args.flat(), streamed)
}

test.skipIf(!hasS3Server || !hasKcat || !hasApacheKafka).for(s3ServerKinds)(
  `200 MB volumes take ${totalMegabytes} MB of transactions through crashes and outages of %s`,
  { timeout: 1_800_000 },
  async (kind, { skip }) => {
    expect(totalMegabytes, 'TRIMARAN_TIERING_MB').toBeGreaterThan(0)
    const scene = await setUp(kind, skip)
    const { cluster, client, load, server } = scene
    for (let cycle = 0; load.committedBytes < totalMegabytes * megabyte; cycle++) {
      for (const fault of [killLeader, killLeaderDuringOutage, fillVolumesDuringOutage]) {
        const startMs = performance.now()
        await fault(scene, cycle % partitions.length)
        await untilRecovered(scene)
        const elapsed = seconds(performance.now() - startMs)
        measured(`${fault.name}: ${elapsed}, ${load.committedBytes / megabyte} MB committed`)
      }
    }

    await waitUntil('every transaction has its markers', async () => {
      const stable = await listOffsets(client, topic, partitions, latest, true)
      return (await readOffsets(client, topic, 'end')).every((end, at) => end === stable.get(at))
    })
    expect(await readOffsets(client, topic, 'start')).toEqual([0, 0, 0])
    for (const start of [startKcat, startJavaConsumer])
      await Promise.all(partitions.map(each => load.verify(each, start(scene, each))))

    for (const node of cluster.nodes) {
      expect(node.isAlive).toBe(true)
      expect(node.log()).not.toContain(server.access.secretAccessKey)
    }
  },
)
