/**
 * Lifecycle jobs for many partitions. Uses three nodes, since failover needs two replicas and a
 * surviving majority.
 */
import { readdir } from 'node:fs/promises'
import { spawnNode } from '@trimaran/local-cluster/processes/processes'
import { apis, errorCodes } from '@trimaran/protocol'
import type { KafkaConnection } from 'trimaran/client'
import {
  connect,
  deleteTopic,
  prepareBatch,
  poll,
  untilHealthy,
  withConnection,
} from '../client.ts'
import type { TrimaranCluster } from '../cluster.ts'
import { numbersBelow, jobTimeoutMs, pollIntervalMs, requireNone, type Series } from './job.ts'
import { Meter } from './meter.ts'

/** The topics grow with the job, so that work that is quadratic within one topic shows, too. */
const topicCount = 10
const latest = -1

const topicNames = (prefix: string): string[] =>
  numbersBelow(topicCount).map(index => `${prefix}-${index}`)

export const partitions: Series = {
  jobs: [
    ['create', 'create partitions'],
    ['write', 'write a record to each'],
    ['restart', 'restart their node after kill -9'],
    ['move', 'move them to two other nodes'],
    ['fail-over', 'fail over from one of these'],
    ['delete', 'delete them'],
  ],
  baseSize: 3_000,
  nodeCount: 3,
  async *run(cluster, size, warmUpSize, chosen) {
    const failsOver = chosen.includes('fail-over')
    const moves = failsOver || chosen.includes('move')
    // The controller is never killed, so that nodes have the same roles at both sizes.
    const controller = await untilHealthy(cluster.addresses)
    const [first = 0, second = 0] = cluster.nodeIds.filter(nodeId => nodeId !== controller)
    const restart = async (): Promise<void> => {
      await cluster.one('kill', first)
      // `cluster restart` would query the nodes for all their partitions again and again.
      spawnNode(cluster.directory, cluster.state, first)
      const listens = () => connect(cluster.address(first)).catch(() => null)
      const connection = await poll(`node ${first} listens`, listens, pollIntervalMs, jobTimeoutMs)
      connection.close()
    }
    const emptyStart = await (await Meter.of(cluster)).measure(restart)
    await untilHealthy(cluster.addresses)
    const holder = moves ? controller : first
    if (warmUpSize > 0) {
      const warm = new Topics(cluster, controller, topicNames('warm'), warmUpSize)
      await warm.create(first)
      await warm.write(first)
      if (moves) await warm.move(first, [second, controller])
      await warm.delete(holder)
    }

    const meter = await Meter.of(cluster)
    const topics = new Topics(cluster, controller, topicNames('wide'), size)
    yield await meter.measure(() => topics.create(first))
    yield await meter.measure(() => topics.write(first))
    const startAgain = () => restart().then(() => topics.untilServed(first, 1))
    const start = chosen.includes('restart') ? await meter.measure(startAgain) : null
    yield start && { ...start, cpuTimeMs: start.cpuTimeMs - emptyStart.cpuTimeMs }
    yield moves ? await meter.measure(() => topics.move(first, [second, controller])) : null
    const failOver = () => {
      process.kill(cluster.pid(second), 'SIGKILL')
      return topics.untilServed(controller, 1)
    }
    yield failsOver ? await meter.measure(failOver, [second]) : null
    yield await meter.measure(() => topics.delete(holder), failsOver ? [second] : [])
  },
}

/** Each step resolves when it has completed for every partition. */
class Topics {
  readonly #cluster: TrimaranCluster
  readonly #controller: number
  readonly #names: readonly string[]
  readonly #indexes: readonly number[]
  readonly #ids = new Map<string, string>()

  constructor(
    cluster: TrimaranCluster,
    controller: number,
    names: readonly string[],
    size: number,
  ) {
    this.#cluster = cluster
    this.#controller = controller
    this.#names = names
    this.#indexes = numbersBelow(Math.ceil(size / names.length))
  }

  async create(nodeId: number): Promise<void> {
    const assignments = this.#indexes.map(partitionIndex => ({
      partitionIndex,
      brokerIds: [nodeId],
    }))
    const configs = [{ name: 'min.insync.replicas', value: '1' }]
    await this.#each(this.#controller, async (connection, name) => {
      const topic = { name, numPartitions: -1, replicationFactor: -1, assignments, configs }
      const request = { topics: [topic], timeoutMs: jobTimeoutMs, validateOnly: false }
      const [created] = (await connection.request(apis.createTopics, request, jobTimeoutMs)).topics
      requireNone(`creating ${name}`, created?.errorCode)
      this.#ids.set(name, created?.topicId ?? '')
    })
    await this.untilServed(nodeId, 0)
  }

  write(leader: number): Promise<void> {
    const records = prepareBatch(1, 100)
    const partitionData = this.#indexes.map(index => ({ index, records }))
    return this.#each(leader, async (connection, name) => {
      const topicData = [{ name, topicId: this.#ids.get(name) ?? '', partitionData }]
      const request = { transactionalId: null, acks: -1, timeoutMs: jobTimeoutMs, topicData }
      const { responses } = await connection.request(apis.produce, request, jobTimeoutMs)
      for (const { errorCode } of responses.flatMap(each => each.partitionResponses))
        requireNone(`writing to ${name}`, errorCode)
    })
  }

  async move(from: number, replicas: readonly [number, number]): Promise<void> {
    const moves = this.#indexes.map(partitionIndex => ({ partitionIndex, replicas: [...replicas] }))
    await this.#each(this.#controller, async (connection, name) => {
      const topics = [{ name, partitions: moves }]
      const request = { timeoutMs: jobTimeoutMs, allowReplicationFactorChange: true, topics }
      const response = await connection.request(
        apis.alterPartitionReassignments,
        request,
        jobTimeoutMs,
      )
      for (const { errorCode } of [
        response,
        ...response.responses.flatMap(each => each.partitions),
      ])
        requireNone(`moving ${name}`, errorCode)
    })
    await this.untilServed(replicas[0], 1)
    await this.#untilRemoved(from)
  }

  async delete(holder: number): Promise<void> {
    for (const name of this.#names)
      await deleteTopic([this.#cluster.address(this.#controller)], name)
    await this.#untilRemoved(holder)
  }

  /** Waits until the node leads every partition with this end offset, polling only one of them. */
  untilServed(nodeId: number, endOffset: number): Promise<void> {
    return this.#each(nodeId, async (connection, name) => {
      const lacking = async (indexes: readonly number[]): Promise<number[]> => {
        const requested = indexes.map(partitionIndex => ({ partitionIndex, timestamp: latest }))
        const topics = [{ name, partitions: requested }]
        const request = { replicaId: -1, isolationLevel: 0, topics, timeoutMs: jobTimeoutMs }
        const response = await connection.request(apis.listOffsets, request, jobTimeoutMs)
        return response.topics
          .flatMap(topic => topic.partitions)
          .filter(({ errorCode, offset }) => errorCode !== errorCodes.NONE || offset !== endOffset)
          .map(({ partitionIndex }) => partitionIndex)
      }
      let left = this.#indexes
      const isServed = async (): Promise<true | null> => {
        if ((await lacking(left.slice(-1))).length === 0) left = await lacking(left)
        return left.length === 0 ? true : null
      }
      await poll(`node ${nodeId} serves ${name}`, isServed, pollIntervalMs, jobTimeoutMs)
    })
  }

  async #untilRemoved(nodeId: number): Promise<void> {
    const isRemoved = async (): Promise<true | null> => {
      const entries = await readdir(this.#cluster.dataDirectory(nodeId))
      return entries.some(entry => this.#names.some(name => entry.startsWith(name))) ? null : true
    }
    await poll(`node ${nodeId} has removed the logs`, isRemoved, 5 * pollIntervalMs, jobTimeoutMs)
  }

  #each(
    nodeId: number,
    work: (connection: KafkaConnection, name: string) => Promise<void>,
  ): Promise<void> {
    return withConnection([this.#cluster.address(nodeId)], async connection => {
      for (const name of this.#names) await work(connection, name)
    })
  }
}
