/** Starts a cluster with an authorizer, and fills it with what the console's screens list. */
import { randomUUID } from 'node:crypto'
import { createTopics } from '@trimaran/admin/topics'
import { clientSecurityOf, ClusterClient, commitOffsets, Producer } from '@trimaran/client'
import { apis } from '@trimaran/protocol'
import { allocatePorts } from '@trimaran/test-support/ports'
import { splitIntoChunks } from '@trimaran/admin/request-round'
import { poll } from '../client.ts'
import { TrimaranCluster } from '../cluster.ts'
import { numbersBelow, requireNone } from '../ratios/job.ts'

export interface Size {
  readonly partitions: number
  readonly groups: number
  readonly acls: number
}

export const password = 'benchmark-password'
const mechanism = 'SCRAM-SHA-256'
/** Every user may read the topics and groups of the first team, which are a tenth of all. */
const teamCount = 10
const visiblePrefix = 'team0.'
/** This topic has a tenth of all partitions, and this group consumes it. */
export const [wideTopic, wideGroup] = [`${visiblePrefix}orders`, `${visiblePrefix}billing`]
const partitionsPerTopic = 5
/** The protocol's codes for ACLs. */
const [topicType, groupType, literal, prefixed, read, describeConfigs, allow] = [
  2, 3, 3, 4, 3, 10, 3,
]

const nameOf = (kind: string, number: number): string =>
  `team${number % teamCount}.${kind}-${number}`

export async function startCluster(
  main: string,
  superUsers: readonly string[],
  otherUsers: readonly string[],
): Promise<TrimaranCluster> {
  const admins = ['filler', ...superUsers]
  const settings = {
    'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    'sasl.enabled.mechanisms': mechanism,
    'node.link.secret': randomUUID(),
    'initial.scram.credentials': [...admins, ...otherUsers]
      .map(name => `${mechanism}=[name=${name},password=${password}]`)
      .join(';'),
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': admins.map(name => `User:${name}`).join(';'),
  }
  const port = await allocatePorts()
  const cluster = new TrimaranCluster({ nodes: 3, port, settings, main, hasRegistry: true })
  await cluster.launch()
  return cluster
}

async function createAcls(client: ClusterClient, count: number): Promise<void> {
  const rule = { host: '*', operation: read, permissionType: allow }
  const forEverybody = {
    ...rule,
    principal: 'User:*',
    resourceName: visiblePrefix,
    resourcePatternType: prefixed,
  }
  const shared = [
    { ...forEverybody, resourceType: topicType },
    { ...forEverybody, resourceType: topicType, operation: describeConfigs },
    { ...forEverybody, resourceType: groupType },
  ]
  // Each service may read five topics and five groups.
  const ofServices = numbersBelow(count - shared.length).map(number => ({
    ...rule,
    principal: `User:service-${Math.floor(number / 10)}`,
    resourceType: number % 2 === 0 ? topicType : groupType,
    resourceName: nameOf(number % 2 === 0 ? 'topic' : 'group', (number >> 1) % (count / 10)),
    resourcePatternType: literal,
  }))
  for (const creations of splitIntoChunks([...shared, ...ofServices], 1000)) {
    const { results } = await client.request(apis.createAcls, { creations })
    for (const { errorCode } of results) requireNone('creating an ACL', errorCode)
  }
}

async function produce(client: ClusterClient, topic: string, partitions: number): Promise<void> {
  const producer = new Producer(client, { topic, acks: -1 })
  await producer.open()
  const record = { key: null, value: Buffer.from('{"status":"paid"}'), timestampMs: Date.now() }
  await Promise.all(numbersBelow(10 * partitions).map(at => producer.send(record, at % partitions)))
  await producer.flush()
}

const commitStart = (client: ClusterClient, group: string, topic: string, partitions: number) =>
  commitOffsets(
    client,
    group,
    numbersBelow(partitions).map(partition => ({ topic, partition, offset: 0 })),
    { memberId: '', generationId: -1 },
  )

/** Adds one row to each list whose length is not part of the size. */
async function addSingleRows(cluster: TrimaranCluster, client: ClusterClient): Promise<void> {
  const entity = [{ entityType: 'user', entityName: 'service-0' }]
  const ops = [{ key: 'producer_byte_rate', value: 1_000_000, remove: false }]
  const quotas = { entries: [{ entity, ops }], validateOnly: false }
  const { entries } = await client.request(apis.alterClientQuotas, quotas)
  requireNone('setting a quota', entries[0]?.errorCode)
  const transactionalId = 'payments'
  await poll('a transactional ID is registered', async () => {
    const request = { key: '', keyType: 1, coordinatorKeys: [transactionalId] }
    const [found] = (await client.request(apis.findCoordinator, request)).coordinators
    if (found?.errorCode !== 0) return null
    const coordinator = await client.broker(found.nodeId)
    const init = { transactionalId, transactionTimeoutMs: 60_000 }
    return (await coordinator.request(apis.initProducerId, init)).errorCode === 0 || null
  })
  const response = await fetch(`${cluster.registryUrls[0]}/subjects/${wideTopic}-value/versions`, {
    method: 'POST',
    headers: {
      'content-type': 'application/json',
      authorization: `Basic ${btoa(`filler:${password}`)}`,
    },
    body: JSON.stringify({ schemaType: 'JSON', schema: '{"type":"object"}' }),
  })
  if (!response.ok) throw new Error(`registering a schema failed: ${await response.text()}`)
}

/** Returns the client, whose connections give the Clients screen its rows. */
export async function fillCluster(cluster: TrimaranCluster, size: Size): Promise<ClusterClient> {
  const security = await clientSecurityOf({
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.mechanism': mechanism,
    'sasl.username': 'filler',
    'sasl.password': password,
  })
  const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers, security })
  const wideCount = size.partitions / 10
  const topics = numbersBelow((size.partitions - wideCount) / partitionsPerTopic).map(number =>
    nameOf('topic', number),
  )
  await addSingleRows(cluster, client)
  await createAcls(client, size.acls)
  const newTopics = [
    { name: wideTopic, partitions: wideCount, replicationFactor: 3 },
    ...topics.map(name => ({ name, partitions: partitionsPerTopic, replicationFactor: 3 })),
  ]
  for (const chunk of splitIntoChunks(newTopics, 100))
    for (const { errorCode } of await createTopics(client, chunk))
      requireNone('creating a topic', errorCode)
  await cluster.whenHealed()
  for (const chunk of splitIntoChunks(topics, 100))
    await Promise.all(chunk.map(topic => produce(client, topic, 1)))
  await commitStart(client, wideGroup, wideTopic, wideCount)
  for (const chunk of splitIntoChunks(numbersBelow(size.groups - 1), 100))
    await Promise.all(
      chunk.map(number => {
        const topic = nameOf('topic', number % topics.length)
        return commitStart(client, nameOf('group', number), topic, partitionsPerTopic)
      }),
    )
  await produce(client, wideTopic, wideCount)
  await cluster.whenHealed()
  return client
}
