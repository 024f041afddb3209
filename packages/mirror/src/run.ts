/** `trimaran mirror run`: prepares the target, and follows the source until the promotion. */
import { CliError, UsageError } from '@trimaran/common/tool'
import type { MirrorContext } from './context.ts'
import { Copier } from './copy/copier.ts'
import type { MissedPartition } from './copy/missed-offsets.ts'
import type { StoppedPartition } from './copy/stops.ts'
import { type MirrorPlan, planMirror } from './plan/plan.ts'
import { prepareTarget } from './plan/prepare.ts'
import { namesOf } from './rejection.ts'
import { recordSchemaCopy } from './schemas.ts'
import { readObservations } from './standby/observations.ts'
import { Standby, type StandbyOptions } from './standby/standby.ts'
import { describeMirrors, findDeleted, requireConfirmed } from './target-state.ts'

interface RunOptions extends StandbyOptions {
  readonly bytesPerSecond?: number | undefined
  /** Ends once everything that the source had at the start is copied. */
  readonly untilCaughtUp?: boolean | undefined
  /** Each is `topic` or `topic:partition`. */
  readonly acceptedGaps?: readonly string[]
}

export interface CopyResult {
  readonly outcome: 'caught-up' | 'promoted' | 'stopped' | 'interrupted'
  readonly copiedBytes: number
  readonly stopped: readonly StoppedPartition[]
  /** Covers the whole life of the mirror. It is absent if no offset was missed. */
  readonly missed?: readonly MissedPartition[]
}

function requireKnownPartitions({ topics }: MirrorPlan, names: Iterable<string>): void {
  for (const name of names) {
    const [, topic, partition = 0] = /^([^:]+)(?::(0|[1-9]\d*))?$/.exec(name) ?? []
    if (!topics.some(each => each.name === topic && Number(partition) < each.partitionCount))
      throw new UsageError(
        `--accept-gap ${name} matches no mirrored partition. Specify TOPIC or TOPIC:PARTITION.`,
      )
  }
}

/** Long enough for a broker to restart. */
const stallTimeoutMs = 300_000

function outcomeOf(copier: Copier, untilCaughtUp: boolean): CopyResult['outcome'] | null {
  const { mirrors, partitions, stopped } = copier
  requireConfirmed(mirrors ?? [])
  const isDone = untilCaughtUp
    ? copier.hasReached(each => each.initialEndOffset ?? Infinity, stallTimeoutMs, true)
    : stopped.length === partitions.length
  if (!isDone || mirrors === null || mirrors.some(each => each.state === 'preparing')) return null
  if (partitions.length === 0) return 'promoted'
  return stopped.length > 0 ? 'stopped' : 'caught-up'
}

async function requireAllMirrors({ target }: MirrorContext, { mirrors }: Copier, topics: string[]) {
  const names = new Set(mirrors?.map(each => each.name))
  const ordinary = topics.filter(name => !names.has(name))
  const missing = ordinary.length === 0 ? [] : await findDeleted(target, ordinary)
  if (missing.length > 0)
    throw new CliError(`Deleted on the target: ${missing.join(', ')}. Copy again with --topic.`)
}

/** A running copier only reports a rejected new topic, so one must not prevent a restart. */
async function planRun(context: MirrorContext, options: RunOptions): Promise<MirrorPlan> {
  const plan = await planMirror(context, options)
  const blocking = plan.issues.filter(each => each.blocksCopy)
  const resumed = namesOf(plan.topics.filter(each => each.action === 'resume'))
  if (!options.isContinuous || blocking.length === 0 || resumed.length === 0) return plan
  const reduced = await planMirror(context, { ...options, topics: resumed })
  if (!reduced.issues.some(each => each.blocksCopy))
    for (const { message } of blocking) context.onEvent({ kind: 'warning', message })
  return { ...reduced, selection: plan.selection, awaitedTopics: plan.awaitedTopics ?? [] }
}

/** Once the schemas have been copied, the target exports their age, and an alert covers faults. */
async function hasCopiedSchemas({ target }: MirrorContext): Promise<boolean> {
  const mirrors = (await describeMirrors(target)).filter(each => each.state === 'mirroring')
  const partitions = mirrors.map(({ name }) => ({ topic: name, partition: 0 }))
  return (await readObservations(target, partitions)).some(each => each.schemasAtMs !== null)
}

export async function runMirror(context: MirrorContext, options: RunOptions): Promise<CopyResult> {
  const { bytesPerSecond, untilCaughtUp = false, schemas } = options
  const isContinuous = !untilCaughtUp
  // A running copier only reports a fault of the registries, so one must not prevent a restart.
  const resumesSchemas = isContinuous && schemas !== undefined && (await hasCopiedSchemas(context))
  const plan = await planRun(context, {
    ...options,
    isContinuous,
    ...(resumesSchemas && { schemas: undefined, skipSchemas: true }),
  })
  const gaps = new Set(options.acceptedGaps)
  if (!plan.issues.some(each => each.blocksCopy)) requireKnownPartitions(plan, gaps)
  await prepareTarget(context, plan)
  // The copier reports a deleted topic, and resumes one whose permission returns.
  const topics = namesOf(plan.topics).concat(plan.awaitedTopics ?? [])
  if (schemas !== undefined) await recordSchemaCopy(context, plan.sourceClusterId)
  const copier = new Copier(context, {
    topics,
    bytesPerSecond,
    acceptsGap: ({ topic, partition }) => gaps.has(topic) || gaps.has(`${topic}:${partition}`),
  })
  const standby = new Standby(
    context,
    { ...options, isContinuous },
    { ...plan, topics, stopped: () => copier.stopped, faults: () => copier.faults },
  )
  let outcome: CopyResult['outcome'] | null
  try {
    await standby.start({ resumesSchemas })
    outcome = await copier.run(() => outcomeOf(copier, untilCaughtUp))
    if (outcome === 'caught-up' || outcome === 'stopped') await standby.finish()
  } finally {
    await standby.stop()
  }
  if (outcome === 'caught-up' || outcome === 'promoted')
    await requireAllMirrors(context, copier, topics)
  const { copiedBytes, stopped, missed } = copier
  const result = { outcome: outcome ?? 'interrupted', copiedBytes, stopped }
  return missed.length === 0 ? result : { ...result, missed }
}
