import { must } from '@trimaran/common'
import { apis } from '@trimaran/protocol'
import { violated } from '../../checkers/violation.ts'
import { Applications } from './applications.ts'
import type { Command } from './command.ts'
import { startFaults } from './faults.ts'
import { type Migration, topics } from './migration.ts'
import {
  catchUp,
  finish,
  mirrorLoad,
  settleMs,
  startCutover,
  startLoad,
  startPlan,
  startRun,
  startStatus,
  succeed,
  useTarget,
  waitForTransactions,
} from './operator.ts'

/** Kills, interrupts, pauses and restarts a command until `untilMs`. Returns its last process. */
async function keepRestarting(
  migration: Migration,
  untilMs: number,
  start: () => Command,
): Promise<Command> {
  const { random, source, env } = migration
  let command = start()
  while (source.world.nowMs < untilMs) {
    await migration.pause(0, random.pick([100, 2_000]))
    const action = random.pick(['kill', 'abort', 'pause'] as const)
    command[action](random.between(100, 2_000))
    env.count('interruptions')
    if (action !== 'pause' || command.exit !== null) command = start()
  }
  return command
}

export async function copyWithTwoCopiers(migration: Migration): Promise<void> {
  const { source, random } = migration
  const load = startLoad(migration)
  await migration.pause(300, 1_500)
  if (random.chance(1, 2))
    await load.deleteBelow('trimmed-0', random.between(0, await source.endOffset('trimmed-0')))
  await succeed(startPlan(migration))
  const endFaults = startFaults(migration)
  const untilMs = source.world.nowMs + 5_000
  const commands = [startRun, startRun, startStatus].map(start =>
    keepRestarting(migration, untilMs, () => start(migration)),
  )
  await migration.pause(0, 4_000)
  await source.addPartition(random.pick(topics))
  const running = await Promise.all(commands)
  await endFaults()
  await load.stop()
  await migration.pause(settleMs)
  await catchUp(migration)
  await finish(migration, 'promote')
  await migration.target.waitFor('X8: the end of the copiers', () =>
    running.every(({ exit }) => exit !== null) ? null : 'one is still running',
  )
  await useTarget(migration)
  const applications = new Applications(migration, 'target')
  await migration.target.waitFor('X8: a transaction', async () =>
    (await applications.transact()) ? null : 'no commit',
  )
  await migration.verify('target')
}

/** A copier that has started must survive every fault without an operator. */
export async function copyUnattended(migration: Migration): Promise<void> {
  await catchUp(migration)
  const run = startRun(migration)
  const load = startLoad(migration)
  await migration.pause(500)
  const endFaults = startFaults(migration)
  await migration.pause(6_000)
  await endFaults()
  await load.stop()
  await waitForTransactions(migration)
  await load.writeTo(migration.partitions)
  for (const name of migration.partitions) await waitForCopy(migration, run, name)
  await finish(migration, 'promote')
  await succeed(run)
}

function waitForCopy({ source, target }: Migration, run: Command, name: string): Promise<void> {
  return target.waitFor('X8: the copy', async () => {
    if (run.exit !== null) violated('X8', `the copier has exited: ${JSON.stringify(run.exit)}`)
    return (await target.endOffset(name)) < (await source.endOffset(name)) ? `${name} lags` : null
  })
}

/** A producer writes to the target while its topics are being created. */
export async function writeBeforeMirror(migration: Migration): Promise<void> {
  const { target, random } = migration
  await new Applications(migration, 'source').writeTo(migration.partitions)
  const stray = new Applications(migration, 'target').start(['write'], random.pick([10, 300]))
  migration.requestFaultOneIn = 20
  await startRun(migration, { untilCaughtUp: true }).exited
  migration.requestFaultOneIn = 0
  await stray.stop()
  await migration.pause(settleMs)
  const exit = await startRun(migration, { untilCaughtUp: true }).exited
  if (exit.kind === 'succeeded') return finish(migration, 'promote')
  // The state change can fail a write after its append, so acknowledgements do not show them all.
  let hasRecords = false
  for (const topic of topics.filter(each => target.stateOf(each) !== 'mirroring'))
    for (const name of target.partitionsOf(topic)) hasRecords ||= (await target.endOffset(name)) > 0
  if (!hasRecords) violated('X7', `run is rejected: ${exit.message}`)
  for (const name of topics.flatMap(topic => target.partitionsOf(topic)))
    migration.history(name).checkComplete('target', await target.dump(name), 'target')
}

/** Checks X6: the partition stops, keeps its copy, and blocks the promotion. */
async function expectStop(
  migration: Migration,
  name: string,
  kind: string,
  breakSource: () => Promise<void>,
): Promise<void> {
  const { target, random } = migration
  const before = await target.dump(name)
  migration.broken.add(name)
  await breakSource()
  const applications = new Applications(migration, 'source')
  await applications.writeTo(Array.from({ length: random.pick([0, 1, 30]) }, () => name))
  // The promotion must also notice the problem by itself.
  if (random.chance(1, 2)) {
    await applications.writeTo(['idempotent-0'])
    const { stopped } = await catchUp(migration)
    if (stopped[0]?.kind !== kind) violated('X6', `${name} is ${kind}, but run does not stop it`)
    if (
      (await target.endOffset('idempotent-0')) !==
      (await migration.source.endOffset('idempotent-0'))
    )
      violated('X7', `${name} stops the copy of another topic`)
    if ((await succeed(startStatus(migration))).get(name) !== kind)
      violated('X6', `${name} is ${kind}, but status does not report that`)
  }
  await startCutover(migration, 'promote').exited
  if (topics.some(topic => target.stateOf(topic) !== 'mirroring'))
    violated('X6', `${name} is ${kind}, but the promotion proceeds`)
  const after = await target.dump(name)
  if (after.endOffset !== before.endOffset || after.records.length !== before.records.length)
    violated('X6', `${name} is ${kind}, but its copy has changed`)
  migration.env.count('stops')
}

/** Copies the partition to its end. The copier then keeps running, is paused or is killed. */
async function copyToEnd(migration: Migration, name: string): Promise<void> {
  const run = startRun(migration)
  await new Applications(migration, 'source').writeTo([name, name])
  await waitForCopy(migration, run, name)
  if (migration.random.chance(1, 3)) run.kill()
  else run.pause(migration.random.pick([0, 4_000]))
}

export async function truncateSource(migration: Migration): Promise<void> {
  const { source } = migration
  const name = 'plain-0'
  const configs = { 'min.insync.replicas': 1 }
  await deleteTopic(migration, 'plain')
  await source.createTopic('plain', 1, configs, 2)
  await mirrorLoad(migration)
  const { replicas, leader } = must(
    source.image.topicsByName.get('plain')?.partitions[0],
    'it exists',
  )
  const ahead = must(source.nodes[leader - 1], 'the partition has a leader')
  const behind = must(
    source.nodes.find(({ id }) => id !== leader && replicas.includes(id)),
    'and a follower',
  )
  await new Promise<void>(resolve => behind.stop(resolve))
  await copyToEnd(migration, name)
  await expectStop(migration, name, 'truncated', async () => {
    ahead.crash('process')
    behind.start()
    await source.waitFor('an unclean election', async () => {
      const topicPartitions = [{ topic: 'plain', partitions: [0] }]
      await source.request(behind.id, apis.electLeaders, {
        electionType: 1,
        topicPartitions,
        timeoutMs: 1_000,
      })
      return source.locate(name).leader === behind.id ? null : 'another leader'
    })
    ahead.start()
    await source.waitUntilHealthy()
  })
}

async function deleteTopic({ source }: Migration, name: string): Promise<void> {
  await source.retry(`the deletion of ${name}`, async () => {
    const request = { topicNames: [name], timeoutMs: 1_000 }
    return (await source.request('any', apis.deleteTopics, request, { version: 5 }))?.responses[0]
  })
}

export async function recreateSourceTopic(migration: Migration): Promise<void> {
  await mirrorLoad(migration)
  await copyToEnd(migration, 'plain-0')
  await expectStop(migration, 'plain-0', 'recreated', async () => {
    await deleteTopic(migration, 'plain')
    await migration.source.createTopic('plain', 1, {})
    await migration.source.waitUntilHealthy()
  })
}

async function countMissed(run: ReturnType<typeof startRun>, name: string): Promise<number> {
  const { missed = [] } = await succeed(run)
  return missed.find(each => `${each.topic}-${each.partition}` === name)?.missedOffsets ?? 0
}

/** DeleteRecords advances the log start as retention does, but to an exact offset. */
export async function overtakeCopy(migration: Migration): Promise<void> {
  const { source, random } = migration
  const name = 'plain-0'
  const applications = new Applications(migration, 'source')
  await mirrorLoad(migration)
  await applications.writeTo([name])
  await catchUp(migration)
  const copied = await source.endOffset(name)
  const holdsLastCopy = random.chance(1, 2)
  await applications.moveGroups(name, holdsLastCopy ? copied - 1 : copied)
  await expectStop(migration, name, 'overtaken', async () => {
    await applications.writeTo([name, name])
    await applications.deleteBelow(name, random.between(copied + 1, await source.endOffset(name)))
  })
  // The groups reset their offsets, which is no consent to delete the records that they missed.
  await applications.moveGroups(name, await source.endOffset(name))
  if (holdsLastCopy && (await catchUp(migration)).stopped.length === 0)
    violated('X6', `the target deletes the last copy of ${name}@${copied - 1} without consent`)
  migration.broken.clear()
  const acceptedGaps = holdsLastCopy ? ['plain:0'] : []
  const run = startRun(migration, { untilCaughtUp: true, acceptedGaps })
  migration.history(name).checkMissed(await countMissed(run, name), copied)
  await finish(migration, 'promote')
}

/** Records that every group has consumed are deleted at once, up to the promotion. */
export async function purgeSource(migration: Migration): Promise<void> {
  const { source, random } = migration
  const name = 'trimmed-0'
  const catchUpAndCount = () => countMissed(startRun(migration, { untilCaughtUp: true }), name)
  await catchUp(migration)
  const load = new Applications(migration, 'source').start(['write', 'purge'])
  const endFaults = startFaults(migration)
  const untilMs = source.world.nowMs + 4_000
  const copiers = await Promise.all(
    [0, 1].map(() => keepRestarting(migration, untilMs, () => startRun(migration))),
  )
  await endFaults()
  await load.stop()
  for (const copier of copiers) copier.kill()
  await migration.pause(settleMs)
  const before = await catchUpAndCount()
  const copied = await source.endOffset(name)
  if (before > copied) violated('X6', `${name} has missed ${before} of its ${copied} offsets`)
  await load.purge()
  migration.history(name).checkMissed((await catchUpAndCount()) - before, copied)
  await load.purge()
  if (random.chance(1, 2)) await load.writeTo([name])
  await finish(migration, 'promote')
}
