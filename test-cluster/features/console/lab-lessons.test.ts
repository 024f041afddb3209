import { allocatePorts } from '@trimaran/test-support/ports'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { cliMain, isolatedEnvironment, Running } from '../../support/run.ts'
import { operateLab, startLab } from './support/lab.ts'

let lab
let call
let press

beforeAll(async () => {
  lab = await startLab(await allocatePorts())
  ;({ call, press } = await operateLab(lab.link))
}, 120_000)
afterAll(() => lab[Symbol.asyncDispose]())

async function trimaran(...words) {
  const args = [cliMain, ...words, '-b', lab.bootstrapServer]
  const { code, stdout, stderr } = await new Running(process.execPath, args, {
    env: isolatedEnvironment(),
  }).outcome()
  expect({ code, stderr }).toMatchObject({ code: 0 })
  return stdout
}

const configsOfOrders = () => trimaran('configs', 'describe', 'topic', 'orders')
const slowly = { timeout: 30_000, interval: 250 }

test(
  'lesson 5 names two records that were written at one offset',
  { timeout: 180_000 },
  async () => {
    await press('lesson', { number: 5 })
    await press('step')
    await press('step')
    const { lesson } = await press('step')
    const [, offset, lostKey, key] = /At offset (\d+),.* (order-\d+),.* (order-\d+)\./.exec(
      lesson.text,
    )
    const end = await press('step')
    expect(end.lesson.text).toMatch(/^In this lesson \d+ of .* lost/)
    const log = await trimaran(
      'consume',
      'orders',
      '--from-beginning',
      '--exit-at-end',
      '-f',
      '%p %o %k\n',
    )
    expect(log).toContain(`\n0 ${offset} ${key}\n`)
    expect(log).not.toContain(` ${lostKey}\n`)
  },
)

test(
  'a manual fault ends a lesson with a notice, and undoes its settings',
  { timeout: 180_000 },
  async () => {
    await press('lesson', { number: 2 })
    await press('step')
    expect(await configsOfOrders()).toMatch(/min\.insync\.replicas\W+3/)
    const { lesson, interruption } = await press('act', { action: 'slow-disk', node: 3 })
    expect(lesson).toBeNull()
    expect(interruption).toMatch(/^Lesson 2 has ended, because you changed the state of node 3\./)
    expect(await configsOfOrders()).toMatch(/min\.insync\.replicas\W+2/)
  },
)

test('a lesson ends when its text is no longer true', { timeout: 180_000 }, async () => {
  expect((await press('lesson', { number: 2 })).interruption).toBeNull()
  await trimaran('configs', 'alter', 'topic', 'orders', '--set', 'min.insync.replicas=1')
  await expect
    .poll(async () => (await call('lab')).interruption, slowly)
    .toMatch(/because it is no longer true that min\.insync\.replicas is 2\./)
})

test('a lesson begins after the topic was deleted', { timeout: 180_000 }, async () => {
  const before = (await call('lab')).tally
  await trimaran('topics', 'delete', 'orders')
  const { lesson, tally } = await press('lesson', { number: 1 })
  expect(lesson.text).toMatch(/^Node \d leads partition 0/)
  expect(tally.lost).toBe(before.lost)
})
