/**
 * The consumer groups and share group of the chaos workload. The history (`file`) records every
 * client operation, and is checked after the run.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { alterConfigs, resetToDefault, type ConfigChange } from '@trimaran/admin/configs'
import {
  type ClientOptions,
  type ClusterClient,
  ClientError,
  fetchCommitted,
  latest,
  listOffsets,
  formatKafkaError,
  PartitionReader,
  partitionName,
} from '@trimaran/client'
import { Prng } from '@trimaran/common'
import { apis, errorCodes } from '@trimaran/protocol'
import type { HistoryFile } from '../history-file.ts'
import type { LoadCounters } from './counters.ts'
import { GroupReader, type LoadMember } from './group-reader.ts'
import { errorBackoffMs } from './partition-writer.ts'
import { deliveryLimit, ShareGroupReader } from './share-group-reader.ts'
import type { LoadTopic } from './topics.ts'

export const groupTypes = ['classic', 'consumer', 'share'] as const
export type GroupType = (typeof groupTypes)[number]

/**
 * Gives consumer and share groups in a temporary cluster the same session timeout as the classic
 * group.
 */
export const groupSettings: Readonly<Record<string, string>> = Object.fromEntries(
  ['consumer', 'share'].flatMap(type =>
    ['', 'min.'].flatMap(bound => [
      [`group.${type}.${bound}session.timeout.ms`, '6000'],
      [`group.${type}.${bound}heartbeat.interval.ms`, '500'],
    ]),
  ),
)

const shareGroupConfigs: readonly ConfigChange[] = [
  ['share.auto.offset.reset', 'earliest'],
  ['share.isolation.level', 'read_committed'],
  ['share.delivery.count.limit', String(deliveryLimit)],
]
const groupResourceType = 32

const membersPerGroup = 3
/**
 * Each member is replaced after a random time in this range, so that groups rebalance during
 * faults.
 */
const lifetimeMsMin = 4000
const lifetimeMsMax = 20_000
/** By default, a dead member keeps its partitions for 45 s, and an acquisition lock lasts 30 s. */
const drainTimeoutMs = 90_000

const groupIdOf = (topic: string, type: GroupType): string => `${topic}-${type}`

export interface GroupLoadOptions {
  readonly clientOptions: ClientOptions
  readonly types: readonly GroupType[]
  readonly topic: LoadTopic
  readonly seed: number
  readonly file: HistoryFile
  readonly counters: LoadCounters
}

/** Consumes a topic with one group of each requested type. Members join and leave continuously. */
export class GroupLoad {
  readonly #options: GroupLoadOptions
  readonly #members = new Set<LoadMember>()
  readonly #running: Promise<unknown>
  #isDraining = false
  #isStopped = false

  constructor(options: GroupLoadOptions) {
    this.#options = options
    const random = new Prng(options.seed, 0x67)
    this.#running = Promise.all(
      options.types.flatMap(type =>
        Array.from({ length: membersPerGroup }, (_, index) =>
          this.#runMemberLoop(type, `${type}-${index + 1}`, random.fork(index)),
        ),
      ),
    )
  }

  /**
   * Waits until the cluster reports that each group has consumed the topic, and records that in the
   * history for verification. Returns a message for each group that did not finish.
   */
  async drain(client: ClusterClient): Promise<string[]> {
    const { types, topic, file, counters } = this.#options
    this.#isDraining = true
    const deadlineMs = performance.now() + drainTimeoutMs
    const laggingGroups: string[] = []
    const isDone = (type: GroupType): Promise<boolean> =>
      hasReadAll(client, topic, type).catch((error: Error) => {
        counters.recordError(error)
        return false
      })
    for (const type of types) {
      const group = groupIdOf(topic.name, type)
      let done: boolean
      while (!(done = await isDone(type)) && performance.now() < deadlineMs)
        await sleep(errorBackoffMs)
      if (!done) laggingGroups.push(`group ${group} did not consume all records before the timeout`)
      for (let partition = 0; done && partition < topic.partitions; partition++) {
        const limit = type === 'share' ? { deliveryLimit } : {}
        file.recordDrained({ group, partition: `${topic.name}/${partition}`, ...limit })
      }
    }
    this.#isStopped = true
    await this.#running
    return laggingGroups
  }

  async close(): Promise<void> {
    this.#isStopped = true
    await Promise.all([...this.#members].map(member => member.close()))
    await this.#running
  }

  async #runMemberLoop(type: GroupType, name: string, random: Prng): Promise<void> {
    const { topic, file, counters } = this.#options
    const onError = (error: Error): Promise<void> => {
      counters.recordError(error)
      return sleep(errorBackoffMs)
    }
    for (let incarnation = 1; !this.#isStopped; incarnation++) {
      const process = `${name}.${incarnation}`
      const clientOptions = { ...this.#options.clientOptions, clientId: `chaos-${process}` }
      const group = groupIdOf(topic.name, type)
      const options = { clientOptions, process, group, topic: topic.name, file, counters }
      const member =
        type === 'share'
          ? new ShareGroupReader(options, random.fork(1))
          : new GroupReader(type, options)
      this.#members.add(member)
      const untilMs = performance.now() + random.between(lifetimeMsMin, lifetimeMsMax)
      while (!this.#isStopped && (this.#isDraining || performance.now() < untilMs))
        await member.step().catch(onError)
      await member.leave().catch(onError)
      await member.close()
      this.#members.delete(member)
    }
  }
}

async function hasReadAll(
  client: ClusterClient,
  { name, partitions: length }: LoadTopic,
  type: GroupType,
): Promise<boolean> {
  const groupId = groupIdOf(name, type)
  const indexes = Array.from({ length }, (_, partition) => partition)
  const ends = await listOffsets(client, name, indexes, latest, true)
  if (type !== 'share') {
    const all = indexes.map(partition => ({ topic: name, partition }))
    const committed = await fetchCommitted(client, groupId, all)
    return [...ends].every(
      ([partition, end]) => (committed.get(partitionName(name, partition)) ?? 0) >= end,
    )
  }
  const coordinator = await client.coordinator(groupId)
  const { groups } = await coordinator.request(apis.describeShareGroupOffsets, {
    groups: [{ groupId, topics: [{ topicName: name, partitions: indexes }] }],
  })
  const described = groups[0]?.topics[0]?.partitions ?? []
  const starts = new Map(described.map(each => [each.partitionIndex, each.startOffset]))
  const remaining = [...ends].flatMap(([partition, end]) => {
    const nextOffset = Math.max(0, starts.get(partition) ?? 0)
    return nextOffset < end ? { topic: name, partition, nextOffset, highWatermark: end } : []
  })
  if (remaining.length === 0) return true
  // The remaining offsets may hold only transaction markers and aborted records. The leader skips
  // those, but may not persist the new start offset until the next acknowledgement. So read the
  // remainder to check whether it has any deliverable records.
  const reader = new PartitionReader(client, { readCommitted: true })
  reader.assign(remaining)
  return (await reader.poll(0)).length === 0 && reader.isAtEnd
}

const heartbeatApis = {
  classic: apis.heartbeat,
  consumer: apis.consumerGroupHeartbeat,
  share: apis.shareGroupHeartbeat,
}

/** Returns the group types that the cluster supports, and configures the share group. */
export async function prepareGroups(client: ClusterClient, topic: string): Promise<GroupType[]> {
  const broker = await client.retry(() => client.anyBroker())
  const types = groupTypes.filter(type => broker.versionOf(heartbeatApis[type]) !== null)
  if (types.includes('share')) await configureShareGroup(client, topic, shareGroupConfigs)
  return types
}

/**
 * Deletes the run's groups and their configs. A group that still has a dead member is not deleted.
 */
export async function removeGroups(
  client: ClusterClient,
  topic: string,
  types: readonly GroupType[],
): Promise<void> {
  for (const groupId of types.map(type => groupIdOf(topic, type))) {
    await client.retry(async () =>
      (await client.coordinator(groupId)).request(apis.deleteGroups, { groupsNames: [groupId] }),
    )
  }
  const defaults = shareGroupConfigs.map(([key]) => resetToDefault(key))
  if (types.includes('share')) await configureShareGroup(client, topic, defaults)
}

async function configureShareGroup(
  client: ClusterClient,
  topic: string,
  changes: readonly ConfigChange[],
): Promise<void> {
  const resource = { resourceType: groupResourceType, resourceName: groupIdOf(topic, 'share') }
  for (const { errorCode, errorMessage } of await alterConfigs(client, [resource], changes)) {
    if (errorCode === errorCodes.NONE) continue
    const reason = formatKafkaError(errorCode, errorMessage)
    throw new ClientError(`Cannot configure group ${resource.resourceName}: ${reason}`)
  }
}
