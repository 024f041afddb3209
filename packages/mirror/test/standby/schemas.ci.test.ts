/** The schema copy of `run` beside a promotion. */
import { setTimeout as sleep } from 'node:timers/promises'
import { RegistryClient } from '@trimaran/registry/rest-client'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { closedPort } from '@trimaran/test-support/cli/fixtures'
import { memoryRegistry, nth } from '@trimaran/test-support/schema/memory-registry'
import { expect, test } from 'vitest'
import { promote } from '../../src/cutover/promote.ts'
import { runMirror } from '../../src/run.ts'
import { copySchemas, endImports } from '../../src/schemas/copy-schemas.ts'
import { failOver } from '../../src/standby/failover.ts'
import { crash, mirrorFactory } from '../cutover/clusters.ts'

const create = await mirrorFactory()
const subjects = ['a', 'b', 'c']

/**
 * The source's registry has one version in each subject, and the target's is empty. The copier also
 * mirrors `otherTopics`.
 */
async function mirrored(otherTopics = []) {
  const mirror = await create()
  const { name, context, options } = mirror
  const registries = [memoryRegistry(), memoryRegistry()]
  const [from, to] = registries.map(each => new RegistryClient(each.handle))
  for (const [index, subject] of subjects.entries()) await from.register(subject, nth(index))
  const writes = []
  /** `onWrite` precedes each change of the target's registry. */
  const schemasWith = (onWrite = () => {}) => {
    const observed = new RegistryClient(async request => {
      if (request.method !== 'GET') await onWrite(writes.push(`${request.method} ${request.url}`))
      return registries[1].handle(request)
    })
    return {
      check: async () => ({ issues: [] }),
      copy: hooks => copySchemas({ from, to: observed, onProgress: () => {}, ...hooks }),
    }
  }
  const targetRegistry = { check: async () => {}, endImports: names => endImports(to, names) }
  /** Its wait for the lock calls `onWait`, and takes as much less time as that returns. */
  function waiting(onWait) {
    let skippedMs = 0
    const { clock } = context
    const monotonicMs = () => clock.monotonicMs() + skippedMs
    const wakeAt = (atMs, wake) => clock.wakeAt(atMs - skippedMs, wake)
    const onEvent = event => {
      if (event.message.includes('for a schema copy')) skippedMs += onWait()
      context.onEvent(event)
    }
    return { ...context, clock: { ...clock, monotonicMs, wakeAt }, onEvent }
  }
  const run = onWrite =>
    runMirror(context, {
      topics: [...otherTopics, name],
      untilCaughtUp: true,
      schemas: schemasWith(onWrite),
    })
  return {
    ...mirror,
    to,
    writes,
    run,
    /** The registry receives nothing from the given write on. */
    kill: at =>
      expect(run(count => (count >= at ? crash() : undefined))).rejects.toThrow('crashed'),
    modes: () => Promise.all(subjects.map(subject => to.setting('mode', subject))),
    failOver: (onWait, more) => failOver(waiting(onWait), { ...options, targetRegistry, ...more }),
    promote: (onWait, more) =>
      promote(waiting(onWait), { ...options, schemas: schemasWith(), ...more }),
  }
}

const timeOut = () => 30_000

/** A pass locks the topic whose name sorts first. */
async function mirroredPair() {
  const other = (await create()).name
  const mirror = await mirrored([other])
  const [locked, unlocked] = [other, mirror.name].toSorted()
  return { mirror, locked: { topics: [locked] }, unlocked: { topics: [unlocked] } }
}

test.for(['failOver', 'promote'])('%s waits for a copy, which then writes no more', async kind => {
  const mirror = await mirrored()
  const { writes, run, modes } = mirror
  const resumed = Promise.withResolvers()
  const running = run(count => (count === 3 ? resumed.promise : undefined))
  await expect.poll(() => writes.length, { timeout: 10_000 }).toBe(3)
  await mirror[kind](() => (resumed.resolve(), 0))
  const atPromotion = [...writes]
  expect(await modes()).toEqual([null, null, null])
  resumed.resolve()
  await running
  expect(writes).toEqual(atPromotion)
  expect(await mirror.to.subjects()).toEqual(kind === 'promote' ? subjects : ['a'])
})

test.for(['failOver', 'promote'])('%s ends the IMPORT modes of a killed copy', async kind => {
  const mirror = await mirrored()
  await mirror.kill(4)
  // The second subject has no version yet, so the registry does not list it.
  expect([await mirror.modes(), await mirror.to.subjects()]).toEqual([
    ['IMPORT', 'IMPORT', null],
    ['a'],
  ])
  await mirror[kind](timeOut)
  expect(await mirror.modes()).toEqual([null, null, null])
  expect(mirror.events.join()).not.toContain('READWRITE')
})

test.for(['failOver', 'promote'])('without the registry, %s warns about them', async kind => {
  const mirror = await mirrored()
  await mirror.kill(2)
  await mirror[kind](timeOut, { schemas: undefined, skipSchemas: true, targetRegistry: undefined })
  expect(mirror.events.join()).toContain('Set their mode to READWRITE')
})

test.for(['failOver', 'promote'])('%s ends a killed copy that locked another topic', async kind => {
  const { mirror, locked, unlocked } = await mirroredPair()
  await mirror.kill(4)
  await mirror[kind](timeOut, unlocked)
  expect(await mirror.modes()).toEqual([null, null, null])
  await mirror[kind](() => expect.unreachable('The lock was not released.'), locked)
})

test('a failover of some topics stops a copy that locked another, and waits for it', async () => {
  const { mirror, unlocked } = await mirroredPair()
  const { writes, run, modes } = mirror
  const resumed = Promise.withResolvers()
  const running = run(count => (count === 2 ? resumed.promise : undefined))
  await expect.poll(() => writes.length, { timeout: 10_000 }).toBe(2)
  // A pass checks the topics without its lock only once per second.
  await sleep(1100)
  await mirror.failOver(() => (resumed.resolve(), 0), unlocked)
  const atPromotion = { modes: await modes(), subjects: await mirror.to.subjects() }
  resumed.resolve()
  await running
  expect(atPromotion).toEqual({ modes: [null, null, null], subjects: ['a'] })
})

test('a run that starts during a promotion writes no schemas', async () => {
  const { context, options, before, run, writes } = await mirrored()
  await expect(failOver(before('Promoting', crash), options)).rejects.toThrow('crashed')
  await run()
  expect(writes).toEqual([])
  await failOver(context, options)
})

test('the command needs the registry only until another run has completed the copy', async () => {
  const { name, target, kill, run, state } = await mirrored()
  const line = `mirror promote --source-lost -y -t ${name} -b ${target.cluster.bootstrapServers}`
  await kill(2)
  expect(await command(line)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('IMPORT mode'),
  })
  expect(await command(`${line} --registry http://127.0.0.1:${await closedPort()}`)).toMatchObject({
    code: 3,
    stderr: expect.not.stringContaining('ignored'),
  })
  await run()
  expect([(await command(line)).code, await state()]).toEqual([0, 'promoted'])
})
