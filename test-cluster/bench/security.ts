import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  type ClientSecurity,
  clientSecurityOf,
  ClusterClient,
  RetriableError,
} from '@trimaran/client'
import { zeroUuid } from '@trimaran/common'
import { apis, errorCodes, errorInfo } from '@trimaran/protocol'
import { createAuthority, issueCertificate } from '@trimaran/security/throw-away-certificates'
import { runConsume, runProduce } from 'trimaran/perf'
import type { Settings } from '../support/cli-cluster.ts'
import type { Address } from './client.ts'
import type { Figure } from './figures.ts'
import { bootstrapOf, megabytesPerSecond, partitionCount, producerCount } from './load.ts'
import type { BenchContext, Measurement } from './measurement.ts'
import { OwnCluster } from './own-cluster.ts'
import { untilWrittenBack } from './page-cache.ts'
import { noteOf } from './turns.ts'

const usualRounds = 5
const times = { warmUpMs: 500, durationMs: 2_500 }
/** Rounds that do not count. A JVM gets more of them. */
const warmUpRounds = { ours: 2, beside: 20 } as const
const large = { recordSizeBytes: 1024, batchBytes: 64 * 1024 }
/** ACLs have a per-request cost, so this load uses small requests. */
const small = { recordSizeBytes: 100, batchBytes: 1024 }
const aclCount = 1000

/** How to connect to a cluster. */
interface Node {
  readonly bootstrapServers: string
  readonly security?: ClientSecurity
}

interface Rates {
  readonly produced: number
  readonly consumed: number
}

/**
 * Measures the overhead of ACLs and TLS. TLS is also measured on one node, because three JVMs
 * compete for cores.
 */
export const security: Measurement = {
  name: 'security',
  title: 'throughput with and without ACLs, and over TLS on both clusters',
  isOnDemand: true,
  async measure(context) {
    const rounds = context.rounds(usualRounds)
    const figures = [
      await aclFigure(context, 3 * rounds),
      ...(await tlsFigures(context, rounds, 3)),
      ...(await tlsFigures(context, rounds, 1)),
    ]
    return {
      figures,
      settings: `${partitionCount} partitions with a replica on each node, acks=all, ${producerCount} producers, ${times.durationMs / 1000} s a round, in turns. ACLs: one node, ${aclCount} of them, and records of 100 B in batches of 1 KiB. TLS: also between nodes, ECDSA P-256 and TLS 1.3, after ${warmUpRounds.ours} rounds of warm-up for ours and ${warmUpRounds.beside} for Kafka, records of 1 KiB in batches of 64 KiB, and one consumer.${noteOf(context.besideCluster, { needsControl: true, needsProcesses: false })}`,
    }
  },
}

async function launchOwn(
  context: BenchContext,
  nodes: number,
  settings: Settings,
): Promise<OwnCluster> {
  const own = new OwnCluster(context, { nodes, settings })
  await own.launch()
  return own
}

async function aclFigure(context: BenchContext, rounds: number): Promise<Figure> {
  const others = Array.from(
    { length: aclCount - 1 },
    (_, at) => `ALLOW User:u${at} READ Topic:t${at}`,
  )
  const settings = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'initial.acls': ['ALLOW User:ANONYMOUS ALL Topic:PREFIXED:security-', ...others].join(';'),
  }
  const [open, guarded] = [await launchOwn(context, 1, {}), await launchOwn(context, 1, settings)]
  const rateOf = ({ bootstrapServers }: OwnCluster): Promise<number> =>
    withTopic({ bootstrapServers }, topic => produce({ bootstrapServers }, topic, small))
  const samples: number[] = []
  for (let at = 1 - warmUpRounds.ours; at <= rounds; at++) {
    // Alternate the order, because the second run competes with the first one's writeback.
    const first = at % 2 === 0 ? await rateOf(guarded) : null
    const without = await rateOf(open)
    const ratio = (first ?? (await rateOf(guarded))) / without
    if (at > 0) samples.push(ratio)
    context.progress(`ACLs ${at}/${rounds}: ${ratio.toFixed(2)} of ${without.toFixed(0)} MB/s`)
  }
  await Promise.all([open.stop(), guarded.stop()])
  const must = [{ of: 'median', atLeast: 0.95 }] as const
  return { name: 'produce with ACLs, beside without', unit: 'times', samples, must }
}

/**
 * Returns the settings that turn a node's plaintext listener into one with TLS, and those of its
 * clients.
 */
async function makeTls({ directory }: BenchContext) {
  const authority = createAuthority()
  const { key, certificate } = issueCertificate(authority, {
    subject: 'node',
    hosts: ['localhost', '127.0.0.1'],
  })
  const [keyStore, trustStore] = [join(directory, 'node.pem'), join(directory, 'ca.pem')]
  writeFileSync(keyStore, key + certificate)
  writeFileSync(trustStore, authority.certificate)
  const trust = { 'ssl.truststore.type': 'PEM', 'ssl.truststore.location': trustStore }
  const settings = {
    'listener.security.protocol.map': 'PLAINTEXT:SSL,CONTROLLER:PLAINTEXT',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.location': keyStore,
    ...trust,
  }
  const properties = new Map(Object.entries({ 'security.protocol': 'SSL', ...trust }))
  return { settings, security: await clientSecurityOf(properties) }
}

async function tlsFigures(
  context: BenchContext,
  rounds: number,
  nodeCount: 1 | 3,
): Promise<Figure[]> {
  const { settings, security } = await makeTls(context)
  const { besideCluster } = context
  const nodeOf = (addresses: readonly Address[]) => ({
    bootstrapServers: bootstrapOf(addresses),
    security,
  })
  const nodes = new Map<keyof typeof warmUpRounds, Node>()
  const own = await launchOwn(context, nodeCount, settings)
  nodes.set('ours', nodeOf(own.addresses))
  if (besideCluster?.isControlled === true)
    nodes.set('beside', nodeOf(await besideCluster.launchWith(nodeCount, settings)))
  const taken = { ours: [] as Rates[], beside: [] as Rates[] }
  for (let at = 1 - warmUpRounds.beside; at <= rounds; at++) {
    for (const [side, node] of nodes) {
      if (at <= -warmUpRounds[side]) continue
      const { produced, consumed } = await produceAndConsume(node)
      if (at > 0) taken[side].push({ produced, consumed })
      context.progress(
        `TLS ${at}/${rounds}, ${side}: produce ${produced.toFixed(0)}, consume ${consumed.toFixed(0)} MB/s`,
      )
    }
  }
  await own.stop()
  const figure = (name: string, rate: keyof Rates): Figure => ({
    name: `${name}, ${nodeCount === 1 ? 'one node' : 'three nodes'}`,
    unit: 'MB/s',
    samples: taken.ours.map(rates => rates[rate]),
    ...(nodes.has('beside') && { beside: taken.beside.map(rates => rates[rate]) }),
    must: [],
    ratioMust: { atLeast: 1 },
  })
  return [figure('produce over TLS', 'produced'), figure('consume over TLS', 'consumed')]
}

const produce = async (node: Node, topic: string, sizes: typeof large): Promise<number> =>
  megabytesPerSecond(
    await runProduce({ ...node, topic, producers: producerCount, ...sizes, ...times }),
  )

const produceAndConsume = (node: Node): Promise<Rates> =>
  withTopic(node, async topic => {
    const produced = await produce(node, topic, large)
    await untilWrittenBack()
    const read = await runConsume({ ...node, topics: [topic], fromBeginning: true, untilEnd: true })
    return { produced, consumed: megabytesPerSecond(read) }
  })

let topicCount = 0

/** The other measurements make their topics over plain connections. */
async function withTopic<T>(node: Node, use: (topic: string) => Promise<T>): Promise<T> {
  const name = `security-${++topicCount}-${process.pid}`
  const client = new ClusterClient(node)
  const configs = [{ name: 'file.delete.delay.ms', value: '1000' }]
  const topic = {
    name,
    numPartitions: partitionCount,
    replicationFactor: node.bootstrapServers.split(',').length,
    assignments: [],
    configs,
  }
  try {
    await client.retry(async () => {
      if ((await client.metadata([])).brokers.length < topic.replicationFactor)
        throw new RetriableError('not all brokers are up', true)
    })
    const request = { topics: [topic], timeoutMs: 30_000, validateOnly: false }
    const { errorCode = errorCodes.NONE } =
      (await client.request(apis.createTopics, request)).topics[0] ?? {}
    if (errorCode !== errorCodes.NONE) throw new Error(`${name}: ${errorInfo(errorCode).name}`)
    const result = await use(name)
    await client.request(apis.deleteTopics, {
      topics: [{ name, topicId: zeroUuid }],
      topicNames: [name],
      timeoutMs: 30_000,
    })
    return result
  } finally {
    await client.close()
  }
}
