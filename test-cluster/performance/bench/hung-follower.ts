/** Measures the latency of acks=1 while a follower's disk hangs. */
import { assert } from '@trimaran/common'
import { apis, encodeBatch, errorCodes } from '@trimaran/protocol'
import { createTopic, describeTopic, poll, withConnection } from './client.ts'
import { logDirsOf, withDiskFaults } from './disk-fault-cluster.ts'

const latencyRatioMax = 2
const topics = Array.from({ length: 48 }, (_, at) => `orders${at}`)
/** Ends well before the follower leaves the ISR, after which it could delay nothing. */
const durationMs = 3000

/** Sends one record at a time to each topic in turn, and returns the sorted latencies. */
const measure = (address: Parameters<typeof withConnection>[0][number]): Promise<number[]> =>
  withConnection([address], async broker => {
    const metadata = await broker.request(apis.metadata, { topics: topics.map(name => ({ name })) })
    const latencies = []
    for (const endMs = performance.now() + durationMs; performance.now() < endMs;) {
      for (const { name, topicId } of metadata.topics) {
        const records = encodeBatch({
          records: [
            { key: null, value: new Uint8Array(100), headers: [], timestampMs: Date.now() },
          ],
        })
        const topicData = [{ name: name ?? '', topicId, partitionData: [{ index: 0, records }] }]
        const request = { transactionalId: null, acks: 1, timeoutMs: 30_000, topicData }
        const startMs = performance.now()
        const { responses } = await broker.request(apis.produce, request)
        latencies.push(performance.now() - startMs)
        const errorCode = responses[0]?.partitionResponses[0]?.errorCode
        assert(errorCode === errorCodes.NONE, `a produce request failed with ${errorCode}`)
      }
    }
    return latencies.sort((a, b) => a - b)
  })

const median = (sorted: readonly number[]): number => sorted[sorted.length >> 1] ?? NaN

/** Returns the exit code, which is 1 if the target is missed. */
export const runHungFollower = (): Promise<number> =>
  withDiskFaults(1, async (cluster, hang) => {
    const leader = cluster.address(1)
    await withConnection([leader], async broker => {
      for (const name of topics) {
        await createTopic(broker, { name, replicas: [1, 2, 3] })
        await poll(`${name} is in sync`, () => describeTopic(broker, name, { inSync: true }))
      }
    })
    await measure(leader)
    const beforeMs = median(await measure(leader))
    const [logDir] = await logDirsOf(cluster, 2)
    hang(`${logDir}/orders`)
    const during = await measure(leader)
    const ratio = median(during) / beforeMs
    process.stdout.write(
      `Median acks=1 latency: ${beforeMs.toFixed(2)} ms before the hang, ` +
        `${median(during).toFixed(2)} ms during it (${ratio.toFixed(2)} ×). ` +
        `Sends over 100 ms: ${during.filter(ms => ms > 100).length} of ${during.length}.\n`,
    )
    // Without one delayed send, the hang has had no effect and the ratio proves nothing.
    return ratio <= latencyRatioMax && during.some(ms => ms > 100) ? 0 : 1
  })
