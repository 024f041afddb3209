/** A member of a streams group (KIP-1071) that speaks the protocol, and processes nothing. */
import { apis, errorCodes } from '@trimaran/protocol'

export const internalTopic = (name: string, fields = {}) => ({
  name,
  partitions: 0,
  replicationFactor: 0,
  topicConfigs: [],
  ...fields,
})

export const subtopology = (subtopologyId: string, fields = {}) => ({
  subtopologyId,
  sourceTopics: [],
  sourceTopicRegex: [],
  stateChangelogTopics: [],
  repartitionSinkTopics: [],
  repartitionSourceTopics: [],
  copartitionGroups: [],
  ...fields,
})

/** Reads `topic` in subtopology 0, and counts in subtopology 1, as `groupBy(…).count()` does. */
export const countingTopology = (applicationId: string, topic: string) => ({
  epoch: 0,
  subtopologies: [
    subtopology('0', {
      sourceTopics: [topic],
      repartitionSinkTopics: [`${applicationId}-counts-repartition`],
    }),
    subtopology('1', {
      repartitionSourceTopics: [internalTopic(`${applicationId}-counts-repartition`)],
      stateChangelogTopics: [
        internalTopic(`${applicationId}-counts-changelog`, {
          topicConfigs: [{ key: 'cleanup.policy', value: 'compact' }],
        }),
      ],
    }),
  ],
})

const noTasks = { activeTasks: [], standbyTasks: [], warmupTasks: [] }

/** Names tasks as Kafka Streams does: `1_0` is partition 0 of subtopology 1. */
const taskNames = (list): string[] =>
  list.flatMap(({ subtopologyId, partitions }) =>
    partitions.map(each => `${subtopologyId}_${each}`),
  )

/** Sends a heartbeat to the group's coordinator through a `ClusterClient`. */
export const throughClient = client => async request =>
  (await client.coordinator(request.groupId)).request(apis.streamsGroupHeartbeat, request)

/** It owns its last assignment, and reports that in its next heartbeat. */
export class StreamsMember {
  epoch = 0
  tasks = noTasks
  endpointEpoch = 0
  /** The last `partitionsByUserEndpoint` that the member received. */
  endpoints = []

  /** `own` has `groupId`, `memberId`, `topology`, and any other fields of a joining heartbeat. */
  constructor(send, own) {
    Object.assign(this, { send, own })
  }

  get active(): string[] {
    return taskNames(this.tasks.activeTasks)
  }

  get standby(): string[] {
    return taskNames(this.tasks.standbyTasks)
  }

  request(change = {}) {
    const { groupId, memberId, instanceId = null } = this.own
    return {
      groupId,
      memberId,
      instanceId,
      memberEpoch: this.epoch,
      endpointInformationEpoch: this.endpointEpoch,
      rackId: null,
      rebalanceTimeoutMs: -1,
      topology: null,
      processId: null,
      userEndpoint: null,
      clientTags: null,
      taskOffsets: null,
      taskEndOffsets: null,
      shutdownApplication: false,
      ...this.tasks,
      ...(this.epoch === 0 && { rebalanceTimeoutMs: 30_000, processId: memberId, ...this.own }),
      ...change,
    }
  }

  take(response) {
    const { errorCode, memberEpoch, activeTasks, standbyTasks, warmupTasks } = response
    const isFenced = [errorCodes.UNKNOWN_MEMBER_ID, errorCodes.FENCED_MEMBER_EPOCH].includes(
      errorCode,
    )
    if (isFenced || memberEpoch < 0) Object.assign(this, { epoch: 0, tasks: noTasks })
    else if (errorCode === errorCodes.NONE) {
      this.epoch = memberEpoch
      if (activeTasks !== null) this.tasks = { activeTasks, standbyTasks, warmupTasks }
      this.endpointEpoch = response.endpointInformationEpoch
      this.endpoints = response.partitionsByUserEndpoint ?? this.endpoints
    }
    return response
  }

  async beat(change = {}) {
    return this.take(await this.send(this.request(change)))
  }

  leave(change = {}) {
    return this.beat({ memberEpoch: this.own.instanceId ? -2 : -1, ...change })
  }
}
