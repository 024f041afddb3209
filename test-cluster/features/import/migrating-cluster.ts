/** A secured cluster whose nodes run Apache Kafka or Trimaran from the same server.properties. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { must, uuidFromBytes } from '@trimaran/common'
import kafkajs, { type Kafka } from 'kafkajs'
import { apache, startApache } from '../../support/apache.ts'
import { cliMain, type Outcome, run, Running } from '../../support/run.ts'

export interface Layout {
  readonly version: string
  readonly controllerIds: readonly number[]
  readonly hasDynamicQuorum: boolean
}

const brokerIds = [1, 2, 3]
const uuid = (fill: number): string => uuidFromBytes(new Uint8Array(16).fill(fill))
const listenerOffsets = { INTERNAL: 0, CLIENT: 10, CONTROLLER: 20, node: 30 }

export class MigratingCluster {
  readonly nodeIds: readonly number[]
  readonly kafkaRoot: string
  readonly #root: string
  readonly #port: number
  readonly #layout: Layout
  readonly #processes = new Map<number, Running>()

  constructor(root: string, port: number, layout: Layout) {
    this.#root = root
    this.#port = port
    this.#layout = layout
    this.kafkaRoot = join(root, 'kafka')
    this.nodeIds = [...new Set([...brokerIds, ...layout.controllerIds])]
  }

  get bootstrap(): string {
    return this.#address('INTERNAL', 3)
  }

  async format(): Promise<void> {
    const { version, controllerIds, hasDynamicQuorum } = this.#layout
    const voters = controllerIds.map(id => `${id}@${this.#address('CONTROLLER', id)}:${uuid(id)}`)
    for (const id of this.nodeIds) {
      writeFileSync(this.#configFile(id), this.#properties(id))
      const args = ['format', '-t', uuid(9), '-c', this.#configFile(id)]
      if (hasDynamicQuorum && controllerIds.includes(id))
        args.push('--initial-controllers', voters.join())
      const { code, stderr } = await startApache(version, 'kafka-storage', args).outcome(600_000)
      if (code !== 0) throw new Error(`cannot format node ${id}: ${stderr}`)
    }
  }

  startKafka(): void {
    for (const id of this.nodeIds)
      this.#processes.set(
        id,
        startApache(this.#layout.version, 'kafka.Kafka', [this.#configFile(id)]),
      )
  }

  startTrimaran(id: number): void {
    this.#processes.set(id, new Running(process.execPath, [cliMain, 'start', ...this.#options(id)]))
  }

  import(id: number): Promise<Outcome> {
    const metadata = join(this.kafkaRoot, `${id}-metadata`)
    const sources = brokerIds.includes(id) ? [this.#logDirs(id), metadata] : [metadata]
    return run(process.execPath, [cliMain, 'import', ...sources, ...this.#options(id)])
  }

  async stop(signal: NodeJS.Signals, ids = [...this.#processes.keys()]): Promise<void> {
    const processes = ids.map(id => must(this.#processes.get(id), `node ${id} was not started`))
    for (const { child } of processes) child.kill(signal)
    await Promise.all(processes.map(each => each.outcome(400_000)))
  }

  /** The output of each node's latest process. */
  get logs(): string[] {
    return [...this.#processes.values()].map(({ stdout, stderr }) => stdout + stderr)
  }

  /** Without a user, the client is the anonymous super user. */
  client(username?: string): Kafka {
    return new kafkajs.Kafka({
      brokers: brokerIds.map(id => this.#address(username ? 'CLIENT' : 'INTERNAL', id)),
      ...(username && { sasl: { mechanism: 'scram-sha-512', username, password: 'secret' } }),
      logLevel: kafkajs.logLevel.NOTHING,
      retry: { initialRetryTime: 100, maxRetryTime: 1000, retries: 120 },
    })
  }

  /** Runs one of Apache's tools as the super user, and returns its sorted output lines. */
  async tool(commandLine: string): Promise<string[]> {
    const [name = '', ...args] = commandLine.split(' ')
    const { stdout } = await apache(name, ['--bootstrap-server', this.bootstrap, ...args])
    return stdout.split('\n').filter(Boolean).toSorted()
  }

  #address(listener: keyof typeof listenerOffsets, id: number): string {
    return `127.0.0.1:${this.#port + listenerOffsets[listener] + id}`
  }

  #configFile(id: number): string {
    return join(this.#root, `${id}.properties`)
  }

  #logDirs(id: number): string {
    return ['a', 'b'].map(disk => join(this.kafkaRoot, `${id}-${disk}`)).join()
  }

  #options(id: number): string[] {
    const target = join(this.#root, `trimaran-${id}`)
    const logDirs = id === 1 || id === 2 ? `${target}-a,${target}-b` : target
    const overrides = [`log.dirs=${logDirs}`, `metadata.log.dir=${target}-metadata`]
    // The nodes share a host, so they cannot all use the default port.
    if (!this.#layout.controllerIds.includes(id))
      overrides.push(`node.listener=${this.#address('node', id)}`)
    return ['-c', this.#configFile(id), ...overrides.flatMap(each => ['-o', each])]
  }

  #properties(id: number): string {
    const { controllerIds, hasDynamicQuorum } = this.#layout
    const [isBroker, isController] = [brokerIds.includes(id), controllerIds.includes(id)]
    const listeners = (['INTERNAL', 'CLIENT', 'CONTROLLER'] as const)
      .filter(name => (name === 'CONTROLLER' ? isController : isBroker))
      .map(name => `${name}://${this.#address(name, id)}`)
    const controllers = controllerIds.map(
      each => (hasDynamicQuorum ? '' : `${each}@`) + this.#address('CONTROLLER', each),
    )
    return `node.id=${id}
      process.roles=${[isBroker && 'broker', isController && 'controller'].filter(Boolean).join()}
      controller.quorum.${hasDynamicQuorum ? 'bootstrap.servers' : 'voters'}=${controllers.join()}
      listeners=${listeners.join()}
      listener.security.protocol.map=INTERNAL:PLAINTEXT,CLIENT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT
      controller.listener.names=CONTROLLER
      inter.broker.listener.name=INTERNAL
      sasl.enabled.mechanisms=SCRAM-SHA-512
      listener.name.client.scram-sha-512.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;
      authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
      super.users=User:ANONYMOUS
      log.dirs=${this.#logDirs(id)}
      metadata.log.dir=${this.kafkaRoot}/${id}-metadata
      metadata.log.max.snapshot.interval.ms=${id === 2 ? 3_600_000 : 3000 + id * 1000}
      offsets.topic.num.partitions=3
      transaction.state.log.num.partitions=3
      share.coordinator.state.topic.num.partitions=3
      group.initial.rebalance.delay.ms=0
      log.cleaner.backoff.ms=500
      log.initial.task.delay.ms=500
      log.flush.start.offset.checkpoint.interval.ms=500`
  }
}
