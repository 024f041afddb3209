import type { Side } from '../../checkers/mirror/history.ts'
import { isRead } from '../../checkers/mirror/source-requests.ts'
import { violated } from '../../checkers/violation.ts'
import { Applications } from './applications.ts'
import type { Command } from './command.ts'
import { disconnect, startFaults } from './faults.ts'
import { groups, type Migration } from './migration.ts'
import {
  type Cutover,
  finish,
  mirrorLoad,
  settleMs,
  startCancel,
  startCutover,
  startLoad,
  startRun,
  startStatus,
  succeed,
  useTarget,
  waitForTransactions,
} from './operator.ts'

/** Kills or pauses the command at a request, which is then lost, or applied at once or late. */
export function interrupt(
  migration: Migration,
  command: Command,
  how: 'kill' | 'pause',
  isDue: (...request: Parameters<Command['onRequest']>) => boolean,
): Promise<unknown> {
  const { random, env } = migration
  const interrupted = Promise.withResolvers<void>()
  command.onRequest = (apiName, body) => {
    if (!isDue(apiName, body)) return null
    command.onRequest = () => null
    command[how](random.between(100, 2_000))
    interrupted.resolve()
    env.count('interruptions')
    const kind = how === 'kill' && random.chance(1, 4) ? 'loseRequest' : 'delayRequest'
    return { kind, forMs: random.pick([0, random.between(0, 2_000)]) }
  }
  return Promise.race([interrupted.promise, command.exited])
}

/** Prefers writes, because the reads between two of them all leave the same state. */
export const atRandom =
  ({ random }: Migration) =>
  (apiName: string): boolean =>
    random.chance(1, isRead(apiName) ? 150 : apiName === 'AppendAt' ? 30 : 7)

/**
 * Producers that were not stopped or were moved too early, and a group that moves as soon as it
 * can. `back` has to lift the fence, so only `writeDuringBack` then has a producer on the source.
 */
function startStrays(migration: Migration, name: Cutover): () => Promise<unknown> {
  const { random } = migration
  const strays = [new Applications(migration, 'target').start(['write', 'commit'], 60)]
  if (name === 'promote' && random.chance(2, 3)) {
    const activity = random.pick(['write', 'write', 'transact'] as const)
    strays.push(new Applications(migration, 'source').start([activity], random.pick([20, 200])))
  }
  return () => Promise.all(strays.map(each => each.stop()))
}

/** Promotes and goes back. Each starts with `attempt`, and is finished without faults. */
async function roundTrip(
  migration: Migration,
  attempt: (name: Cutover) => Promise<unknown>,
): Promise<void> {
  await mirrorLoad(migration)
  if (migration.random.chance(1, 2)) startRun(migration)
  for (const name of ['promote', 'back'] as const) {
    const stopStrays = startStrays(migration, name)
    await attempt(name)
    await migration.pause(100)
    await stopStrays()
    await migration.pause(settleMs)
    await finish(migration, name)
    if (name === 'promote') await useTarget(migration)
  }
}

export function cutOverWithFaults(migration: Migration): Promise<void> {
  return roundTrip(migration, async name => {
    const endFaults = startFaults(migration)
    await migration.pause(0, 300)
    const { exited } = startCutover(migration, name)
    await Promise.race([exited, migration.pause(5_000)])
    await Promise.all([endFaults(), exited])
  })
}

export function killCutover(migration: Migration): Promise<void> {
  return roundTrip(migration, async name => {
    await startCutover(migration, name, { consents: false }).exited
    for (let left = 8; left > 0; left--) {
      const command = startCutover(migration, name)
      await interrupt(migration, command, 'kill', atRandom(migration))
      if (command.exit?.kind === 'succeeded') return
    }
  })
}

export function cutOverTwiceAtOnce(migration: Migration): Promise<void> {
  return roundTrip(migration, async name => {
    const first = startCutover(migration, name, { breakLock: false })
    // Late group offsets could overwrite what the group commits after the second command.
    const delaysOffsets = migration.random.chance(1, 2)
    const paused = interrupt(migration, first, 'pause', (apiName, { groupId }) =>
      delaysOffsets
        ? ['CommitMirrorOffsets', 'OffsetCommit'].includes(apiName) && groupId === groups[0]
        : atRandom(migration)(apiName),
    )
    await (migration.random.chance(2, 3) ? paused : migration.pause(0, 50))
    const second = await startCutover(migration, name, { breakLock: false }).exited
    if (name === 'back' && second.kind === 'succeeded')
      for (const partition of migration.partitions)
        await new Applications(migration, 'source').commit(partition)
    await first.exited
  })
}

/** Returns a scenario that kills `promote` and `back` at their request with this number. */
export const killAtRequest = (position: number) =>
  async function killAtRequest(migration: Migration): Promise<void> {
    await mirrorLoad(migration)
    for (const name of ['promote', 'back'] as const) {
      let left = position
      await interrupt(migration, startCutover(migration, name), 'kill', () => --left === 0)
      await startCutover(migration, name).exited
      await migration.pause(settleMs)
      await finish(migration, name)
      if (name === 'promote') await useTarget(migration)
    }
  }

/** After a successful cancellation, the previous side must accept writes again. */
export function cancelCutover(migration: Migration): Promise<void> {
  return roundTrip(migration, async name => {
    const command = startCutover(migration, name)
    await interrupt(
      migration,
      command,
      migration.random.pick(['kill', 'pause']),
      atRandom(migration),
    )
    await Promise.all([command.exited, startCancel(migration, name).exited])
    await migration.pause(settleMs)
    const state = migration.target.stateOf('plain')
    if (state === (name === 'back' ? 'returned' : 'promoted')) return
    await succeed(startCancel(migration, name))
    await new Applications(migration, name === 'back' ? 'target' : 'source').writeTo(['plain-0'])
    migration.env.count('cancellations')
  })
}

/** Runs a command while one broker has missed the last changes, but still serves clients. */
async function withStaleBroker(
  migration: Migration,
  side: Side,
  start: () => Command,
): Promise<void> {
  const { random, [side]: cluster } = migration
  // The client prefers the first broker.
  disconnect(cluster, random.pick(cluster.nodes.slice(0, random.pick([1, 1, 1, 3]))), cluster.nodes)
  migration.bootstrapIndex = 0
  await migration.pause(settleMs)
  const applications = new Applications(migration, side)
  if (side === 'source' && random.chance(1, 3)) await cluster.addPartition('plain')
  const names = migration.partitions.filter(name => !name.startsWith('compacted'))
  await applications.writeTo(names)
  await Promise.all(names.map(each => applications.commit(each)))
  startStatus(migration)
  const { exited } = start()
  await Promise.race([exited, migration.pause(2_000, 10_000)])
  cluster.network.heal()
  await exited
  await cluster.waitUntilHealthy()
}

export async function cutOverWithStaleBroker(migration: Migration): Promise<void> {
  await mirrorLoad(migration)
  await withStaleBroker(migration, 'source', () => startCutover(migration, 'promote'))
  await finish(migration, 'promote')
  await withStaleBroker(migration, 'target', () => startCutover(migration, 'back'))
  await finish(migration, 'back')
}

/** With `--source-fenced`, no config change reveals that a broker has lost its controller. */
export async function promoteWithoutFence(migration: Migration): Promise<void> {
  const start = () => startCutover(migration, 'promote', { consents: false, sourceFenced: true })
  await mirrorLoad(migration)
  await withStaleBroker(migration, 'source', start)
  await succeed(start())
  await migration.verify('target')
}

/** A follower catches up across the gaps and old timestamps of a topic that is now promoted. */
export async function promoteWithNodeDown(migration: Migration): Promise<void> {
  const { target, random } = migration
  await mirrorLoad(migration)
  const victim = random.pick(target.nodes)
  await new Promise<void>(resolve => victim.stop(resolve))
  const load = startLoad(migration)
  await migration.pause(1_000)
  await load.stop()
  await waitForTransactions(migration)
  await succeed(startCutover(migration, 'promote'))
  victim.start()
  await target.waitUntilHealthy()
  await finish(migration, 'promote')
}

/** The fence stops neither a consumer without membership nor an administrator. */
export async function changeFencedSource(migration: Migration): Promise<void> {
  const { source, target, random } = migration
  await mirrorLoad(migration)
  const applications = new Applications(migration, 'source')
  await applications.commit('plain-0')
  const command = startCutover(migration, 'promote')
  await interrupt(
    migration,
    command,
    'pause',
    apiName => apiName === 'CommitMirrorOffsets' && source.image.configs.has('topic:idempotent'),
  )
  if (target.stateOf('plain') === 'mirroring')
    await (random.chance(1, 2) ? applications.commit('plain-0') : source.addPartition('plain'))
  await command.exited
  await finish(migration, 'promote')
}

/** `back` may fail if a producer takes its offsets, but then the target must keep everything. */
export async function writeDuringBack(migration: Migration): Promise<void> {
  const { target, random, env } = migration
  await mirrorLoad(migration)
  await finish(migration, 'promote')
  await useTarget(migration)
  const recordsBefore = env.counts['sourceRecords']
  const stray = new Applications(migration, 'source').start(['write'], random.pick([5, 100]))
  await startCutover(migration, 'back').exited
  await stray.stop()
  const exit = await startCutover(migration, 'back').exited
  if (exit.kind === 'succeeded') return finish(migration, 'back')
  if (env.counts['sourceRecords'] === recordsBefore)
    violated('X7', `back is rejected: ${exit.message}`)
  for (const name of migration.partitions)
    migration.history(name).checkComplete('target', await target.dump(name), 'target')
}
