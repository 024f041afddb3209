/** Collects a broker's responses about its two log directories, before and after one fails. */
import { must } from '@trimaran/common'
import { apis, errorInfo } from '@trimaran/protocol'
import type { KafkaConnection } from 'trimaran/client'
import { until } from '../../support/run.ts'

const timeoutMs = 120_000
const brokerResource = 4
const errorName = (errorCode: number): string => errorInfo(errorCode).name

export interface ProbeOptions {
  readonly broker: KafkaConnection
  readonly nodeId: number
  readonly otherNodeId: number
  readonly logDirs: readonly string[]
}

type Responses = Record<string, string>

/**
 * Each topic has one partition. `first` is only in the first directory, `second` is in the second
 * directory and on the other node, and `elsewhere` is only on the other node.
 */
export class LogDirProbe {
  readonly #options: ProbeOptions
  readonly #broker: KafkaConnection
  readonly #first: string
  readonly #second: string

  constructor(options: ProbeOptions) {
    this.#options = options
    this.#broker = options.broker
    this.#first = must(options.logDirs[0], 'the first directory')
    this.#second = must(options.logDirs[1], 'the second directory')
  }

  async createTopics(): Promise<void> {
    const { nodeId, otherNodeId } = this.#options
    const replicas = { elsewhere: [otherNodeId], first: [nodeId], second: [nodeId, otherNodeId] }
    const configs = [{ name: 'min.insync.replicas', value: '1' }]
    const topics = Object.entries(replicas).map(([name, brokerIds]) => {
      const assignments = [{ partitionIndex: 0, brokerIds }]
      return { name, numPartitions: -1, replicationFactor: -1, assignments, configs }
    })
    await this.#broker.requestVersion(apis.createTopics, 5, {
      topics,
      timeoutMs,
      validateOnly: false,
    })
    await this.place('first', this.#first)
    await this.place('second', this.#second)
  }

  /** Moves a replica, and waits until it is in no other directory. */
  async place(topic: string, path: string): Promise<void> {
    const isAccepted = async () => (await this.#move(topic, path)) === 'NONE'
    await until(`${topic} starts to move`, isAccepted, timeoutMs)
    const hasMoved = async () =>
      (await this.#directories(topic)).every(
        ({ logDir, topics }) =>
          topics.some(each => each.partitions.length > 0) === (logDir === path),
      )
    await until(`${topic} is in ${path}`, hasMoved, timeoutMs)
  }

  async whileOnline(): Promise<Responses> {
    const second = this.#second
    const responses: Responses = {
      'move to the current directory': await this.#move('second', second),
      'move to an unknown directory': await this.#move('first', `${second}-unknown`),
      'move to a relative path': await this.#move('first', 'data-2'),
      'move to an empty path': await this.#move('first', ''),
      'move to a path with a trailing slash': await this.#move('second', `${second}/`),
      'move an unknown topic': await this.#move('unknown', second),
      'move an unknown topic to an unknown directory': await this.#move(
        'unknown',
        `${second}-unknown`,
      ),
      'move an unknown partition': await this.#move('first', second, 7),
      'move a negative partition': await this.#move('first', second, -1),
      'move a replica of another broker': await this.#move('elsewhere', second),
      'describe a replica': await this.#describe('second'),
      'describe an unknown topic': await this.#describe('unknown'),
      'describe an unknown partition': await this.#describe('first', 7),
      'describe a replica of another broker': await this.#describe('elsewhere'),
    }
    await this.#cordonSecond(true)
    responses['move to a cordoned directory'] = await this.#move('first', second)
    responses['describe a cordoned directory'] = await this.#describe('second')
    await this.#cordonSecond(false)
    return responses
  }

  async afterFailure(): Promise<Responses> {
    const hasFailedOver = async () => (await this.#metadata('second')).includes('leader other')
    await until('the offline replica has lost its leadership', hasFailedOver, timeoutMs)
    return {
      'move to an offline directory': await this.#move('first', this.#second),
      'move an offline replica': await this.#move('second', this.#first),
      'move an unknown topic to an offline directory': await this.#move('unknown', this.#second),
      'move a replica of another broker to an offline directory': await this.#move(
        'elsewhere',
        this.#second,
      ),
      'describe an offline replica': await this.#describe('second'),
      'describe a surviving replica': await this.#describe('first'),
      'metadata of an offline replica': await this.#metadata('second'),
      'metadata of a surviving replica': await this.#metadata('first'),
    }
  }

  async #move(name: string, path: string, partition = 0): Promise<string> {
    const dirs = [{ path, topics: [{ name, partitions: [partition] }] }]
    const { results } = await this.#broker.requestVersion(apis.alterReplicaLogDirs, 2, { dirs })
    return errorName(must(results[0]?.partitions[0], 'a result').errorCode)
  }

  async #directories(topic: string, partition = 0) {
    const topics = [{ topic, partitions: [partition] }]
    const { results } = await this.#broker.requestVersion(apis.describeLogDirs, 5, { topics })
    return this.#options.logDirs.map(path =>
      must(
        results.find(each => each.logDir === path),
        path,
      ),
    )
  }

  async #describe(topic: string, partition = 0): Promise<string> {
    const described = (await this.#directories(topic, partition)).map(each => {
      const size = each.totalBytes < 0 && each.usableBytes < 0 ? ' no size' : ''
      const topics = each.topics.map(({ name }) => name).join()
      return `${errorName(each.errorCode)} [${topics}]${size}${each.isCordoned ? ' cordoned' : ''}`
    })
    return described.join(', ')
  }

  async #metadata(name: string): Promise<string> {
    const { topics } = await this.#broker.requestVersion(apis.metadata, 9, { topics: [{ name }] })
    const { errorCode, leaderId, isrNodes, offlineReplicas } = must(topics[0]?.partitions[0], name)
    const roles = { [this.#options.nodeId]: 'self', [this.#options.otherNodeId]: 'other' }
    const [leader, isr, offline] = [[leaderId], isrNodes, offlineReplicas].map(ids =>
      ids.map(id => roles[id] ?? id).join(),
    )
    return `${errorName(errorCode)}, leader ${leader}, ISR [${isr}], offline [${offline}]`
  }

  async #cordonSecond(isCordoned: boolean): Promise<void> {
    const value = isCordoned ? this.#second : ''
    const configs = [{ name: 'cordoned.log.dirs', value, configOperation: 0 }]
    const resources = [
      { resourceType: brokerResource, resourceName: `${this.#options.nodeId}`, configs },
    ]
    const request = { resources, validateOnly: false }
    const { responses } = await this.#broker.requestVersion(
      apis.incrementalAlterConfigs,
      1,
      request,
    )
    if (responses[0]?.errorCode !== 0) throw new Error(JSON.stringify(responses))
    const applies = async () => (await this.#directories('second'))[1]?.isCordoned === isCordoned
    await until('the cordon has changed', applies, timeoutMs)
  }
}
