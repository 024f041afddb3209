import { afterAll, beforeAll, expect, test } from 'vitest'
import { withClient } from '@trimaran/client'
import { deleteTopics } from '@trimaran/client/delete-topics'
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

const slowly = { timeout: 60_000, interval: 250 }
const faultsOf = ({ nodes }) => nodes.flatMap(({ faults }) => faults)

test('the buttons work without a quorum', { timeout: 240_000 }, async () => {
  await press('lesson', { number: 6 })
  await press('step')
  const { nodes } = await press('step')
  const leader = nodes.find(({ faults }) => faults.length === 0).id
  const killed = await press('act', { action: 'kill', node: leader })
  expect(faultsOf(killed).toSorted()).toEqual(['kill', 'stop', 'stop'])
  // The first node cannot become ready before the second one starts.
  for (const { id } of nodes) await press('act', { action: 'start', node: id })
  const started = await call('lab')
  expect(faultsOf(started)).toEqual([])
  await expect
    .poll(async () => (await call('lab')).tally.acknowledged, slowly)
    .toBeGreaterThan(killed.tally.acknowledged)
})

test('a deleted topic has no settings to restore', { timeout: 240_000 }, async () => {
  await press('lesson', { number: 2 })
  await press('step')
  await withClient({ bootstrapServer: lab.bootstrapServer }, client =>
    deleteTopics(client, ['orders']),
  )
  await expect.poll(async () => (await call('lab')).lesson, slowly).toBeNull()
  const { interruption, failure } = await press('act', { action: 'slow-disk', node: 1 })
  expect({ interruption, failure }).toEqual({
    interruption: expect.stringMatching(/^Lesson 2 has ended/),
    failure: null,
  })
})
