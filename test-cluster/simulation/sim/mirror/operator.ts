/** The steps of the migration procedure, which run the library behind `trimaran mirror`. */
import { back, cancelBack } from '@trimaran/mirror/cutover/back'
import { cancelPromotion, promote } from '@trimaran/mirror/cutover/promote'
import { planMirror } from '@trimaran/mirror/plan/plan'
import { runMirror } from '@trimaran/mirror/run'
import { mirrorStatus } from '@trimaran/mirror/status'
import { violated } from '../../checkers/violation.ts'
import { LivenessError } from '../failure.ts'
import { Applications } from './applications.ts'
import { Command } from './command.ts'
import { type Migration, topics } from './migration.ts'
import { leaderEpochOf } from './stored-positions.ts'

export type Cutover = 'promote' | 'back'

export { settleMs } from './migration.ts'

function checkStop({ broken }: Migration, name: string, message: string): void {
  if (!broken.has(name)) violated('X7', `${name} is stopped without cause: ${message}`)
}

export function startPlan(migration: Migration) {
  return new Command(migration, 'plan', context => planMirror(context, { topics }))
}

export function startRun(
  migration: Migration,
  options: Partial<Parameters<typeof runMirror>[1]> = {},
) {
  return new Command(migration, 'run', async context => {
    const result = await runMirror(context, { topics, ...options })
    for (const { topic, partition, message } of result.stopped)
      checkStop(migration, `${topic}-${partition}`, message)
    return result
  })
}

/** The result has the kind of each stop, by partition. */
export function startStatus(migration: Migration) {
  return new Command(migration, 'status', async context => {
    const stops = new Map<string, string>()
    for (const topic of (await mirrorStatus(context)).topics) {
      for (const { partition, stop, laterWrites } of topic.partitions) {
        const name = `${topic.name}-${partition}`
        if (laterWrites) violated('X7', `status reports writes to the fenced ${name}`)
        if (!stop) continue
        checkStop(migration, name, stop.message)
        stops.set(name, stop.kind)
      }
    }
    return stops
  })
}

interface CutoverChoices {
  readonly consents?: boolean
  readonly sourceFenced?: boolean
  /** Must be false while another `back` can be running. */
  readonly breakLock?: boolean
  /** By default `promote` fences stray producers, because that race must be safe too. */
  readonly allowRunningProducers?: boolean
}

export function startCutover(
  migration: Migration,
  name: Cutover,
  { consents = true, ...choices }: CutoverChoices = {},
): Command {
  const confirm = (): Promise<boolean> => Promise.resolve(consents)
  const { source, partitions } = migration
  migration.sourceEpochs ??= new Map(partitions.map(each => [each, leaderEpochOf(source, each)]))
  const command = new Command(migration, name, async context => {
    const defaults = { breakLock: true, allowRunningProducers: true, quietPeriodMs: 100 }
    await (name === 'back' ? back : promote)(context, { ...defaults, ...choices, confirm })
    const state = name === 'back' ? 'returned' : 'promoted'
    const left = topics.find(topic => migration.target.stateOf(topic) !== state)
    if (left !== undefined) violated('X8', `${name} succeeds, but ${left} is not ${state}`)
  })
  command.hasConsent = consents
  return command
}

export function startCancel(migration: Migration, name: Cutover): Command {
  return new Command(migration, name, async context => {
    const confirm = (): Promise<boolean> => Promise.resolve(true)
    await (name === 'back' ? cancelBack(context, { confirm }) : cancelPromotion(context, {}))
  })
}

/** Without faults, a command must succeed at its first attempt (X8). */
export async function succeed<T>(command: Command<T>): Promise<T> {
  const exit = await command.exited
  if (exit.kind === 'succeeded') return exit.value
  throw new LivenessError(`X8: ${command.name} fails without faults: ${exit.message}`)
}

export const catchUp = (migration: Migration) =>
  succeed(startRun(migration, { untilCaughtUp: true }))

export const startLoad = (migration: Migration): Applications =>
  new Applications(migration, 'source').start([
    'write',
    'write',
    'writeIdempotently',
    'transact',
    'transact',
    'commit',
    'trim',
  ])

/** Mirrors a loaded source without faults, and leaves some records for the promotion to copy. */
export async function mirrorLoad(migration: Migration): Promise<void> {
  const load = startLoad(migration)
  await migration.pause(500, 1_000)
  const run = startRun(migration)
  await migration.target.waitFor(
    'X8: the start of the mirror',
    () => topics.find(topic => migration.target.stateOf(topic) !== 'mirroring') ?? null,
  )
  await migration.pause(100, 700)
  run.kill()
  await migration.pause(0, 300)
  await load.stop()
  await waitForTransactions(migration)
}

export async function waitForTransactions({ source, partitions }: Migration): Promise<void> {
  await Promise.all(partitions.map(name => source.dump(name)))
}

/** Uses the promoted topics in ways that leave no gaps, so that `back` can replay them. */
export async function useTarget(migration: Migration): Promise<void> {
  const applications = new Applications(migration, 'target')
  const names = migration.partitions.filter(name => !name.startsWith('compacted'))
  await applications.writeTo([...names, ...names])
  await applications.writeIdempotently()
  for (const name of names) await applications.commit(name)
}

/** Repeats the command, which must succeed, and checks that only the new side accepts writes. */
export async function finish(migration: Migration, name: Cutover): Promise<void> {
  const start = () => startCutover(migration, name, { allowRunningProducers: false })
  let command = start()
  const exit = await command.exited
  if (exit.kind !== 'succeeded' && exit.message.includes('repeat that deletion')) {
    const { acknowledged } = migration.history('trimmed-0').deleted
    await new Applications(migration, 'source').deleteBelow('trimmed-0', acknowledged)
    command = start()
  }
  await succeed(command)
  const [from, to] =
    name === 'back' ? (['target', 'source'] as const) : (['source', 'target'] as const)
  for (const partition of migration.partitions)
    await new Applications(migration, from).write(partition)
  await migration.verify(to)
  await migration.verifyConfigs(to)
  await succeed(startStatus(migration))
  if (name === 'back') await new Applications(migration, to).writeTo(migration.partitions)
  migration.env.count(name === 'back' ? 'returns' : 'promotions')
}
