import { describeGroup, removeMembers } from '@trimaran/admin/groups'
import { deleteRecordsBefore } from '@trimaran/admin/records'
import { errorCodes } from '@trimaran/protocol'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { joinGroup } from '@trimaran/test-support/testkit/group-member'
import { begin } from '@trimaran/test-support/testkit/transactions'
import { expect, test, vi } from 'vitest'
import { back } from '../../src/cutover/back.ts'
import { Cutover } from '../../src/cutover/cutover.ts'
import { ProducerWatch } from '../../src/cutover/producer-watch.ts'
import { promote } from '../../src/cutover/promote.ts'
import { Rejection } from '../../src/rejection.ts'
import { describeMirrors } from '../../src/target-state.ts'
import { mirrorFactory } from './clusters.ts'

const mirrored = await mirrorFactory()

/**
 * Runs a cutover with its default waits, which take no real time. `onPoll` runs during each of
 * them. Returns the error message or null, the number of polls, and the time that they simulate.
 */
async function withWaits({ name, context }, onPoll = () => {}, options = {}, cutOver = promote) {
  const result = { error: null, polls: 0, waitedMs: 0 }
  let isWaiting = false
  const monotonicMs = () => performance.now() + result.waitedMs
  const wakeAt = (deadlineMs, wake) => {
    if (!isWaiting) return context.clock.wakeAt(deadlineMs - result.waitedMs, wake)
    isWaiting = false
    result.waitedMs += Math.max(0, deadlineMs - monotonicMs())
    void Promise.resolve(onPoll(++result.polls)).then(wake)
    return () => {}
  }
  const onEvent = event => {
    isWaiting = /^(?:Watching the|Waiting up to)/.test(event.message)
    context.onEvent(event)
  }
  const clock = { ...context.clock, monotonicMs, wakeAt }
  const choices = { topics: [name], confirm: async () => true, ...options }
  await cutOver({ ...context, clock, onEvent }, choices).catch(
    error => (result.error = error.message),
  )
  return result
}

async function expectUntouched({ state, source }) {
  expect([await state(), await source.overrides()]).toEqual(['mirroring', {}])
  expect(await source.produce('accepted')).toBe(errorCodes.NONE)
}

/** Leaves the most room for the checks, which count towards the period. */
const longPeriod = { quietPeriodMs: 30_000 }

test('a slow producer is rejected by its next record, and only its topic is named', async () => {
  const [idle, mirror] = [await mirrored(), await mirrored()]
  const { error, polls } = await withWaits(
    mirror,
    poll => poll === 8 && mirror.source.produce('slow'),
    { ...longPeriod, topics: [idle.name, mirror.name] },
  )
  expect(error).toMatch(
    new RegExp(`^The topic "${mirror.name}" is still receiving .*\n.*--allow-running-producers.$`),
  )
  expect(polls).toBe(8)
  await expectUntouched(mirror)
})

test('a record that arrives during the prompt is noticed, even if it is deleted', async () => {
  const mirror = await mirrored()
  const { name, source } = mirror
  const confirm = async () => {
    await source.produce('purged')
    await deleteRecordsBefore(source.client, name, new Map([[0, 2]]))
    return true
  }
  const { error } = await withWaits(mirror, undefined, { confirm, quietPeriodMs: 0 })
  expect(error).toContain('is still receiving')
  await expectUntouched(mirror)
})

test('with stopped producers, the guard adds at most 5 s and needs no option', async () => {
  const mirror = await mirrored()
  await mirror.source.produce('just before')
  const startedMs = performance.now()
  const { error, waitedMs } = await withWaits(mirror)
  expect(performance.now() - startedMs + waitedMs).toBeGreaterThanOrEqual(5000)
  expect([error, await mirror.state()]).toEqual([null, 'promoted'])
  expect(waitedMs).toBeLessThanOrEqual(5000)
  expect(mirror.events.join()).not.toContain('Producers wrote')
})

test('a late transaction marker is no producer, but a new transaction is', async () => {
  const { name, source, context } = await mirrored()
  const producer = await begin(source.client, name, name)
  const cutover = new Cutover(context, await describeMirrors(context.target, [name]))
  const watch = await ProducerWatch.start(cutover, cutover.source, {})
  await producer.commit()
  await expect.poll(async () => (await cutover.source.bounds()).get(`${name}-0`).stable).toBe(3)
  await watch.requireIdle()
  await begin(source.client, name, name)
  await expect(watch.requireIdle()).rejects.toThrow('is still receiving')
})

test('the override does not wait, copies the last records, and names their topic', async () => {
  const mirror = await mirrored()
  const confirm = () => mirror.source.produce('late').then(() => true)
  const options = { confirm, allowRunningProducers: true }
  expect(await withWaits(mirror, undefined, options)).toMatchObject({ error: null, polls: 0 })
  expect(await mirror.target.read()).toEqual(['0:first', '1:late'])
  expect(mirror.events.join()).toContain(`Producers wrote to ${mirror.name} during the promotion`)
})

test('the command passes both options on', async () => {
  const { name, source, target, state } = await mirrored()
  const line = `mirror promote -y -t ${name} --source ${source.cluster.bootstrapServers} -b ${target.cluster.bootstrapServers}`
  using wait = vi
    .spyOn(ProducerWatch.prototype, 'awaitQuietPeriod')
    .mockRejectedValue(new Rejection(''))
  using start = vi.spyOn(ProducerWatch, 'start')
  await command(`${line} --quiet-period 30`)
  expect(start.mock.lastCall[2]).toMatchObject({ quietPeriodMs: 30_000 })
  wait.mockRestore()
  let isRunning = true
  const producing = (async () => {
    while (isRunning) await source.produce('busy')
  })()
  const rejected = await command(line)
  const overridden = await command(`${line} --allow-running-producers`)
  isRunning = false
  await producing
  expect(rejected).toMatchObject({ code: 1, stderr: expect.stringContaining('still receiving') })
  expect([overridden.code, await state()]).toEqual([0, 'promoted'])
})

test('back is rejected by a producer on the target, unless that is allowed', async () => {
  const mirror = await mirrored()
  const { source, target, state } = mirror
  await promote(mirror.context, mirror.options)
  const produce = poll => poll === 2 && target.produce('slow')
  expect(await withWaits(mirror, produce, longPeriod, back)).toMatchObject({
    error: expect.stringMatching(/still receiving records on the target.*--allow-running-prod/s),
    polls: 2,
  })
  expect([await state(), await source.read()]).toEqual(['promoted', ['0:first']])
  const confirm = () => target.produce('late').then(() => true)
  const options = { confirm, allowRunningProducers: true }
  expect(await withWaits(mirror, undefined, options, back)).toMatchObject({ error: null, polls: 0 })
  expect(await source.read()).toEqual(['0:first', '1:slow', '2:late'])
  expect(mirror.events.join()).toContain(`Producers wrote to ${mirror.name} during the return`)
})

async function join({ name }, { cluster }) {
  const member = await joinGroup(cluster, name, name)
  await member.commit(name, { 0: 0 })
  return member
}

const expire = async ({ name }, { client }) =>
  removeMembers(client, await describeGroup(client, name))

test('it waits for a departing member with progress, and the wait counts as the quiet period', async () => {
  const mirror = await mirrored()
  await join(mirror, mirror.source)
  const result = await withWaits(mirror, poll => poll === 7 && expire(mirror, mirror.source))
  expect(result).toMatchObject({ error: null, polls: 7 })
  expect(mirror.events.join('\n')).toMatch(/has members on the source \(.* at .*\)\. Waiting/)
  expect(mirror.events.join('\n')).toMatch(
    /(Waiting up to \d+ s for the members of 1 group .*\n){7}/,
  )
  expect(await mirror.target.committed()).toEqual([0, -1, ''])
})

test('back waits for the members on the target', async () => {
  const mirror = await mirrored()
  await promote(mirror.context, mirror.options)
  await join(mirror, mirror.target)
  const leave = () => expire(mirror, mirror.target)
  const result = await withWaits(mirror, leave, { quietPeriodMs: 0 }, back)
  expect([result.error, result.polls, await mirror.state()]).toEqual([null, 1, 'returned'])
})

test.for([
  ['commits', 'joined or committed', (mirror, member) => member.commit(mirror.name, { 0: 1 })],
  [
    'restarts',
    'joined or committed',
    mirror => expire(mirror, mirror.source).then(() => join(mirror, mirror.source)),
  ],
  ['produces', 'still receiving', mirror => mirror.source.produce('output')],
])('an application that %s ends the wait at once', async ([, reason, act]) => {
  const mirror = await mirrored()
  const member = await join(mirror, mirror.source)
  expect(await withWaits(mirror, () => act(mirror, member))).toMatchObject({
    error: expect.stringContaining(reason),
    polls: 1,
  })
  await expectUntouched(mirror)
})

test('an idle member is rejected after 50 s, and any other problem without a wait', async () => {
  const [mirror, other] = [await mirrored(), await mirrored()]
  const member = await join(mirror, mirror.source)
  const { error, waitedMs } = await withWaits(mirror)
  expect(error).toMatch(/has members on the source .*\nStop them.*session.timeout.ms/)
  expect(waitedMs).toBeLessThanOrEqual(50_000)
  await member.commit(other.name, { 0: 0 })
  expect(await withWaits(mirror)).toMatchObject({
    error: expect.stringContaining('also reads'),
    polls: 0,
  })
})
