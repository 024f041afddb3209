import { assert } from '@trimaran/common'
import type { Image } from '@trimaran/metadata'
import { encodeSnapshot } from '@trimaran/test-support/metadata/snapshots'
import { splitIntoChunks, LargeCluster } from './large-cluster.ts'

export interface Size {
  readonly brokers: number
  readonly partitions: number
  /** The brokers that the rolling restart takes. */
  readonly restarts: number
}

export interface Cost {
  readonly event: string
  /** Partitions that were created, and changes of a leader or an ISR. */
  readonly changes: number
  readonly work: number
  /** The CPU time of the busiest and the least busy node. */
  readonly busiestMs: number
  readonly standbyMs: number
  readonly longestTurnMs: number
}

export interface Meter {
  /** Returns the work since its last call. */
  takeWork(): number
  onCost(cost: Cost): void
  /** The heap is that of one controller, and null without `--expose-gc`. */
  onMemory(memory: { readonly snapshotBytes: number; readonly heapBytes: number | null }): void
}

const partitionsPerTopic = 10
const topicsPerRequest = 100

/** Takes a cluster through its events. */
export async function runEvents(size: Size, meter: Meter): Promise<void> {
  const cluster = new LargeCluster()
  const { voters } = cluster
  const measure = async (event: string, happen: () => Promise<void>): Promise<void> => {
    const before = changeCount(cluster.image)
    voters.usage.clear()
    meter.takeWork()
    await happen()
    await cluster.settle()
    const work = meter.takeWork()
    const usages = [...voters.usage.values()]
    meter.onCost({
      event,
      changes: changeCount(cluster.image) - before,
      work,
      busiestMs: Math.max(...usages.map(each => each.totalMs)),
      standbyMs: Math.min(...usages.map(each => each.totalMs)),
      longestTurnMs: Math.max(...usages.map(each => each.longestTurnMs)),
    })
  }
  await cluster.found(size.brokers)
  const emptyBytes = heapBytes()
  const names = Array.from(
    { length: size.partitions / partitionsPerTopic },
    (_, at) => `topic-${at}`,
  )
  await measure('all topics are created', async () => {
    for (const some of splitIntoChunks(names, topicsPerRequest))
      await cluster.createTopics(some, partitionsPerTopic)
  })
  await snapshotsEnd(cluster)
  const fullBytes = heapBytes()
  meter.onMemory({
    snapshotBytes: encodeSnapshot(cluster.image).length,
    heapBytes: fullBytes && emptyBytes && (fullBytes - emptyBytes) / voters.nodes.size,
  })
  // This broker holds replicas of the new topic alone, whatever the size of the cluster.
  const smallId = size.brokers + 1
  await cluster.startBroker(smallId)
  await measure('a new topic', () => cluster.createTopics(['new'], 100))
  await measure('a small broker dies, returns and restarts', async () => {
    await cluster.killBroker(smallId)
    await cluster.startBroker(smallId)
    await cluster.restartBroker(smallId)
  })
  await measure('a broker dies', () => cluster.killBroker(1))
  await measure('it returns', () => cluster.startBroker(1))
  await measure('a rolling restart', async () => {
    for (let brokerId = 1; brokerId <= size.restarts; brokerId++)
      await cluster.restartBroker(brokerId)
  })
  await snapshotsEnd(cluster)
  const lostId = cluster.activeId
  await measure('the controller dies', async () => voters.kill(lostId))
  await measure('it returns with an empty disk', async () => voters.start(lostId))
  await snapshotsEnd(cluster)
  assertWhole(cluster)
}

/** Waits for a snapshot in progress, so that it is not charged to the next event. */
function snapshotsEnd({ voters }: LargeCluster): Promise<void> {
  const endMs = voters.clock.nowMs + 5_000
  return voters.runUntil('time passes', () => voters.clock.nowMs >= endMs)
}

function heapBytes(): number | null {
  if (globalThis.gc === undefined) return null
  globalThis.gc()
  return process.memoryUsage().heapUsed
}

function changeCount({ topicsById }: Image): number {
  let count = 0
  for (const { partitions } of topicsById.values())
    for (const { partitionEpoch } of partitions) count += 1 + partitionEpoch
  return count
}

function assertWhole({ image, voters }: LargeCluster): void {
  for (const { name, partitions } of image.topicsById.values()) {
    for (const { leader, isr, replicas } of partitions)
      assert(leader === replicas[0] && isr.length === replicas.length, `${name} is as it began`)
  }
  const snapshot = encodeSnapshot(image)
  for (const node of voters.nodes.values())
    assert(Buffer.compare(encodeSnapshot(node.image), snapshot) === 0, 'all have the same image')
}
