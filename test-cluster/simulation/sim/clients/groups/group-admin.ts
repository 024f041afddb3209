import { deadLetterCopyKey, deadLetterTopicKey } from '@trimaran/metadata'
import { apis, errorCodes, errorInfo } from '@trimaran/protocol'
import { deadLetterTopic } from '../../../checkers/groups/records.ts'
import { violated } from '../../../checkers/violation.ts'
import { responseOrNull, type KafkaClient } from '../kafka-client.ts'
import { Coordinator, firstError, type Request } from '../transactions/coordinators.ts'
import type { GroupContext } from './context.ts'
import { shareGroup } from './share-member.ts'
import { streamsGroup } from './streams-member.ts'

const groupResourceType = 32

/**
 * Expected codes: members may remain, the group may be gone, or a broker may not know the topic.
 */
const rejections: ReadonlySet<number> = new Set([
  errorCodes.NONE,
  errorCodes.NON_EMPTY_GROUP,
  errorCodes.GROUP_ID_NOT_FOUND,
  errorCodes.UNKNOWN_TOPIC_OR_PARTITION,
  errorCodes.REQUEST_TIMED_OUT,
])

/** Configures and describes groups, and resets or deletes the offsets of the share group. */
export class GroupAdmin {
  readonly #client: KafkaClient
  readonly #scene: GroupContext
  readonly #queue: Coordinator

  constructor(client: KafkaClient, scene: GroupContext) {
    this.#client = client
    this.#scene = scene
    this.#queue = new Coordinator(client, 'group', shareGroup)
  }

  /** Retries until the share group's configs are set. */
  async configure(): Promise<void> {
    const client = this.#client
    const isolation = this.#scene.profile.readsCommitted ? 'read_committed' : 'read_uncommitted'
    const configs = [
      { name: 'share.auto.offset.reset', value: 'earliest', configOperation: 0 },
      { name: 'share.isolation.level', value: isolation, configOperation: 0 },
    ]
    const { deadLetters } = this.#scene.profile
    if (deadLetters !== undefined) {
      configs.push(
        { name: deadLetterTopicKey, value: deadLetterTopic, configOperation: 0 },
        { name: deadLetterCopyKey, value: String(deadLetters === 'copies'), configOperation: 0 },
      )
    }
    const resources = [{ resourceType: groupResourceType, resourceName: shareGroup, configs }]
    for (;;) {
      const body = { resources, validateOnly: false }
      const response = await responseOrNull(
        client.call(client.anyNode(), apis.incrementalAlterConfigs, body),
      )
      if (response?.responses[0]?.errorCode === errorCodes.NONE) return
      await client.sleep(client.random.between(50, 200))
    }
  }

  async describe(groupId: string): Promise<void> {
    await new Coordinator(this.#client, 'group', groupId).request(async (client, nodeId) => {
      const check = this.#scene.checker.members.describing(nodeId, groupId)
      const body = { groupIds: [groupId], includeAuthorizedOperations: false }
      const { groups } =
        groupId === shareGroup
          ? await client.call(nodeId, apis.shareGroupDescribe, body)
          : groupId === streamsGroup
            ? await client.call(nodeId, apis.streamsGroupDescribe, {
                ...body,
                includeTopologyDescription: false,
              })
            : await client.call(nodeId, apis.consumerGroupDescribe, body)
      const result = groups[0] ?? violated('G9', `node ${nodeId} does not describe ${groupId}`)
      if (result.errorCode === errorCodes.NONE) check(result)
      // A group that is classic or was deleted is correctly reported as not found.
      if (
        result.errorCode === errorCodes.NONE ||
        result.errorCode === errorCodes.GROUP_ID_NOT_FOUND
      )
        client.completed('admin request')
      return result
    })
  }

  /**
   * Resets the share group in one of three ways. Its members have exited, but a leader may still
   * hold their sessions.
   */
  async reset(): Promise<void> {
    const { random, shared } = this.#client
    const topicName = random.pick(this.#scene.topics)
    const requests: Record<string, Request> = {
      'offsets altered': async (client, nodeId) => {
        const topics = [{ topicName, partitions: [{ partitionIndex: 0, startOffset: 0 }] }]
        const response = await client.call(nodeId, apis.alterShareGroupOffsets, {
          groupId: shareGroup,
          topics,
        })
        return firstError([
          response.errorCode,
          response.responses[0]?.partitions[0]?.errorCode ?? 0,
        ])
      },
      'offsets deleted': async (client, nodeId) => {
        const body = { groupId: shareGroup, topics: [{ topicName }] }
        const response = await client.call(nodeId, apis.deleteShareGroupOffsets, body)
        return firstError([response.errorCode, response.responses[0]?.errorCode ?? 0])
      },
      'group deleted': async (client, nodeId) => {
        const response = await client.call(nodeId, apis.deleteGroups, { groupsNames: [shareGroup] })
        return firstError(response.results.map(({ errorCode }) => errorCode))
      },
    }
    const [what, request] = random.pick(Object.entries(requests))
    this.#scene.checker.deliveries.states.mayBeReset = true
    const { errorCode } = await this.#queue.request(request)
    if (!rejections.has(errorCode))
      violated('G11', `${what}: the admin request failed with ${errorInfo(errorCode).name}`)
    if (errorCode === errorCodes.NONE) shared.marks.hit(`share: ${what}`)
  }
}
