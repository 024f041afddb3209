/**
 * `trimaran mirror salvage`: after a failover, appends the committed records that only the returned
 * source has to the target. They get new offsets, and the source is only read.
 */
import { toPartitionName } from '@trimaran/client/partition-name'
import { errorCodes } from '@trimaran/protocol'
import { ClusterLogs } from '../cluster-logs.ts'
import type { MirrorContext } from '../context.ts'
import { readRoutes } from '../copy/routes.ts'
import { Cutover } from '../cutover/cutover.ts'
import { type CutoverTopic, withDetails } from '../cutover/details.ts'
import { agreedConfigs } from '../cutover/fence.ts'
import { endsByTopic, promotionEnd } from '../cutover/later-writes.ts'
import { divideTopics, readListing } from '../inventory/topics.ts'
import { isSameTopic } from '../plan/decision.ts'
import { matchesAny, matchesTopic } from '../plan/selection.ts'
import { listNames, namesOf, rejectIfAny, Rejection } from '../rejection.ts'
import { byPartition, failureMessage, listTopics, requestBounds } from '../requests.ts'
import { requireSchemaAccess, type SchemaAccess } from '../schemas.ts'
import { compareReturnedSource } from '../standby/divergence.ts'
import {
  type PartitionPlan,
  planPartition,
  type SalvageContext,
  salvagePartition,
} from './partition.ts'

interface SalvagedPartition extends Pick<PartitionPlan, 'recordCount' | 'skippedCount'> {
  readonly topic: string
  readonly partition: number
  /** The source's offset of the first record that the target lacked. */
  readonly fromOffset: number
}

export interface Salvage {
  /** Only the partitions that lack records. `skippedCount` counts those with rewritten keys. */
  readonly partitions: readonly SalvagedPartition[]
  /** The schema versions that the target lacks. */
  readonly schemaCount: number
  /** What cannot be salvaged, and why. */
  readonly problems: readonly string[]
}

interface SalvageOptions extends SchemaAccess {
  /** Names, or prefixes that end in `*`. A topic that was not mirrored must match one. */
  readonly topics?: readonly string[] | undefined
  readonly dryRun?: boolean | undefined
  readonly confirm: (plan: Salvage) => Promise<boolean>
}

/** Returns the mirrors that have failed over, and the other topics that the patterns name. */
async function selectTopics(
  context: MirrorContext,
  patterns: readonly string[],
  problems: string[],
) {
  const listing = await readListing(context)
  const { sourceClusterId, available } = listing
  const lost = listing.mirrors
    .map(withDetails)
    .filter(each => each.sourceClusterId === sourceClusterId && each.state === 'promoted')
    .filter(each => each.sourceLostAtMs !== undefined)
  if (lost.length === 0)
    throw new Rejection(
      `The target has no topic that was promoted from cluster ${sourceClusterId} with --source-lost, or its mirror is finished. Check the cluster addresses.`,
    )
  const matching = lost.filter(each => patterns.length === 0 || matchesAny(patterns, each.name))
  const { unmirrored } = await divideTopics(context.target, listing, { topics: patterns })
  const known = [...namesOf(matching), ...unmirrored]
  rejectIfAny(
    patterns
      .filter(pattern => !known.some(name => matchesTopic(pattern, name)))
      .map(each => `"${each}" matches no topic that has failed over, or was not mirrored.`),
  )
  if (patterns.length === 0 && unmirrored.length > 0)
    context.onEvent({
      kind: 'warning',
      message: `These topics of the source were not mirrored: ${listNames(unmirrored)}. Unless you have already done so, copy their records by naming them with --topic.`,
    })
  const onTarget = (await listTopics(context.target)).topics
  const others = (patterns.length === 0 ? [] : unmirrored).flatMap(name => {
    const [source, target] = [available.get(name)!, onTarget.get(name)]
    if (target !== undefined)
      return { name, topicId: target.topicId, sourceTopicId: source.topicId }
    problems.push(
      `${name} does not exist on the target. Create it with the source's configs and ${source.partitions.length} partitions, and repeat the command.`,
    )
    return []
  })
  const mirrors = matching.filter(each => {
    const source = available.get(each.name)
    if (source !== undefined && !isSameTopic(each, source))
      problems.push(`${each.name} was recreated on the source, so its offsets cannot be compared.`)
    return source !== undefined && isSameTopic(each, source)
  })
  const unlisted = namesOf(matching.filter(each => !available.has(each.name)))
  for (const { name, errorCode } of (await context.source.metadata(unlisted)).topics)
    if (errorCode !== errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
      problems.push(`The source user cannot read ${name}. Grant it READ on the topic.`)
  // A topic without a mirror has no revision, so another one fences concurrent commands.
  return { mirrors, others, fencing: others.length > 0 ? lost.slice(0, 1) : [] }
}

/** What the source has written over the copied offsets precedes the records that are salvaged. */
async function findTruncations({ context, topics }: Cutover): Promise<string[]> {
  const found: string[] = []
  const routes = await readRoutes(context, topics)
  for (const group of Map.groupBy(routes, each => each.sourceLeaderId).values())
    for (const { divergence } of await compareReturnedSource(context, group))
      if (divergence?.kind === 'truncated')
        found.push(
          `${divergence.message} Records that it has received below that offset are not salvaged.`,
        )
  return found
}

/** A batch also has a header, and large ones would delay the applications' own writes. */
const batchBytesMax = (maxMessageBytes: number): number => Math.min(256 * 1024, maxMessageBytes / 2)

/** Applications keep writing to the target, so this does not wait for replication. */
const readBounds = async (logs: ClusterLogs) =>
  byPartition(await logs.requestLeaders(await logs.partitions(), requestBounds))

async function planPartitions(
  logs: SalvageContext,
  { context, topics }: Cutover,
  problems: string[],
) {
  const mirrors = new Map<string, CutoverTopic | undefined>(topics.map(each => [each.name, each]))
  const [sources, targets] = [await readBounds(logs.source), await readBounds(logs.target)]
  const [sourceEnds, targetEnds] = [sources, targets].map(each => endsByTopic(each.values()))
  const keys = ['cleanup.policy', 'delete.retention.ms', 'max.message.bytes']
  const configs = await agreedConfigs(logs.target, keys)
  const plans: PartitionPlan[] = []
  for (const [name, bounds] of sources) {
    const { topic, partition, start, stable, end } = bounds
    const mirror = mirrors.get(topic)
    const [policy, retentionMs, maxMessageBytes] = keys.map(key => configs.get(topic)![key]!.value)
    const isCompacted = policy!.includes('compact')
    const [count, targetCount] = [sourceEnds!.get(topic)!.length, targetEnds!.get(topic)!.length]
    if (partition >= targetCount || (isCompacted && count !== targetCount)) {
      const fix = count > targetCount ? 'Add them with trimaran topics alter' : 'Copy them yourself'
      problems.push(
        `${topic} has ${count} partitions on the source, but ${targetCount} on the target, where its records would belong to other partitions. ${fix}.`,
      )
      continue
    }
    const commonEnd = promotionEnd(mirror ?? {}, partition)
    const salvagedEnd = mirror?.salvagedEnds?.[partition] ?? 0
    if (mirror !== undefined && start > Math.max(commonEnd, salvagedEnd))
      problems.push(
        `${name}: the source has deleted the offsets below ${start}, which were not all copied.`,
      )
    if (stable < end)
      problems.push(
        `${name} has an open transaction at offset ${stable} on the source. Repeat the command once it has ended or timed out.`,
      )
    const ageMs = context.clock.wallMs() - (mirror?.sourceLostAtMs ?? -Infinity)
    const salvageStart = mirror
      ? (mirror.salvageStarts?.[partition] ?? targets.get(name)!.stable)
      : 0
    const facts = {
      bounds,
      commonEnd,
      salvagedEnd,
      salvageStart,
      isCompacted,
      mayLackTombstones: ageMs >= Number(retentionMs),
      batchBytesMax: batchBytesMax(Number(maxMessageBytes)),
    }
    const plan = await planPartition(logs, facts).catch(failureMessage)
    context.signal.throwIfAborted()
    if (typeof plan === 'string') problems.push(plan)
    else plans.push(plan)
  }
  return plans
}

function toResult(
  results: readonly PartitionPlan[],
  problems: readonly string[],
  schemaCount = 0,
): Salvage {
  const partitions = results
    .filter(each => each.recordCount + each.skippedCount > 0)
    .map(({ bounds: { topic, partition }, from, recordCount, skippedCount }) => {
      return { topic, partition, fromOffset: from, recordCount, skippedCount }
    })
  return { partitions, schemaCount, problems: [...new Set(problems)] }
}

/** Stores one offset for each of these partitions, and keeps those of the others. */
function storeOffsets(
  cutover: Cutover,
  field: 'salvageStarts' | 'salvagedEnds',
  plans: readonly PartitionPlan[],
  offsetOf: (plan: PartitionPlan) => number,
): Promise<void> {
  const byName = new Map(plans.map(each => [toPartitionName(each.bounds), offsetOf(each)]))
  return cutover.store(({ name: topic, partitionCount, [field]: stored }) => ({
    [field]: Array.from(
      { length: partitionCount },
      (_, partition) =>
        byName.get(toPartitionName({ topic, partition })) ?? stored?.[partition] ?? 0,
    ),
  }))
}

/**
 * Returns how many schema versions the target lacks. The records keep their schema IDs, so these
 * must mean the same in the target's registry.
 */
async function checkSchemas({ schemas }: SchemaAccess): Promise<number> {
  const { issues = [], imports = [] } = (await schemas?.check()) ?? {}
  rejectIfAny(
    issues.filter(each => each.blocksCopy).map(each => each.message),
    "Nothing was changed. Use --skip-schemas only for topics whose records use none of these IDs. Decode the others with the source's registry, and encode them again.",
  )
  return imports.length
}

export async function salvage(context: MirrorContext, options: SalvageOptions): Promise<Salvage> {
  const problems: string[] = []
  const { mirrors, others, fencing } = await selectTopics(context, options.topics ?? [], problems)
  if (mirrors.length + others.length === 0) return toResult([], problems)
  requireSchemaAccess(options, [...mirrors, ...fencing])
  const schemaCount = await checkSchemas(options)
  problems.push(...(await findTruncations(new Cutover(context, mirrors))))
  const cutover = new Cutover(context, [...new Set([...fencing, ...mirrors])])
  const logs: SalvageContext = {
    source: new ClusterLogs(context.source, 'source', [...mirrors, ...others]),
    target: new ClusterLogs(context.target, 'target', [...mirrors, ...others]),
    progress: message => cutover.progress(message),
    requireOwnership: topic =>
      cutover.requireOwnership([
        cutover.topics.find(at => at.name === topic) ?? cutover.topics[0]!,
      ]),
  }
  const plans = await planPartitions(logs, cutover, problems)
  const planned = toResult(plans, problems, schemaCount)
  if (options.dryRun) return planned
  const hasChanges = schemaCount > 0 || plans.some(each => each.recordCount > 0)
  if (hasChanges && !(await options.confirm(planned)))
    throw new Rejection('Nothing was changed. To consent without a prompt, add --yes.')
  // The new revisions also stop an earlier command, which would copy the same records.
  await storeOffsets(cutover, 'salvageStarts', plans, each => each.salvageStart)
  if (schemaCount > 0) await options.schemas?.copy()
  const finished: PartitionPlan[] = []
  for (const plan of plans) {
    const counts = await salvagePartition(logs, plan).catch(failureMessage)
    context.signal.throwIfAborted()
    if (typeof counts === 'string') {
      await logs.requireOwnership(plan.bounds.topic)
      problems.push(counts)
    } else finished.push({ ...plan, ...counts })
  }
  await storeOffsets(cutover, 'salvagedEnds', finished, each => each.bounds.stable)
  return toResult(finished, problems, schemaCount)
}
