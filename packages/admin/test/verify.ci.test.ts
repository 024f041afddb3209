import { MetricsRegistry } from '@trimaran/common/metrics'
import { encodeBatch } from '@trimaran/protocol'
import { describe, expect, it } from 'vitest'
import { Bench, topicId } from '@trimaran/test-support/log/fixtures'
import { Scrubber } from '@trimaran/replication'
import { PartitionVerifier, type SendVerify } from '../src/verify/partition-verifier.ts'
import { statusOf } from '../src/verify/report.ts'

function batchAt(baseOffset: number, value = 'a', partitionLeaderEpoch = 0): Uint8Array {
  const record = {
    timestampMs: 2e12,
    key: Uint8Array.of(baseOffset % 7),
    value: Buffer.from(value),
  }
  return encodeBatch({ baseOffset, partitionLeaderEpoch, records: [record, record, record] })
}

/** Three replicas of 600 records, with different segment boundaries. */
function replicas(batchOfNode2: (offset: number) => Uint8Array = batchAt): Bench[] {
  return [1, 2, 3].map(nodeId => {
    const bench = new Bench({ config: { segmentBytes: 1700 * nodeId } })
    for (let offset = 0; offset < 600; offset += 3)
      bench.log.appendAsFollower(nodeId === 2 ? batchOfNode2(offset) : batchAt(offset))
    return bench
  })
}

interface Options {
  readonly isr?: number[]
  readonly highWatermark?: number
  readonly beforeCheck?: (nodeId: number) => void
  readonly oldNode?: number
}

async function verify(
  benches: Bench[],
  { isr = [1, 2, 3], highWatermark = 600, beforeCheck, oldNode }: Options = {},
) {
  const send: SendVerify = async (nodeId, request) => {
    if (nodeId === oldNode) return 'unsupported'
    if (request.operation === 'check') beforeCheck?.(nodeId)
    // Time passes quickly, so that each log takes several requests.
    let nowMs = 0
    const clock = {
      wallMs: () => nowMs,
      monotonicMs: () => (nowMs += 100),
      wakeAt: (atMs: number, wake: () => void) => {
        if (atMs <= nowMs) queueMicrotask(wake)
        return () => {}
      },
    }
    const hosted = {
      partition: () => ({ isr, highWatermark }),
      incompleteReplicas: () => [],
      bulkReads: { acquire: async () => {} },
    }
    const options = {
      clock,
      logs: benches[nodeId - 1]!.directory,
      replicas: hosted,
      isStalled: () => false,
    }
    return new Scrubber(options, new MetricsRegistry()).verifier.handle(request)
  }
  const verifier = new PartitionVerifier(send, topicId, 0, [1, 2, 3])
  const comparison = await verifier.run()
  const unchecked = verifier.replicas.map(each => each.unchecked?.reason)
  return { ...comparison, status: statusOf(verifier.replicas, comparison), unchecked }
}

const equal = { status: 'ok', result: 'equal' }

describe('comparing replicas', () => {
  it('ignores segment boundaries and start offsets, even inside a batch', async () => {
    const benches = replicas()
    benches[0]!.log.incrementLogStartOffset(100)
    benches[1]!.log.incrementLogStartOffset(50)
    expect(await verify(benches)).toMatchObject({ ...equal, fromOffset: 100, toOffset: 600 })
  })

  it('ignores uncommitted records and concurrent appends', async () => {
    const benches = replicas(offset => batchAt(offset, offset < 300 ? 'a' : 'b'))
    const beforeCheck = (nodeId: number) => benches[nodeId - 1]!.append()
    expect(await verify(benches, { highWatermark: 300, beforeCheck })).toMatchObject(equal)
  })

  it('ignores records that retention deletes during the check', async () => {
    const benches = replicas()
    const beforeCheck = () => benches[0]!.log.incrementLogStartOffset(455)
    expect(await verify(benches, { beforeCheck })).toMatchObject({ ...equal, fromOffset: 455 })
  })

  it('skips a compacted log, and the compacted part after a change of policy', async () => {
    const benches = replicas()
    const { log, config } = benches[0]!
    log.config = { ...config, cleanupCompact: true }
    const pass = log.startCompaction(300, 3e12)
    while (pass?.step() === true);
    expect(await verify(benches)).toMatchObject({ status: 'ok', result: 'compacted' })
    log.config = config
    expect(log.firstDirtyOffset).toBeGreaterThan(200)
    expect(await verify(benches)).toMatchObject({ ...equal, fromOffset: log.firstDirtyOffset })
    // A replica that was copied from this one has no cleaner checkpoint.
    log.fileState!.firstDirtyOffset = 0
    expect(await verify(benches)).toMatchObject(equal)
  })

  it.each([
    ['a value', 'mismatch', 'corrupt', (at: number) => batchAt(at, at === 417 ? 'b' : 'a')],
    ['a leader epoch', 'mismatch', 'corrupt', (at: number) => batchAt(at, 'a', at < 417 ? 0 : 1)],
    [
      'a missing batch',
      'gap',
      'incomplete',
      (at: number) => (at === 417 ? new Uint8Array() : batchAt(at)),
    ],
  ])('locates a difference in %s', async (_, result, status, batchOfNode2) => {
    const groups = [[1, 3], [2]]
    expect(await verify(replicas(batchOfNode2))).toMatchObject({
      result,
      status,
      offset: 417,
      groups,
    })
  })

  it.each([
    ['outOfSync', { isr: [1, 3] }],
    ['unsupported', { oldNode: 2 }],
  ])('compares the others, but does not succeed, if a replica is %s', async (reason, options) => {
    expect(
      await verify(
        replicas(at => batchAt(at, 'b')),
        options,
      ),
    ).toMatchObject({
      status: 'incomplete',
      result: 'equal',
      unchecked: [undefined, reason, undefined],
    })
  })
})
