import { must, type NodeId, type Prng } from '@trimaran/common'
import type { TierStatus } from '@trimaran/common/tier-status'
import type { Image } from '@trimaran/metadata'
import { errorCodes, versionRange } from '@trimaran/protocol'
import type { Api, IncomingResponseOf, OutgoingRequestOf } from '@trimaran/protocol'
import { Ledger } from '../../checkers/tiering/ledger.ts'
import { Violation } from '../../checkers/violation.ts'
import { AccessCluster, admin } from '../access/access-cluster.ts'
import { LivenessError } from '../failure.ts'
import { clusterProblem } from '../liveness.ts'
import type { DiskSnapshot } from '../node-host.ts'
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

const stepMaxMs = 30_000
const requestTimeoutMs = 2_000
const retryMs = 50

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
export class TierCluster extends AccessCluster {
  readonly env: Environment
  readonly name: string
  readonly bucket: Bucket
  readonly source: Bucket | undefined
  readonly store: SimObjectStore
  readonly random: Prng
  ledger = new Ledger()
  /** The ledger from when the brokers last reported that nothing was pending. */
  backedUp = new Ledger()
  /** The warnings and errors that the nodes have logged. */
  readonly problems: readonly LoggedProblem[]
  #lastImage: Image | undefined

  constructor(env: Environment, options: ClusterOptions) {
    const { name, nodeCount, bucket, source, protectedPrefix } = options
    const streams = createRandomStreams(env.random.uint32())
    const store = openStore(env, name, bucket, protectedPrefix)
    const problems: LoggedProblem[] = []
    super({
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
    this.name = name
    this.bucket = bucket
    this.source = source
    this.store = store
    this.random = streams.clients
    env.clusters.add(this)
  }

  /** The newest metadata of any running node, or the last that was seen. */
  get image(): Image {
    const images = this.nodes.flatMap(({ node }) => node?.image ?? [])
    this.#lastImage = images.toSorted((a, b) => b.endOffset - a.endOffset)[0] ?? this.#lastImage
    return must(this.#lastImage, 'the cluster has started')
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

  /** Returns undefined if there is no response. The default version is the latest. */
  async request<A extends Api>(
    to: NodeId | 'any',
    api: A,
    body: OutgoingRequestOf<A>,
    { version = versionRange(api.versions as never).max, timeoutMs = requestTimeoutMs } = {},
  ): Promise<IncomingResponseOf<A> | undefined> {
    const node = to === 'any' ? this.random.pick(this.nodes) : this.nodes[to - 1]
    if (node === undefined) return undefined
    const connection = this.connect(node, admin)
    const { world } = this
    const cancel = world.after(timeoutMs * 1000, world.outside, () => connection.serverDied())
    const exchange = await this.exchange(connection, api, version, body)
    cancel()
    node.clients.delete(connection)
    return exchange?.response
  }

  /** Waits until `findProblem` returns null. */
  async waitFor(
    phase: string,
    findProblem: () => string | null | Promise<string | null>,
  ): Promise<void> {
    const deadlineMs = this.world.nowMs + stepMaxMs
    for (let problem = await findProblem(); problem !== null; problem = await findProblem()) {
      if (this.world.nowMs > deadlineMs) {
        const failures = this.nodes.flatMap(({ id }) => this.tierStatus(id)?.failures ?? [])
        const causes = new Set(failures.map(each => `\n  ${each.operation}: ${each.message}`))
        throw new LivenessError(
          `${phase} timed out in ${this.name}: ${problem}${[...causes].join('')}`,
        )
      }
      await this.pause(retryMs)
    }
  }

  /** Repeats a request until it succeeds. */
  async retry<T extends { readonly errorCode: number; readonly errorMessage?: string | null }>(
    phase: string,
    send: () => Promise<T | undefined>,
  ): Promise<T> {
    let result: T | undefined
    await this.waitFor(phase, async () => {
      result = await send()
      if (result?.errorCode === errorCodes.NONE) return null
      return result ? `error ${result.errorCode} ${result.errorMessage ?? ''}` : 'no response'
    })
    return must(result, 'the request has succeeded')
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
    this.#lastImage = this.image
    for (const node of this.nodes) node.crash('lose-all')
    this.env.clusters.delete(this)
  }
}
