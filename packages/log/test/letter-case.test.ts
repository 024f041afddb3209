/** Checks invariant F21 of docs/internals/invariants.md. */
import { must, Prng } from '@trimaran/common'
import { flushMicrotasks } from '@trimaran/common/testing/sim-clock'
import { describe, expect, test } from 'vitest'
import { parsePartitionDirectoryName } from '../src/formats.ts'
import { SimDisk } from '../src/testing/index.ts'
import { batch, Bench } from '@trimaran/test-support/log/fixtures'

const ids = ['AAAAAAAAAAAAAAAAAAAAAQ', 'BAAAAAAAAAAAAAAAAAAAAQ', 'CAAAAAAAAAAAAAAAAAAAAQ'] as const

describe.each([
  ['short', ['Orders', 'orders', 'ORDERS']],
  ['the longest', ['Xx', 'xx', 'xX'].map(end => end.padStart(249, 'a'))],
])('on a disk that ignores letter case, with %s names', (_, topicNames) => {
  function twoTopics(): Bench {
    const disk = new SimDisk({ random: new Prng(1) })
    disk.ignoresCase = true
    const bench = new Bench({ disk })
    for (const number of [0, 1]) write(bench, number)
    return bench
  }

  /** Topic 0 gets one record, topic 1 two, and topic 2 three. */
  function write({ directory, config }: Bench, number: number): void {
    const name = {
      topicId: must(ids[number], 'an id'),
      topicName: must(topicNames[number], 'a name'),
    }
    directory
      .create({ ...name, partition: 0, config })
      .appendAsLeader(batch({ count: number + 1 }), 0)
  }

  const ends = ({ directory }: Bench) => {
    expect([
      ...directory.losses(),
      ...directory.corruptLogs(),
      ...directory.strayDirectories(),
    ]).toEqual([])
    return topicNames.map(
      name => [...directory.logs()].find(log => log.topicName === name)?.logEndOffset,
    )
  }

  test('topics that differ only in case keep their records', async () => {
    const bench = twoTopics()
    bench.kill('process')
    expect(ends(bench)).toEqual([1, 2, undefined])
    write(bench, 2)
    await bench.restart('lose-all')
    expect(ends(bench)).toEqual([1, 2, 3])
    expect(Math.max(...bench.listed().map(name => name.length))).toBeLessThanOrEqual(255)
    // Tools such as dump-log find the logs this way.
    expect(bench.listed().flatMap(name => parsePartitionDirectoryName(name) ?? [])).toHaveLength(3)
  })

  test.each([0, 1])('the deletion of topic %i leaves the other one alone', async number => {
    const bench = twoTopics()
    bench.directory.delete(must(ids[number], 'an id'), 0)
    await flushMicrotasks()
    write(bench, 2)
    bench.clock.advance(60_000)
    await bench.restart()
    expect(ends(bench)).toEqual([1, 2, 3].map((end, at) => (at === number ? undefined : end)))
  })
})
