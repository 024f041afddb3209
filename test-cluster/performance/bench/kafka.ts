/** Runs Apache Kafka as combined broker and controller nodes. */
import { randomBytes } from 'node:crypto'
import { cpSync, existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import type { ClientSecurity } from '@trimaran/client'
import { must } from '@trimaran/common'
import { kafkaVersion } from '@trimaran/test-support/kafka-version'
import { clusterId, writeProperties } from '../../faults/differential/cluster.ts'
import type { Settings } from '../../support/cli-cluster.ts'
import { Running, runOk } from '../../support/run.ts'
import { type Host, loopbackHost } from '../../support/test-network.ts'
import { buildTimeoutMs, cacheDirectory, root } from './builds.ts'
import { type Address, connect, poll } from './client.ts'
import { type Cluster, sharedSettings } from './cluster.ts'

/** The default heap and performance options of Kafka's start scripts. */
const jvmOptions = [
  '-Xms1g',
  '-Xmx1g',
  '-XX:+UseG1GC',
  '-XX:MaxGCPauseMillis=20',
  '-XX:InitiatingHeapOccupancyPercent=35',
  '-XX:+ExplicitGCInvokesConcurrent',
  '-XX:MaxInlineLevel=15',
  // The CPU time of a compiler thread that has exited would be missing from the JIT share.
  '-XX:-UseDynamicNumberOfCompilerThreads',
]
export const logOption = `-Dlog4j2.configurationFile=${join(root, 'scripts/apache-kafka/log4j2.xml')}`

export interface KafkaInstallation {
  readonly version: string
  readonly classPath: string
  /** A formatted data directory that nodes copy, since formatting takes seconds. */
  readonly template: string
}

interface KafkaOptions {
  readonly nodes: number
  readonly port: number
  /** The distance from a node's client port to its controller port; 1000 by default. */
  readonly quorumPortOffset?: number
  readonly parent: string
  readonly settings?: Settings
  readonly hostOf?: (nodeId: number) => Host
}

const hostOf = (options: KafkaOptions, nodeId: number): Host =>
  options.hostOf?.(nodeId) ?? loopbackHost

function nodeSettings(options: KafkaOptions, nodeId: number, data: string): Settings {
  const { nodes, port, quorumPortOffset = 1000 } = options
  const broker = `${hostOf(options, nodeId).name}:${port + nodeId - 1}`
  const controller = (id: number): string =>
    `${hostOf(options, id).name}:${port + quorumPortOffset + id - 1}`
  const voters = Array.from({ length: nodes }, (_, at) => `${at + 1}@${controller(at + 1)}`)
  return {
    ...sharedSettings,
    'node.id': String(nodeId),
    'process.roles': 'broker,controller',
    'controller.quorum.voters': voters.join(),
    'controller.listener.names': 'CONTROLLER',
    listeners: `PLAINTEXT://${broker},CONTROLLER://${controller(nodeId)}`,
    'inter.broker.listener.name': 'PLAINTEXT',
    'log.dirs': data,
    'offsets.topic.replication.factor': String(nodes),
    'transaction.state.log.replication.factor': String(nodes),
    'transaction.state.log.min.isr': String(Math.min(2, nodes)),
    // By default, Kafka deletes no files in its first 30 s.
    'log.initial.task.delay.ms': '100',
    // Kafka's fixed socket buffers would disable the TCP autotuning that Trimaran uses.
    'socket.send.buffer.bytes': '-1',
    'socket.receive.buffer.bytes': '-1',
    'replica.socket.receive.buffer.bytes': '-1',
  }
}

/** Returns the directory of Kafka's libraries, and downloads them if necessary. */
export async function findKafkaJars(): Promise<string> {
  const script = process.env['TRIMARAN_APACHE_KAFKA'] || join(root, 'scripts/apache-kafka/main.ts')
  const env = { KAFKA_VERSION: kafkaVersion, ...process.env }
  const { stdout } = await runOk(script, ['libs'], { env, timeoutMs: buildTimeoutMs })
  return stdout.trim()
}

export async function installKafka(parent: string, port: number): Promise<KafkaInstallation> {
  const jars = await findKafkaJars()
  const version = /kafka-clients-(\S+)\.jar/.exec(readdirSync(jars).join(' '))?.[1]
  const classPath = join(jars, '*')
  const template = join(cacheDirectory, `kafka-${version}-formatted`)
  if (!existsSync(join(template, 'meta.properties'))) {
    const file = join(parent, 'format.properties')
    writeProperties(file, nodeSettings({ nodes: 1, port, parent }, 1, template))
    const format = ['kafka.tools.StorageTool', 'format', '-t', clusterId, '-c', file]
    await runOk('java', [logOption, '-cp', classPath, ...format])
  }
  return { version: must(version, `kafka-clients in ${jars}`), classPath, template }
}

export class KafkaCluster implements Cluster {
  readonly addresses: readonly Address[]
  readonly #classPath: string
  readonly #options: KafkaOptions
  readonly #directory: string
  readonly #nodes: Running[] = []

  constructor(kafka: KafkaInstallation, options: KafkaOptions, security?: ClientSecurity) {
    this.#classPath = kafka.classPath
    this.#options = options
    this.#directory = mkdtempSync(join(options.parent, 'kafka-cluster-'))
    this.addresses = Array.from({ length: options.nodes }, (_, index) => ({
      host: hostOf(options, index + 1).name,
      port: options.port + index,
      security,
    }))
    for (let nodeId = 1; nodeId <= options.nodes; nodeId++) {
      const data = this.dataDirectory(nodeId)
      cpSync(kafka.template, data, { recursive: true })
      writeProperties(join(data, 'meta.properties'), {
        version: 1,
        'cluster.id': clusterId,
        'node.id': nodeId,
        'directory.id': randomBytes(16).toString('base64url'),
      })
      writeProperties(`${data}.properties`, {
        ...nodeSettings(options, nodeId, data),
        ...options.settings,
      })
    }
  }

  get pids(): readonly number[] {
    for (const node of this.#nodes) node.assertAlive()
    return this.#nodes.map(({ child }) => must(child.pid, 'the process ID of a Kafka node'))
  }

  dataDirectory(nodeId: number): string {
    return join(this.#directory, `node-${nodeId}`)
  }

  async launch(): Promise<void> {
    await Promise.all(this.addresses.map((_, index) => this.restart(index + 1)))
  }

  async restart(nodeId: number): Promise<void> {
    const server = ['kafka.Kafka', `${this.dataDirectory(nodeId)}.properties`]
    // Linux may divide CPU time by process session, and each Trimaran node has its own.
    const node = new Running('setsid', [
      ...hostOf(this.#options, nodeId).launcher,
      'java',
      ...jvmOptions,
      logOption,
      '-cp',
      this.#classPath,
      ...server,
    ])
    this.#nodes[nodeId - 1] = node
    const address = must(this.addresses[nodeId - 1], `the address of node ${nodeId}`)
    const tryConnect = () => {
      node.assertAlive()
      return connect(address).catch(() => null)
    }
    // Frequent attempts would take CPU time from the starting JVM.
    const connection = await poll(`Kafka node ${nodeId} accepts connections`, tryConnect, 250)
    connection.close()
  }

  async stop(): Promise<void> {
    await Promise.all(this.#nodes.map(node => node.kill()))
    rmSync(this.#directory, { recursive: true, force: true })
  }
}
