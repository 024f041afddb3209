import { internalTopics } from '@trimaran/broker'
import { ClusterError } from '@trimaran/common'
import { parseConfigValue, topicConfigs, type TopicImage } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import { reportProblems, unknownOptionMessage } from '../support/arguments.ts'
import { listNames } from '../support/warnings.ts'
import { type Admin, requireSuccess } from './admin.ts'
import { type ConfigValues, stringifyConfigs, type NewTopicOptions } from './options.ts'

/** Unlike the controller's errors, these suggest a key and name the valid values. */
export function checkTopicConfigs(configs: ConfigValues): void {
  const problems = Object.entries(configs).flatMap(([key, value]) => {
    const def = topicConfigs.get(key)
    if (def === undefined) return unknownOptionMessage(key, [...topicConfigs.keys()])
    const parsed = parseConfigValue(def, String(value))
    if (parsed.ok) return []
    return def.validText === '' ? parsed.error : `${parsed.error} (valid: ${def.validText})`
  })
  reportProblems('createTopic', problems)
}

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

  async create(options: NewTopicOptions): Promise<void> {
    const { name, partitions, replicationFactor, configs = {} } = options
    checkTopicConfigs(configs)
    const { topics } = await this.#admin.request('createTopics', {
      validateOnly: false,
      client: null,
      topics: [
        {
          name,
          partitionCount: partitions ?? -1,
          replicationFactor: replicationFactor ?? Math.min(3, this.#admin.nodes.ids.length),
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
