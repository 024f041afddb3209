import { Prng } from '@trimaran/common'
import { encodeBatch } from '@trimaran/protocol'
import { Bench, headersIn } from '@trimaran/test-support/log/fixtures'
import { expect, test } from 'vitest'

const gaps = [0, 0, 1, 2, 64, 1000, 2 ** 31 - 2, 2 ** 31, 2 ** 32, 2 ** 40]

const batchAt = (baseOffset: number, partitionLeaderEpoch: number) =>
  encodeBatch({
    baseOffset,
    partitionLeaderEpoch,
    records: [{ key: null, value: null, timestampMs: baseOffset }],
  })

// Unlike compaction, a mirror leaves gaps in the uncommitted tail, which can be truncated or torn.
// The log must then end at its last batch, or the copy would resume too late.
test('a log with gaps of any size ends at its last batch after truncations and crashes', async () => {
  for (let seed = 1; seed <= 15; seed++) {
    const random = new Prng(seed)
    const bench = new Bench()
    let offsets: number[] = []
    const endOffset = () => (offsets.at(-1) ?? -1) + 1
    for (let step = 0; step < 20; step++) {
      const action = random.pick([
        'append',
        'append',
        'append',
        'truncate',
        'clean',
        'process',
        'lose-all',
      ])
      if (action === 'append') {
        const batches = Array.from({ length: random.pick([1, 3]) }, () => {
          offsets.push(endOffset() + random.pick(gaps))
          return batchAt(endOffset() - 1, step >> 2)
        })
        bench.log.appendAsFollower(Buffer.concat(batches))
      } else if (action === 'truncate') {
        offsets = offsets.slice(0, -random.pick([1, 2]))
        bench.log.truncateTo(endOffset())
      } else if (action === 'clean') await bench.restart()
      else {
        bench.kill(action)
        if (action === 'lose-all') offsets = offsets.filter(each => each < bench.log.logEndOffset)
      }
      expect({
        seed,
        step,
        action,
        endOffset: bench.log.logEndOffset,
        read: headersIn(bench.readAll()).map(each => each.baseOffset),
        found: offsets.map(each => bench.log.offsetForTimestamp(each)?.offset),
      }).toEqual({ seed, step, action, endOffset: endOffset(), read: offsets, found: offsets })
    }
  }
})
