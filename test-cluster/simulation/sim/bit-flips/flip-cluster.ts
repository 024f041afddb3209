/** Three simulated nodes without injected faults, and the requests that the bit flip test needs. */
import { must, type NodeId } from '@trimaran/common'
import type { PartitionImage, TopicImage } from '@trimaran/metadata'
import { apis, errorCodes } from '@trimaran/protocol'
import type { Api, IncomingResponseOf, OutgoingRequestOf } from '@trimaran/protocol'
import { AccessCluster, admin } from '../access/access-cluster.ts'
import type { SimNode } from '../node-host.ts'
import { createRandomStreams } from '../swarm.ts'

export interface PartitionName {
  readonly topic: string
  readonly partition: number
}

export const segmentMs = 600_000

const properties = new Map([
  ['min.insync.replicas', '2'],
  ['auto.leader.rebalance.enable', 'false'],
  ['transaction.state.log.num.partitions', '1'],
  ['log.roll.ms', String(segmentMs)],
  ['log.retention.ms', '-1'],
  ['log.index.interval.bytes', '200'],
  ['log.cleaner.backoff.ms', '300'],
  ['log.cleaner.min.cleanable.ratio', '0'],
  ['replica.fetch.backoff.ms', '100'],
])

export class FlipCluster extends AccessCluster {
  /** The warnings and errors that the nodes have logged. */
  readonly warnings: readonly string[]

  constructor(seed: number) {
    const warnings: string[] = []
    const delays = { delayMinUs: 100, delayMaxUs: 300, lateMaxUs: 0 }
    super({
      streams: createRandomStreams(seed),
      swarm: {
        nodeCount: 3,
        // After a kill, recovery scans either the last segment or all of them.
        properties: new Map(properties).set(
          'log.flush.offset.checkpoint.interval.ms',
          seed % 2 === 0 ? '300' : '60000',
        ),
        network: { ...delays, lateOneIn: 0, lossOneIn: 0, repeatOneIn: 0 },
        disk: { syncMinUs: 100, syncMaxUs: 500, stallOneIn: 0, stallMaxUs: 0 },
      },
      // Without a tail cache, every fetch reads the files.
      budgets: { tailBytes: 1, unwrittenBytes: 1e6, responseBytes: 1e6 },
      settings: { superUsers: new Set([admin.principal]), allowsIfNoAclFound: true },
      log: (nodeId, level, phrase, { err }) => {
        if (level === 'warn' || level === 'error')
          warnings.push(`node ${nodeId}: ${phrase} ${err instanceof Error ? err.message : ''}`)
      },
    })
    this.warnings = warnings
  }

  node(nodeId: NodeId): SimNode {
    return must(this.nodes[nodeId - 1], `node ${nodeId} exists`)
  }

  /** Returns the newest metadata that any node has. */
  topic(name: string): TopicImage | undefined {
    const images = this.nodes.flatMap(({ node }) => node?.image ?? [])
    return images.sort((a, b) => b.endOffset - a.endOffset)[0]?.topicsByName.get(name)
  }

  imageOf({ topic, partition }: PartitionName): PartitionImage | undefined {
    return this.topic(topic)?.partitions[partition]
  }

  async request<A extends Api>(
    nodeId: NodeId,
    api: A,
    version: number,
    body: OutgoingRequestOf<A>,
  ): Promise<IncomingResponseOf<A>> {
    const exchange = await this.exchange(this.connect(this.node(nodeId), admin), api, version, body)
    return must(exchange, 'the connection stays open').response
  }

  /** Repeats a request to the partition's leader until it succeeds, as a client does. */
  async retry<T extends { readonly errorCode: number }>(
    name: PartitionName,
    send: (leader: NodeId) => Promise<T | undefined>,
  ): Promise<T> {
    for (let attempt = 1; ; attempt++, await this.pause(50)) {
      const leader = this.imageOf(name)?.leader ?? -1
      const result = leader < 0 ? undefined : await send(leader)
      if (result?.errorCode === errorCodes.NONE) return result
      if (attempt === 400 || result?.errorCode === errorCodes.OFFSET_OUT_OF_RANGE)
        throw new Error(`${name.topic}-${name.partition} fails with error ${result?.errorCode}`)
    }
  }

  async stopNode(node: SimNode): Promise<void> {
    await new Promise<void>(resolve => node.stop(resolve))
  }

  async startNode(node: SimNode): Promise<void> {
    node.start()
    await this.until(() => node.node?.broker?.isRegisteredAndUnfenced === true)
  }

  /** Waits until all replicas are in sync, and returns the leaderships to the preferred leaders. */
  async settle(names: readonly PartitionName[]): Promise<void> {
    await this.until(() => names.every(name => this.imageOf(name)?.isr.length === 3))
    const election = { electionType: 0, topicPartitions: null, timeoutMs: 5000 }
    await this.request(1, apis.electLeaders, 1, election)
    await this.pause(50)
  }
}
