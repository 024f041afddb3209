import type { NodeId } from '@trimaran/common'
import { apis, errorCodes, type IncomingResponseOf } from '@trimaran/protocol'
import { parsePartitionName } from '../../../checkers/groups/records.ts'
import {
  parseTaskName,
  type Role,
  roles,
  type TaskName,
  taskName,
  taskNames,
} from '../../../checkers/groups/streams-records.ts'
import type { EndpointEntry } from '../../../checkers/groups/streams-tasks.ts'
import { violated } from '../../../checkers/violation.ts'
import { KafkaClient } from '../kafka-client.ts'
import type { Position } from '../reader.ts'
import { Application } from './application.ts'
import { type GroupContext, type MemberProcess, newMemberId } from './context.ts'
import {
  type Heartbeat,
  type Heartbeater,
  type HeartbeatResponse,
  Heartbeats,
} from './heartbeats.ts'
import { OffsetKeeper } from './offset-keeper.ts'

export const streamsGroup = 'counter'

export interface StreamsMemberSpec {
  readonly instanceId: string | null
  /** The number of the process in which this thread runs. */
  readonly process: number
}

type Response = IncomingResponseOf<typeof apis.streamsGroupHeartbeat>

const repartitionTopic = `${streamsGroup}-repartition`
/** The count is fixed, because the group would stop if a derived one changed with the source's. */
const repartitionCount = 3
/** The third process serves no interactive queries. */
const endpointCount = 2

/** The statuses that the topology can cause, by code. A broker may lack the source topic. */
const statusNames: ReadonlyMap<number, string> = new Map([
  [1, 'missing source topics'],
  [3, 'missing internal topics'],
  [5, 'assignment delayed'],
])

/** Subtopology 0 repartitions the source topic, and subtopology 1 has a state store. */
function topologyOf(source: string) {
  const empty = {
    sourceTopics: [],
    sourceTopicRegex: [],
    stateChangelogTopics: [],
    repartitionSinkTopics: [],
    repartitionSourceTopics: [],
    copartitionGroups: [],
  }
  const internal = (name: string, partitions: number, policy: string) => [
    {
      name,
      partitions,
      replicationFactor: 0,
      topicConfigs: [{ key: 'cleanup.policy', value: policy }],
    },
  ]
  const subtopologies = [
    {
      ...empty,
      subtopologyId: '0',
      sourceTopics: [source],
      repartitionSinkTopics: [repartitionTopic],
    },
    {
      ...empty,
      subtopologyId: '1',
      repartitionSourceTopics: internal(repartitionTopic, repartitionCount, 'delete'),
      stateChangelogTopics: internal(`${streamsGroup}-changelog`, 0, 'compact'),
    },
  ]
  return { epoch: 0, subtopologies }
}

function bySubtopology(names: readonly TaskName[], role: Role) {
  const tasks = names.map(parseTaskName).filter(task => task.role === role)
  return [...Map.groupBy(tasks, task => task.subtopologyId)].map(([subtopologyId, all]) => ({
    subtopologyId,
    partitions: all.map(({ partition }) => partition),
  }))
}

/** Returns the tasks in the form of a consumer group's assignment, or null if unchanged. */
function assignmentOf(response: Response): HeartbeatResponse['assignment'] {
  if (response.activeTasks === null) return null
  const tasks = roles.flatMap(role => taskNames(role, response[`${role}Tasks`] ?? []))
  return {
    topicPartitions: tasks
      .map(parsePartitionName)
      .map(({ topicId, partition }) => ({ topicId, partitions: [partition] })),
  }
}

/**
 * A stream thread (KIP-1071). It reads and commits the input of its active tasks, and writes
 * nothing.
 */
export class StreamsMember implements MemberProcess, Heartbeater {
  readonly type = 'streams'
  readonly group = streamsGroup
  readonly memberId: string
  readonly instanceId: string | null
  endpoints: readonly EndpointEntry[] = []
  readonly #client: KafkaClient
  readonly #scene: GroupContext
  readonly #process: number
  /** The topic that each subtopology reads. Its ID is the index. */
  readonly #inputs: readonly [string, string]
  readonly #offsets: OffsetKeeper
  readonly #application: Application
  #endpointEpoch = -1
  /** The last response. It takes effect only if the heartbeat loop does not discard it. */
  #response: Response | null = null

  constructor(client: KafkaClient, scene: GroupContext, spec: StreamsMemberSpec) {
    this.#client = client
    this.#scene = scene
    this.#process = spec.process
    this.#inputs = [scene.topics[0] ?? '', repartitionTopic]
    this.instanceId = spec.instanceId
    this.memberId = newMemberId(client)
    const { memberId, instanceId } = this
    const background = new KafkaClient(client.shared, client.name, client.random.fork(1))
    const heartbeats = new Heartbeats(background, scene, this)
    const identify = () => ({ memberId, memberEpoch: heartbeats.epoch })
    this.#offsets = new OffsetKeeper(client, scene, streamsGroup, identify)
    this.#application = new Application(client, heartbeats, this.#offsets, {
      memberId,
      instanceId,
      commitsLate: true,
      positionsOf: held => this.#positionsOf(held),
      nameOf: ({ topic, partition }) =>
        taskName({ role: 'active', subtopologyId: `${this.#inputs.indexOf(topic)}`, partition }),
    })
  }

  readonly subscribes = (topic: string): boolean => this.#inputs.includes(topic)

  get held(): readonly TaskName[] {
    return this.#application.held
  }

  run(isOver: () => boolean): Promise<void> {
    return this.#application.run(isOver)
  }

  /** As in the Java client, only a join has the member's metadata. */
  async send(
    client: KafkaClient,
    nodeId: NodeId,
    { epoch, owned }: Heartbeat,
  ): Promise<HeartbeatResponse> {
    const isJoin = epoch === 0
    const host = `process-${this.#process}`
    const response = await client.call(nodeId, apis.streamsGroupHeartbeat, {
      groupId: streamsGroup,
      memberId: this.memberId,
      memberEpoch: epoch,
      endpointInformationEpoch: this.#endpointEpoch,
      instanceId: this.instanceId,
      rackId: null,
      rebalanceTimeoutMs: isJoin ? this.#scene.profile.rebalanceTimeoutMs : -1,
      topology: isJoin ? topologyOf(this.#inputs[0]) : null,
      activeTasks: owned && bySubtopology(owned, 'active'),
      standbyTasks: owned && bySubtopology(owned, 'standby'),
      warmupTasks: owned && bySubtopology(owned, 'warmup'),
      processId: isJoin ? host : null,
      userEndpoint: isJoin && this.#process < endpointCount ? { host, port: 8080 } : null,
      clientTags: isJoin ? [] : null,
      taskOffsets: null,
      taskEndOffsets: null,
      shutdownApplication: false,
    })
    this.#checkStatus(nodeId, response)
    this.#response = response
    return { ...response, assignment: assignmentOf(response) }
  }

  assignmentChanged(): void {
    this.#application.assignmentChanged()
    if (this.#response?.errorCode !== errorCodes.NONE) return
    this.#endpointEpoch = this.#response.endpointInformationEpoch
    this.endpoints = this.#response.partitionsByUserEndpoint ?? this.endpoints
  }

  #checkStatus(nodeId: NodeId, { status, errorMessage }: Response): void {
    const { marks } = this.#client.shared
    if (errorMessage?.startsWith('Streams groups are unavailable'))
      marks.hit('streams: format upgrade delayed')
    for (const { statusCode, statusDetail } of status ?? []) {
      const name =
        statusNames.get(statusCode) ??
        violated('G11', `node ${nodeId} sent ${this.memberId} the status: ${statusDetail}`)
      marks.hit(`streams: ${name}`)
    }
  }

  async #positionsOf(held: readonly TaskName[]): Promise<Position[] | null> {
    const client = this.#client
    const positions: Position[] = []
    for (const { subtopologyId, partitions } of bySubtopology(held, 'active')) {
      const topic = this.#inputs[Number(subtopologyId)] ?? ''
      if (!client.topics.has(topic)) await client.refresh([topic])
      const topicId = client.topics.get(topic)?.topicId
      const result =
        topicId === undefined ? null : await this.#offsets.positions(topic, topicId, partitions)
      if (result === null) return null
      positions.push(...result)
    }
    return positions
  }
}
