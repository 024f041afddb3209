/** Sends the requests of one scenario to one cluster, and records the responses. */
import { alterConfigs, groupResource } from '@trimaran/admin/configs'
import { createPartitions, createTopics } from '@trimaran/admin/topics'
import { apis, errorInfo } from '@trimaran/protocol'
import type { ClusterClient } from 'trimaran/client'
import { until } from '../../../support/run.ts'

export interface Step {
  readonly label: string
  readonly request: unknown
  readonly response: unknown
  /** The response without the details that may differ between two correct brokers. */
  readonly normalized: unknown
}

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

export const internalTopic = (name: string, fields = {}) => ({
  name,
  partitions: 0,
  replicationFactor: 0,
  topicConfigs: [],
  ...fields,
})

export const topologyOf = (...subtopologies) => ({ epoch: 0, subtopologies })

export const noTasks = { activeTasks: [], standbyTasks: [], warmupTasks: [] }

const unchanged = {
  endpointInformationEpoch: 0,
  instanceId: null,
  rackId: null,
  rebalanceTimeoutMs: -1,
  topology: null,
  activeTasks: null,
  standbyTasks: null,
  warmupTasks: null,
  processId: null,
  userEndpoint: null,
  clientTags: null,
  taskOffsets: null,
  taskEndOffsets: null,
  shutdownApplication: false,
}

const texts = new Set(['errorMessage', 'statusDetail'])
const assignments = /^(active|standby|warmup)(Tasks|Partitions)$/

/** Messages are our own, and Kafka promises no order in arrays. */
function normalize(value: unknown, key: string, countsTasks: boolean): unknown {
  if (key === 'throttleTimeMs' || value === null) return null
  if (texts.has(key)) return value === '' ? '' : '<text>'
  if (key === 'errorCode') return errorInfo(Number(value)).name
  if (Array.isArray(value)) {
    if (countsTasks && assignments.test(key)) return value.flatMap(each => each.partitions).length
    return value
      .map(each => normalize(each, '', countsTasks))
      .toSorted((a, b) => JSON.stringify(a).localeCompare(JSON.stringify(b)))
  }
  if (typeof value !== 'object') return value
  return Object.fromEntries(
    Object.entries(value).map(([name, field]) => [name, normalize(field, name, countsTasks)]),
  )
}

export class Session {
  readonly steps: Step[] = []
  readonly client: ClusterClient
  readonly groupId: string
  /** Compares only the number of tasks, because the assignor chooses which member gets which. */
  countsTasks = false
  readonly #version: number
  #probeCount = 0

  /** `version` is that of the two streams APIs. */
  constructor(client: ClusterClient, groupId: string, version: number) {
    this.client = client
    this.groupId = groupId
    this.#version = version
  }

  name(suffix: string): string {
    return `${this.groupId}-${suffix}`
  }

  async createTopic(suffix: string, partitions: number): Promise<string> {
    const name = this.name(suffix)
    await createTopics(this.client, [{ name, partitions, replicationFactor: 1 }])
    await this.untilPartitions(name, partitions)
    return name
  }

  async addPartitions(name: string, count: number): Promise<void> {
    await createPartitions(this.client, [{ name, count, assignments: null }])
    await this.untilPartitions(name, count)
  }

  /**
   * Waits until the coordinator knows the topic's size, which is later than the Metadata API does.
   * A count of 0 waits until the topic does not exist.
   */
  async untilPartitions(name: string, count: number): Promise<void> {
    const topology = topologyOf(subtopology('0', { sourceTopics: [name] }))
    await until(`${name} has ${count} partitions`, async () => {
      const probe = new Session(this.client, this.name(`probe-${++this.#probeCount}`), 0)
      const member = probe.member('probe')
      await member.join('join', topology)
      const { length } = member.tasks.activeTasks.flatMap(each => each.partitions)
      await member.leave('leave')
      return length === count
    })
  }

  async configure(key: string, value: string): Promise<void> {
    const responses = await alterConfigs(this.client, [groupResource(this.groupId)], [[key, value]])
    this.record(`set ${key}=${value}`, { key, value }, responses)
    // Metadata changes are applied in order.
    await this.createTopic(`probe-${++this.#probeCount}`, 1)
  }

  /** Sends a request without recording it. */
  async send(api, request) {
    const broker = await this.client.coordinator(this.groupId)
    const isStreamsApi = api === apis.streamsGroupHeartbeat || api === apis.streamsGroupDescribe
    return broker.requestUpTo(api, isStreamsApi ? this.#version : Infinity, request)
  }

  record(label: string, request: unknown, response: unknown): void {
    const normalized = normalize(response, '', this.countsTasks)
    this.steps.push({ label, request, response, normalized })
  }

  /** Records a request, and the part of its response that `select` returns. */
  async call(label: string, api, request, select = response => response) {
    const response = await this.send(api, request)
    this.record(label, request, select(response))
    return response
  }

  async describe(label: string, fields = {}): Promise<void> {
    const request = { groupIds: [this.groupId], includeAuthorizedOperations: false, ...fields }
    await this.call(label, apis.streamsGroupDescribe, request)
  }

  async list(label: string, filters = {}): Promise<void> {
    await this.call(label, apis.listGroups, filters, ({ groups }) =>
      groups.filter(({ groupId }) => groupId === this.groupId),
    )
  }

  member(memberId: string, profile = {}): Member {
    return new Member(this, memberId, profile)
  }
}

/** Tracks the epochs and tasks of a member, as the Streams client does. */
export class Member {
  readonly id: string
  epoch = 0
  tasks = noTasks
  #endpointEpoch = 0
  readonly #session: Session
  /** The fields that the member sends when it joins. */
  readonly #profile: { readonly instanceId?: string }

  constructor(session: Session, id: string, profile: object) {
    this.#session = session
    this.id = id
    this.#profile = profile
  }

  join(label: string, topology, fields = {}): Promise<void> {
    this.tasks = noTasks
    return this.heartbeat(label, {
      memberEpoch: 0,
      endpointInformationEpoch: 0,
      rebalanceTimeoutMs: 60_000,
      processId: `process-${this.id}`,
      clientTags: [],
      topology,
      ...noTasks,
      ...this.#profile,
      ...fields,
    })
  }

  /** Reports the tasks that were last assigned as owned. */
  acknowledge(label: string): Promise<void> {
    return this.heartbeat(label, this.tasks)
  }

  leave(label: string, fields = {}): Promise<void> {
    return this.heartbeat(label, { memberEpoch: -1, ...fields })
  }

  async heartbeat(label: string, fields = {}): Promise<void> {
    const request = this.#requestOf(fields)
    this.#apply(await this.#session.call(label, apis.streamsGroupHeartbeat, request))
  }

  /** Records the first response that has an assignment or a new epoch. */
  async untilAssigned(label: string): Promise<void> {
    const request = this.#requestOf(this.tasks)
    const response = await until(`${this.id} has an assignment`, async () => {
      const latest = await this.#session.send(apis.streamsGroupHeartbeat, request)
      const isChanged = latest.memberEpoch !== this.epoch || latest.activeTasks !== null
      return isChanged ? latest : null
    })
    this.#session.record(label, request, response)
    this.#apply(response)
  }

  #requestOf(fields: object) {
    return {
      ...unchanged,
      groupId: this.#session.groupId,
      memberId: this.id,
      memberEpoch: this.epoch,
      instanceId: this.#profile.instanceId ?? null,
      endpointInformationEpoch: this.#endpointEpoch,
      ...fields,
    }
  }

  #apply(response): void {
    if (response.errorCode !== 0) return
    const { activeTasks, standbyTasks, warmupTasks } = response
    this.epoch = response.memberEpoch
    this.#endpointEpoch = response.endpointInformationEpoch
    if (activeTasks !== null) this.tasks = { activeTasks, standbyTasks, warmupTasks }
  }
}

export type Scenarios = Readonly<Record<string, (session: Session) => Promise<void>>>

/** Creates a source topic, and returns a stateless topology that reads it. */
export async function statelessTopology(session: Session, partitions = 2) {
  const sourceTopics = [await session.createTopic('in', partitions)]
  return topologyOf(subtopology('0', { sourceTopics }))
}

/** Returns a topology with one store, whose topics both exist. */
export async function statefulTopology(session: Session, partitions: number) {
  const sourceTopics = [await session.createTopic('in', partitions)]
  const stateChangelogTopics = [internalTopic(await session.createTopic('changelog', partitions))]
  return topologyOf(subtopology('0', { sourceTopics, stateChangelogTopics }))
}

/** Lets each member acknowledge its tasks until all have revoked and received theirs. */
export async function reconcile(label: string, ...members: Member[]): Promise<void> {
  for (const round of [1, 2, 3]) {
    for (const member of members) await member.acknowledge(`${label}: ${member.id}, round ${round}`)
  }
}
