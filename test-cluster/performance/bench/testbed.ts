/** Owns the builds, the clusters and the temporary directory of a run. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { clientSecurityOf } from '@trimaran/client'
import { must } from '@trimaran/common'
import { createCertificateAuthority, issueCertificate } from '@trimaran/security/test-certificates'
import { allocatePorts } from '@trimaran/test-support/ports'
import type { Settings } from '../../support/cli-cluster.ts'
import { runOk } from '../../support/run.ts'
import { measureBackgroundCores, untilIdle } from './background-load.ts'
import { buildPackage, buildRelease, type Release, root } from './builds.ts'
import { probeEnvironment } from './bystander/stalls.ts'
import { seedTopic, untilHealthy } from './client.ts'
import { type Cluster, TrimaranCluster } from './cluster.ts'
import { installKafka, KafkaCluster, type KafkaInstallation } from './kafka.ts'
import { PinnedServers } from './per-core/servers.ts'
import { type Side, sides } from './results.ts'

/** `synced` is one node: Trimaran with its defaults, or Kafka with `flush.messages=1` topics. */
export type Topology = 'single' | 'synced' | 'tls' | 'replicated'

const portsPerSide = 10
/** Enough for the old data of all sides at 25 MB/s. */
const writebackTimeoutMs = 300_000

export class Testbed {
  readonly directory: string
  /** The directory of each Trimaran side's built package. */
  readonly packages = new Map<Side, string>()
  kafka: KafkaInstallation | null = null
  /** The sides whose processes have served a load, and so have compiled much of their code. */
  readonly warmSides = new Set<Side>()
  readonly #clusters = new Map<Side, Cluster>()
  readonly #prepared = new Map<Side, Map<object, Promise<unknown>>>()
  #writeback: Promise<unknown> = Promise.resolve()
  /** What the running clusters were started for. */
  #setup: Topology | object | null = null
  #pinned: PinnedServers | null = null
  #port = 0
  #tls: ReturnType<typeof createTlsConfig> | undefined

  constructor(directory: string) {
    this.directory = directory
  }

  async prepare(release: Release | null, hasKafka: boolean): Promise<void> {
    this.#port = await allocatePorts()
    this.packages.set('current', await buildPackage(root))
    if (release !== null) this.packages.set('release', await buildRelease(release))
    if (hasKafka) this.kafka = await installKafka(this.directory, this.#port)
  }

  get sides(): Side[] {
    return sides.filter(side => (side === 'kafka' ? this.kafka !== null : this.packages.has(side)))
  }

  get caFile(): string {
    return join(this.directory, 'ca.pem')
  }

  cluster(side: Side): Cluster {
    return must(this.#clusters.get(side), `the cluster of ${side}`)
  }

  /** Replaces the side's cluster with one that is not launched yet. */
  async create(side: Side, topology: Topology, isProbed = false): Promise<Cluster> {
    await this.stop(side)
    const tls = topology === 'tls' ? await (this.#tls ??= createTlsConfig(this.caFile)) : undefined
    const options = {
      nodes: topology === 'replicated' ? 3 : 1,
      port: this.#port + sides.indexOf(side) * portsPerSide,
      parent: this.directory,
      settings: tls?.settings ?? {},
      isSynced: topology === 'synced',
      ...(isProbed ? { env: probeEnvironment(this.directory) } : {}),
    }
    const built = this.packages.get(side)
    const cluster =
      built === undefined
        ? new KafkaCluster(must(this.kafka, 'Kafka'), options, tls?.security)
        : new TrimaranCluster({ ...options, main: join(built, 'bin/trimaran') }, tls?.security)
    this.#clusters.set(side, cluster)
    this.#prepared.set(side, new Map())
    return cluster
  }

  topicConfigs(side: Side): Settings {
    return side === 'kafka' && this.#setup === 'synced' ? { 'flush.messages': '1' } : {}
  }

  /** Runs `prepare` once per key for the side's current cluster. */
  once<T>(side: Side, key: object, prepare: () => Promise<T>): Promise<T> {
    const prepared = must(this.#prepared.get(side), `the cluster of ${side}`)
    if (!prepared.has(key)) prepared.set(key, prepare())
    return prepared.get(key) as Promise<T>
  }

  /** Flushes the page cache now, because the kernel would otherwise do so during later rounds. */
  startWriteback(): void {
    this.#writeback = runOk('sync', ['-f', this.directory], { timeoutMs: writebackTimeoutMs })
  }

  async untilWrittenBack(): Promise<void> {
    const pending = this.#writeback
    this.#writeback = Promise.resolve()
    await pending
  }

  /** Starts a cluster on every side, unless those of the previous workload can be reused. */
  async use(topology: Topology): Promise<void> {
    if (this.#setup === topology) return
    // Kafka differs only in its topics, so it needs no second warm-up.
    const keepsKafka = this.#setup === 'single' && topology === 'synced'
    if (!keepsKafka) await this.stopAll()
    for (const side of this.sides)
      if (side !== 'kafka' || !keepsKafka) await this.#launch(side, topology)
    this.#setup = topology
  }

  /** Stops the clusters, and returns the servers that the per-core workloads share. */
  async usePinned(): Promise<PinnedServers> {
    if (this.#pinned !== null) return this.#pinned
    await this.stopAll()
    const { directory, packages, kafka } = this
    const setup = { directory, packages, kafka, port: this.#port, isSynced: false, overrides: {} }
    return (this.#pinned = new PinnedServers(setup))
  }

  /** Like `use`, with the stall probe. Only workloads with the same `setup` share the clusters. */
  async useProbed(setup: { readonly topology: Topology }, needed: readonly Side[]): Promise<void> {
    if (this.#setup !== setup) await this.stopAll()
    // Thousands of idle partitions take CPU time. Kafka stays, because its warm-up is long.
    if (!needed.includes('release')) await this.stop('release')
    for (const side of needed)
      if (!this.#clusters.has(side)) await this.#launch(side, setup.topology, true)
    this.#setup = setup
  }

  async #launch(side: Side, topology: Topology, isProbed = false): Promise<void> {
    const cluster = await this.create(side, topology, isProbed)
    await cluster.launch()
    await untilHealthy(cluster.addresses)
  }

  /** Leaves no cluster running. Node writes its compile cache on a clean exit at the latest. */
  async fillCompileCaches(): Promise<void> {
    await this.stopAll()
    for (const side of this.packages.keys()) {
      const cluster = await this.create(side, 'replicated')
      await cluster.launch()
      await seedTopic(cluster.addresses, { name: 'first' })
      if (cluster instanceof TrimaranCluster) await cluster.command('down')
      await this.stop(side)
    }
  }

  get #pids(): number[] {
    return [...this.#clusters.values(), this.#pinned].flatMap(servers => servers?.pids ?? [])
  }

  logsOfExitedNodes(): string[] {
    return [...this.#clusters.values()].flatMap(cluster =>
      cluster instanceof TrimaranCluster ? cluster.logsOfExitedNodes() : [],
    )
  }

  backgroundCores(): Promise<number> {
    return measureBackgroundCores(this.#pids)
  }

  untilIdle(): Promise<void> {
    return untilIdle(this.#pids)
  }

  async stop(side: Side): Promise<void> {
    const cluster = this.#clusters.get(side)
    this.#clusters.delete(side)
    this.warmSides.delete(side)
    this.#setup = null
    await cluster?.stop()
  }

  async stopAll(): Promise<void> {
    const pinned = this.#pinned
    this.#pinned = null
    await Promise.all([pinned?.stop(), ...sides.map(side => this.stop(side))])
  }
}

/** Returns the settings that enable TLS on the client listener, and those for its clients. */
async function createTlsConfig(caFile: string) {
  const authority = createCertificateAuthority()
  const hosts = ['localhost', '127.0.0.1']
  const { key, certificate } = issueCertificate(authority, { subject: 'node', hosts })
  const keyStore = join(caFile, '../node.pem')
  writeFileSync(keyStore, key + certificate)
  writeFileSync(caFile, authority.certificate)
  const trust = { 'ssl.truststore.type': 'PEM', 'ssl.truststore.location': caFile }
  const settings = {
    'listener.security.protocol.map': 'PLAINTEXT:SSL,CONTROLLER:PLAINTEXT',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.location': keyStore,
    ...trust,
  }
  const properties = new Map(Object.entries({ 'security.protocol': 'SSL', ...trust }))
  return { settings, security: await clientSecurityOf(properties) }
}
