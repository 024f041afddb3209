import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { allocatePorts } from '@trimaran/test-support/ports'
import { operateLab, startLab } from '../support/lab.ts'

let lab
let call
let press

beforeAll(async () => {
  lab = await startLab(await allocatePorts())
  ;({ call, press } = await operateLab(lab.link))
}, 120_000)
afterAll(() => lab[Symbol.asyncDispose]())

/**
 * The time spent on each step, in seconds. 35 s includes an automatic preferred election, and 70 s
 * exceeds the lab's timeout for a step.
 */
const readingTimes = {
  1: [8, 8],
  2: [8, 8, 8],
  3: [35, 8],
  4: [8, 8, 35],
  5: [8, 8, 70, 8],
  6: [8, 8, 70, 8],
}

// The lessons that lose records come first, because their incidents outrank all later ones.
test.for([
  [6, 'Unclean leader election', true, 'records.lost'],
  [3, 'Two leaders', false, 'log.truncated'],
  [5, 'Data loss with acks=1', true, 'log.truncated'],
  [1, 'Leader failover', false, 'partition.leader'],
  [4, 'No quorum', false, 'quorum.lost'],
  [2, 'Too few in-sync replicas', false, 'writes.refused'],
])(
  'lesson %i, %s, demonstrates what it describes at reading pace',
  { timeout: 300_000 },
  async ([number, title, loses, kind]) => {
    let state = await press('lesson', { number })
    const sinceMs = Date.now()
    const before = state.tally
    expect(state.lesson.title).toBe(title)
    for (const seconds of readingTimes[number]) {
      await sleep(seconds * 1000)
      state = await press('step')
      expect(state.interruption).toBeNull()
    }
    expect(state.lesson).toMatchObject({ button: null, step: state.lesson.steps })
    const lost = state.tally.lost - before.lost
    expect(lost > 0).toBe(loses)
    expect(state.lesson.text).toContain(`In this lesson ${loses ? lost : 'none'} of`)
    expect(state.nodes.flatMap(({ faults }) => faults)).toEqual([])
    // This is what "See what happened" opens. The screen polls too.
    const loadIncident = async () => (await call(`why?event=${state.lesson.eventId}`)).incident
    expect((await loadIncident()).startMs).toBeGreaterThan(sinceMs)
    await expect
      .poll(async () => (await loadIncident()).steps.map(({ event }) => event.kind), {
        timeout: 10_000,
        interval: 500,
      })
      .toContain(kind)
  },
)

test('every button works, and an invalid action is rejected', { timeout: 240_000 }, async () => {
  const { lost } = (await call('lab')).tally
  expect((await call('actions/lab-act', { input: { action: 'start', node: 2 } })).error).toMatch(
    /Cannot apply start to node 2 in its current state/,
  )
  expect((await call('actions/lab-act', { input: { action: 'kill', node: 9 } })).error).toBe(
    'The lab has no node 9.',
  )
  for (const action of [
    'pause',
    'resume',
    'slow-disk',
    'repair-disk',
    'fill-disk',
    'stop',
    'start',
    'cut',
    'kill',
  ])
    await press('act', { action, node: 2 })
  const { nodes, tally } = await press('mend')
  expect(nodes.flatMap(({ faults }) => faults)).toEqual([])
  expect(tally.lost).toBe(lost)
})
