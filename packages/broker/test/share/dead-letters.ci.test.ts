import { ClusterError, uuidFromBytes } from '@trimaran/common'
import {
  deadLetterCopyKey,
  deadLetterSettingsOf,
  deadLetterTopicKey,
  standardAuthorizer,
} from '@trimaran/metadata'
import {
  aclOperations,
  aclPermissions,
  apis,
  decodeBatch,
  errorCodes,
  forEachBatch,
  patternTypes,
  resourceTypes,
} from '@trimaran/protocol'
import { batchOf } from '@trimaran/test-support/broker/test-cluster'
import { describe, expect, test } from 'vitest'
import { internalRequester } from '../../src/coordinator-log.ts'
import { acknowledgeTypes } from '../../src/share/acknowledgements.ts'
import { groupId, shareCluster } from '../support/share-cluster.ts'

const { accept, gap, reject, release } = acknowledgeTypes
const { NONE, TOPIC_AUTHORIZATION_FAILED, CLUSTER_AUTHORIZATION_FAILED } = errorCodes
const enableKey = 'errors.deadletterqueue.group.enable'
const autoCreation = { 'errors.deadletterqueue.auto.create.topics.enable': 'true' }
const rejected = 'Offset rejected by client.'
const exhausted = 'Offset delivery count exceeded the threshold.'
const text = bytes => bytes && Buffer.from(bytes).toString()

/** Broker 1 leads `jobs`, and broker 2 leads `dlq.jobs`. */
async function start({
  hasTopic = true,
  hasLeader = true,
  settings = {},
  properties = {},
  partitionCount = 1,
} = {}) {
  const share = await shareCluster({
    partitionCount,
    properties: { 'request.stalled.after.ms': '5000', ...properties },
    settings: {
      [deadLetterTopicKey]: 'dlq.jobs',
      [deadLetterCopyKey]: 'true',
      'share.delivery.count.limit': '2',
      ...settings,
    },
  })
  const { cluster } = share
  const queue = Object.assign(share, {
    a: share.member('a'),
    setLevel: level =>
      cluster.controller.commit([{ kind: 'featureLevel', name: 'share.version', level }]),
    set: (key, value, resourceType = 'group', resourceName = groupId) =>
      cluster.controller.commit([{ kind: 'config', resourceType, resourceName, key, value }]),
    stalls: () => cluster.broker(1).shares.deadLetterStalls(),
    startOffset: async () => (await share.administer('summarize')).startOffset,
    async createTopic() {
      await cluster.addTopic('dlq.jobs', [[2]])
      cluster.setTopicConfig('dlq.jobs', enableKey, 'true')
    },
    setLeader: leader => cluster.changePartition(cluster.topic('dlq.jobs'), 0, { leader }),
    async rejectAll() {
      const ranges = await queue.a.take({ maxRecords: 5000 })
      const acks = ranges.map(([first, last]) => [first, last, reject])
      expect(await queue.a.acknowledge(acks)).toBe(NONE)
    },
    /** Lets pending writes and retries complete, and reads the dead-letter topic. */
    async read() {
      await cluster.clock.run(4000)
      return readDeadLetters(share)
    },
  })
  queue.setLevel(2)
  if (hasTopic) await queue.createTopic()
  if (!hasLeader) queue.setLeader(-1)
  return queue
}

async function readDeadLetters(share) {
  const { id: topicId, partitions } = share.cluster.topic('dlq.jobs')
  const limits = { maxWaitMs: 0, minBytes: 0, maxBytes: 1e8, isolation: 'readUncommitted' }
  const from = {
    topicId,
    partition: 0,
    fetchOffset: 0,
    currentLeaderEpoch: -1,
    lastFetchedEpoch: -1,
    maxBytes: 1e8,
  }
  const { reads } = share.cluster.broker(partitions[0].leader).replicas
  const [{ records }] = await share.wait(
    reads.fetch({ ...limits, partitions: [from] }, internalRequester),
  )
  const found = []
  forEachBatch(records, (batch, position) => {
    for (const { key, value, headers } of decodeBatch(records, position).records) {
      const fields = headers.map(each => [each.key.split('.').at(-1), text(each.value)])
      found.push({ batch, key: text(key), value: text(value), ...Object.fromEntries(fields) })
    }
  })
  return found
}

describe('dead-letter records', () => {
  test('a queue with schema ID validation accepts records without an ID', async () => {
    const queue = await start()
    queue.cluster.setTopicConfig('dlq.jobs', 'confluent.value.schema.validation', 'true')
    await queue.produce(2)
    await queue.rejectAll()
    expect(await queue.read()).toHaveLength(2)
    expect(await queue.startOffset()).toBe(2)
  })

  test('only rejected records and those at the delivery limit are written', async () => {
    const queue = await start()
    await queue.produce(5)
    await queue.a.take()
    await queue.a.acknowledge([[0, 4, accept, reject, release, gap, release]])
    await queue.a.take()
    await queue.a.acknowledge([[2, 2, release]])
    await queue.cluster.clock.run(30_000)
    const common = { topic: 'jobs', partition: '0', group: groupId, value: 'job' }
    expect(await queue.read()).toMatchObject([
      { ...common, offset: '1', count: '1', message: rejected },
      { ...common, offset: '2', count: '2', message: exhausted },
      { ...common, offset: '4', count: '2', message: exhausted },
    ])
    expect(await queue.startOffset()).toBe(5)
    expect(queue.stalls()).toEqual([])
  })

  test.for(['true', 'false'])('a compressed record with copying %s', async copies => {
    const queue = await start({ settings: { [deadLetterCopyKey]: copies } })
    queue.cluster.setTopicConfig('dlq.jobs', 'compression.type', 'lz4')
    const batch = batchOf(['one', ''], { key: 'k', compression: 'gzip' })
    await queue.wait(queue.cluster.client().produce('jobs', batch, { acks: -1 }))
    await queue.rejectAll()
    expect(await queue.read()).toMatchObject(
      ['one', ''].map(value => ({
        batch: { compression: 'lz4' },
        ...(copies === 'true' ? { key: 'k', value } : { key: null, value: null }),
      })),
    )
  })

  test('batches fit a smaller size limit, and a larger record keeps its headers', async () => {
    const queue = await start()
    queue.cluster.setTopicConfig('dlq.jobs', 'max.message.bytes', '1000')
    for (const length of [5000, 900]) await queue.produce(1, { value: 'x'.repeat(length) })
    await queue.produce(20)
    await queue.rejectAll()
    const records = await queue.read()
    expect(records.map(each => each.value ?? each.error)).toEqual([
      'too-large',
      'too-large',
      ...Array(20).fill('job'),
    ])
    expect(Math.max(...records.map(({ batch }) => batch.sizeBytes))).toBeLessThanOrEqual(1000)
    expect(queue.logged('dead-letter records have no key and value')).toMatchObject([{ offset: 0 }])
  })

  test('records that are deleted while archiving or locked keep their headers', async () => {
    const queue = await start({ hasLeader: false })
    await queue.produce(3)
    await queue.a.take()
    await queue.a.acknowledge([[0, 0, reject]])
    const topics = [{ name: 'jobs', partitions: [{ partitionIndex: 0, offset: 2 }] }]
    await queue.wait(
      queue.cluster.client().call(apis.deleteRecords, 2, { topics, timeoutMs: 1000 }),
      1000,
    )
    expect(await queue.a.acknowledge([[1, 2, reject]])).toBe(NONE)
    queue.setLeader(2)
    expect((await queue.read()).map(each => each.value ?? each.error)).toEqual([
      'deleted',
      'deleted',
      'job',
    ])
  })

  test('4 writes per group and 16 per broker are in flight, and the others use later configs', async () => {
    const queue = await start({ partitionCount: 20 })
    const { shares } = queue.cluster.broker(2)
    const append = shares.appendDeadLetters.bind(shares)
    const gate = Promise.withResolvers()
    let calls = 0
    shares.appendDeadLetters = request => {
      calls++
      return gate.promise.then(() => append(request))
    }
    for (let index = 0; index < 20; index++) {
      await queue.produce(1, { index })
      await storeArchiving(queue, index, [1])
    }
    await queue.read()
    expect(calls).toBe(4)
    for (const group of 'abcdefghijklm') {
      queue.set(deadLetterTopicKey, 'dlq.jobs', 'group', group)
      await queue.administer('initialize', { groupId: group })
      await storeArchiving(queue, 0, [1], group)
    }
    queue.set(deadLetterCopyKey, 'false')
    await queue.read()
    expect(calls).toBe(16)
    gate.resolve()
    const records = await queue.read()
    expect(records).toHaveLength(33)
    expect(records.filter(({ value }) => value !== null)).toHaveLength(4)
  })

  test('a compacted queue gets a unique key and no tombstone', async () => {
    const queue = await start({ settings: { [deadLetterCopyKey]: 'false' } })
    queue.cluster.setTopicConfig('dlq.jobs', 'cleanup.policy', 'compact')
    await queue.produce(1)
    await queue.rejectAll()
    expect(await queue.read()).toMatchObject([{ key: `workers:${queue.topic.id}:0:0`, value: '' }])
  })

  test('a record of the queue itself is not written again', async () => {
    const properties = { 'errors.deadletterqueue.topic.name.prefix': 'job' }
    const queue = await start({ properties, settings: { [deadLetterTopicKey]: 'jobs' } })
    queue.cluster.setTopicConfig('jobs', enableKey, 'true')
    await queue.produce(1)
    await queue.rejectAll()
    expect(await queue.a.take()).toEqual([])
    expect(await queue.startOffset()).toBe(1)
  })

  test('the topic is created on demand', async () => {
    const queue = await start({ hasTopic: false, properties: autoCreation })
    await queue.produce(1200)
    await queue.rejectAll()
    expect((await queue.read()).map(each => Number(each.offset))).toEqual([...Array(1200).keys()])
  })

  test("the topic's timestamp limits do not reject a delayed write", async () => {
    const queue = await start()
    const { cluster } = queue
    cluster.setTopicConfig('dlq.jobs', 'message.timestamp.before.max.ms', '0')
    const { shares } = cluster.broker(2)
    const append = shares.appendDeadLetters.bind(shares)
    shares.appendDeadLetters = async request => {
      await new Promise(resolve => cluster.clock.wakeAt(cluster.clock.monotonicMs() + 5, resolve))
      return append(request)
    }
    await queue.produce(1)
    await queue.rejectAll()
    expect(await queue.read()).toHaveLength(1)
  })

  test('share.version 1 disables the queue', async () => {
    const queue = await start()
    queue.setLevel(1)
    await queue.produce(1)
    await queue.rejectAll()
    expect(await queue.read()).toEqual([])
    expect(await queue.startOffset()).toBe(1)
  })
})

/** Stores the first offsets in Kafka's ARCHIVING state. */
const storeArchiving = (queue, partition, deliveryCounts, group = groupId) =>
  queue.administer('write', {
    groupId: group,
    partition,
    startOffset: 0,
    batches: deliveryCounts.map((deliveryCount, offset) => ({
      firstOffset: offset,
      lastOffset: offset,
      deliveryState: 3,
      deliveryCount,
    })),
  })

describe('failover', () => {
  test('Q6: the next leader resumes without any member, and knows the cause', async () => {
    const queue = await start({ hasLeader: false })
    await queue.produce(2)
    await queue.a.take()
    await queue.a.acknowledge([[0, 1, release]])
    await queue.a.take()
    await queue.a.acknowledge([[0, 1, reject, release]])
    queue.cluster.changePartition(queue.topic, 0, { leader: 2 })
    queue.setLeader(2)
    expect(await queue.read()).toMatchObject([
      { count: '2', message: rejected },
      { count: '2', message: exhausted },
    ])
    expect(await queue.startOffset()).toBe(2)
    const name = { topicId: queue.topic.id, partition: 0 }
    expect(queue.cluster.broker(2).shares.partition(groupId, name)).toBeUndefined()
  })

  test('a leader is not asked to resume until it has led for two seconds', async () => {
    const queue = await start({ hasLeader: false })
    await queue.produce(1)
    await queue.a.take()
    await queue.a.acknowledge([[0, 0, reject]])
    // One round sees the former leader.
    await queue.cluster.clock.run(2500)
    queue.cluster.changePartition(queue.topic, 0, { leader: 2 })
    const name = { topicId: queue.topic.id, partition: 0 }
    await queue.cluster.clock.run(1990)
    expect(queue.cluster.broker(2).shares.partition(groupId, name)).toBeUndefined()
    await queue.cluster.clock.run(2100)
    expect(queue.cluster.broker(2).shares.partition(groupId, name)).toBeDefined()
  })

  test('the archiving state of Kafka is resumed', async () => {
    const queue = await start()
    await queue.produce(2)
    await storeArchiving(queue, 0, [1, 2])
    expect(await queue.read()).toMatchObject([{ message: rejected }, { message: exhausted }])
  })
})

const topicConfig =
  (key, broken, repaired = null) =>
  (queue, isBroken) =>
    queue.cluster.setTopicConfig('dlq.jobs', key, isBroken ? broken : repaired)

const topicName = broken => (queue, isBroken) =>
  queue.set(deadLetterTopicKey, isBroken ? broken : 'dlq.jobs')

const mirrorState =
  broken =>
  ({ cluster }, isBroken) => {
    const topicId = cluster.topic('dlq.jobs').id
    const state = isBroken ? { state: broken, revision: 1 } : { state: 'promoted', revision: 2 }
    const mirror = { ...state, sourceClusterId: 'kafka', sourceTopicId: topicId, details: '' }
    cluster.controller.commit([{ kind: 'mirror', topicId, mirror }])
  }

const failCreation = ({ cluster }, error) => {
  cluster.controller.overrides.createTopics = () => ({ topics: [{ errorCode: errorCodes[error] }] })
}

describe('a misconfigured queue', () => {
  test.for([
    ['does not have', topicConfig(enableKey, 'false', 'true')],
    ['max.message.bytes', topicConfig('max.message.bytes', '100')],
    ['does not exist', topicName('dlq.no')],
    ['not allowed', topicName('jobs')],
    ['prefix', topicName('failed'), autoCreation],
    ['source cluster', mirrorState('returned')],
    [
      'INVALID_REPLICATION_FACTOR',
      topicName('dlq.no'),
      { ...autoCreation, 'default.replication.factor': '3' },
    ],
    [
      'INVALID_TOPIC_EXCEPTION',
      (queue, isBroken) => {
        failCreation(queue, 'INVALID_TOPIC_EXCEPTION')
        topicName('dlq.no')(queue, isBroken)
      },
      autoCreation,
    ],
  ])('Q6: pauses the group until it is corrected: %s', async ([message, setBroken, properties]) => {
    const queue = await start({
      properties,
      settings: { 'share.partition.max.record.locks': '100' },
    })
    setBroken(queue, true)
    await queue.produce(100)
    await queue.a.take()
    await queue.a.acknowledge([
      [0, 1, reject, accept],
      [2, 99, reject],
    ])
    await queue.produce(1)
    await queue.cluster.clock.run(6000)
    expect(await queue.a.take()).toEqual([])
    const problem = expect.stringContaining(message)
    expect(queue.stalls()).toMatchObject([{ group: groupId, topic: 'jobs', error: problem }])
    expect(queue.logged('dead-letter records cannot be written')).toMatchObject([
      { groupId, topic: 'jobs', partition: 0, records: 99, problem },
    ])
    setBroken(queue, false)
    const written = (await queue.read()).map(({ offset }) => Number(offset))
    expect(written).toEqual([...Array(100).keys()].filter(offset => offset !== 1))
    expect(queue.stalls()).toEqual([])
    expect(await queue.a.take()).toEqual([[100, 100, 1]])
  })

  test('discards the waiting records if the operator removes it, and logs their offsets', async () => {
    const queue = await start({ hasTopic: false })
    await queue.produce(4)
    await queue.a.take()
    await queue.a.acknowledge([[0, 3, reject, accept, reject, reject]])
    await queue.cluster.clock.run(6000)
    queue.set(deadLetterTopicKey, null)
    await queue.cluster.clock.run(4000)
    expect(queue.logged('dead-letter records discarded')).toMatchObject([{ offsets: '0,2-3' }])
    expect(queue.cluster.broker(1).metrics.registry.prometheusText()).toContain(
      'deadletterqueuedroppedrecords_total 3\n',
    )
    expect(await queue.startOffset()).toBe(4)
  })

  test.for([100, 20_000])('costs no record if metadata lags by %i ms', async lagMs => {
    const queue = await start({ hasTopic: false })
    const { controller, clock } = queue.cluster
    await queue.produce(1)
    const delayed = []
    controller.publishers[0] = { onMetadata: (...update) => delayed.push(update) }
    await queue.createTopic()
    await queue.rejectAll()
    await clock.run(lagMs)
    controller.publishers[0] = queue.cluster.broker(1)
    for (const update of delayed) queue.cluster.broker(1).onMetadata(...update)
    expect(await queue.read()).toMatchObject([{ offset: '0' }])
  })

  test.for([
    [
      'no controller',
      ({ cluster }) => {
        cluster.controller.overrides.describeQuorum = () => {
          throw new ClusterError('RPC_TIMEOUT', 'no response')
        }
      },
    ],
    ['UNKNOWN_SERVER_ERROR', failCreation, autoCreation],
    [
      'a cordoned broker',
      queue => {
        failCreation(queue, 'INVALID_REPLICATION_FACTOR')
        queue.set('cordoned.log.dirs', '*', 'broker', '1')
      },
      autoCreation,
    ],
    [
      'INVALID_REPLICATION_FACTOR',
      (queue, error) => {
        failCreation(queue, error)
        const { controller } = queue.cluster
        const broker = { brokerId: 1, brokerEpoch: controller.image.brokers.get(1).epoch }
        controller.commit([
          { kind: 'brokerChange', ...broker, fenced: null, inControlledShutdown: true },
        ])
      },
      autoCreation,
    ],
  ])('costs no record during an outage: %s', async ([error, fail, properties]) => {
    const queue = await start({ hasTopic: false, properties })
    fail(queue, error)
    await queue.produce(1)
    await queue.rejectAll()
    await queue.cluster.clock.run(20_000)
    await queue.createTopic()
    expect(await queue.read()).toMatchObject([{ offset: '0' }])
  })
})

function setSourceUnreadable({ cluster }, isBroken) {
  const { reads } = cluster.broker(1).replicas
  const { fetch } = Object.getPrototypeOf(reads)
  const outage = [{ errorCode: NONE, records: new Uint8Array(), waitsFor: 'objectStore' }]
  reads.fetch = async (request, requester) =>
    isBroken && requester === internalRequester ? outage : fetch.call(reads, request, requester)
}

describe('an unavailable queue', () => {
  test('gets the headers of an unreadable record once copies are disabled', async () => {
    const queue = await start()
    setSourceUnreadable(queue, true)
    await queue.produce(1)
    await queue.rejectAll()
    expect(await queue.read()).toEqual([])
    queue.set(deadLetterCopyKey, 'false')
    expect(await queue.read()).toMatchObject([{ offset: '0', value: null }])
  })

  test.for([
    ['cannot be read', setSourceUnreadable],
    ['has no leader', (queue, isBroken) => queue.setLeader(isBroken ? -1 : 2)],
    ['read-only', mirrorState('frozen')],
  ])('is reported, and resumes after the repair: %s', async ([message, setBroken]) => {
    const queue = await start()
    setBroken(queue, true)
    await queue.produce(1)
    await queue.rejectAll()
    expect(queue.stalls()).toEqual([])
    await queue.cluster.clock.run(6000)
    const problem = expect.stringContaining(message)
    expect(queue.stalls()).toMatchObject([{ group: groupId, topic: 'jobs', error: problem }])
    expect(queue.logged('dead-letter records cannot be written')).toMatchObject([{ problem }])
    expect(await queue.a.take()).toEqual([])
    setBroken(queue, false)
    expect(await queue.read()).toMatchObject([{ value: 'job' }])
    expect(queue.stalls()).toEqual([])
  })

  test('stops deliveries at the lock limit, until it is removed', async () => {
    const queue = await start({
      hasLeader: false,
      settings: { 'share.partition.max.record.locks': '100' },
    })
    await queue.produce(100)
    await queue.rejectAll()
    await queue.produce(1)
    expect(await queue.a.take()).toEqual([])
    queue.set(deadLetterTopicKey, null)
    await queue.cluster.clock.run(4000)
    expect(await queue.a.take()).toEqual([[100, 100, 1]])
    expect(queue.logged('dead-letter records discarded')).toMatchObject([{ records: 100 }])
  })

  test('is abandoned when the group is deleted', async () => {
    const queue = await start({ hasLeader: false })
    await queue.produce(1)
    await queue.rejectAll()
    await queue.administer('delete')
    await queue.cluster.clock.run(6000)
    expect(queue.stalls()).toEqual([])
    expect(queue.logged('dead-letter records discarded')).toMatchObject([{ records: 1 }])
  })
})

test('group configs grant neither writes nor reads', async () => {
  const properties = { 'authorizer.class.name': standardAuthorizer, 'super.users': 'User:admin' }
  const queue = await start({ properties })
  const { controller } = queue.cluster
  const allow = (operation, type, resourceName) =>
    controller.commit([
      {
        kind: 'acl',
        id: uuidFromBytes(new Uint8Array(16).fill(resourceTypes[type])),
        resourceType: resourceTypes[type],
        resourceName,
        patternType: patternTypes.literal,
        principal: 'User:ANONYMOUS',
        host: '*',
        operation: aclOperations[operation],
        permissionType: aclPermissions.allow,
      },
    ])
  const alter = async (name, value) => {
    await queue.cluster.clock.run(10)
    const resources = [
      { resourceType: 32, resourceName: groupId, configs: [{ name, value, configOperation: 0 }] },
    ]
    const call = queue.cluster
      .client()
      .call(apis.incrementalAlterConfigs, 1, { resources, validateOnly: false })
    return (await queue.wait(call, 5000)).responses[0].errorCode
  }
  allow('alterConfigs', 'group', groupId)
  allow('write', 'topic', 'dlq.mine')
  expect(await alter(deadLetterTopicKey, 'dlq.jobs')).toBe(NONE)
  expect(await alter(deadLetterTopicKey, 'dlq.mine')).toBe(CLUSTER_AUTHORIZATION_FAILED)
  expect(await alter(deadLetterCopyKey, 'false')).toBe(NONE)
  expect(await alter(deadLetterTopicKey, 'dlq.other')).toBe(TOPIC_AUTHORIZATION_FAILED)
  expect(await alter(deadLetterTopicKey, 'dlq.mine')).toBe(NONE)
  expect(await alter(deadLetterCopyKey, ' TRUE ')).toBe(CLUSTER_AUTHORIZATION_FAILED)
  allow('alter', 'cluster', 'kafka-cluster')
  expect(await alter(deadLetterCopyKey, 'true')).toBe(NONE)
  expect(deadLetterSettingsOf(controller.image, groupId)).toEqual({
    topicName: 'dlq.mine',
    copiesRecords: true,
  })
})
