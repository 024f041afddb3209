import { must, type NodeId } from '@trimaran/common'
import type { TierStatus } from '@trimaran/tiering/tier-status'
import { Ledger } from '../../checkers/tiering/ledger.ts'
import { Violation } from '../../checkers/violation.ts'
import { admin } from '../access/access-cluster.ts'
import { clusterProblem } from '../liveness.ts'
import type { DiskSnapshot } from '../node-host.ts'
import { ScenarioCluster } from '../scenarios/cluster.ts'
import { calmNetwork, createRandomStreams } from '../swarm.ts'
import { SimObjectStore } from '../tiering/object-store.ts'
import { type Bucket, BucketAccess } from './bucket.ts'
import type { Environment } from './environment.ts'
import { initialSecurity } from './security.ts'
import { clusterProperties, taskIntervalMs } from './settings.ts'

export interface ClusterOptions {
  readonly name: string
  readonly nodeCount: number
  readonly bucket: Bucket
  /** A bucket to restore from, which the cluster may only read. */
  readonly source?: Bucket | undefined
  /** The key prefix of another cluster, under which this one must change nothing. */
  readonly protectedPrefix?: string | undefined
}

export interface ClusterSnapshot {
  readonly disks: readonly DiskSnapshot[]
  readonly ledger: Ledger
}

interface LoggedProblem {
  readonly phrase: string
  readonly fields: Readonly<Record<string, unknown>>
}

function openStore(env: Environment, name: string, bucket: Bucket, protectedPrefix?: string) {
  const { runner, settings, random } = env
  const onChange = (key: string): void => {
    if (protectedPrefix !== undefined && key.startsWith(protectedPrefix))
      runner.fail(new Violation('S18', `${name} changes ${key} of its source`))
    if (key.endsWith('/owner') && ![...env.clusters].some(each => each.name === name))
      bucket.hasLateRenewal = true
  }
  return new SimObjectStore({
    world: runner.world,
    random: random.fork(random.uint32()),
    profile: settings.store,
    bucket: new BucketAccess(bucket, settings.store.keysPerPage, onChange),
    mark: what => env.mark(what),
    trace: env.isTracing ? what => env.note(`${name}: ${what}`) : null,
  })
}

/** One of the clusters of a run, with the ledger of what it has acknowledged. */
export class TierCluster extends ScenarioCluster {
  readonly env: Environment
  readonly bucket: Bucket
  readonly source: Bucket | undefined
  readonly store: SimObjectStore
  ledger = new Ledger()
  /** The ledger from when the brokers last reported that nothing was pending. */
  backedUp = new Ledger()
  /** The warnings and errors that the nodes have logged. */
  readonly problems: readonly LoggedProblem[]

  constructor(env: Environment, options: ClusterOptions) {
    const { name, nodeCount, bucket, source, protectedPrefix } = options
    const streams = createRandomStreams(env.random.uint32())
    const store = openStore(env, name, bucket, protectedPrefix)
    const problems: LoggedProblem[] = []
    super(name, {
      runner: env.runner,
      streams,
      swarm: {
        nodeCount,
        properties: clusterProperties(env.settings, nodeCount),
        network: calmNetwork,
        disk: { syncMinUs: 100, syncMaxUs: 2_000, stallOneIn: 0, stallMaxUs: 0 },
      },
      spec: {
        objectStore: store,
        sourceObjectStore: source && openStore(env, name, source, ''),
        initialSecurity,
      },
      settings: { superUsers: new Set([admin.principal]), allowsIfNoAclFound: false },
      log: (nodeId, level, phrase, fields) => {
        if (level === 'warn' || level === 'error') problems.push({ phrase, fields })
        env.log(nodeId, `${name}: ${level}`, phrase, fields)
      },
    })
    this.problems = problems
    this.env = env
    this.bucket = bucket
    this.source = source
    this.store = store
    env.clusters.add(this)
  }

  get tierId(): string {
    return must(this.image.tier, 'the cluster has a tier').id
  }

  tierStatus(nodeId: NodeId): TierStatus | undefined {
    return this.nodes[nodeId - 1]?.node?.status().tier
  }

  note(what: string): void {
    this.env.note(`! ${this.name}: ${what}`)
  }

  protected override describeFailures(): string[] {
    const failures = this.nodes.flatMap(({ id }) => this.tierStatus(id)?.failures ?? [])
    return failures.map(each => `${each.operation}: ${each.message}`)
  }

  waitUntilActive(phase: string): Promise<void> {
    return this.waitFor(phase, () => {
      const state = this.image.tier?.state
      return state === 'active' ? clusterProblem(this.nodes, this.image) : `the tier is ${state}`
    })
  }

  /** Waits until `tier status` shows nothing pending. A restore must then lose nothing (S17). */
  async waitForUploads(phase = 'S9: uploads'): Promise<void> {
    let pendingAtMs = this.world.nowMs
    let problem = ''
    await this.waitFor(phase, () => {
      for (const { id } of this.nodes) {
        const { pendingBytes = 1, backupAgeMs = 0, failures = [] } = this.tierStatus(id) ?? {}
        const hasFailure = failures.some(({ operation }) => !/delete|prune|read/.test(operation))
        if (pendingBytes === 0 && backupAgeMs === 0 && !hasFailure) continue
        pendingAtMs = this.world.nowMs
        problem = `node ${id} has ${pendingBytes} bytes pending, backup age ${backupAgeMs} ms`
      }
      // The status is refreshed periodically.
      return this.world.nowMs - pendingAtMs > 2 * taskIntervalMs ? null : problem
    })
    this.note('nothing is pending')
    this.backedUp = this.ledger.copy()
  }

  snapshot(): ClusterSnapshot {
    this.note('snapshot of all disks')
    return { disks: this.nodes.map(node => node.snapshotDisk()), ledger: this.ledger.copy() }
  }

  /** Kills the nodes and replaces their disks. */
  loadSnapshot({ disks, ledger }: ClusterSnapshot): void {
    this.note('all disks are replaced with the snapshot')
    for (const [at, node] of this.nodes.entries()) {
      node.crash('process')
      node.loadDisk(must(disks[at], 'the snapshot has as many nodes'))
    }
    this.ledger = ledger.copy()
  }

  destroy(): void {
    this.note('all disks are destroyed')
    this.lastImage = this.image
    for (const node of this.nodes) node.crash('lose-all')
    this.env.clusters.delete(this)
  }
}
