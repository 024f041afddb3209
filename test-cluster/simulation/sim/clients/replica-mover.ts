import type { NodeId } from '@trimaran/common'
import { apis, errorCodes } from '@trimaran/protocol'
import { violated } from '../../checkers/violation.ts'
import { type KafkaClient, responseOrNull } from './kafka-client.ts'

const throttleKey = 'replica.alter.log.dirs.io.max.bytes.per.second'
const brokerResource = 4

/** Moves one broker's replicas between its log directories, and throttles and cordons them. */
export class ReplicaMover {
  readonly #client: KafkaClient
  readonly #nodeId: NodeId

  constructor(client: KafkaClient, nodeId: NodeId) {
    this.#client = client
    this.#nodeId = nodeId
    client.requestTimeoutMs = 500
  }

  async run(pauseMaxMs: number): Promise<void> {
    const { random, shared } = this.#client
    while (!shared.isHealed || shared.progress.isPending(this.#client.name)) {
      await this.#client.sleep(
        random.between(1, shared.isHealed ? 200 : pauseMaxMs * shared.nodes.size),
      )
      const { paths, replicas } = await this.#describe()
      if (paths.length < 2 || replicas.length === 0) {
        // With nothing to move, describing the directories is all that this client can do.
        if (paths.length > 0) this.#client.completed('admin request')
        continue
      }
      if (random.chance(1, 10))
        await this.#configure(throttleKey, random.pick(['20000', '100000', null]))
      if (random.chance(1, 12))
        await this.#configure('cordoned.log.dirs', random.pick([random.pick(paths), null]))
      const { name, partition, path } = random.pick(replicas)
      await this.#move(name, partition, random.pick(paths.filter(other => other !== path)))
      // A second request retargets, cancels or reverses the move, depending on its progress.
      while (random.chance(1, 4)) {
        await this.#client.sleep(random.pick([0, 2, 10, 40]))
        await this.#move(name, partition, random.pick(paths))
      }
    }
  }

  async #describe() {
    const response = await responseOrNull(
      this.#client.call(this.#nodeId, apis.describeLogDirs, { topics: null }),
    )
    const results = response?.results ?? []
    const replicas = results.flatMap(({ logDir: path, topics }) =>
      topics.flatMap(({ name, partitions }) =>
        partitions.map(({ partitionIndex, isFutureKey }) => {
          if (isFutureKey) this.#client.shared.marks.hit('describeLogDirs: future replica')
          return { name, partition: partitionIndex, path }
        }),
      ),
    )
    return { paths: results.map(({ logDir }) => logDir), replicas }
  }

  async #move(name: string, partition: number, path: string): Promise<void> {
    const dirs = [{ path, topics: [{ name, partitions: [partition] }] }]
    const response = await responseOrNull(
      this.#client.call(this.#nodeId, apis.alterReplicaLogDirs, { dirs }),
    )
    const devices = this.#client.shared.nodes.get(this.#nodeId)?.disks.all ?? []
    const wasRemoved = devices.every(device => device.path !== path)
    if (response === null || wasRemoved) return
    const errorCode = response.results[0]?.partitions[0]?.errorCode
    if (errorCode === undefined || errorCode === errorCodes.LOG_DIR_NOT_FOUND)
      return violated('S3', `node ${this.#nodeId} does not accept ${path}, which it described`)
    if (errorCode === errorCodes.NONE) this.#client.completed('admin request')
    this.#client.shared.marks.countResponse('alterReplicaLogDirs', errorCode)
  }

  /** A null value deletes the config. */
  async #configure(name: string, value: string | null): Promise<void> {
    const configs = [{ name, value, configOperation: value === null ? 1 : 0 }]
    const response = await responseOrNull(
      this.#client.call(this.#nodeId, apis.incrementalAlterConfigs, {
        resources: [{ resourceType: brokerResource, resourceName: `${this.#nodeId}`, configs }],
        validateOnly: false,
      }),
    )
    if (value !== null && response?.responses[0]?.errorCode === errorCodes.NONE)
      this.#client.shared.marks.hit(`configured: ${name}`)
  }
}
