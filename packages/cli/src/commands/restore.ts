/**
 * `trimaran restore`: restores a lost cluster from its tiered storage bucket into a new cluster. A
 * tier is one cluster's prefix in the tiered storage bucket, named after its tier ID. The new
 * cluster only reads the old cluster's tier until `tier take-over` makes it the owner.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { queryAllNodes } from '@trimaran/admin/query-all-nodes'
import {
  type ClusterClient,
  ConnectionError,
  type KafkaConnection,
  latest,
  listOffsets,
  formatKafkaError,
} from '@trimaran/client'
import { formatBytes } from '@trimaran/common/format'
import type { RestoreProgress, RestoreReport } from '@trimaran/tiering/restore/report'
import { CliError, formatCount } from '@trimaran/common/tool'
import { errorCodes, privateApis, type RequestOf } from '@trimaran/protocol'
import { requireConfirmation } from '@trimaran/terminal/confirm'
import { printJson, printLine, printNotice, printWarning } from '@trimaran/terminal/output'
import { withClient } from '@trimaran/terminal/with-client'
import type { ClientCommandOptions } from '../program/options.ts'
import { ProgressLine } from './progress-line.ts'
import { printRestoreReport } from './restore-report.ts'

interface RestoreOptions extends ClientCommandOptions {
  readonly dryRun?: boolean
  readonly yes?: boolean
  readonly tier?: string
  readonly excludeTopic: readonly string[]
  readonly excludePartition: readonly string[]
  readonly allowIncomplete?: boolean
  readonly latestOffsets?: boolean
  readonly keepUser: readonly string[]
  readonly maxReplicationFactor?: number
  readonly allowNoAuthorizer?: boolean
}

/**
 * The timeout for planning and starting a restore. The broker reads each partition's manifest (its
 * list of remote segments) from the bucket, which takes a few minutes per 10,000 partitions.
 */
const planTimeoutMs = 30 * 60_000
const pollIntervalMs = 250

type Request = Partial<RequestOf<typeof privateApis.restoreCluster>>

async function send(
  broker: KafkaConnection,
  action: string,
  request: Request = {},
): Promise<unknown> {
  if (broker.versionOf(privateApis.restoreCluster) === null)
    throw new CliError(
      `${broker.host}:${broker.port} is not a Trimaran broker that supports restores.`,
    )
  const defaults = {
    tierId: null,
    excludedTopics: [],
    maxReplicationFactor: 0,
    allowNoAuthorizer: false,
    emptyTopicIds: [],
  }
  const timeoutMs = action === 'progress' ? undefined : planTimeoutMs
  const { errorCode, errorMessage, result } = await broker.request(
    privateApis.restoreCluster,
    { ...defaults, ...request, action },
    timeoutMs,
  )
  if (errorCode !== errorCodes.NONE)
    throw new CliError(errorMessage ?? formatKafkaError(errorCode, null))
  return JSON.parse(new TextDecoder().decode(result))
}

/** An older broker would ignore these fields. */
function versionOneFields(broker: KafkaConnection, options: RestoreOptions): Request {
  const { excludePartition, keepUser, allowIncomplete = false, latestOffsets = false } = options
  const isUsed = excludePartition.length + keepUser.length > 0 || allowIncomplete || latestOffsets
  if (isUsed && broker.versionOf(privateApis.restoreCluster) === 0)
    throw new CliError(
      `Upgrade ${broker.host}:${broker.port} to use --exclude-partition, --allow-incomplete, --latest-offsets or --keep-user.`,
    )
  return {
    excludedPartitions: [...excludePartition],
    keptUsers: [...keepUser],
    allowIncomplete,
    latestOffsets,
  }
}

const readProgress = (broker: KafkaConnection): Promise<RestoreProgress> =>
  send(broker, 'progress') as Promise<RestoreProgress>

/**
 * The brokers perform the restore, so if one is already in progress, this command only waits for
 * it.
 */
export async function restore(options: RestoreOptions): Promise<void> {
  await withClient(options, async client => {
    const broker = await client.anyBroker()
    const isDryRun = options.dryRun === true
    const state = isDryRun ? null : (await readProgress(broker)).state
    if (state === 'restored')
      throw new CliError(
        'A restore needs a new cluster. This one has already been restored, or has inherited ' +
          'remote data through `trimaran quorum recover` or `trimaran tier fork`. No restore is ' +
          'in progress, and nothing was changed. See: trimaran tier status',
      )
    const isNewRestore = state === 'new'
    if (isNewRestore) await requireEmptyTopics(client)
    const { tierId, report } = (await send(broker, 'plan', {
      tierId: options.tier ?? null,
      excludedTopics: [...options.excludeTopic],
      maxReplicationFactor: options.maxReplicationFactor ?? 0,
      allowNoAuthorizer: options.allowNoAuthorizer === true,
      ...versionOneFields(broker, options),
    })) as { tierId: string; report: RestoreReport }
    if (options.json !== true) printRestoreReport(report)
    else if (isDryRun) printJson({ isDone: false, ...report })
    if (report.blockers.length > 0) throw new CliError(report.blockers.join('\n'))
    if (isDryRun) return
    if (isNewRestore) {
      await confirmGroupOffsets(report, options)
      // Check again, because clients may have written records during the minutes that planning can
      // take.
      const empty = await requireEmptyTopics(client)
      await send(broker, 'begin', { tierId, emptyTopicIds: [...empty.keys()] })
      if (empty.size > 0)
        printNotice(`Deleted the new cluster's empty topics: ${[...empty.values()].join(', ')}`)
    }
    printNotice('Restoring. The brokers continue if this command ends; run it again to wait.')
    await waitForBrokers(client)
    await waitForLeaders(client)
    if (options.json === true) return printJson({ isDone: true, ...report })
    printLine(`Restored ${formatCount(report.topics.length, 'topic')}.`)
    printLine(
      "Retention deletes none of the old cluster's objects until this cluster is their only owner. Unless this is a drill, shut the old cluster down permanently and run: trimaran tier take-over",
    )
  })
}

/** Asks only if the restored offsets make groups skip records or process all of them again. */
async function confirmGroupOffsets(report: RestoreReport, options: RestoreOptions): Promise<void> {
  if (report.mayGroupsSkipInput)
    await requireConfirmation(
      'Groups may skip input whose output was lost, unless you reset them afterwards.',
      options,
    )
  if (report.groupOffsetsTimeMs === null)
    await requireConfirmation(
      'Some groups restart at the log start offsets, and process all records again.',
      options,
      'Nothing was changed. To avoid the rewind, choose --latest-offsets or --exclude-partition.',
    )
}

/** Lists the topics that the caller may describe, once all their partitions have a leader. */
async function listTopicsOnceOnline(client: ClusterClient) {
  const topics = []
  for (const { name, topicId, partitions } of (await client.metadata(null)).topics) {
    if (name === null) continue
    const ends = await listOffsets(
      client,
      name,
      partitions.map(each => each.partitionIndex),
      latest,
    )
    topics.push({ name, topicId, hasRecords: [...ends.values()].some(end => end > 0) })
  }
  return topics
}

/**
 * Throws if any topic has records. Otherwise returns the names of the empty topics by topic ID.
 * Empty topics are allowed because clients and the schema registry create topics without writing to
 * them.
 */
async function requireEmptyTopics(client: ClusterClient): Promise<Map<string, string>> {
  const names = new Map<string, string>()
  for (const { name, topicId, hasRecords } of await listTopicsOnceOnline(client)) {
    if (hasRecords) {
      throw new CliError(
        `A restore needs a new cluster, but topic ${name} has records. Nothing was changed. Start a ` +
          'cluster with empty data directories, and keep clients away from it until it is restored.',
      )
    }
    names.set(topicId, name)
  }
  return names
}

async function waitForLeaders(client: ClusterClient): Promise<void> {
  try {
    await listTopicsOnceOnline(client)
  } catch (error) {
    if (!(error instanceof ConnectionError)) throw error
    throw new CliError(
      `The restore is complete, but ${error.message}. Check trimaran cluster status.`,
    )
  }
}

async function waitForBrokers(client: ClusterClient): Promise<void> {
  const line = new ProgressLine()
  const reported = new Set<string>()
  for (;;) {
    const { responses } = await client.retry(() => queryAllNodes(client, readProgress))
    const all = [...responses.values()]
    if (all.length > 0 && all.every(({ state }) => state === 'restored')) return line.clear()
    for (const [nodeId, { problem }] of responses) {
      if (problem === null || reported.has(problem)) continue
      reported.add(problem)
      line.clear()
      printWarning(`Broker ${nodeId} is retrying: ${problem}`)
    }
    const sum = (field: 'loadedBytes' | 'totalBytes'): string =>
      formatBytes(all.reduce((bytes, each) => bytes + each[field], 0))
    line.update(
      `Loaded ${sum('loadedBytes')} of ${sum('totalBytes')} into the replicas of compacted topics`,
    )
    await sleep(pollIntervalMs)
  }
}
