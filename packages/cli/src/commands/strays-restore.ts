/**
 * `trimaran strays restore`: produces quarantined records back into their partitions. These are
 * records that a node moved to a `*-stray` directory instead of deleting them, for example when it
 * truncated its log after an unclean election.
 */
import type { Command } from 'commander'
import type { ClusterClient } from '@trimaran/client'
import { formatCount, exitCodes, UsageError } from '@trimaran/common/tool'
import { containsLostRecords } from '@trimaran/log/formats'
import { withClient } from '@trimaran/terminal/with-client'
import { requireConfirmation } from '@trimaran/terminal/confirm'
import { printJson, printLine, printWarning } from '@trimaran/terminal/output'
import type { ClientCommandOptions } from '../program/options.ts'
import type { LogComparison } from '../strays/comparison.ts'
import { groupQuarantinedLogs, type QuarantinedLog } from '../strays/quarantined-log.ts'
import {
  readClusterId,
  type FindOptions,
  findStrays,
  type StrayDirectory,
  hasUnknownOrigin,
  markRestored,
  waitForStrayStatusUpdate,
} from '../strays/stray-directories.ts'
import {
  type RestorePlan,
  planPartitionRestore,
  type PlanOptions,
  type ProgressCallback,
  totalCounts,
} from '../strays/plan.ts'
import { resolveClientSecurity } from '../find-cluster.ts'
import type { PropertyOptions } from '../program/command-line-properties.ts'
import { confirmationText, planJson, planLines } from '../strays/plan-text.ts'
import { skippedTailsWarning, skippedUnverifiedWarning } from '../strays/skipped-tails.ts'
import { fetchTargetTopic, TargetReader } from '../strays/target-topic.ts'
import { TargetWriter } from '../strays/target-writer.ts'
import { type ConfirmOptions, noStraysMessage } from './strays.ts'

interface RestoreOptions
  extends ClientCommandOptions, PropertyOptions, FindOptions, ConfirmOptions, PlanOptions {
  readonly all?: boolean
  readonly to?: string
}

/**
 * Internal topics that cannot be restored, each with advice on what to do instead. Clients cannot
 * write to them, and their records refer to offsets and producers that no longer exist.
 */
const coordinatorTopics: ReadonlyMap<string, string> = new Map([
  ['__consumer_offsets', 'To set the offsets of a group, use trimaran groups reset.'],
  ['__share_group_state', 'To set the offsets of a share group, use trimaran groups reset.'],
  [
    '__transaction_state',
    'To find transactions that were left open, use trimaran transactions list --hanging.',
  ],
])

export async function restore(
  paths: string[],
  options: RestoreOptions,
  command: Command,
): Promise<void> {
  const found = await findStrays(paths, options)
  const hasExplicitBootstrap = command.getOptionValueSource('bootstrapServer') !== 'default'
  const localCluster = hasExplicitBootstrap ? null : found.cluster
  const bootstrapServer = localCluster?.bootstrapServers ?? options.bootstrapServer
  const print = (line: string): void => void (options.json !== true && printLine(line))
  const selectedLogs = groupQuarantinedLogs(found.directories).filter(({ directories }) =>
    directories.some(each => isSelected(each, options)),
  )
  const isInternal = ({ metadata }: QuarantinedLog): boolean =>
    coordinatorTopics.has(options.to ?? metadata.topic)
  const unknownOriginDirectories = selectedLogs
    .flatMap(({ directories }) => directories)
    .filter(({ metadata }) => options.to === undefined && hasUnknownOrigin(metadata))
  for (const directory of unknownOriginDirectories) printWarning(originWarning(directory))
  const isSkipped = ({ directories }: QuarantinedLog): boolean =>
    directories.some(each => !each.isExplicitPath && unknownOriginDirectories.includes(each))
  const logs = selectedLogs.filter(log => !isInternal(log) && !isSkipped(log))
  warnOfCompaction(logs)
  if (options.to !== undefined && new Set(logs.map(({ metadata }) => metadata.topic)).size > 1)
    throw new UsageError('--to can only restore one topic at a time. Select it with --topic.')
  if (selectedLogs.length === 0)
    print(found.directories.length === 0 ? noStraysMessage : nothingSelectedMessage)
  const done: StrayDirectory[] = []
  if (logs.length === 0 && options.json === true) printJson([])
  if (logs.length > 0) {
    const security =
      localCluster === null ? options.security : await resolveClientSecurity(localCluster, options)
    await withClient({ bootstrapServer, security }, async client => {
      if (!hasExplicitBootstrap) await requireSameCluster(client, logs, bootstrapServer)
      const plans = await planRestores(client, logs, options)
      if (options.json === true) printJson(plans.map(planJson))
      else for (const line of planLines(plans)) printLine(line)
      if (options.dryRun === true) return
      await requireConfirmation(confirmationText(plans), options, 'Nothing was restored.')
      const restoredCount = await executePlans(client, plans, options, done)
      print(`Restored ${formatCount(restoredCount, 'record')}.`)
    })
  }
  await waitForStrayStatusUpdate(found, done)
  if (done.length > 0)
    print(
      `Marked ${formatCount(done.length, 'directory', 'directories')} as restored. The nodes delete restored directories within a week.`,
    )
  for (const topic of new Set(
    selectedLogs.filter(isInternal).map(({ metadata }) => metadata.topic),
  ))
    process.stderr.write(`${internalAdvice(topic)}\n`)
  const selected = new Set(selectedLogs.flatMap(({ directories }) => directories))
  const skipped = found.directories.filter(each => !selected.has(each))
  for (const warning of [skippedTailsWarning(skipped), skippedUnverifiedWarning(skipped)])
    if (warning !== null) printWarning(warning)
  const unrestoredCount = selected.size - done.length
  if (unrestoredCount === 0 || options.dryRun === true) return
  const unrestoredText = formatCount(
    unrestoredCount,
    'directory still contains',
    'directories still contain',
  )
  process.stderr.write(
    `${unrestoredText} records that were not restored. To discard them: trimaran strays delete\n`,
  )
  process.exitCode = exitCodes.partialFailure
}

const nothingSelectedMessage =
  'No stray directory is known to hold committed records that the cluster lost. To restore the others (see trimaran strays list), specify their paths or use --all.'

const originWarning = ({ path, metadata, isExplicitPath }: StrayDirectory): string =>
  `${path} existed before ${metadata.topic}-${metadata.partition} was created on its node, so its records may belong to another partition or topic.` +
  (isExplicitPath ? '' : ' It is skipped. To restore it, specify its path or use --to.')

const internalAdvice = (topic: string): string =>
  `Records of ${topic} cannot be restored. To inspect them, use trimaran dump-log DIRECTORY --print-data. ` +
  coordinatorTopics.get(topic)

/** True if the stray may have records of keys that were overwritten or deleted since. */
const isBehindCompaction = ({ reason }: StrayDirectory['metadata']): boolean =>
  reason === 'outdated' || reason === 'unverified'

function warnOfCompaction(logs: readonly QuarantinedLog[]): void {
  if (logs.some(({ directories }) => directories.some(each => isBehindCompaction(each.metadata))))
    printWarning(
      'If the topic is or was compacted, this restore brings back deleted keys and overwritten values.',
    )
}

function isSelected(
  { metadata, isExplicitPath }: StrayDirectory,
  { all }: RestoreOptions,
): boolean {
  if (isExplicitPath) return true
  if (metadata.restoredAtMs !== null || isBehindCompaction(metadata)) return false
  return all === true || containsLostRecords(metadata) || metadata.reason === 'unidentified'
}

/**
 * Guards against restoring into an unrelated cluster that happens to listen on the default address.
 */
async function requireSameCluster(
  client: ClusterClient,
  logs: readonly QuarantinedLog[],
  address: string,
): Promise<void> {
  const { clusterId } = await client.metadata([])
  for (const directory of logs.flatMap(({ directories }) => directories)) {
    const strayClusterId = readClusterId(directory)
    if (strayClusterId === null || strayClusterId === clusterId) continue
    throw new UsageError(
      `${directory.path} belongs to cluster ${strayClusterId}, but ${address} is cluster ${clusterId}. Specify the target cluster with -b.`,
    )
  }
}

async function planRestores(
  client: ClusterClient,
  logs: readonly QuarantinedLog[],
  options: RestoreOptions,
): Promise<RestorePlan[]> {
  const plans: RestorePlan[] = []
  const onRecord = createProgressPrinter(done => `Comparing: ${formatCount(done, 'record')} read`)
  for (const [name, ofTopic] of Map.groupBy(logs, ({ metadata }) => options.to ?? metadata.topic)) {
    const reader = new TargetReader(client, await fetchTargetTopic(client, name))
    const byPartition = Map.groupBy(ofTopic, ({ metadata }) => metadata.partition)
    const rangeOf = await reader.ranges([...byPartition.keys()])
    for (const [partition, partitionLogs] of [...byPartition].sort(([a], [b]) => a - b)) {
      const input = { partition, range: rangeOf(partition), logs: partitionLogs }
      plans.push(await planPartitionRestore(reader, input, options, onRecord))
    }
  }
  return plans
}

/**
 * Returns the number of records written. Each completed directory is marked as restored immediately
 * and added to `done`.
 */
async function executePlans(
  client: ClusterClient,
  plans: readonly RestorePlan[],
  options: RestoreOptions,
  done: StrayDirectory[],
): Promise<number> {
  const total = totalCounts(plans).missing
  const onRecord = createProgressPrinter(
    written => `Writing: ${formatCount(written, 'record')} of ${total.toLocaleString('en-US')}`,
  )
  let restoredCount = 0
  for (const [target, ofTopic] of Map.groupBy(plans, plan => plan.target)) {
    const writer = await TargetWriter.open(client, target, ofTopic)
    for (const planned of ofTopic) {
      const plan = await refreshPlan(client, planned, options)
      await writer.write(plan, onRecord)
      restoredCount += totalCounts([plan]).missing
      // Keep the directories if retention will delete any restored record again. Keep all of them,
      // because a record in several directories is counted only in the first.
      if (totalCounts([plan]).pastRetention > 0) continue
      for (const directory of plan.comparisons
        .filter(isComplete)
        .flatMap(({ log }) => log.directories)) {
        markRestored(directory)
        done.push(directory)
      }
    }
  }
  return restoredCount
}

/**
 * True if the directory can be marked as restored: no record was skipped for being in an open
 * transaction or below the log start offset. The latter were not necessarily deleted on purpose,
 * because the log start offset also advances when the only replica loses its files.
 */
const isComplete = ({ counts }: LogComparison): boolean => counts.open === 0 && counts.deleted === 0

/**
 * Repeats the comparison if a compacted partition received records while the user was reading the
 * plan.
 */
async function refreshPlan(
  client: ClusterClient,
  plan: RestorePlan,
  options: RestoreOptions,
): Promise<RestorePlan> {
  const { target, partition, comparisons } = plan
  if (!target.isCompacted || totalCounts([plan]).missing === 0) return plan
  const reader = new TargetReader(client, target)
  const range = (await reader.ranges([partition]))(partition)
  if (range.endOffset === plan.range.endOffset) return plan
  const logs = comparisons.map(({ log }) => log)
  return planPartitionRestore(reader, { partition, range, logs }, options, () => {})
}

const progressIntervalMs = 2000

/** Returns a callback that prints progress periodically. Short operations print nothing. */
function createProgressPrinter(formatLine: (done: number) => string): ProgressCallback {
  let done = 0
  let nextReportMs = performance.now() + progressIntervalMs
  return () => {
    if (++done % 1024 !== 0 || performance.now() < nextReportMs) return
    nextReportMs = performance.now() + progressIntervalMs
    process.stderr.write(`${formatLine(done)}\n`)
  }
}
