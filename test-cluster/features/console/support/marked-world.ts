/**
 * A secured cluster in which every ACL-protected resource contains a mark: a word or number that
 * occurs nowhere else.
 */
import { createAcls, describeAcls } from '@trimaran/admin/acls'
import {
  alterConfigs,
  brokerResource,
  describeConfigs,
  topicResource,
} from '@trimaran/admin/configs'
import { describeAllGroups } from '@trimaran/admin/group-snapshot'
import { RequestRound } from '@trimaran/admin/request-round'
import { partitionsWithLeaders, fetchOffsetBounds } from '@trimaran/admin/leader-queries'
import { alterQuotas, describeQuotas } from '@trimaran/admin/quotas'
import { alterReassignments, listReassignments } from '@trimaran/admin/reassignments'
import { setThrottles } from '@trimaran/admin/replication-throttles'
import { findBlockingTransactions } from '@trimaran/admin/transaction-snapshot'
import { describeUsers, setCredential } from '@trimaran/admin/users'
import {
  ClusterClient,
  clientSecurityOf,
  GroupMember,
  TransactionalProducer,
} from '@trimaran/client'
import { startCluster } from '@trimaran/testkit'
import {
  aclOperations,
  aclPermissions,
  apis,
  patternTypes,
  resourceTypes,
} from '@trimaran/protocol'
import { httpTransport, RegistryClient } from '@trimaran/registry/rest-client'
import { allowsHanging, hang } from '@trimaran/test-support/testkit/transactions'
import { commit, fill } from './admin-cluster.ts'

const buildShopNames = (fruit: string, digit: number) => ({
  topic: `topic_${fruit}`,
  group: `group_${fruit}`,
  idleGroup: `idle_${fruit}`,
  clientId: `client_${fruit}`,
  transactionalId: `txn_${fruit}`,
  key: `key_${fruit}`,
  value: `value_${fruit}`,
  retentionMs: String(987_654_300 + digit),
  committed: String(765_432_100 + digit),
})

export const shops = [buildShopNames('plum', 1), buildShopNames('quince', 2)]
export type Shop = (typeof shops)[number]

export const common = {
  movingTopic: 'topic_moving',
  aclHolder: 'holder_fig',
  scramUser: 'scram_fig',
  quotaClient: 'quota_fig',
  subject: 'subject_fig',
  schemaName: 'schema_fig',
  nodeSetting: '876543210',
}

export const allMarks = [...shops, common].flatMap(each => Object.values(each))

/** Finds marks also in numbers with commas, in bytes, and in base64. */
export function marksIn(value: unknown): string[] {
  const json =
    typeof value === 'string'
      ? value
      : JSON.stringify(value, function (this: Record<string, unknown>, key, each) {
          const raw = this[key]
          return raw instanceof Uint8Array ? Buffer.from(raw).toString('latin1') : each
        })
  const text = json.replaceAll(/(?<=\d),(?=\d{3})/g, '')
  const forms = (mark: string) => [mark, Buffer.from(mark).toString('base64').replace(/.=+$/, '')]
  const has = (mark: string): boolean =>
    /^\d/.test(mark)
      ? [json, text].some(each => new RegExp(`(?<![\\d.])${mark}(?!\\d)`).test(each))
      : forms(mark).some(form => text.includes(form))
  return allMarks.filter(has)
}

async function openShop(admin: ClusterClient, member: ClusterClient, shop: Shop, other: Shop) {
  await hang(admin, shop.topic)
  const { transactionalId } = shop
  const producer = await TransactionalProducer.open(admin, {
    transactionalId,
    transactionTimeoutMs: 900_000,
  })
  await producer.send(shop.topic, 0, [
    { key: Buffer.from(shop.key), value: Buffer.from(shop.value) },
  ])
  await commit(admin, shop.group, shop.topic, 0)
  await commit(admin, shop.idleGroup, shop.topic, 0)
  await commit(admin, shop.idleGroup, other.topic, Number(shop.committed))
  const joined = new GroupMember(member, shop.group, [shop.topic], { sessionTimeoutMs: 300_000 })
  await joined.join()
  return joined
}

async function markCluster(admin: ClusterClient, from: number): Promise<void> {
  const move = { topic: common.movingTopic, partition: 0, replicas: [(from % 3) + 1] }
  await fill(admin, move.topic, { count: 30, valueBytes: 100_000 })
  await setThrottles(admin, [move], 100)
  await alterReassignments(admin, [move])
  await alterConfigs(admin, [brokerResource('')], [['max.connections', common.nodeSetting]])
  await setCredential(admin, common.scramUser, {
    mechanism: 'SCRAM-SHA-256',
    password: 'x',
    iterations: 4096,
  })
  await alterQuotas(admin, { 'client-id': common.quotaClient }, [['producer_byte_rate', 1000]])
  await createAcls(admin, [
    {
      principal: `User:${common.aclHolder}`,
      host: '*',
      operation: aclOperations.read,
      permissionType: aclPermissions.allow,
      resourceType: resourceTypes.group,
      resourceName: 'unused',
      patternType: patternTypes.literal,
    },
  ])
}

/** The users have no rights yet. */
export async function markedWorld(userNames: readonly string[]) {
  await using stack = new AsyncDisposableStack()
  const users = Object.fromEntries(userNames.map(name => [name, { acls: [] }]))
  const security = { protocol: 'SASL_PLAINTEXT', mechanism: 'PLAIN', users } as const
  const cluster = stack.use(
    await startCluster({
      nodes: 3,
      console: true,
      registry: true,
      config: allowsHanging,
      security,
    }),
  )
  const clientOf = async (user: string, clientId = 'test') => {
    const client = new ClusterClient({
      bootstrapServers: cluster.bootstrapServers,
      clientId,
      security: await clientSecurityOf({
        'security.protocol': security.protocol,
        'sasl.mechanism': security.mechanism,
        'sasl.jaas.config': `org.apache.kafka.common.security.plain.PlainLoginModule required username="${user}" password="${cluster.credentials(user).password}";`,
      }),
    })
    kept.defer(() => client.close())
    return client
  }
  const kept = stack.use(new AsyncDisposableStack())
  const admin = await clientOf('admin')
  await cluster.createTopic({ name: common.movingTopic, replicationFactor: 1 })
  for (const { topic: name, retentionMs } of shops)
    await cluster.createTopic({ name, configs: { 'retention.ms': retentionMs } })
  for (const [at, shop] of shops.entries()) {
    const member = await openShop(
      admin,
      await clientOf('admin', shop.clientId),
      shop,
      shops.at(at - 1)!,
    )
    kept.defer(() => member.leave())
  }
  await markCluster(admin, cluster.leaderOf(common.movingTopic, 0)!)
  const userInfo = `admin:${cluster.credentials().password}`
  const registry = new RegistryClient(httpTransport(cluster.registryUrl, { userInfo }))
  const schema = JSON.stringify({ type: 'fixed', name: common.schemaName, size: 1 })
  await registry.register(common.subject, { schemaType: 'AVRO', schema, references: [] })
  const all = stack.move()
  return { cluster, admin, clientOf, [Symbol.asyncDispose]: () => all.disposeAsync() }
}

/** Returns all that an action could change. */
export async function captureClusterState(admin: ClusterClient) {
  const round = new RequestRound(admin)
  const { topics } = await admin.metadata(null)
  const userTopics = topics.filter(({ isInternal }) => !isInternal)
  const partitions = [...partitionsWithLeaders(userTopics).values()]
  const resources = [
    ...userTopics.map(({ name }) => topicResource(name!)),
    brokerResource(''),
    brokerResource('1'),
  ]
  const byName = (a: unknown[], b: unknown[]): number => (String(a[0]) < String(b[0]) ? -1 : 1)
  return {
    partitions: userTopics
      .map(each => [each.name, each.partitions.map(({ replicaNodes }) => replicaNodes)])
      .toSorted(byName),
    bounds: [
      await fetchOffsetBounds(round, partitions, 'start'),
      await fetchOffsetBounds(round, partitions, 'end'),
    ],
    settings: await describeConfigs(await admin.broker(1), resources),
    groups: (await describeAllGroups(round)).groups.map(each => [
      each.groupId,
      each.partitions?.map(({ offset }) => offset),
    ]),
    holds: (await findBlockingTransactions(round, userTopics)).blockingTransactions.length,
    moves: await listReassignments(admin, null),
    access: [
      await describeAcls(admin),
      await describeUsers(admin),
      await describeQuotas(admin, [], false),
    ],
  }
}

/**
 * Returns the marks that this client can obtain through Kafka requests, excluding those that it
 * sent itself.
 */
export async function marksForKafkaClient(client: ClusterClient): Promise<Set<string>> {
  const found = new Set<string>()
  for (const nodeId of [1, 2, 3]) {
    const node = await client.broker(nodeId)
    const send = async (
      api: (typeof apis)[keyof typeof apis],
      request: object,
      versionMax = Infinity,
    ) => {
      const response = await node.requestUpTo(api as never, versionMax, request as never)
      const sent = marksIn(request)
      for (const mark of marksIn(response)) if (!sent.includes(mark)) found.add(mark)
      return response as { errorCode?: number }
    }
    await send(apis.metadata, { topics: null, allowAutoTopicCreation: false })
    await send(apis.listGroups, {})
    await send(apis.listTransactions, {
      stateFilters: [],
      producerIdFilters: [],
      transactionalIdPattern: null,
    })
    await send(apis.describeAcls, {
      resourceTypeFilter: resourceTypes.any,
      resourceNameFilter: null,
      patternTypeFilter: patternTypes.any,
      principalFilter: null,
      hostFilter: null,
      operation: aclOperations.any,
      permissionType: aclPermissions.any,
    })
    await send(apis.describeUserScramCredentials, { users: null })
    await send(apis.describeClientQuotas, { components: [], strict: false })
    // Kafka has no request that lists connections. DescribeNode reports them to users with DESCRIBE
    // on the cluster.
    if ((await send(apis.describeLogDirs, { topics: null })).errorCode === 0)
      for (const { clientId } of shops) found.add(clientId)
    await send(apis.listPartitionReassignments, { timeoutMs: 1000, topics: null })
    for (const resource of [brokerResource(''), ...shops.map(({ topic }) => topicResource(topic))])
      await send(apis.describeConfigs, { resources: [{ ...resource, configurationKeys: null }] })
    for (const { group, idleGroup, transactionalId } of shops) {
      await send(apis.describeGroups, { groups: [group, idleGroup] })
      await send(apis.offsetFetch, { groupId: idleGroup, topics: null }, 7)
      await send(apis.describeTransactions, { transactionalIds: [transactionalId] })
    }
    for (const topic of ['_schemas', ...shops.map(shop => shop.topic)]) {
      const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 100_000 }]
      const limits = { maxWaitMs: 0, minBytes: 0, maxBytes: 100_000, isolationLevel: 0 }
      await send(apis.fetch, { ...limits, topics: [{ topic, partitions }] }, 12)
    }
  }
  return found
}
