import { until } from '@trimaran/local-cluster/processes/wait-until'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { allocatePorts } from '@trimaran/test-support/ports'
import { startLab } from '../support/lab.ts'

let lab
let token

async function call(path, body) {
  const response = await fetch(new URL(`/api/v1/${path}`, lab.link), {
    ...(body !== undefined && { method: 'POST', body: JSON.stringify(body) }),
    headers: {
      'content-type': 'application/json',
      ...(token && { authorization: `Bearer ${token}` }),
    },
  })
  return response.json()
}

async function press(name, input = {}) {
  expect(await call(`actions/lab-${name}`, { input })).not.toHaveProperty('error')
  const idle = async () => call('lab').then(state => state.busyWith === null && state)
  const state = await until('the lab is done', idle, 200_000, 100)
  expect(state.failure).toBeNull()
  return state
}

beforeAll(async () => {
  lab = await startLab(await allocatePorts())
  token = (await call('login', { code: new URL(lab.link).hash.replace('#code=', '') })).token
}, 120_000)
afterAll(() => lab[Symbol.asyncDispose]())

test.for([
  [1, 'Leader failover', false, 'partition.leader'],
  [2, 'Too few in-sync replicas', false, 'writes.refused'],
  [3, 'Two leaders', false, 'log.truncated'],
  [4, 'No quorum', false, 'quorum.lost'],
  [5, 'Data loss with acks=1', true, 'log.truncated'],
  [6, 'Unclean leader election', true, 'records.lost'],
])(
  'lesson %i, %s, demonstrates what it describes',
  { timeout: 240_000 },
  async ([number, title, loses, kind]) => {
    const sinceMs = Date.now()
    let state = await press('lesson', { number })
    const before = state.tally
    expect(state.lesson.title).toBe(title)
    while (state.lesson.button !== null) state = await press('step')
    const lost = state.tally.lost - before.lost
    expect(lost > 0).toBe(loses)
    expect(state.lesson.text).toContain(`In this lesson ${loses ? lost : 'none'} of`)
    expect(state.nodes.flatMap(({ faults }) => faults)).toEqual([])
    expect(JSON.stringify(await call(`events?sinceMs=${sinceMs}`))).toContain(`"${kind}"`)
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
