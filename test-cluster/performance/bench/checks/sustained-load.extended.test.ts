import { readLogTail } from '@trimaran/local-cluster/processes/node-log'
import { apis, errorCodes } from '@trimaran/protocol'
import { type Throughput, runConsume, runProduce } from 'trimaran/perf'
import { expect, test } from 'vitest'
import { logEntries } from '../../../support/cli-cluster.ts'
import { withConnection } from '../client.ts'
import { createLoadTopic } from '../cluster.ts'
import { residentMegabytes } from '../processes.ts'
import { launchCluster } from './support.ts'

test(
  'ten minutes of full load fence no node and leak no memory',
  { timeout: 900_000 },
  async () => {
    const cluster = await launchCluster({ 'log.retention.check.interval.ms': '2000' })
    // Retention keeps about 3 GB on each node.
    const retention = { 'retention.bytes': String(512 << 20), 'segment.bytes': String(128 << 20) }
    const topic = await createLoadTopic(cluster, retention)
    const load = { topic, producers: 4, recordSizeBytes: 1024, batchBytes: 64 * 1024 }
    const megabytes: number[] = []
    while (megabytes.length < 40) {
      await runProduce({ bootstrapServers: cluster.bootstrapServers, ...load, durationMs: 15_000 })
      megabytes.push(residentMegabytes(cluster.pids))
    }
    const log = cluster.nodeIds.flatMap(id =>
      logEntries(readLogTail(cluster.directory, id, Infinity)),
    )
    expect(log.filter(({ msg }) => msg === 'broker fenced')).toEqual([])
    const afterTwoMinutes = megabytes[7] ?? NaN
    const finalMedian = megabytes.slice(-3).toSorted((a, b) => a - b)[1]
    expect(finalMedian).toBeLessThan(1.1 * afterTwoMinutes)
  },
)

test('a throttled client gets its quota plus burst, within 10%', { timeout: 120_000 }, async () => {
  const cluster = await launchCluster({}, 1)
  // The consumer has the lower quota, so that it cannot reach the end of the log.
  const quotas = { producer_byte_rate: 4_000_000, consumer_byte_rate: 2_000_000 }
  const clientId = 'throttled'
  const entity = [{ entityType: 'client-id', entityName: clientId }]
  const ops = Object.entries(quotas).map(([key, value]) => ({ key, value, remove: false }))
  const { entries } = await withConnection(cluster.addresses, admin =>
    admin.request(apis.alterClientQuotas, { entries: [{ entity, ops }], validateOnly: false }),
  )
  expect(entries[0]?.errorCode).toBe(errorCodes.NONE)
  // A broker that knows this topic has also applied the earlier quota record.
  const topic = await createLoadTopic(cluster)
  const load = { bootstrapServers: cluster.bootstrapServers, clientId, durationMs: 10_000 }
  const records = { topic, partitions: [0], recordSizeBytes: 1024, batchBytes: 16 * 1024 }
  const produced = await runProduce({ ...load, ...records })
  const consumed = await runConsume({ ...load, topics: [topic], fromBeginning: true })
  // With the default quota windows, an idle client may use ten seconds of its quota at once.
  const deviation = ({ bytes, elapsedMs }: Throughput, quota: number): number =>
    Math.abs((bytes * 1000) / (elapsedMs + 10_000) / quota - 1)
  expect(deviation(produced, quotas.producer_byte_rate)).toBeLessThan(0.1)
  expect(deviation(consumed, quotas.consumer_byte_rate)).toBeLessThan(0.1)
})
