import { internalTopics } from '@trimaran/broker'
import { ClusterError, type NodeId } from '@trimaran/common'
import type { TopicImage } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import { listNames } from '../support/warnings.ts'
import { type Admin, requireSuccess } from './admin.ts'
import { stringifyConfigs, type NewTopicOptions } from './options.ts'
import { checkLeaderOf, checkName, checkNewTopic } from './option-rules.ts'

/** Creates, lists and deletes the topics of an in-process cluster. */
export class Topics {
  readonly #admin: Admin

  constructor(admin: Admin) {
    this.#admin = admin
  }

  get names(): string[] {
    const { image, schemasTopic } = this.#admin.nodes
    return [...(image?.topicsByName.keys() ?? [])]
      .filter(name => !internalTopics.has(name) && name !== schemasTopic)
      .sort()
  }

  /** Throws if the topic does not exist. The error lists the existing topics. */
  requireTopic(method: string, name: string): TopicImage {
    const topic = this.#admin.nodes.image?.topicsByName.get(name)
    if (topic !== undefined) return topic
    const names = listNames('topic', this.names)
    const kafkaError = 'UNKNOWN_TOPIC_OR_PARTITION'
    throw new ClusterError('BAD_CONFIG', `${method}: there is no topic ${name}; ${names}`, {
      kafkaError,
    })
  }

  leaderOf(topic: string, partition: number): NodeId | null {
    checkLeaderOf(topic, partition)
    return this.#admin.nodes.leaderOf(topic, partition)
  }

  async create(options: NewTopicOptions): Promise<void> {
    checkNewTopic(options)
    const { name, partitions, replicationFactor, configs } = options
    const { topics } = await this.#admin.request('createTopics', {
      validateOnly: false,
      client: null,
      topics: [
        {
          name,
          partitionCount: Number(partitions ?? -1),
          replicationFactor: Number(replicationFactor ?? Math.min(3, this.#admin.nodes.ids.length)),
          assignments: [],
          configs: Object.entries(stringifyConfigs(configs)).map(([key, value]) => ({
            name: key,
            value,
          })),
        },
      ],
    })
    requireSuccess(`topic ${name}`, topics[0])
    await this.#admin.awaitPropagation(
      image => image.topicsByName.has(name),
      `topic ${name} did not propagate to all nodes`,
    )
  }

  async delete(name: string): Promise<void> {
    checkName('deleteTopic', 'topic', name)
    this.requireTopic('deleteTopic', name)
    await this.#delete([name], false)
  }

  /** Ignores topics that are deleted concurrently. */
  async deleteAll(): Promise<void> {
    if (this.names.length > 0) await this.#delete(this.names, true)
  }

  async #delete(names: readonly string[], ignoresMissing: boolean): Promise<void> {
    const { topics } = await this.#admin.request('deleteTopics', {
      topics: names.map(name => ({ name, topicId: null })),
      client: null,
    })
    for (const topic of topics) {
      if (!ignoresMissing || topic.errorCode !== errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
        requireSuccess(`topic ${topic.name}`, topic)
    }
    await this.#admin.awaitPropagation(
      image => topics.every(({ topicId }) => !image.topicsById.has(topicId)),
      'the topic deletion did not propagate to all nodes',
    )
  }
}
