/** Programs written against the types of earlier releases must keep working. */
import { Prng } from '@trimaran/common'
import { expect, test } from 'vitest'
import { faults } from '../src/faults.ts'
import { KeyedLog } from '../src/history/keyed-log.ts'
import { Nemesis } from '../src/nemesis.ts'
import { runRound } from '../src/run.ts'
import { scenarios } from '../src/scenarios/index.ts'
import { SimulatedTarget } from './simulated-target.ts'

const leaderKill = scenarios.find(({ name }) => name === 'leader-kill')
const noWait = async (): Promise<void> => {}

function recordingNemesis() {
  const actions: string[] = []
  const nemesis = new Nemesis(new SimulatedTarget(3, 6, faults), action => actions.push(action))
  return { nemesis, actions }
}

/** Wraps a nemesis in an object that lacks the methods that were added after `torture`. */
const withOlderMethods = (nemesis: Nemesis) =>
  new Proxy(nemesis, {
    get(target, key) {
      if (['inject', 'revert', 'revertAll', 'activeFaults'].includes(String(key))) return undefined
      const value = Reflect.get(target, key)
      return typeof value === 'function' ? value.bind(target) : value
    },
  })

test.each(scenarios)('$name accepts a Scene that has only torture', async scenario => {
  const [older, current] = [recordingNemesis(), recordingNemesis()]
  const torture = withOlderMethods(older.nemesis)
  await scenario.round({ torture, random: new Prng(1), partitions: 6, wait: noWait })
  await older.nemesis.revertAll()
  await runRound(scenario, current.nemesis, new Prng(1), 6, noWait)
  expect(older.actions[0]).toBe(current.actions[0])
  expect(older.actions).not.toEqual([])
})

test.each(['torture', 'nemesis'])('a built-in round uses a replaced %s', async member => {
  const [original, replacement] = [recordingNemesis(), recordingNemesis()]
  const round = scene => leaderKill.round({ ...scene, [member]: replacement.nemesis })
  await runRound({ ...leaderKill, round }, original.nemesis, new Prng(1), 6, noWait)
  expect(replacement.actions).toEqual(['kill', 'start'])
  expect(original.actions).toEqual([])
})

test('mayBeGone is true for a value that compaction may have removed', () => {
  const log = new KeyedLog({ retentionMs: Infinity })
  const write = { isTombstone: false, process: 'producer', acks: -1, status: 'acked' } as const
  for (const value of [1, 2]) log.add('key', { ...write, value, offset: value, invokedAt: value })
  log.finish()
  expect([log.mayBeGone(1, 1), log.mayBeGone(1, 2), log.mayBeGone(2, 9)]).toEqual([
    false,
    true,
    false,
  ])
})
