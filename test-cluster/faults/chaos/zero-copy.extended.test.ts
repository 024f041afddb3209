import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, onTestFinished, test } from 'vitest'
import { Prng } from '@trimaran/common'
import {
  decodeBatch,
  encodeBatch,
  errorCodes,
  forEachBatch,
  verifyBatchCrc,
} from '@trimaran/protocol'
import { RawClient } from '../hostile/support/raw-client.ts'
import { Scene } from '../hostile/support/scene.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { measured } from '../../support/run.ts'

const MiB = 1024 * 1024
const durationMs = 5 * 60_000
const valueBytes = 16 * 1024
const recordsPerBatch = 8
const keyCount = 2000
/** Consumers stay between 24 and 48 MiB behind: outside the tail cache, and within retention. */
const lagMin = (24 * MiB) / valueBytes
const lagMax = 2 * lagMin
const random = new Prng(1)

const valueFor = id => Buffer.alloc(valueBytes, `${id},`)

/** Returns a function that retries a request on each node in turn until it succeeds. */
function retryingClient(cluster) {
  let client = null
  let attempts = 0
  onTestFinished(() => client?.destroy())
  return async send => {
    for (;;) {
      const { ports } = cluster.nodes[attempts % cluster.nodes.length]
      client ??= await RawClient.connect(ports.client).catch(() => null)
      const response = await (client &&
        send(client).catch(error => {
          if (!client.isClosed) throw error
        }))
      if (response?.errorCode === errorCodes.NONE) return response
      expect(response?.errorCode).not.toBe(errorCodes.CORRUPT_MESSAGE)
      expect(response?.errorCode).not.toBe(errorCodes.KAFKA_STORAGE_ERROR)
      client?.destroy()
      client = null
      attempts++
      await sleep(50)
    }
  }
}

/** Runs a producer and a lagging consumer. Returns the record ids that each saw, by offset. */
async function runWorkload(cluster, topic, endMs) {
  const [acknowledged, consumed] = [new Map(), new Map()]
  const state = { endOffset: 0, fetchOffset: 0, isProducing: true }
  const produce = async request => {
    while (performance.now() < endMs) {
      await sleep(30)
      if (state.endOffset - state.fetchOffset > lagMax) continue
      const ids = Array.from({ length: recordsPerBatch }, (_, at) => acknowledged.size + at)
      const records = ids.map(id => ({
        key: Buffer.from(String(id % keyCount)),
        value: valueFor(id),
        timestampMs: Date.now(),
      }))
      const batch = encodeBatch({ records })
      const { baseOffset } = await request(client => client.produce({ topic, partition: 0 }, batch))
      expect(baseOffset).toBeGreaterThanOrEqual(state.endOffset)
      for (const [at, id] of ids.entries()) acknowledged.set(baseOffset + at, id)
      state.endOffset = baseOffset + ids.length
    }
    state.isProducing = false
  }
  const read = async (request, fetchOffset) => {
    const { records } = await request(client => {
      // Some responses stay unread for longer than the node keeps their files open.
      client.socket.pause()
      setTimeout(() => client.socket.resume(), random.pick([0, 0, 0, 0, 300, 2500]))
      return client.fetch(topic, { fetchOffset, maxBytes: 4 * MiB })
    })
    let nextOffset = fetchOffset
    const parsedBytes = forEachBatch(records, (header, at) => {
      expect(verifyBatchCrc(records, at, header.sizeBytes)).toBe(true)
      for (const { offset, value } of decodeBatch(records, at).records) {
        const id = Number.parseInt(Buffer.from(value).toString('latin1', 0, 16), 10)
        expect(valueFor(consumed.get(offset) ?? id).equals(value)).toBe(true)
        consumed.set(offset, id)
      }
      nextOffset = header.lastOffset + 1
    })
    expect(parsedBytes).toBe(records.length)
    return nextOffset
  }
  const consume = async request => {
    while (state.isProducing || state.fetchOffset < state.endOffset) {
      if (state.isProducing && state.endOffset - state.fetchOffset < lagMin) await sleep(50)
      else state.fetchOffset = await read(request, state.fetchOffset)
    }
  }
  await Promise.all([produce, consume].map(run => run(retryingClient(cluster))))
  return { acknowledged, consumed }
}

/** Kills, stops and pauses nodes. Returns the number of faults and the bytes sent by sendfile. */
async function injectFaults({ cluster }, endMs) {
  const totals = { faults: 0, sentBytes: 0 }
  const collect = async node =>
    (totals.sentBytes += await node.metric('trimaran_log_zerocopy_bytesout_total'))
  for (; performance.now() < endMs; totals.faults++) {
    await sleep(random.between(5000, 15_000))
    const node = cluster.node(await cluster.leaderOf(random.pick(['retained', 'compacted']), 0))
    const fault = random.pick(['kill', 'kill', 'stop', 'pause'])
    if (fault === 'pause') {
      node.signal('SIGSTOP')
      await sleep(3000)
      node.signal('SIGCONT')
    } else {
      await collect(node)
      await node[fault]()
      node.start()
    }
    await cluster.whenHealed()
  }
  for (const node of cluster.nodes) await collect(node)
  return totals
}

test.runIf(process.platform === 'linux')(
  'lagging consumers lose no record to zero-copy fetch during failovers, retention and compaction',
  { timeout: 2 * durationMs },
  async () => {
    const settings = {
      'log.segment.bytes': String(4 * MiB),
      'log.segment.delete.delay.ms': '0',
      'log.retention.check.interval.ms': '500',
      'log.cleaner.backoff.ms': '500',
    }
    const scene = await Scene.open({ port: await allocatePorts(), settings })
    onTestFinished(() => scene.close())
    await scene.createTopic('retained', { configs: { 'retention.bytes': String(56 * MiB) } })
    await scene.createTopic('compacted', { configs: { 'cleanup.policy': 'compact' } })
    const endMs = performance.now() + durationMs
    const [retained, compacted, { faults, sentBytes }] = await Promise.all([
      runWorkload(scene.cluster, 'retained', endMs),
      runWorkload(scene.cluster, 'compacted', endMs),
      injectFaults(scene, endMs),
    ])

    const differences = ({ acknowledged, consumed }) =>
      [...acknowledged].filter(([offset, id]) => consumed.get(offset) !== id)
    const isCompactedAway = ([offset, id]) =>
      !compacted.consumed.has(offset) && id + keyCount < compacted.acknowledged.size
    expect(differences(retained)).toEqual([])
    expect(differences(compacted).filter(each => !isCompactedAway(each))).toEqual([])
    const consumedBytes = (retained.consumed.size + compacted.consumed.size) * valueBytes
    expect(sentBytes).toBeGreaterThan(consumedBytes / 2)
    // Without retention and compaction, every segment would still exist.
    for (const [topic, { acknowledged }] of Object.entries({ retained, compacted })) {
      const names = readdirSync(join(scene.cluster.node(1).dataDirectory, `${topic}-0`))
      const segmentCount = names.filter(name => name.endsWith('.log')).length
      expect(segmentCount).toBeLessThan((acknowledged.size * valueBytes) / (8 * MiB))
    }
    measured(
      `${retained.acknowledged.size + compacted.acknowledged.size} records acknowledged, ` +
        `${faults} faults, ${Math.round(sentBytes / MiB)} MiB sent with sendfile`,
    )
  },
)
