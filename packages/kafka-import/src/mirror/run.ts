/** `trimaran mirror run`: prepares the target, and follows the source until the promotion. */
import { CliError, UsageError } from '@trimaran/common/tool'
import { type MirrorContext, pause } from './context.ts'
import { Copier } from './copy/copier.ts'
import { ProgressReporter } from './copy/progress.ts'
import { failureMessage } from './copy/requests.ts'
import type { StoppedPartition } from './copy/stops.ts'
import { type MirrorPlan, planMirror, type PlanOptions } from './plan/plan.ts'
import { prepareTarget, syncTopics } from './plan/prepare.ts'

interface RunOptions extends PlanOptions {
  readonly bytesPerSecond?: number | undefined
  /** Ends once everything that the source had at the start is copied. */
  readonly untilCaughtUp?: boolean | undefined
  /** Each is `topic` or `topic:partition`. */
  readonly acceptedGaps?: readonly string[]
  /** Runs one pass, and resolves to the number of changes. */
  readonly copySchemas?: (() => Promise<number>) | null
  /** Replaces the default plan and preparation, to add checks or output. */
  readonly prepare?: () => Promise<MirrorPlan>
}

export interface CopyResult {
  readonly outcome: 'caught-up' | 'promoted' | 'stopped' | 'interrupted'
  readonly copiedBytes: number
  readonly stopped: readonly StoppedPartition[]
}

const topicSyncIntervalMs = 30_000
const schemaSyncIntervalMs = 60_000
/** How soon a partition that was added to the source is added to the target. */
const syncCheckIntervalMs = 1000

async function planAndPrepare(context: MirrorContext, options: PlanOptions): Promise<MirrorPlan> {
  const plan = await planMirror(context, options)
  await prepareTarget(context, plan)
  return plan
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

/** Repeats `sync` until the copy ends. A problem is reported once for as long as it lasts. */
async function repeatSync(
  context: MirrorContext,
  subject: string,
  isDue: (elapsedMs: number) => boolean,
  sync: () => Promise<{ changes: string[]; problems: string[] }>,
): Promise<void> {
  let reported = new Set<string>()
  let syncedAtMs = context.clock.monotonicMs()
  for (;;) {
    await pause(context, syncCheckIntervalMs)
    if (context.signal.aborted) return
    if (!isDue(context.clock.monotonicMs() - syncedAtMs)) continue
    const { changes, problems } = await sync().catch((error: unknown) => ({
      changes: [],
      problems: [`Cannot update the ${subject}, retrying: ${failureMessage(error)}`],
    }))
    for (const message of changes) context.onEvent({ kind: 'info', message })
    for (const message of problems)
      if (!reported.has(message)) context.onEvent({ kind: 'warning', message })
    reported = new Set(problems)
    syncedAtMs = context.clock.monotonicMs()
  }
}

/** Long enough for a broker to restart. */
const stallTimeoutMs = 300_000

function outcomeOf(copier: Copier, untilCaughtUp: boolean): CopyResult['outcome'] | null {
  const { mirrors, partitions, stopped } = copier
  const isDone = untilCaughtUp
    ? copier.hasReached(each => each.initialEndOffset ?? Infinity, stallTimeoutMs, true)
    : stopped.length === partitions.length
  if (!isDone || mirrors === null || mirrors.some(each => each.state === 'preparing')) return null
  if (partitions.length === 0) return 'promoted'
  return stopped.length > 0 ? 'stopped' : 'caught-up'
}

function requireAllMirrors({ mirrors }: Copier, topics: readonly string[]): void {
  if (topics.length === 0) throw new CliError('None of the selected topics can be mirrored.')
  const names = new Set(mirrors?.map(each => each.name))
  const missing = topics.filter(name => !names.has(name))
  if (missing.length > 0)
    throw new CliError(`Deleted on the target: ${missing.join(', ')}. Copy again with --topic.`)
}

export async function runMirror(context: MirrorContext, options: RunOptions): Promise<CopyResult> {
  const { bytesPerSecond, untilCaughtUp = false, copySchemas } = options
  const plan = await (options.prepare?.() ?? planAndPrepare(context, options))
  const topics = plan.topics.map(each => each.name)
  const gaps = new Set(options.acceptedGaps)
  requireKnownPartitions(plan, gaps)
  await copySchemas?.()
  const copier = new Copier(context, {
    topics,
    bytesPerSecond,
    acceptsGap: ({ topic, partition }) => gaps.has(topic) || gaps.has(`${topic}:${partition}`),
  })
  const needsTopicSync = (elapsedMs: number): boolean =>
    elapsedMs >= topicSyncIntervalMs ||
    copier.partitions.some(
      ({ route }) => route.stop === null && route.partition >= route.mirror.partitionCount,
    )
  copier.startTask('topics', own =>
    repeatSync(own, 'topics', needsTopicSync, () => syncTopics(own, topics)),
  )
  if (copySchemas) {
    const sync = async () => ({
      changes: (await copySchemas()) > 0 ? ['Copied schema changes.'] : [],
      problems: [],
    })
    copier.startTask('schemas', own =>
      repeatSync(own, 'schemas', elapsedMs => elapsedMs >= schemaSyncIntervalMs, sync),
    )
  }
  const reporter = new ProgressReporter(context, copier)
  const outcome = await copier.run(() => {
    reporter.poll()
    return outcomeOf(copier, untilCaughtUp)
  })
  if (outcome === 'caught-up' || outcome === 'promoted') requireAllMirrors(copier, topics)
  return {
    outcome: outcome ?? 'interrupted',
    copiedBytes: copier.copiedBytes,
    stopped: copier.stopped,
  }
}
