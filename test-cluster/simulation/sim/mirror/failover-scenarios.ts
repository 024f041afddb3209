import { must } from '@trimaran/common'
import { readRoutes } from '@trimaran/mirror/copy/routes'
import { compareReturnedSource } from '@trimaran/mirror/standby/divergence'
import { type Failover, failOver } from '@trimaran/mirror/standby/failover'
import { describeMirrors } from '@trimaran/mirror/target-state'
import {
  checkDivergence,
  checkOffsetsAge,
  checkReportedLoss,
  checkResumedOffset,
  findMissing,
} from '../../checkers/mirror/failover.ts'
import type { Dump } from '../../checkers/mirror/history.ts'
import { violated } from '../../checkers/violation.ts'
import { Applications } from './applications.ts'
import { Command } from './command.ts'
import { atRandom, interrupt } from './cutover-scenarios.ts'
import { crash, startFaults } from './faults.ts'
import { salvageAndVerify } from './salvage.ts'
import { type Migration, topics } from './migration.ts'
import {
  catchUp,
  settleMs,
  startCutover,
  startRun,
  succeed,
  waitForTransactions,
} from './operator.ts'
import { Pipeline, pipelineGroup, pipelineInputs } from './pipeline.ts'

/** A transaction's markers follow the response to EndTxn. */
const markerDelayMaxMs = 200

interface Standby {
  readonly pipeline: Pipeline
  readonly run: Command
  /** A deposed leader or coordinator can return stale offsets, which then look recent. */
  readonly hadFaults: boolean
}

/** A throttled copy falls behind the pipeline's offsets. */
async function startStandby(migration: Migration, hasFaults: boolean): Promise<Standby> {
  const { random } = migration
  await catchUp(migration)
  const pipeline = new Pipeline(migration)
  const run = startRun(migration, { bytesPerSecond: random.pick([undefined, 1_000, 1_000]) })
  await migration.pause(500)
  const endFaults = hasFaults ? startFaults(migration) : null
  await migration.pause(2_000, 4_000)
  await endFaults?.()
  return { pipeline, run, hadFaults: hasFaults }
}

function killSource({ source, env }: Migration): void {
  env.note('! source: all nodes are lost')
  for (const node of source.nodes) crash(source, node, 'process')
}

/** A source that fails early, or has faults, can leave any kind of item uncompared. */
const leaveBehind = ['*', 'group:*', 'user:*', 'acl:*']

const startFailover = (migration: Migration, { consents = true } = {}) =>
  new Command(migration, 'failover', context =>
    failOver(context, { leaveBehind, confirm: () => Promise.resolve(consents) }),
  )

/** Declines once, kills some attempts, and returns the report of the last one. */
async function promoteWithoutSource(migration: Migration): Promise<Failover> {
  const { target, random } = migration
  migration.isFailingOver = true
  await startFailover(migration, { consents: false }).exited
  if (target.stateOf('plain') !== 'mirroring') violated('X5', 'a failover proceeds without consent')
  for (let left = random.between(0, 3); left > 0; left--)
    await interrupt(migration, startFailover(migration), 'kill', apiName =>
      /^(Alter|Commit|Append)/.test(apiName) ? random.chance(1, 5) : false,
    )
  // A delayed request of a killed command may take over once.
  const exit = await startFailover(migration).exited
  if (exit.kind !== 'succeeded') await migration.pause(settleMs)
  const report = exit.kind === 'succeeded' ? exit.value : await succeed(startFailover(migration))
  if (topics.some(topic => target.stateOf(topic) !== 'promoted'))
    violated('X8', 'a failover succeeds, but a topic is not promoted')
  return report
}

/** Returns the first offset at which each partition is reported to differ. */
function findDivergences(migration: Migration) {
  return succeed(
    new Command(migration, 'status', async context => {
      const offsets = new Map<string, number | undefined>()
      for (const route of await readRoutes(context, await describeMirrors(context.target)))
        offsets.set(
          route.name,
          (await compareReturnedSource(context, [route]))[0]?.divergence?.offset,
        )
      return offsets
    }),
  )
}

/** Returns the pipeline's offsets on the target, after checking them. */
async function verifyGroup(
  migration: Migration,
  { pipeline, hadFaults }: Standby,
  copies: ReadonlyMap<string, Dump>,
  timeOf: (name: string) => number,
): Promise<string> {
  const names = [...pipelineInputs, 'transactional-1']
  const stored = await Promise.all(
    names.map(name => migration.target.groupOffset(pipelineGroup, name)),
  )
  for (const [index, name] of names.entries()) {
    const own = must(stored[index], 'every partition has a result')
    const topic = name.replace(/-\d+$/, '')
    if (stored.some((each, at) => names[at]?.startsWith(topic) && each.committedOffset >= 0)) {
      checkResumedOffset(name, pipeline.commits, own, must(copies.get(name), 'it was dumped'))
      migration.env.count('offsetsResumed')
    }
    if (!hadFaults && pipelineInputs.includes(name))
      checkOffsetsAge(name, pipeline.commits, own.metadata, timeOf(name) - markerDelayMaxMs)
  }
  return JSON.stringify(stored)
}

/** Promotes the topics, uses them, and checks everything against the source once it is back. */
async function failOverAndVerify(migration: Migration, standby: Standby): Promise<void> {
  const { source, target, random, env } = migration
  const { partitions } = await promoteWithoutSource(migration)
  await standby.pipeline.stop()
  const details = target.image.topicsByName.get('plain')?.mirror?.details ?? ''
  const { sourceLostAtMs } = JSON.parse(details) as { sourceLostAtMs: number }
  const losses = new Map(partitions.map(each => [`${each.topic}-${each.partition}`, each]))
  const lossOf = (name: string) => losses.get(name) ?? violated('X10', `${name} is not reported`)
  const copies = new Map<string, Dump>()
  for (const name of migration.partitions) copies.set(name, await target.dump(name))
  const offsetsTimeOf = (name: string) =>
    sourceLostAtMs - (lossOf(name).groupOffsetsAgeMs ?? Infinity)
  const offsets = await verifyGroup(migration, standby, copies, offsetsTimeOf)
  // The target's new records take the offsets of the missing ones.
  const written = migration.partitions.flatMap(name => Array.from({ length: 3 }, () => name))
  await new Applications(migration, 'target').writeTo(written)

  for (const node of source.nodes) node.start()
  await source.waitUntilHealthy()
  // An interrupted planned promotion may have fenced it.
  if (random.chance(1, 2)) await new Applications(migration, 'source').write('plain-0')
  await migration.pause(settleMs)
  await waitForTransactions(migration)
  const divergences = await findDivergences(migration)
  const lost = new Map<string, ReturnType<typeof findMissing>>()
  for (const [name, copy] of copies) {
    const [original, history, loss] = [
      await source.dump(name),
      migration.history(name),
      lossOf(name),
    ]
    history.checkServed('source', original)
    history.checkServed('target', copy)
    const isCompacted = name.startsWith('compacted')
    const missing = findMissing(original, copy, isCompacted)
    const observedAtMs = standby.hadFaults ? 0 : sourceLostAtMs - (loss.lagAgeMs ?? Infinity)
    checkReportedLoss(
      name,
      loss,
      { source: original, missing },
      history.acknowledgedEnd(observedAtMs),
    )
    // Compaction moves the first difference.
    if (!isCompacted) checkDivergence(name, missing[0], divergences.get(name))
    lost.set(name, missing)
    env.count('recordsCompared', copy.records.length)
    env.count('recordsLost', missing.length)
    env.count('lagReported', loss.lag ?? 0)
  }
  await target.waitFor('X8: the end of the copier', () =>
    standby.run.exit === null ? 'it is still running' : null,
  )
  if ((await verifyGroup(migration, standby, copies, offsetsTimeOf)) !== offsets)
    violated('X4', 'the offsets of the pipeline have changed after the failover')
  const exit = await startCutover(migration, 'back').exited
  if (exit.kind !== 'failed' || !exit.message.includes('--source-lost'))
    violated('X10', `back after a failover has ${exit.kind}`)
  await salvageAndVerify(migration, lost)
  env.count('failovers')
}

/** The copier keeps running, dies with the source, or resumes an offset commit much later. */
export async function loseSource(migration: Migration): Promise<void> {
  const { random } = migration
  const standby = await startStandby(migration, random.chance(1, 3))
  const { run } = standby
  const fate = random.pick(['run', 'kill', 'pause'] as const)
  if (fate === 'pause') {
    const isDue = (apiName: string, { groupId }: Record<string, unknown>): boolean =>
      apiName === 'CommitMirrorOffsets' && groupId === pipelineGroup
    await Promise.race([interrupt(migration, run, 'pause', isDue), migration.pause(3_000)])
    run.pause(6_000)
  }
  killSource(migration)
  if (fate === 'kill') run.kill()
  await failOverAndVerify(migration, standby)
}

export async function loseSourceDuringPromotion(migration: Migration): Promise<void> {
  const { target, random } = migration
  const standby = await startStandby(migration, false)
  await standby.pipeline.stop()
  await waitForTransactions(migration)
  const planned = startCutover(migration, 'promote')
  const how = random.pick(['kill', 'pause'] as const)
  let hasBegun = false
  // Between the start of the fence and the final offset commit, so that it cannot complete.
  await interrupt(migration, planned, how, (apiName, body) => {
    hasBegun ||= apiName === 'AlterMirrors' && JSON.stringify(body).includes('promoting')
    const isLast = apiName === 'CommitMirrorOffsets' && body['groupId'] === pipelineGroup
    return hasBegun && (isLast || atRandom(migration)(apiName))
  })
  if (target.stateOf('plain') === 'promoted') return migration.verify('target')
  killSource(migration)
  await failOverAndVerify(migration, standby)
}

/** Only the operator has lost contact, so the pipeline and the copier run during the promotion. */
export async function failOverFromLiveSource(migration: Migration): Promise<void> {
  await failOverAndVerify(migration, await startStandby(migration, false))
}
