import { anonymousPrincipal, type Offset } from '@trimaran/common'
import type { Image, MirrorState } from '@trimaran/metadata'
import { apis, decodeBatch, type DecodedRecord, errorCodes, forEachBatch } from '@trimaran/protocol'
import type { Dump, Side } from '../../checkers/mirror/history.ts'
import { Violation } from '../../checkers/violation.ts'
import { admin } from '../access/access-cluster.ts'
import { AbortedFilter } from '../clients/transactions/aborted-filter.ts'
import { clusterProblem } from '../liveness.ts'
import { ScenarioCluster } from '../scenarios/cluster.ts'
import type { ScenarioEnvironment } from '../scenarios/environment.ts'
import { calmNetwork, createRandomStreams } from '../swarm.ts'
import { toConfigs } from '../tiering/profile.ts'
import { fieldsText } from '../trace.ts'

/** Warnings about a repair or a loss. */
const alarms = /lost|rebuilding|quarantined|corrupt|damaged|missing/

const properties = (nodeCount: number) => ({
  'broker.session.timeout.ms': 1_000,
  'broker.heartbeat.interval.ms': 300,
  'controller.quorum.election.timeout.ms': 200,
  'controller.quorum.fetch.timeout.ms': 800,
  'controller.quorum.election.backoff.max.ms': 300,
  'replica.fetch.backoff.ms': 100,
  'replica.lag.time.max.ms': 1_500,
  'request.timeout.ms': 1_500,
  'default.replication.factor': nodeCount,
  'min.insync.replicas': Math.min(2, nodeCount),
  'offsets.topic.num.partitions': 2,
  'offsets.topic.replication.factor': nodeCount,
  'transaction.state.log.num.partitions': 1,
  'transaction.state.log.replication.factor': nodeCount,
  'transaction.state.log.min.isr': Math.min(2, nodeCount),
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': 500,
  'log.retention.check.interval.ms': 500,
  'log.cleaner.backoff.ms': 300,
})

/** The source or the target. Partitions are named `topic-index`. */
export class MirrorCluster extends ScenarioCluster {
  readonly side: Side
  hasCrashed = false

  constructor(env: ScenarioEnvironment, side: Side, nodeCount: number) {
    // A mirror that keeps the target's default retention loses its records.
    const retention = { 'log.retention.ms': side === 'source' ? -1 : 3_600_000 }
    const configs = toConfigs({ ...properties(nodeCount), ...retention })
    super(`the ${side}`, {
      runner: env.runner,
      streams: createRandomStreams(env.streams.cluster.uint32()),
      swarm: {
        nodeCount,
        properties: new Map(configs.map(({ name, value }) => [name, value])),
        network: calmNetwork,
        disk: { syncMinUs: 100, syncMaxUs: 2_000, stallOneIn: 0, stallMaxUs: 0 },
      },
      spec: { clusterId: side.padEnd(22, 'A') },
      settings: {
        superUsers: new Set([admin.principal, anonymousPrincipal]),
        allowsIfNoAclFound: false,
      },
      log: (nodeId, level, phrase, fields) => {
        env.log(nodeId, `${side}: ${level}`, phrase, fields)
        const isUnsynced =
          fields['isOfUnsyncedTail'] === true || phrase === 'missing topic id restored'
        if (isUnsynced && this.nodes[nodeId - 1]?.lostWrites) return
        // After the promotion, tombstones can expire as in any compacted topic with old records.
        const mayExpire =
          fields['topic'] === 'compacted' && this.stateOf('compacted') !== 'mirroring'
        if (mayExpire && String(fields['reason']).includes('may have removed the tombstone')) return
        if (side === 'target' && (level === 'error' || (level === 'warn' && alarms.test(phrase))))
          env.runner.fail(new Violation('X7', `the target logs: ${phrase} ${fieldsText(fields)}`))
      },
    })
    this.side = side
    env.clusters.add(this)
  }

  /** Never goes back, although a restarted node replays its metadata. */
  override get image(): Image {
    const [previous, current] = [this.lastImage, super.image]
    this.lastImage = previous && previous.endOffset > current.endOffset ? previous : current
    return this.lastImage
  }

  locate(name: string) {
    const [topic = '', index] = name.split('-')
    const { id: topicId = '', partitions = [] } = this.image.topicsByName.get(topic) ?? {}
    const partition = Number(index)
    return { topic, topicId, partition, leader: partitions[partition]?.leader ?? -1 }
  }

  partitionsOf(topic: string): string[] {
    return this.image.topicsByName.get(topic)?.partitions.map((_, at) => `${topic}-${at}`) ?? []
  }

  stateOf(topic: string): MirrorState {
    return this.image.topicsByName.get(topic)?.mirror?.state ?? 'none'
  }

  waitUntilHealthy(): Promise<void> {
    return this.waitFor('X8: recovery', () => clusterProblem(this.nodes, this.image))
  }

  async createTopic(
    name: string,
    numPartitions: number,
    configs: Record<string, unknown>,
    replicationFactor = -1,
  ): Promise<void> {
    const topics = [
      { name, numPartitions, replicationFactor, assignments: [], configs: toConfigs(configs) },
    ]
    await this.retry(`the creation of ${name}`, async () => {
      const request = { topics, timeoutMs: 1_000, validateOnly: false }
      return (await this.request('any', apis.createTopics, request))?.topics[0]
    })
  }

  async addPartition(name: string): Promise<void> {
    const count = this.partitionsOf(name).length + 1
    const topics = [{ name, count, assignments: null }]
    await this.waitFor('a new partition', async () => {
      await this.request('any', apis.createPartitions, {
        topics,
        timeoutMs: 1_000,
        validateOnly: false,
      })
      return this.partitionsOf(name).length === count ? null : `${name} is unchanged`
    })
  }

  async #listOffset(name: string, timestamp: number): Promise<Offset> {
    const { offset } = await this.retry(`ListOffsets of ${name}`, async () => {
      const { topic, partition, leader } = this.locate(name)
      const partitions = [{ partitionIndex: partition, currentLeaderEpoch: -1, timestamp }]
      const request = { replicaId: -1, topics: [{ name: topic, partitions }], timeoutMs: 1_000 }
      return (await this.request(leader, apis.listOffsets, request as never))?.topics[0]
        ?.partitions[0]
    })
    return offset
  }

  endOffset(name: string): Promise<Offset> {
    return this.#listOffset(name, -1)
  }

  /** Reads to the high watermark, and so waits for open transactions. */
  async dump(name: string): Promise<Dump> {
    const startOffset = await this.#listOffset(name, -2)
    const endOffset = await this.endOffset(name)
    const records: DecodedRecord[] = []
    let offset = startOffset
    await this.waitFor('X1: reading', async () => {
      while (offset < endOffset) {
        const nextOffset = await this.#fetch(name, offset, records)
        if (nextOffset === offset) return `${name}@${offset} of ${endOffset}`
        offset = nextOffset
      }
      return null
    })
    return { startOffset, endOffset, records }
  }

  async #fetch(name: string, fetchOffset: Offset, into: DecodedRecord[]): Promise<Offset> {
    const { topic, topicId, partition, leader } = this.locate(name)
    const maxBytes = 1_000_000
    const topics = [
      { topic, topicId, partitions: [{ partition, fetchOffset, partitionMaxBytes: maxBytes }] },
    ]
    const request = { maxWaitMs: 0, minBytes: 1, maxBytes, isolationLevel: 1, topics, rackId: '' }
    const result = (await this.request(leader, apis.fetch, request as never))?.responses[0]
      ?.partitions[0]
    if (result?.errorCode === errorCodes.OFFSET_OUT_OF_RANGE)
      return Math.max(fetchOffset, await this.#listOffset(name, -2))
    const bytes = result?.records ?? new Uint8Array(0)
    const filter = new AbortedFilter(result?.abortedTransactions ?? [])
    let nextOffset = fetchOffset
    forEachBatch(bytes, (header, at) => {
      const { records } = decodeBatch(bytes, at)
      nextOffset = header.lastOffset + 1
      if (filter.shows(header, records))
        into.push(...records.filter(each => each.offset >= fetchOffset))
    })
    return nextOffset
  }

  async coordinator(kind: 'group' | 'transaction', key: string): Promise<number> {
    const request = { key, keyType: kind === 'group' ? 0 : 1 }
    return (await this.request('any', apis.findCoordinator, request, { version: 3 }))?.nodeId ?? -1
  }

  groupOffset(groupId: string, name: string) {
    const { topic, partition } = this.locate(name)
    const topics = [{ name: topic, partitionIndexes: [partition] }]
    return this.retry(`OffsetFetch of ${groupId}`, async () => {
      const nodeId = await this.coordinator('group', groupId)
      const request = { groupId, topics, requireStable: true }
      const response = await this.request(nodeId, apis.offsetFetch, request, { version: 7 })
      return response?.errorCode === errorCodes.NONE ? response.topics[0]?.partitions[0] : undefined
    })
  }
}
