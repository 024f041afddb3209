import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { alterConfigs, groupResource } from '@trimaran/admin/configs'
import { listGroups } from '@trimaran/admin/groups'
import {
  ClusterClient,
  commitOffsets,
  earliest,
  fetchCommitted,
  Producer,
  ShareConsumer,
} from '@trimaran/client'
import { Subscription } from '@trimaran/client/subscription'
import { apis, errorCodes } from '@trimaran/protocol'
import { expect, onTestFinished, test } from 'vitest'
import { CliCluster } from '../../support/cli-cluster.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { until } from '../../support/run.ts'
import { MixedCluster } from './mixed-cluster.ts'
import { hasRelease, extractRelease } from './release.ts'

const release = 'b01e947'
const topic = 'orders'
/** Enough groups for each node to coordinate some. */
const idleGroups = Array.from({ length: 30 }, (_, at) => `idle-${at}`)
const fromStart = [['share.auto.offset.reset', 'earliest']] as const

/** Records what was written and committed, to compare with the cluster. */
class Ledger {
  readonly #client: ClusterClient
  readonly #committed = new Map<string, number>()
  endOffset = 0

  constructor(client: ClusterClient) {
    this.#client = client
  }

  async produce(): Promise<void> {
    const producer = new Producer(this.#client, { topic, acks: -1 })
    for (let count = 0; count < 5; count++)
      await producer.send({ key: null, value: Buffer.from('x') }, 0)
    await producer.flush()
    this.endOffset += 5
  }

  /** Commits without members, as tools do. */
  async commit(groupIds: readonly string[]): Promise<void> {
    for (const [at, groupId] of groupIds.entries()) {
      const offset = this.endOffset + at
      await commitOffsets(this.#client, groupId, [{ topic, partition: 0, offset }], {
        memberId: '',
        generationId: -1,
      })
      this.#committed.set(groupId, offset)
    }
  }

  /**
   * A member joins, gets exactly the records that its group has not read, commits them, and leaves.
   */
  async consume(groupId: string, protocol: 'classic' | 'consumer'): Promise<void> {
    const subscription = new Subscription(this.#client, {
      findTopics: async () => [await this.#client.topic(topic)],
      groupId,
      readCommitted: false,
      autoOffsetReset: earliest,
      autoCommitMs: 60_000,
      member: { protocol },
      onOffsetReset: () => {},
    })
    let next = this.#committed.get(groupId) ?? 0
    while (next < this.endOffset) {
      for (const record of await subscription.poll(100)) {
        assert.equal(record.offset, next++)
        subscription.markProcessed(record)
      }
    }
    await subscription.close()
    this.#committed.set(groupId, next)
  }

  async expectKept(): Promise<void> {
    const found = new Map<string, number | undefined>()
    for (const { groupId } of await listGroups(this.#client)) {
      const [offset] = (await fetchCommitted(this.#client, groupId, null)).values()
      found.set(groupId, offset)
    }
    assert.deepEqual(found, this.#committed)
  }
}

async function expectNewGroupsRejected(client: ClusterClient, nodeId: number): Promise<void> {
  const broker = await client.broker(nodeId)
  const member = {
    groupId: 'early',
    memberId: 'm',
    memberEpoch: 0,
    rackId: null,
    subscribedTopicNames: [topic],
  }
  const asConsumer = {
    instanceId: null,
    rebalanceTimeoutMs: 1000,
    serverAssignor: null,
    topicPartitions: [],
  }
  const featureUpdates = [{ feature: 'group.version', maxVersionLevel: 1 }]
  const outcomes = [
    await broker.request(apis.consumerGroupHeartbeat, { ...member, ...asConsumer }),
    await broker.request(apis.shareGroupHeartbeat, member),
    ...(await alterConfigs(broker, [groupResource('early')], fromStart)),
    await broker.request(apis.updateFeatures, { timeoutMs: 5000, featureUpdates }),
  ]
  const { UNSUPPORTED_VERSION, INVALID_UPDATE_VERSION } = errorCodes
  const errorMessage = expect.stringContaining('run this release')
  expect(outcomes).toMatchObject(
    [UNSUPPORTED_VERSION, UNSUPPORTED_VERSION, UNSUPPORTED_VERSION, INVALID_UPDATE_VERSION].map(
      errorCode => ({ errorCode, errorMessage }),
    ),
  )
}

async function expectQueueDelivers(
  cluster: CliCluster,
  client: ClusterClient,
  count: number,
): Promise<void> {
  expect(await alterConfigs(client, [groupResource('queue')], fromStart)).toMatchObject([
    { errorCode: errorCodes.NONE },
  ])
  await using consumer = new ShareConsumer({
    bootstrapServers: cluster.bootstrapServers,
    groupId: 'queue',
    topics: [topic],
  })
  const offsets = new Set<number>()
  await until('the queue has delivered every record', async () => {
    for (const record of await consumer.poll()) {
      offsets.add(record.offset)
      consumer.acknowledge(record)
    }
    return offsets.size === count
  })
  expect(await consumer.commit()).toEqual([])
}

test.skipIf(!hasRelease(release))(
  `the groups and offsets of ${release} survive each upgrade step, and the new group types are enabled at the end`,
  { timeout: 600_000 },
  async () => {
    const scratch = mkdtempSync(join(tmpdir(), 'trimaran-upgrade-'))
    onTestFinished(() => rmSync(scratch, { recursive: true, force: true }))
    const oldMain = await extractRelease(release, scratch)
    const cluster = new CliCluster({
      port: await allocatePorts(),
      settings: { 'offsets.topic.num.partitions': '6' },
    })
    onTestFinished(() => cluster.destroy())
    await cluster.launch(oldMain)
    const mixed = new MixedCluster(cluster, oldMain)
    const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers })
    onTestFinished(() => client.close())
    await cluster.createTopic(topic, 1)
    const ledger = new Ledger(client)
    await ledger.commit(idleGroups)
    // Half of the groups keep what the release has written. The others are written by every mix of
    // nodes.
    const work = async (protocol: 'classic' | 'consumer'): Promise<void> => {
      await ledger.expectKept()
      await ledger.produce()
      await ledger.commit(idleGroups.slice(idleGroups.length / 2))
      await ledger.consume('billing', protocol)
    }
    await work('classic')

    // A restart takes the leadership away, so only an election makes the node a coordinator again.
    const upgrade = async (nodeId: number): Promise<void> => {
      await mixed.restartAs('new', nodeId)
      await cluster.trimaran('elect')
    }
    await upgrade(1)
    await expectNewGroupsRejected(client, 1)
    await work('classic')
    // The groups of node 1 move to nodes of the release, which read what it has written.
    await mixed.restartAs('new', 1)
    await work('classic')
    await upgrade(2)
    await work('classic')
    await upgrade(3)
    await expect.poll(() => mixed.formatVersions(), { timeout: 30_000 }).toEqual([2, 2, 2])

    await work('consumer')
    expect(await listGroups(client)).toContainEqual(
      expect.objectContaining({ groupId: 'billing', type: 'consumer' }),
    )
    await work('classic')
    await ledger.expectKept()
    await expectQueueDelivers(cluster, client, ledger.endOffset)
    mixed.expectNoneDied()
    // Fails if a node does not shut down cleanly or has logged an error.
    await cluster.down()
  },
)
