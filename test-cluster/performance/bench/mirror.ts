/** Compares `trimaran mirror run` with MirrorMaker 2 and a release, with Kafka as the source. */
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ClusterClient, latest } from '@trimaran/client'
import { requestOffsets } from '@trimaran/client/list-offsets'
import { must } from '@trimaran/common'
import { kafkaVersion } from '../../../packages/kafka-scripts/src/server/jars.ts'
import { writeProperties } from '../../faults/differential/cluster.ts'
import { fetchJars } from '../../support/apache-programs.ts'
import { cliMain, Running, runOk } from '../../support/run.ts'
import {
  buildPackage,
  buildRelease,
  cacheDirectory,
  findRelease,
  type Release,
  root,
} from './builds.ts'
import {
  describeTopic,
  formatBootstrap,
  poll,
  prepareBatch,
  produce,
  withConnection,
} from './client.ts'
import { type Cluster, createLoadTopic, deleteLoadTopic, TrimaranCluster } from './cluster.ts'
import { medianOf } from './figures.ts'
import { installKafka, KafkaCluster } from './kafka.ts'
import { measureOffsetsAge } from './mirror-offsets.ts'
import { UsageError } from './options.ts'
import { cpuTimeMs, peakMegabytes, sum } from './processes.ts'
import { ratioMax } from './ratios/table.ts'

const sourcePort = 23_492
const targetPort = 23_592
const recordBytes = 1000
const recordsPerBatch = 100
const releasePort = 23_692
const releaseRounds = 5
const copyTimeoutMs = 240_000

interface Setup {
  readonly source: Cluster
  readonly target: Cluster
  readonly main: string
  readonly scripts: string
  readonly parent: string
}

interface Topic {
  readonly name: string
  readonly partitions: number
  readonly megabytes: number
}

interface Sample {
  /** From the start of the process. */
  readonly seconds: number
  /** From the last poll that found the target empty, which excludes MirrorMaker's slow startup. */
  readonly megabytesPerSecond: number
  readonly cpuSeconds: number
  readonly peakMegabytes: number
}

type Target = readonly [title: string, value: number, bound: 'least' | 'most', limit: number]

const recordCountOf = ({ megabytes }: Topic): number => (megabytes * 1e6) / recordBytes

async function writeTopic(
  { source }: Setup,
  partitions: number,
  megabytes: number,
): Promise<Topic> {
  const topic = { name: await createLoadTopic(source, {}, partitions), partitions, megabytes }
  const batch = prepareBatch(recordsPerBatch, recordBytes)
  await withConnection(source.addresses, async connection => {
    const layout = must(await describeTopic(connection, topic.name), 'the source topic')
    for (let index = 0; index < recordCountOf(topic) / recordsPerBatch; index++) {
      // A new partition rejects writes until its log exists.
      const write = async () =>
        (await produce(connection, layout, index % partitions, batch)) === 0 || null
      await poll('the source accepts a batch', write)
    }
  })
  return topic
}

function startMirror({ source, target, main }: Setup, { name }: Topic): Running {
  const clusters = [
    '--source',
    formatBootstrap(source.addresses),
    '-b',
    formatBootstrap(target.addresses),
  ]
  return new Running(process.execPath, [main, 'mirror', 'run', '--topic', name, ...clusters])
}

function startMirrorMaker({ source, target, scripts, parent }: Setup, { name }: Topic): Running {
  const file = join(parent, 'mirror-maker.properties')
  const internalTopics = [
    'offset-syncs.topic',
    'config.storage',
    'offset.storage',
    'status.storage',
  ]
  writeProperties(file, {
    clusters: 'old,new',
    'old.bootstrap.servers': formatBootstrap(source.addresses),
    'new.bootstrap.servers': formatBootstrap(target.addresses),
    'old->new.enabled': 'true',
    topics: name,
    'new.plugin.discovery': 'service_load',
    'replication.policy.class': 'org.apache.kafka.connect.mirror.IdentityReplicationPolicy',
    'sync.topic.acls.enabled': 'false',
    'sync.topic.configs.enabled': 'false',
    'emit.heartbeats.enabled': 'false',
    'emit.checkpoints.enabled': 'false',
    'old.consumer.isolation.level': 'read_committed',
    'new.producer.enable.idempotence': 'true',
    // The default batches and socket buffers would make the comparison too easy.
    'new.producer.batch.size': 262_144,
    'new.producer.send.buffer.bytes': -1,
    'old.consumer.receive.buffer.bytes': -1,
    'offset.lag.max': 100_000,
    'replication.factor': 1,
    ...Object.fromEntries(internalTopics.map(each => [`${each}.replication.factor`, 1])),
  })
  // The script replaces its process with the JVM, so the process ID stays valid.
  return new Running(join(scripts, 'bin/connect-mirror-maker.sh'), [file, '--clusters', 'new'])
}

async function measure(setup: Setup, topic: Topic, start: typeof startMirror): Promise<Sample> {
  const partitions = Array.from({ length: topic.partitions }, (_, partition) => ({
    topic: topic.name,
    partition,
  }))
  const startMs = performance.now()
  let emptyAtMs = startMs
  const copier = start(setup, topic)
  const pid = must(copier.child.pid, 'the process ID of the copier')
  const sample = await withConnection(setup.target.addresses, connection => {
    const sampleIfComplete = async (): Promise<Sample | null> => {
      copier.assertAlive()
      const ends = await requestOffsets(connection, partitions, latest)
      const copied = sum(ends.map(each => Math.max(0, each.offset)))
      const nowMs = performance.now()
      if (copied === 0) emptyAtMs = nowMs
      if (copied < recordCountOf(topic)) return null
      return {
        seconds: (nowMs - startMs) / 1000,
        megabytesPerSecond: (topic.megabytes * 1000) / (nowMs - emptyAtMs),
        cpuSeconds: cpuTimeMs(pid) / 1000,
        peakMegabytes: peakMegabytes([pid]),
      }
    }
    return poll(`${topic.name} is copied`, sampleIfComplete, 100, copyTimeoutMs)
  }).finally(() => copier.kill())
  await deleteLoadTopic(setup.target, topic.name)
  return sample
}

/** Returns the samples for 500 and 5,000 groups. */
async function measureStandby(setup: Setup, isSmoke: boolean) {
  const topic = await writeTopic(setup, 4, 2)
  const clientOf = ({ addresses }: Cluster) =>
    new ClusterClient({ bootstrapServers: formatBootstrap(addresses) })
  const [source, target] = [clientOf(setup.source), clientOf(setup.target)]
  const copier = startMirror(setup, topic)
  const copierPid = must(copier.child.pid, 'the process ID of the copier')
  const standby = { source, target, topic: topic.name, partitionCount: topic.partitions, copierPid }
  console.log('\n| groups | highest age of the offsets, s | CPU ms per pass |')
  console.log('| ---: | ---: | ---: |')
  const row = async (groupCount: number) => {
    const sample = await measureOffsetsAge(standby, groupCount, isSmoke ? 1 : 10)
    const { ageMaxSeconds, cpuMsPerPass } = sample
    console.log(`| ${groupCount} | ${ageMaxSeconds.toFixed(1)} | ${cpuMsPerPass.toFixed(0)} |`)
    return sample
  }
  try {
    return [await row(isSmoke ? 5 : 500), await row(isSmoke ? 50 : 5000)] as const
  } finally {
    await Promise.all([copier.kill(), source.close(), target.close()])
  }
}

/** Each build copies with its own command to its own node. */
async function compareWithRelease(setup: Setup, release: Setup, topic: Topic): Promise<Target[]> {
  // The other node is already warm.
  await measure(release, topic, startMirror)
  const ours: Sample[] = []
  const released: Sample[] = []
  for (let round = 0; round < releaseRounds; round++) {
    ours.push(await measure(setup, topic, startMirror))
    released.push(await measure(release, topic, startMirror))
  }
  const ratioOf = (figure: keyof Sample) =>
    medianOf(ours.map(each => each[figure])) / medianOf(released.map(each => each[figure]))
  return [
    ['speed relative to the release', ratioOf('megabytesPerSecond'), 'least', 0.9],
    ['memory relative to the release', ratioOf('peakMegabytes'), 'most', 1.1],
  ]
}

async function compare(setup: Setup, release: Setup | null, isSmoke: boolean): Promise<boolean> {
  const [partitions, megabytes] = isSmoke ? [2, 2] : [100, 200]
  console.log('| copier | partitions | MB | total seconds | MB/s | CPU seconds | peak memory, MB |')
  console.log('| --- | ---: | ---: | ---: | ---: | ---: | ---: |')
  const row = async (topic: Topic, start = startMirror): Promise<Sample> => {
    const sample = await measure(setup, topic, start)
    const title = start === startMirror ? '`mirror run`' : `MirrorMaker ${kafkaVersion}`
    const figures = Object.values({ ...sample }).map(each => each.toFixed(each < 100 ? 1 : 0))
    console.log(`| ${[title, topic.partitions, topic.megabytes, ...figures].join(' | ')} |`)
    return sample
  }
  const smallTopic = await writeTopic(setup, partitions, megabytes)
  // The first copy warms up both brokers.
  await measure(setup, smallTopic, startMirror)
  const small = await row(smallTopic)
  const largeTopic = await writeTopic(setup, partitions, 10 * megabytes)
  const large = await row(largeTopic)
  const peer = await row(largeTopic, startMirrorMaker)
  const releaseTargets = release ? await compareWithRelease(setup, release, largeTopic) : []
  await deleteLoadTopic(setup.source, largeTopic.name)
  const wide = await row(await writeTopic(setup, 10 * partitions, 10 * megabytes))
  const [few, many] = await measureStandby(setup, isSmoke)
  const targets: Target[] = [
    [
      'speed relative to MirrorMaker',
      large.megabytesPerSecond / peer.megabytesPerSecond,
      'least',
      1.5,
    ],
    ['memory relative to MirrorMaker', large.peakMegabytes / peer.peakMegabytes, 'most', 0.5],
    ['memory for 10 × the data', large.peakMegabytes / small.peakMegabytes, 'most', 1.25],
    ['time for 10 × the partitions and data', wide.seconds / small.seconds, 'most', ratioMax],
    ['age of the offsets of 500 groups, s', few.ageMaxSeconds, 'most', 5],
    ['CPU time for 10 × the groups', many.cpuMsPerPass / few.cpuMsPerPass, 'most', ratioMax],
    ...releaseTargets,
  ]
  console.log()
  let areAllMet = true
  for (const [title, ratio, bound, limit] of targets) {
    const isMet = bound === 'least' ? ratio >= limit : ratio <= limit
    console.log(`${isMet ? '✓' : '✗'} ${title}: ${ratio.toFixed(2)} (at ${bound} ${limit})`)
    areAllMet &&= isMet
  }
  return areAllMet
}

function parseOptions(args: readonly string[]): { isSmoke: boolean; release: Release | null } {
  const [flag, name = '', ...rest] = args.filter(each => each !== '--mirror' && each !== '--smoke')
  if (flag !== undefined && (flag !== '--release' || rest.length > 0))
    throw new UsageError('--mirror can be combined only with --smoke and --release COMMIT.')
  const release = flag === undefined ? null : findRelease(name)
  if (flag !== undefined && release === null)
    throw new UsageError(`--release "${name}" is neither a commit nor a checkout.`)
  return { isSmoke: args.includes('--smoke'), release }
}

export async function runMirrorBenchmark(args: readonly string[]): Promise<number> {
  const { isSmoke, release } = parseOptions(args)
  const main = isSmoke ? cliMain : join(await buildPackage(root), 'bin/trimaran')
  const parent = mkdtempSync(join(tmpdir(), 'trimaran-bench-mirror-'))
  const scripts = join(cacheDirectory, `mirror-maker-${kafkaVersion}`)
  const clusters: Cluster[] = []
  try {
    rmSync(join(scripts, 'bin'), { recursive: true, force: true })
    await runOk(process.execPath, [main, 'scripts', join(scripts, 'bin')])
    const marker = join(scripts, '.download-complete')
    if (!existsSync(marker)) {
      rmSync(join(scripts, 'libs'), { recursive: true, force: true })
      await fetchJars(scripts)
      writeFileSync(marker, '')
    }
    const source = new KafkaCluster(await installKafka(parent, sourcePort), {
      nodes: 1,
      port: sourcePort,
      parent,
    })
    const target = new TrimaranCluster({ nodes: 1, port: targetPort, parent, main })
    clusters.push(source, target)
    const setup = { source, target, main, scripts, parent }
    let releaseSetup: Setup | null = null
    if (release !== null) {
      const main = join(await buildRelease(release), 'bin/trimaran')
      const target = new TrimaranCluster({ nodes: 1, port: releasePort, parent, main })
      clusters.push(target)
      releaseSetup = { ...setup, target, main }
    }
    await Promise.all(clusters.map(each => each.launch()))
    const areAllMet = await compare(setup, releaseSetup, isSmoke)
    return areAllMet || isSmoke ? 0 : 1
  } finally {
    await Promise.all(clusters.map(each => each.stop()))
    rmSync(parent, { recursive: true, force: true })
  }
}
