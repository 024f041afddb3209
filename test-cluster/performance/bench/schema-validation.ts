/**
 * Measures what schema ID validation costs a producer. The batches are encoded once, and one node
 * writes them without replication or fsync, so that its own work per record is the bottleneck.
 */
import { join } from 'node:path'
import { median } from '@trimaran/chaos/history'
import type { KafkaConnection } from '@trimaran/client'
import { assert, must } from '@trimaran/common'
import { encodeBatch, errorCodes } from '@trimaran/protocol'
import { allocatePorts } from '@trimaran/test-support/ports'
import { buildPackage, root } from './builds.ts'
import { createTopic, describeTopic, poll, produce, withConnection } from './client.ts'
import { deleteLoadTopic, TrimaranCluster } from './cluster.ts'
import { requireNone } from './ratios/job.ts'
import { formatConditions } from './report.ts'
import { readConditions } from './results.ts'

const ratioMin = 0.8
const batchBytes = 64 * 1024
const requestsInFlight = 5
const roundMs = 700
const roundCount = 9

async function register(cluster: TrimaranCluster, subject: string): Promise<number> {
  const request = { method: 'POST', body: JSON.stringify({ schema: '"bytes"' }) }
  const response = await fetch(`${cluster.registryUrls[0]}/subjects/${subject}/versions`, request)
  assert(response.ok, `cannot register ${subject}`)
  return ((await response.json()) as { id: number }).id
}

/** Returns the records per second that a new topic accepts. */
async function measure(
  cluster: TrimaranCluster,
  connection: KafkaConnection,
  { name, valueBytes, validates }: { name: string; valueBytes: number; validates: boolean },
): Promise<number> {
  const value = Buffer.alloc(valueBytes, 'v')
  value[0] = 0
  value.writeInt32BE(await register(cluster, `${name}-value`), 1)
  const record = { key: null, value, timestampMs: Date.now() }
  const records = Array.from({ length: Math.floor(batchBytes / valueBytes) }, () => record)
  const batch = encodeBatch({ records })
  const configs = { 'confluent.value.schema.validation': String(validates), 'flush.ms': '3600000' }
  await createTopic(connection, { name, replicationFactor: 1, configs })
  const topic = await poll(`${name} has a leader`, () => describeTopic(connection, name))
  await poll(`${name} accepts records`, async () =>
    (await produce(connection, topic, 0, batch)) === errorCodes.NONE ? true : null,
  )
  const startMs = performance.now()
  let batchCount = 0
  const send = async (): Promise<void> => {
    for (; performance.now() < startMs + roundMs; batchCount++)
      requireNone('writing', await produce(connection, topic, 0, batch))
  }
  await Promise.all(Array.from({ length: requestsInFlight }, send))
  const rate = (batchCount * records.length * 1000) / (performance.now() - startMs)
  await deleteLoadTopic(cluster, name)
  return rate
}

async function compare(cluster: TrimaranCluster, valueBytes: number): Promise<number> {
  const rates = new Map<boolean, number[]>()
  await withConnection(cluster.addresses, async connection => {
    for (let round = 0; round <= roundCount; round++)
      // Alternating the order cancels a steady drift in the machine's speed.
      for (const validates of [round % 2 === 0, round % 2 !== 0]) {
        const name = `load-${valueBytes}-${round}-${validates}`
        const rate = await measure(cluster, connection, { name, valueBytes, validates })
        // The first round warms up the node.
        if (round > 0) rates.getOrInsert(validates, []).push(rate)
      }
  })
  const [on = NaN, off = NaN] = [true, false].map(each => median(must(rates.get(each), 'rates')))
  process.stdout.write(
    `Records of ${valueBytes} bytes per second, with / without validation: ${on.toFixed(0)} / ${off.toFixed(0)} = ${(on / off).toFixed(2)}\n`,
  )
  return on / off
}

/** Returns the exit code, which is 1 if the target is missed. */
export async function runSchemaValidation(): Promise<number> {
  process.stdout.write(`${formatConditions(readConditions())}\n`)
  const cluster = new TrimaranCluster({
    main: join(await buildPackage(root), 'bin/trimaran'),
    port: await allocatePorts(),
    nodes: 1,
    hasRegistry: true,
    settings: { 'log.segment.delete.delay.ms': '0' },
  })
  try {
    await cluster.launch()
    const ratios = [await compare(cluster, 100), await compare(cluster, 1000)]
    return Math.min(...ratios) >= ratioMin ? 0 : 1
  } finally {
    await cluster.stop()
  }
}
