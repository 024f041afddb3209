/** The pruner keeps the backups that a restore needs to rewind groups. */
import { ObjectStoreError } from '@trimaran/common/object-store'
import { describe, expect, test } from 'vitest'
import { BackedUpCluster, recoveryPointMs, replace } from './support/backed-up-cluster.ts'
import { intervalMs, twoRoundsMs, World } from './support/owning-cluster.ts'
import {
  commit,
  offsets,
  openTransaction,
  progressOf,
  shareState,
} from './support/group-commits.ts'

describe('restored groups', () => {
  test('keep an earlier backup if the log start offset advances within a chunk', async () => {
    const world = new World()
    const lost = await BackedUpCluster.start(world)
    for (const topic of ['orders', 'output']) {
      await lost.base.createTopic(topic)
      await lost.base.upload({ topic })
    }
    for (const topic of [offsets, shareState]) await lost.createState(topic)
    for (const { context } of lost.base.brokers) {
      const { config } = context
      context.config = () => ({ ...config(), chunkBytes: 10_000 })
    }
    commit(lost, 2, 'snapshot')
    commit(lost, 3)
    await world.run(recoveryPointMs)
    lost.highWatermarks.output = 20
    commit(lost, 8, 'snapshot')
    lost.replica(1, shareState).incrementLogStartOffset(1)
    await world.run(recoveryPointMs + twoRoundsMs)
    expect((await replace(lost)).replica(2, shareState).logStartOffset).toBe(0)
  })

  describe('after uploads were stuck for several full copies', () => {
    /** The groups commit 1 to 3, then the output gets stuck, and they commit up to 9. */
    async function startStuck(stick) {
      const world = new World()
      const lost = await BackedUpCluster.start(world)
      for (const topic of ['orders', 'output']) {
        await lost.base.createTopic(topic)
        await lost.base.upload({ topic })
      }
      for (const topic of [offsets, shareState, 'state']) await lost.createState(topic)
      async function commitAndCompact(offset: number, count = 1) {
        for (let done = 0; done < count; done++) {
          commit(lost, offset, 'snapshot')
          await world.run(intervalMs)
        }
        await lost.compact(offsets)
        const log = lost.replica(1, shareState)
        log.incrementLogStartOffset(log.logEndOffset - 1)
        for (const each of lost.backups[0].written()) each.rewrite()
        await world.run(twoRoundsMs)
      }
      for (const offset of [1, 2, 3]) await commitAndCompact(offset)
      await stick(lost)
      // So many checkpoints displace the last one that the uploads cover.
      for (let offset = 4; offset <= 9; offset++) await commitAndCompact(offset, 30)
      await world.run(twoRoundsMs)
      const backups = () =>
        world.keys(`/${lost.replica(1, offsets).topicId}/`).filter(key => key.endsWith('.backup'))
      return { world, lost, backups }
    }

    const stickOutput = lost => (lost.highWatermarks.output = 20)

    test.each([
      ['a tiered partition', stickOutput],
      ['a compacted partition', lost => (lost.highWatermarks.state = 20)],
      [
        'a transaction',
        lost => lost.base.upload({ topic: 'output', producers: openTransaction(15) }),
      ],
    ])('resume where %s got stuck', async (_name, stick) => {
      const { lost, backups } = await startStuck(stick)
      expect(backups()).toHaveLength(3)
      expect(progressOf(await replace(lost))).toEqual([3, 3])
    })

    test('need no earlier backup once the uploads have caught up', async () => {
      const { world, lost, backups } = await startStuck(stickOutput)
      await lost.base.upload({ topic: 'output' })
      await world.run(twoRoundsMs)
      expect(backups()).toHaveLength(1)
      expect(progressOf(await replace(lost))).toEqual([9, 9])
    })

    test.each(['unavailable', 'denied'])(
      'keep their backups, and others are pruned, while a manifest is %s',
      async reason => {
        const { world, lost } = await startStuck(stickOutput)
        const { manifestKey } = await lost.base.upload({ topic: 'orders' })
        lost.base.interceptStore((call, method, key) =>
          method === 'get' && key === manifestKey
            ? Promise.reject(new ObjectStoreError(reason, 'The source store has failed.'))
            : call(),
        )
        for (const value of ['1', '2', '3']) {
          lost.put('key', value)
          await world.run(recoveryPointMs)
        }
        await world.run(twoRoundsMs)
        const keys = world.keys(`/${lost.log.topicId}/`)
        expect(keys.filter(key => key.endsWith('.backup'))).toHaveLength(1)
        expect(lost.base.problems).toContain('The source store has failed.')
        expect(progressOf(await replace(lost))).toEqual([3, 3])
      },
    )

    test('find their backup behind many later ones', async () => {
      const { world, lost, backups } = await startStuck(stickOutput)
      lost.base.deleteDelayMs = 3_600_000
      while (backups().length < 20) {
        commit(lost, 9, 'snapshot')
        await world.run(recoveryPointMs)
      }
      expect(progressOf(await replace(lost))).toEqual([3, 3])
    })
  })
})
