import { deleteRecordsBefore } from '@trimaran/admin/records'
import { ClusterClient } from '@trimaran/client'
import { apis } from '@trimaran/protocol'
import { startCluster } from 'trimaran'
import { expect, onTestFinished } from 'vitest'
import { drain } from '../../src/copy/drain.ts'
import { checkResponse } from '../../src/requests.ts'
import { runMirror } from '../../src/run.ts'
import { mirrorStatus } from '../../src/status.ts'
import { awaitMirrors, describeMirrors } from '../../src/target-state.ts'

/** Shortens the copier's intervals and grace periods. */
const speed = 10
export const clock = {
  monotonicMs: () => performance.now() * speed,
  wallMs: () => Date.now(),
  wakeAt(deadlineMs: number, wake: () => void) {
    const timer = setTimeout(wake, Math.max(0, deadlineMs / speed - performance.now()))
    return () => clearTimeout(timer)
  },
}
export const values = (count: number, partition = 0) =>
  Array.from({ length: count }, (_, index) => ({ key: `k${index}`, value: `v${index}`, partition }))
export const patiently = { timeout: 20_000 }

export async function commitOffset(
  source: ClusterClient,
  groupId: string,
  committedOffset: number,
  partitionIndex = 0,
) {
  const topics = [
    { name: 't', partitions: [{ partitionIndex, committedOffset, committedMetadata: '' }] },
  ]
  const request = { groupId, generationIdOrMemberEpoch: -1, memberId: '', topics }
  await source.retry(async () => {
    const coordinator = await source.coordinator(groupId)
    const response = await coordinator.requestUpTo(apis.offsetCommit, 9, request)
    checkResponse('OffsetCommit', response.topics[0].partitions[0])
  })
}

export async function setUp({ sourceNodes = 1, targetNodes = 1, ...topic } = {}) {
  const [from, to] = await Promise.all(
    [sourceNodes, targetNodes].map(nodes => startCluster({ nodes })),
  )
  const [source, target] = [from, to].map(
    ({ bootstrapServers }) => new ClusterClient({ bootstrapServers, clientId: 'mirror' }),
  )
  const controller = new AbortController()
  onTestFinished(async () => {
    controller.abort()
    await Promise.all([source.close(), target.close()])
    await Promise.all([from.stop(), to.stop()])
  })
  for (const cluster of [from, to]) cluster.endWaitsIn(60_000)
  await from.createTopic({ name: 't', partitions: 2, ...topic })
  const messages: string[] = []
  const context = {
    source,
    target,
    clock,
    signal: controller.signal,
    onEvent: ({ message }) => messages.push(message),
  }
  const dump = async cluster =>
    (await cluster.records('t'))
      .map(({ partition, offset, key, value, timestamp, headers }) => ({
        partition,
        offset,
        key,
        value,
        timestamp,
        headers,
      }))
      .toSorted((a, b) => a.partition - b.partition || a.offset - b.offset)
  const run = (options = {}, signal = controller.signal) =>
    runMirror({ ...context, signal }, { topics: ['t'], untilCaughtUp: true, ...options })
  const status = async () => (await mirrorStatus(context)).topics[0].partitions
  return {
    from,
    to,
    context,
    controller,
    messages,
    run,
    status,
    follow: () => run({ untilCaughtUp: false }),
    deleteBefore: (offset: number, partition = 0) =>
      deleteRecordsBefore(source, 't', new Map([[partition, offset]])),
    commit: (groupId: string, offset: number, partition = 0) =>
      commitOffset(source, groupId, offset, partition),
    ends: async () => awaitMirrors(target, await describeMirrors(target)),
    expectSame: async () => expect.poll(() => dump(to), patiently).toEqual(await dump(from)),
    async expectStop(kind: string) {
      const { outcome, stopped } = await run()
      expect([outcome, stopped[0]]).toMatchObject(['stopped', { partition: 0, kind }])
      expect((await status())[0].stop).toEqual({ kind, message: stopped[0].message })
      expect((await drain(context, new Map([['t', [0]]])))[0]).toMatchObject({ kind })
    },
  }
}
