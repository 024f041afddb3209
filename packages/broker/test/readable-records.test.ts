import { runToCompletion } from '@trimaran/common'
import { encodeBatch } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { ReadableRecordFinder } from '../src/diagnostics/readable-records.ts'

const searchOf = partition => ({ topicId: 't', partition, offset: 0, hasRecord: false })
const value = new Uint8Array(1024 * 1024)

/** Partition 0 has a long aborted transaction, 1 has a record, and reads of 2 never return. */
const reads = {
  async fetch({ partitions: [{ partition, fetchOffset: baseOffset }] }) {
    if (partition === 2) await new Promise(() => {})
    const header = { baseOffset, producerId: 7, isTransactional: partition === 0 }
    const records = encodeBatch({ records: [{ value, timestampMs: 0 }], ...header })
    const abortedTransactions = [{ producerId: 7, firstOffset: 0 }]
    return [{ errorCode: 0, lastStableOffset: 1000, records, abortedTransactions }]
  },
}

test('a round reads at most 64 MiB, and shares them between the searches', async () => {
  const [long, short] = [searchOf(0), searchOf(1)]
  await new ReadableRecordFinder(reads).runRound([long, short])
  expect([long, short]).toMatchObject([{ offset: 63, hasRecord: false }, { hasRecord: true }])
})

test('a hung read delays the other searches by one round', async () => {
  const finder = new ReadableRecordFinder(reads)
  const searches = [searchOf(2), searchOf(1)]
  void finder.runRound(searches)
  await finder.runRound(searches)
  expect(searches[1].hasRecord).toBe(true)
})

test('a round starts with the searches that earlier rounds have not read', async () => {
  const finder = new ReadableRecordFinder(reads)
  const searches = Array.from({ length: 5000 }, () => searchOf(1))
  for (const count of [64, 128]) {
    await finder.runRound(runToCompletion(finder.planRound(searches)))
    expect(searches.filter(each => each.hasRecord)).toHaveLength(count)
  }
})
