/**
 * Counts the object store requests of trickling partitions in virtual time, on three brokers with
 * default tiering settings. `node request-cost.ts DIR` measures another installed checkout.
 */
import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { setImmediate as nextIteration } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import { assert, runToCompletion } from '@trimaran/common'
import type { TierStatus } from '@trimaran/tiering/tier-status'
import { MemoryObjectStore } from '@trimaran/common/testing/memory-object-store'
import { Settings } from '@trimaran/metadata'
import { encodeBatch, errorCodes, readBatchHeader } from '@trimaran/protocol'

const minuteMs = 60_000
const hourMs = 60 * minuteMs
/** Half of the default recovery point, plus the wait for the next record. */
const uploadIntervalMs = 5 * minuteMs + 10_000
const recordIntervalMs = 10_000
/** S3 Standard, in dollars per million. The S3 client reads an object before it replaces it. */
const prices = { put: 5, putIf: 5.4, list: 5, get: 0.4, delete: 0 }
type Method = keyof typeof prices
const methods = Object.keys(prices) as Method[]

export interface CostOptions {
  readonly checkout: string
  readonly retentionHours: number
  readonly measuredHours: number
}

export const defaultCostOptions: CostOptions = {
  checkout: join(import.meta.dirname, '../../../..'),
  retentionHours: 7 * 24,
  measuredHours: 24,
}

async function startCluster(
  partitionCount: number,
  { checkout }: CostOptions,
  onRequest: (method: Method) => void,
) {
  const bucket = new MemoryObjectStore(1000)
  const counted = methods.map(method => [
    method,
    (...args: unknown[]): unknown => {
      onRequest(method)
      return Reflect.apply(bucket[method], bucket, args)
    },
  ])
  // The checkout can be an earlier release, which has no test-support package.
  const folder = existsSync(join(checkout, 'test-support'))
    ? 'test-support/src/broker'
    : 'packages/broker/test/support'
  const harness = join(checkout, folder, 'test-cluster.ts')
  const { TestCluster } = await import(pathToFileURL(harness).href)
  // The scrubber's budget is per broker, so each partition gets the share that it would have if
  // three brokers led 1,000.
  const scrubKey = 'log.scrub.io.max.bytes.per.second'
  const scrubRate = (new Settings(new Map()).number(scrubKey) * 3 * partitionCount) / 1000
  return TestCluster.start({
    brokerCount: 3,
    objectStore: { location: bucket.location, ...Object.fromEntries(counted) },
    properties: {
      [scrubKey]: String(Math.ceil(scrubRate)),
      // Fewer idle replica fetches make the run faster.
      'replica.fetch.wait.max.ms': String(recordIntervalMs),
    },
  })
}

/** Returns the requests of the measured period, during which retention is active. */
async function countRequests(partitionCount: number, options: CostOptions): Promise<Method[]> {
  const requests: Method[] = []
  const cluster = await startCluster(partitionCount, options, method => requests.push(method))
  const retentionMs = options.retentionHours * hourMs
  const partitions = Array.from({ length: partitionCount }, (_, partition) => partition)
  const { id: topicId } = await cluster.addTopic(
    'trickle',
    partitions.map(() => [1, 2, 3]),
  )
  const configs = {
    'remote.storage.enable': true,
    'retention.ms': retentionMs,
    'local.retention.ms': hourMs,
    'segment.ms': hourMs,
  }
  for (const [key, value] of Object.entries(configs))
    cluster.setTopicConfig('trickle', key, String(value))
  const { replicas } = cluster.broker(1)
  const run = async (durationMs: number): Promise<void> => {
    const untilMs = cluster.clock.nowMs + durationMs
    do await nextIteration()
    while (cluster.clock.step(untilMs))
    cluster.clock.nowMs = untilMs
  }
  const produce = async (timestampMs: number, thenRunMs: number): Promise<void> => {
    const records = [{ key: null, value: new Uint8Array(100), headers: [], timestampMs }]
    const batches = partitions.map(partition => {
      const batch = encodeBatch({ records })
      return { topicId, partition, batch, header: readBatchHeader(batch, 0) }
    })
    const results = replicas.produces.append({ acks: 1, timeoutMs: 1000, partitions: batches })
    await run(thenRunMs)
    for (const { errorCode } of await results)
      assert(errorCode === errorCodes.NONE, 'produce failed')
  }
  const trickle = async (durationMs: number): Promise<void> => {
    for (let elapsedMs = 0; elapsedMs < durationMs; elapsedMs += recordIntervalMs)
      await produce(cluster.clock.wallMs(), recordIntervalMs)
  }
  await run(1000)
  // Backdated segments fill the retention period without simulating it.
  const startWallMs = cluster.clock.wallMs()
  for (let ageMs = retentionMs; ageMs > 0; ageMs -= uploadIntervalMs) {
    await produce(startWallMs - ageMs, 100)
    for (const partition of partitions) replicas.partition(topicId, partition).log.roll()
  }
  await trickle(2 * hourMs)
  requests.length = 0
  await trickle(options.measuredHours * hourMs)
  const { pendingAgeMs, recoveryPointTargetMs, failures } = runToCompletion<TierStatus>(
    replicas.tiering.reporter.statusInSteps(),
  )
  assert(pendingAgeMs < recoveryPointTargetMs && failures.length === 0, 'uploads fell behind')
  assert(replicas.partition(topicId, 0).logStartOffset > 0, 'retention deleted nothing')
  const measured = [...requests]
  await cluster.stop()
  return measured
}

/** Extrapolates to 1,000 partitions and 30 days. Two sizes separate the cluster's fixed cost. */
export async function measureMonthlyCost(options: CostOptions) {
  const [one, three] = [await countRequests(1, options), await countRequests(3, options)]
  const millions = { ...prices }
  for (const method of methods) {
    const count = (requests: Method[]): number => requests.filter(each => each === method).length
    const total = count(one) + (999 * (count(three) - count(one))) / 2
    millions[method] = (total * 30 * 24) / options.measuredHours / 1e6
  }
  const dollars = methods.reduce((sum, method) => sum + millions[method] * prices[method], 0)
  return { dollars, millions }
}

if (import.meta.main) {
  const checkout = resolve(process.argv[2] ?? defaultCostOptions.checkout)
  const cost = await measureMonthlyCost({ ...defaultCostOptions, checkout })
  process.stdout.write(`${JSON.stringify(cost)}\n`)
}
