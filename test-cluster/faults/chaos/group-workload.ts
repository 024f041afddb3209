import { setTimeout as sleep } from 'node:timers/promises'
import type { Consumer } from 'kafkajs'
import {
  type ClusterClient,
  ConnectionError,
  fetchCommitted,
  partitionName,
} from '@trimaran/client'
import { History } from 'trimaran/history'
import type { CliCluster } from '../../support/cli-cluster.ts'
import { kafkaJs } from '../../support/kafkajs.ts'
import { measured, seconds, until } from '../../support/run.ts'
import { Numbers, verdict } from './numbers.ts'
import { drain } from './readers.ts'
import { bundledWriter } from './writers.ts'

const partitions = 6

interface Group {
  readonly groupId: string
  readonly topic: string
  readonly history: History
  /** Values in the order in which members handled them. */
  readonly handled: number[]
  /** Values that members have handled more than once. */
  repeated: number
}

/** Starts a member that commits after each batch, and records which commits were acknowledged. */
async function startMember(
  brokers: readonly string[],
  name: string,
  group: Group,
): Promise<Consumer> {
  const { groupId, topic, history } = group
  const consumer = kafkaJs(brokers).consumer({
    groupId,
    heartbeatInterval: 500,
    sessionTimeout: 10_000,
    maxWaitTimeInMs: 200,
    // There are few retries, because kafkajs looks for another coordinator only when it restarts.
    retry: {
      initialRetryTime: 50,
      maxRetryTime: 300,
      retries: 3,
      restartOnFailure: () => Promise.resolve(true),
    },
  })
  const seen = new Set(group.handled)
  await consumer.connect()
  await consumer.subscribe({ topics: [topic], fromBeginning: true })
  await consumer.run({
    autoCommit: false,
    eachBatch: async ({ batch, ...session }) => {
      for (const message of batch.messages) {
        const value = Number(message.value?.toString())
        if (seen.has(value)) group.repeated++
        seen.add(value)
        group.handled.push(value)
      }
      const offset = Number(batch.lastOffset()) + 1
      const partition = `${topic}/${batch.partition}`
      const commit = {
        process: name,
        group: groupId,
        partition,
        offset,
        generation: 0,
        invokedAt: performance.now(),
        endedAt: 0,
        status: 'open' as History['commits'][number]['status'],
      }
      history.commits.push(commit)
      try {
        await consumer.commitOffsets([
          { topic, partition: batch.partition, offset: String(offset) },
        ])
        commit.status = 'acked'
      } catch (error) {
        commit.status = 'unknown'
        throw error
      } finally {
        commit.endedAt = performance.now()
      }
      await session.heartbeat()
    },
  })
  return consumer
}

/** Polls the committed offsets until stopped. */
function watchCommitted(
  client: ClusterClient,
  { groupId, topic, history }: Group,
): { stop(): Promise<void> } {
  const all = Array.from({ length: partitions }, (_, partition) => ({ topic, partition }))
  let stopped = false
  const look = async (): Promise<void> => {
    const invokedAt = performance.now()
    const committed = await fetchCommitted(client, groupId, all)
    const endedAt = performance.now()
    for (const { partition } of all) {
      history.offsetFetches.push({
        process: 'watcher',
        group: groupId,
        partition: `${topic}/${partition}`,
        offset: committed.get(partitionName(topic, partition)) ?? -1,
        invokedAt,
        endedAt,
      })
    }
  }
  const done = (async () => {
    while (!stopped) {
      await look().catch((error: unknown) => {
        // A hung coordinator does not respond within the client's timeout.
        if (!(error instanceof ConnectionError)) throw error
      })
      await sleep(50)
    }
    await look()
  })()
  done.catch(() => {})
  return {
    stop: async () => {
      stopped = true
      await done
    },
  }
}

/**
 * A group of three members reads what a producer writes. `finish` waits until it has handled
 * everything, stops the clients, and returns the verdict.
 */
export async function startGroupWorkload(
  cluster: CliCluster,
  client: ClusterClient,
  name: string,
  { pauseMs = 0 } = {},
): Promise<{ readonly groupId: string; finish(): Promise<string> }> {
  const history = new History()
  const topic = `${name}-topic`
  const group: Group = { groupId: `${name}-group`, topic, history, handled: [], repeated: 0 }
  await cluster.createTopic(topic, partitions)
  const options = { brokers: cluster.brokers, topic, partitions, history }
  const members = await Promise.all(
    ['a', 'b', 'c'].map(each => startMember(cluster.brokers, each, group)),
  )
  await cluster.whenHealed()
  const watcher = watchCommitted(client, group)
  const writer = await bundledWriter({ ...options, numbers: new Numbers(), pauseMs })
  await until(
    'the group works',
    () => history.commits.filter(({ status }) => status === 'acked').length > 10,
  )
  const finish = async (): Promise<string> => {
    await writer.stop()
    const written = history.sends.flatMap(send => (send.status === 'acked' ? send.values : []))
    await until('the group has handled everything', () => {
      const handled = new Set(group.handled)
      return written.every(value => handled.has(value))
    })
    await Promise.all(members.map(member => member.disconnect()))
    await watcher.stop()
    await drain(options)
    const commits = history.commits.filter(commit => commit.status === 'acked')
    const ends = commits.map(commit => commit.endedAt).toSorted((x, y) => x - y)
    const longestGapMs = Math.max(0, ...ends.map((end, at) => end - (ends[at - 1] ?? end)))
    measured(
      `${name}: ${written.length} records, ${commits.length} of ${history.commits.length} commits acknowledged, ` +
        `none for ${seconds(longestGapMs)} at most; ${group.repeated} records were handled again`,
    )
    return verdict(history)
  }
  return { groupId: group.groupId, finish }
}
