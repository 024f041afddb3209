/** Every exported function and method that returns a promise, with a way to call it. */
import { startCluster } from 'trimaran'
import * as api from '@trimaran/client'
import { runConsume, runEndToEnd, runProduce } from 'trimaran/perf'
import { apis, encodeBatch } from '@trimaran/protocol'

export const record = { key: Buffer.from('a'), value: Buffer.from('tea') }
const topic = 'orders'
const offsets = [{ topic, partition: 0, offset: 1 }]
const query = { topics: [], allowAutoTopicCreation: false }
const records = encodeBatch({ records: [{ ...record, timestampMs: Date.now() }] })

/** Returns one object of each client class. `id` is their group id and transactional id. */
export async function openClients(bootstrapServers: string, id: string) {
  const client = new api.ClusterClient({ bootstrapServers })
  const [address] = api.parseBootstrap(bootstrapServers)
  const producer = new api.Producer(client, { topic, acks: -1, batchBytes: 1 })
  await producer.open()
  const reader = new api.PartitionReader(client, { readCommitted: false, maxWaitMs: 1 })
  reader.assign([{ topic, partition: 0, nextOffset: 0, highWatermark: -1 }])
  const transactional = await api.TransactionalProducer.open(client, { transactionalId: id })
  const share = new api.ShareConsumer({
    bootstrapServers,
    groupId: id,
    topics: [topic],
    maxWaitMs: 1,
  })
  const member = new api.GroupMember(client, id, [topic])
  const connection = await client.nodeAt(address)
  const { topicId } = await client.topic(topic)
  const close = () => Promise.all([client.close(), share.close()])
  return {
    bootstrapServers,
    id,
    address,
    topicId,
    client,
    connection,
    producer,
    reader,
    transactional,
    share,
    member,
    close,
  }
}

/** Each receives the result of `openClients` and the call's index. */
export const clientCalls = {
  'ClusterClient.administer': ({ client }) => client.administer(apis.metadata, query, () => []),
  'ClusterClient.anyBroker': ({ client }) => client.anyBroker(),
  'ClusterClient.broker': ({ client }) => client.broker(1),
  'ClusterClient.close': ({ client }) => client.close(),
  'ClusterClient.coordinator': ({ client, id }) => client.coordinator(id),
  'ClusterClient.findCoordinator': ({ client, id }) => client.findCoordinator('transaction', id),
  'ClusterClient.metadata': ({ client }) => client.metadata(null),
  'ClusterClient.nodeAt': ({ client, address }) => client.nodeAt(address),
  'ClusterClient.quickestBroker': ({ client }) => client.quickestBroker(),
  'ClusterClient.request': ({ client }) => client.request(apis.metadata, query),
  'ClusterClient.retry': ({ client }) => client.retry(() => client.anyBroker()),
  'ClusterClient.topic': ({ client }) => client.topic(topic),
  'GroupMember.commit': ({ member }) => member.commit(offsets),
  'GroupMember.committed': ({ member }) => member.committed(offsets),
  'GroupMember.join': ({ member }) => member.join(),
  'GroupMember.leave': ({ member }) => member.join().then(() => member.leave()),
  'KafkaConnection.connect': async ({ address }) =>
    (await api.KafkaConnection.connect({ ...address, clientId: 'test' })).close(),
  'KafkaConnection.probe': ({ connection }) => connection.probe(),
  'KafkaConnection.request': ({ connection }) => connection.request(apis.metadata, query),
  'KafkaConnection.requestUpTo': ({ connection }) =>
    connection.requestUpTo(apis.metadata, 9, query),
  'KafkaConnection.requestVersion': ({ connection }) =>
    connection.requestVersion(apis.metadata, 9, query),
  'KafkaConnection.sendWithoutResponse': ({ connection, topicId }) =>
    connection.sendWithoutResponse(apis.produce, {
      transactionalId: null,
      acks: 0,
      timeoutMs: 1000,
      topicData: [{ name: topic, topicId, partitionData: [{ index: 0, records }] }],
    }),
  'PartitionReader.poll': ({ reader }) => reader.poll(),
  'Producer.flush': ({ producer }) => Promise.all([producer.send(record), producer.flush()]),
  'Producer.open': ({ producer }) => producer.open(),
  'Producer.send': ({ producer }) => producer.send(record),
  'Producer.sendAll': ({ producer }) => producer.sendAll([record, record]),
  'ShareConsumer.[Symbol.asyncDispose]': ({ share }) => share[Symbol.asyncDispose](),
  'ShareConsumer.close': ({ share }) => Promise.all([share.poll(600_000), share.close()]),
  'ShareConsumer.commit': ({ share }) => share.poll(1).then(() => share.commit()),
  'ShareConsumer.poll': ({ share }) => share.poll(20),
  'TransactionalProducer.abort': ({ transactional }) =>
    Promise.all([transactional.send(topic, 0, [record]), transactional.abort()]),
  'TransactionalProducer.commit': ({ transactional }) =>
    Promise.all([transactional.send(topic, 0, [record]), transactional.commit()]),
  'TransactionalProducer.open': ({ client, id }, n) =>
    api.TransactionalProducer.open(client, { transactionalId: `${id}-${n}` }),
  'TransactionalProducer.send': ({ transactional }) => transactional.send(topic, 0, [record]),
  clientSecurityOf: () => api.clientSecurityOf({ 'security.protocol': 'SSL' }),
  commitOffsets: ({ client, id }) =>
    api.commitOffsets(client, id, offsets, { memberId: '', generationId: -1 }),
  fetchCommitted: ({ client, id }) => api.fetchCommitted(client, id, null),
  fetchCommittedOffsets: ({ client, id }) => api.fetchCommittedOffsets(client, id, offsets),
  listOffsets: ({ client }) => api.listOffsets(client, topic, [0], api.latest),
  withClient: ({ bootstrapServers }) =>
    api.withClient({ bootstrapServer: bootstrapServers }, client => client.metadata([])),
}

/** Each receives a one-node cluster with the topic `orders`, and the call's index. */
export const clusterCalls = {
  '[Symbol.asyncDispose]': cluster => cluster[Symbol.asyncDispose](),
  addNode: cluster => cluster.addNode(),
  addVoter: async cluster => cluster.addVoter(await cluster.addNode()),
  'clock.advance': cluster => cluster.clock.advance(100),
  'clock.jump': cluster => cluster.clock.jump(Date.now()),
  compact: cluster => cluster.compact(topic),
  configureGroup: (cluster, n) =>
    cluster.configureGroup('workers', { 'share.delivery.count.limit': 2 + n }),
  createTopic: (cluster, n) => cluster.createTopic({ name: `topic-${n}`, records: [record] }),
  deleteGroup: (cluster, n) => cluster.deleteGroup(`group-${n}`),
  deleteTopic: (cluster, n) =>
    cluster.createTopic({ name: `topic-${n}` }).then(() => cluster.deleteTopic(`topic-${n}`)),
  disconnect: cluster => cluster.disconnect(),
  'events.until': cluster => cluster.events.until('topic.created'),
  // The group is empty, so the call ends with that error once it has found the coordinator.
  evict: cluster =>
    cluster.evict('billing').catch(error => {
      if (!error.message.includes('has no members')) throw error
    }),
  expire: cluster => cluster.expire(topic),
  kill: cluster => cluster.kill(1),
  moveLeader: cluster => cluster.moveLeader(topic, 0, 1),
  produce: cluster => cluster.produce(topic, { key: 'a' }),
  produceAborted: cluster => cluster.produceAborted(topic, { key: 'a' }),
  produceTwice: cluster => cluster.produceTwice(topic, { key: 'a' }),
  records: cluster => cluster.records(topic),
  removeVoter: async cluster => {
    const nodeId = await cluster.addNode()
    await cluster.addVoter(nodeId)
    await cluster.removeVoter(nodeId)
  },
  reset: cluster =>
    Promise.all([cluster.kill(1), cluster.disconnect()]).then(() => cluster.reset()),
  restart: cluster => cluster.restart(1),
  start: cluster => cluster.start(),
  stop: cluster => cluster.stop(1),
  'until.consumed': cluster => cluster.until.consumed('billing'),
  'until.leader': cluster => cluster.until.leader(topic, 0),
  'until.members': cluster => cluster.until.members('billing', 0),
  'until.stored': cluster => cluster.until.stored(topic, 1),
}

export async function startWithOrders() {
  const config = { 'offsets.topic.num.partitions': 1, 'transaction.state.log.num.partitions': 1 }
  const cluster = await startCluster({ nodes: 1, config })
  // Longer than a test may take, so that a call cannot pass by timing out.
  cluster.waitMs = 600_000
  const configs = { 'cleanup.policy': 'compact,delete' }
  await cluster.createTopic({ name: topic, partitions: 1, configs, records: [{ key: 'a' }] })
  await api.withClient({ bootstrapServer: cluster.bootstrapServers }, async client => {
    for (const id of ['billing', 'group-0', 'group-1'])
      await clientCalls.commitOffsets({ client, id })
  })
  return cluster
}

const load = { topic: 'load', throughput: 100, recordSizeBytes: 100, durationMs: 600_000 }

/** Each runs until its signal is aborted. */
export const perfCalls = {
  runConsume: options => runConsume({ ...options, topics: ['load'], durationMs: 600_000 }),
  runEndToEnd: options => runEndToEnd({ ...options, ...load }),
  runProduce: options => runProduce({ ...options, ...load }),
}
