import { configSources, describeConfigs, topicResource } from '@trimaran/admin/configs'
import { ClusterClient } from '@trimaran/client'
import { decodeFetchedRecords } from '@trimaran/client/fetched-records'
import { apis, encodeBatch } from '@trimaran/protocol'
import { sharedCluster } from '@trimaran/test-support/cli/fixtures'
import { expect, onTestFinished } from 'vitest'
import { runMirror } from '../../src/run.ts'
import { describeMirrors } from '../../src/target-state.ts'

export const clock = {
  monotonicMs: () => performance.now(),
  wallMs: () => Date.now(),
  wakeAt(deadlineMs: number, wake: () => void) {
    const timer = setTimeout(wake, Math.max(0, deadlineMs - performance.now()))
    return () => clearTimeout(timer)
  },
}

/** One topic, and the group of the same name, on one single-node cluster. */
function topicOn({ cluster, client }, name) {
  const request = async (api, version, body) =>
    (await client.coordinator(name)).requestUpTo(api, version, body)
  return {
    cluster,
    client,
    /** Returns the error code. */
    async produce(value, { partition = 0, key = 'key' } = {}) {
      const record = {
        key: key && Buffer.from(key),
        value: Buffer.from(value),
        timestampMs: Date.now(),
      }
      const partitionData = [{ index: partition, records: encodeBatch({ records: [record] }) }]
      const { responses } = await request(apis.produce, 9, {
        transactionalId: null,
        acks: -1,
        timeoutMs: 30_000,
        topicData: [{ name, partitionData }],
      })
      return responses[0].partitionResponses[0].errorCode
    },
    async read(partition = 0, fetchOffset = 0) {
      const partitions = [{ partition, fetchOffset, partitionMaxBytes: 1e6 }]
      const { responses } = await request(apis.fetch, 12, {
        maxWaitMs: 0,
        minBytes: 0,
        maxBytes: 1e6,
        isolationLevel: 1,
        topics: [{ topic: name, partitions }],
      })
      const { records, abortedTransactions } = responses[0].partitions[0]
      return decodeFetchedRecords(records, fetchOffset, abortedTransactions, name).records.map(
        each => `${each.offset}:${String(Buffer.from(each.value))}`,
      )
    },
    async commit(committedOffset, groupId = name) {
      const partitions = [
        {
          partitionIndex: 0,
          committedOffset,
          committedLeaderEpoch: 7,
          committedMetadata: `at ${committedOffset}`,
        },
      ]
      const body = {
        groupId,
        generationIdOrMemberEpoch: -1,
        memberId: '',
        topics: [{ name, partitions }],
      }
      await expect
        .poll(
          async () => (await request(apis.offsetCommit, 8, body)).topics[0].partitions[0].errorCode,
          { timeout: 30_000 },
        )
        .toBe(0)
    },
    async committed() {
      const { topics } = await request(apis.offsetFetch, 7, {
        groupId: name,
        topics: [{ name, partitionIndexes: [0] }],
      })
      const { committedOffset, committedLeaderEpoch, metadata } = topics[0].partitions[0]
      return [committedOffset, committedLeaderEpoch, metadata]
    },
    async overrides() {
      const [{ configs }] = await describeConfigs(client, [topicResource(name)])
      return Object.fromEntries(
        configs
          .filter(each => each.configSource === configSources.topic)
          .map(each => [each.name, each.value]),
      )
    },
  }
}

/** Starts two clusters, and returns a function that mirrors a new topic with one record. */
export async function mirrorFactory() {
  const [from, to] = await Promise.all([
    sharedCluster(1),
    sharedCluster(1, { 'log.cleaner.backoff.ms': 50 }),
  ])
  let serial = 0
  return async (configs = {}) => {
    const name = `topic${++serial}`
    const [source, target] = [topicOn(from, name), topicOn(to, name)]
    const events = []
    const context = {
      source: from.client,
      target: to.client,
      clock,
      signal: new AbortController().signal,
      onEvent: event => events.push(event.message),
    }
    await from.cluster.createTopic({ name, partitions: 1, configs })
    await source.produce('first')
    await runMirror(context, { topics: [name], untilCaughtUp: true, skipSchemas: true })
    return {
      name,
      source,
      target,
      context,
      events,
      options: {
        topics: [name],
        confirm: async () => true,
        quietPeriodMs: 0,
        departureTimeoutMs: 0,
      },
      state: async () => (await describeMirrors(to.client, [name]))[0].state,
      /** Returns a context that awaits `action` before the first request after this progress. */
      before(step, action) {
        let pending = null
        const onEvent = ({ message }) => void (message.includes(step) && (pending ??= action()))
        const [delayedSource, delayedTarget] = [from, to].map(({ cluster }) => {
          const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers })
          const retry = client.retry.bind(client)
          client.retry = attempt => Promise.resolve(pending).then(() => retry(attempt))
          onTestFinished(() => client.close())
          return client
        })
        return { ...context, source: delayedSource, target: delayedTarget, onEvent }
      },
    }
  }
}

/** As an action of `before`, it makes all further requests fail, as if the command was killed. */
export function crash() {
  const failure = Promise.reject(new Error('crashed'))
  failure.catch(() => {})
  return failure
}
