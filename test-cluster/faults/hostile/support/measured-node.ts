import assert from 'node:assert/strict'
import { zeroUuid } from '@trimaran/common'
import { type Api, apis } from '@trimaran/protocol'
import { start } from '@trimaran/test-support/testkit/clusters'
import { vi } from 'vitest'
import { RawClient } from './raw-client.ts'
import { buildRequest, existingName } from './sized-requests.ts'

export const users = ['nobody', 'admin'] as const
const password = 'password'
/** Enough that describing a resource once per duplicate exceeds the allowed response size. */
const partitionCount = 100

const streamsHeartbeat = {
  '.activeTasks': [],
  '.standbyTasks': [],
  '.warmupTasks': [],
  '.clientTags': [],
  shutdownApplication: false,
}

/** A group keeps its first topology. A source topic is missing, so that no topic is created. */
const streamsJoin = (lists: readonly string[]) => ({
  ...streamsHeartbeat,
  // An ID above 255 characters would count against the limit on long names for every element.
  groupId: lists.join().replaceAll('.topology.', ''),
  '.topology.subtopologies.sourceTopics': ['missing'],
  '.topology.subtopologies.sourceTopicRegex': [],
  '.topology.subtopologies.repartitionSinkTopics': [],
  '.topology.subtopologies.repartitionSourceTopics': [],
  '.topology.subtopologies.copartitionGroups': [],
  '.topology.subtopologies.stateChangelogTopics': [],
  '.topology.subtopologies.copartitionGroups.repartitionSourceTopics': [],
  // The indexes in a copartition group.
  sourceTopics: 0,
  // A repartition topic without a writer needs a fixed count, and a changelog must have none.
  partitions: lists.some(list => list.includes('repartitionSource')) ? 1 : 0,
})

/** A secured node in this process, with a topic, a transaction and a group of each type. */
export class MeasuredNode {
  readonly #port: number
  readonly #clients = new Map<string, RawClient>()
  readonly #values = {}
  readonly #members = {}

  private constructor(port: number) {
    this.#port = port
  }

  /** The node stops when the test ends. */
  static async start(): Promise<MeasuredNode> {
    const cluster = await start({
      nodes: 1,
      inMemory: true,
      // With short timeouts, a slow request on a busy machine would get the broker fenced.
      timing: 'kafka',
      security: {
        protocol: 'SASL_PLAINTEXT',
        mechanism: 'PLAIN',
        users: { admin: { password }, nobody: { password, acls: [] } },
      },
      config: {
        'delegation.token.secret.key': 'secret',
        'group.initial.rebalance.delay.ms': 0,
        'group.streams.initial.rebalance.delay.ms': 0,
        'offsets.topic.num.partitions': 1,
        'transaction.state.log.num.partitions': 1,
        'share.coordinator.state.topic.num.partitions': 1,
      },
    })
    await cluster.createTopic({ name: existingName, partitions: partitionCount })
    const node = new MeasuredNode(Number(cluster.bootstrapServers.split(':')[1]))
    await node.#populate()
    return node
  }

  /** Returns the field values with which a request refers to this node's state. */
  valuesFor({ name }: Api, lists: readonly string[]): Record<string, unknown> {
    const grows = (field: string) => lists.some(list => list.includes(field))
    const groupId = /Share|Consumer|Streams/.exec(name)?.[0] ?? existingName
    const configs = [{ name: 'retention.ms', configOperation: 0, value: '1000' }]
    // Only a broker accepts unknown keys.
    const configChange = grows('configs')
      ? { resourceType: 4, resourceName: '1', validateOnly: false }
      : { '.resources.configs': configs }
    const placement = grows('assignments')
      ? { numPartitions: -1, replicationFactor: -1, '.topics.assignments.brokerIds': [1] }
      : { '.topics.assignments': [] }
    const special = {
      AlterClientQuotas: {
        key: 'producer_byte_rate',
        validateOnly: false,
        remove: false,
        value: 1,
      },
      AlterConfigs: configChange,
      AlterShareGroupOffsets: { groupId: 'empty' },
      ConsumerGroupHeartbeat: grows('topicPartitions')
        ? { ...this.#members.consumer, '.subscribedTopicNames': [existingName] }
        : { '.topicPartitions': [] },
      CreateTopics: { name: 'new', '.topics.configs': configs, ...placement },
      DeleteShareGroupOffsets: { groupId: 'empty' },
      DeleteTopics: { topicId: zeroUuid },
      DescribeGroups: { groups: 'Classic' },
      IncrementalAlterConfigs: configChange,
      JoinGroup: { memberId: '' },
      LeaveGroup: this.#members.classic,
      OffsetCommit: { memberId: '' },
      StreamsGroupHeartbeat: grows('topology')
        ? streamsJoin(lists)
        : { ...streamsHeartbeat, ...this.#members.streams },
      SyncGroup: { ...this.#members.classic, protocolType: 'other', protocolName: 'other' },
      TxnOffsetCommit: { memberId: '' },
    }
    return { ...this.#values, groupId, groupIds: groupId, ...special[name] }
  }

  /** The response is null if the node closed the connection. */
  async measure(user: string, api: Api, request: Buffer) {
    if ('shareSessionEpoch' in api.request) await this.#openShareSession()
    const client = await this.#clientOf(user)
    const before = process.threadCpuUsage()
    client.send(request)
    const response = await client.frame(600_000)
    const usage = process.threadCpuUsage(before)
    return { response, cpuMs: (usage.user + usage.system) / 1000 }
  }

  async #clientOf(user: string): Promise<RawClient> {
    if (this.#clients.get(user)?.isClosed === false) return this.#clients.get(user)
    const client = await RawClient.connect(this.#port)
    await client.request(apis.saslHandshake, 1, { mechanism: 'PLAIN' })
    const authBytes = Buffer.from(`\0${user}\0${password}`)
    assert.equal((await client.request(apis.saslAuthenticate, 1, { authBytes })).errorCode, 0)
    this.#clients.set(user, client)
    return client
  }

  /** Retries until the response has no error, because coordinators load on first use. */
  async #call(api: Api, version: number, body) {
    const client = await this.#clientOf('admin')
    const send = async () => {
      const response = await client.request(api, version, body)
      assert.doesNotMatch(JSON.stringify(response), /errorCode":[^0]/i)
      return response
    }
    return vi.waitFor(send, { interval: 5, timeout: 60_000 })
  }

  async #openShareSession(): Promise<void> {
    const member = { groupId: 'Share', memberId: existingName, shareSessionEpoch: 0 }
    await this.#call(apis.shareFetch, 1, { ...member, topics: [], forgottenTopicsData: [] })
  }

  async #populate(): Promise<void> {
    const { topics } = await this.#call(apis.metadata, 12, { topics: [{ name: existingName }] })
    for (const keyType of [0, 1])
      await this.#call(apis.findCoordinator, 3, { key: existingName, keyType })
    const { producerId, producerEpoch } = await this.#call(apis.initProducerId, 4, {
      transactionalId: existingName,
      transactionTimeoutMs: 600_000,
    })
    Object.assign(this.#values, {
      topicId: topics[0].topicId,
      producerId,
      producerEpoch,
      v3AndBelowProducerId: producerId,
      v3AndBelowProducerEpoch: producerEpoch,
    })
    await this.#fill(apis.produce, 9, '.topicData.partitionData')
    const committedMetadata = 'x'.repeat(500)
    await this.#fill(apis.offsetCommit, 8, '.topics.partitions', { committedMetadata })
    await this.#fill(apis.addPartitionsToTxn, 3, '.v3AndBelowTopics.partitions')
    await this.#fill(apis.alterShareGroupOffsets, 0, '.topics.partitions')
    await this.#joinGroups()
  }

  #fill(api: Api, version: number, list: string, overrides = {}) {
    const values = { ...this.valuesFor(api, [list]), ...overrides }
    const plan = { api, version, lists: [list], shape: {}, values }
    return this.#call(api, version, buildRequest(plan, partitionCount))
  }

  async #joinStreamsGroup(): Promise<void> {
    const api = apis.streamsGroupHeartbeat
    const list = '.topology.subtopologies'
    const values = {
      ...this.valuesFor(api, [list]),
      groupId: 'Streams',
      [`${list}.sourceTopics`]: [existingName],
    }
    const request = buildRequest({ api, version: 1, lists: [list], shape: {}, values }, 4)
    const { memberEpoch } = await this.#call(api, 1, request)
    this.#members.streams = { memberEpoch }
  }

  async #joinGroups(): Promise<void> {
    const join = (api, overrides) => this.#fill(api, 1, '.subscribedTopicNames', overrides)
    await join(apis.shareGroupHeartbeat)
    await join(apis.consumerGroupHeartbeat)
    const { memberEpoch } = await join(apis.consumerGroupHeartbeat, { groupId: 'joined' })
    this.#members.consumer = { groupId: 'joined', memberEpoch }
    await this.#joinStreamsGroup()
    const { memberId, generationId } = await this.#call(apis.joinGroup, 3, {
      groupId: 'Classic',
      memberId: '',
      sessionTimeoutMs: 600_000,
      rebalanceTimeoutMs: 600_000,
      protocolType: 'other',
      protocols: [{ name: 'other', metadata: Buffer.alloc(2000) }],
    })
    this.#members.classic = { groupId: 'Classic', memberId, generationId }
    await this.#call(apis.syncGroup, 3, { ...this.#members.classic, assignments: [] })
  }
}
