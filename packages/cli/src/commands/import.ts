import { printable } from '@trimaran/common/printable'
import { CliError, formatCount, parseOverrides, UsageError } from '@trimaran/common/tool'
import { readEnvironment } from '@trimaran/config/environment'
import { splitList } from '@trimaran/config/listeners'
import { parseProperties } from '@trimaran/config/properties-file'
import type { ServerConfig } from '@trimaran/config/server-config'
import { formatApproximateDuration, formatSize } from '@trimaran/diagnostics/format'
import { executeImport, type ImportPlan, planImport } from '@trimaran/kafka-import'
import { loadNodeConfig, readConfigFile } from '@trimaran/server/run-node'
import { bold, printJson, printLine, printNotice, printWarning } from '@trimaran/terminal/output'
import { formatCountAndNames } from './name-lists.ts'
import { ProgressLine } from './progress-line.ts'

interface ImportOptions {
  readonly config?: string
  readonly override: readonly string[]
  readonly kafkaConfig?: string
  readonly skipVerification?: boolean
  readonly allowNoAuthorizer?: boolean
  readonly dryRun?: boolean
  readonly json?: boolean
}

/**
 * Warns against two mistakes that leave a node with stale data. Each node is imported separately,
 * so the command cannot detect them.
 */
const staleImportAdvice =
  'If Kafka is restarted on any node, empty the new directories and import all nodes again.\n' +
  'Never import a node after the Trimaran cluster has first started; start it empty instead.'

/** Converts the directories of a stopped Kafka node into those of a Trimaran node. */
export async function importNode(directories: string[], options: ImportOptions): Promise<void> {
  const config = loadNodeConfig({
    configFile: options.config ?? null,
    overrides: Object.fromEntries(parseOverrides(options.override)),
    environment: process.env,
  })
  // Require explicit log directories. The default one is in the working directory, where a broker's
  // data could fill the root volume.
  if (!['log.dirs', 'log.dir'].some(key => config.properties.has(key)))
    throw new UsageError('Name the target directories with --config or -o log.dirs=DIRECTORY.')
  const paths = directories.flatMap(list => splitList(list))
  const kafkaProperties = readKafkaProperties(options, config)
  const verification = options.skipVerification
    ? 'never'
    : options.dryRun
      ? 'always'
      : 'unlessFailed'
  const allowsNoAuthorizer = options.allowNoAuthorizer === true
  const plan = await withProgress('Verifying', onProgress =>
    planImport(paths, config, { kafkaProperties, verification, allowsNoAuthorizer, onProgress }),
  )
  const summary = summarize(plan)
  if (options.json !== true) printLine(summaryText(summary, options))
  for (const message of plan.warnings) printWarning(printable(message))
  const isDone = options.dryRun !== true && plan.errors.length === 0
  if (isDone) await executeWithProgress(plan)
  if (options.json === true) printJson({ ...summary, isDone })
  const node = `Node ${summary.nodeId}`
  if (plan.errors.length > 0) {
    const reasons = plan.errors.map(message => `\n  - ${printable(message)}`).join('')
    throw new CliError(`${node} cannot be imported, and nothing was written:${reasons}`)
  }
  if (options.json === true) return
  printLine(
    isDone
      ? `${bold(`${node} is imported.`)} When all nodes are, run trimaran start with the same settings.\n${staleImportAdvice}`
      : `${node} can be imported. Nothing was written.`,
  )
}

/**
 * Returns Kafka's static configuration. Without `--kafka-config`, it is assumed to be the new
 * node's without the overrides. Config providers are not run, because Kafka's may be Java classes.
 */
function readKafkaProperties(options: ImportOptions, config: ServerConfig): Map<string, string> {
  const read = (path: string | undefined): Map<string, string> =>
    parseProperties(path === undefined ? '' : readConfigFile(path))
  const shared = new Map([...read(options.config), ...readEnvironment(process.env).properties])
  const kafka = options.kafkaConfig === undefined ? shared : read(options.kafkaConfig)
  const overrides = new Map(parseOverrides(options.override))
  return new Map(
    Array.from(kafka, ([key, text]) => {
      const isUnchanged = text === (overrides.get(key) ?? shared.get(key))
      return [key, (isUnchanged ? config.properties.get(key) : null) ?? text]
    }),
  )
}

const redrawIntervalMs = 100

function withProgress<T>(
  activity: string,
  run: (show: (doneBytes: number, totalBytes: number) => void) => Promise<T>,
): Promise<T> {
  const line = new ProgressLine()
  const startMs = performance.now()
  let shownMs = -Infinity
  return run((doneBytes, totalBytes) => {
    if (performance.now() - shownMs < redrawIntervalMs) return
    shownMs = performance.now()
    const leftMs = ((totalBytes - doneBytes) * (shownMs - startMs)) / doneBytes
    // The small files finish first, and say nothing about the throughput.
    const estimate =
      doneBytes > totalBytes / 100 ? ` · about ${formatApproximateDuration(leftMs)} left` : ''
    line.update(`${activity}: ${formatSize(doneBytes)} of ${formatSize(totalBytes)}${estimate}`)
  }).finally(() => line.clear())
}

async function executeWithProgress(plan: ImportPlan): Promise<void> {
  const totalBytes = plan.placements.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
  try {
    await withProgress('Copying', show => executeImport(plan, bytes => show(bytes, totalBytes)))
  } catch (error) {
    printNotice('The import has not finished. Fix the following error, and run the command again.')
    throw error
  }
}

function summarize(plan: ImportPlan) {
  const { source, image, placements, targets, errors, warnings } = plan
  return {
    clusterId: source.clusterId,
    nodeId: source.nodeId,
    topics: [...image.topicsByName.keys()].toSorted(),
    users: [...image.scramCredentials.keys()].toSorted(),
    aclCount: image.acls.size,
    quotaCount: image.clientQuotas.size,
    delegationTokenCount: image.delegationTokens.size,
    logDirs: placements.map(({ path, partitionDirectories, sizeBytes }) => ({
      path,
      partitions: partitionDirectories.map(({ name }) => name).toSorted(),
      sizeBytes,
    })),
    metadataDirectory: targets.metadataDirectory,
    areSegmentsVerified: plan.areSegmentsVerified,
    settingChanges: plan.settingChanges,
    errors,
    warnings,
  }
}

function summaryText(summary: ReturnType<typeof summarize>, options: ImportOptions): string {
  const changedKeys = summary.settingChanges.map(({ key }) => key)
  const baseline =
    options.kafkaConfig === undefined
      ? 'if Kafka used the same configuration; otherwise pass --kafka-config'
      : `compared with ${printable(options.kafkaConfig)}`
  const metadata = [
    formatCountAndNames(summary.topics, 'topic'),
    formatCountAndNames(summary.users, 'user'),
    formatCount(summary.aclCount, 'ACL'),
    formatCount(summary.quotaCount, 'quota'),
    formatCount(summary.delegationTokenCount, 'delegation token'),
  ]
  return [
    bold(`Node ${summary.nodeId} of Kafka cluster ${printable(summary.clusterId)}`),
    `Metadata: ${metadata.join(', ')}`,
    ...summary.logDirs.map(
      ({ path, partitions, sizeBytes }) =>
        `Records:  ${formatSize(sizeBytes)} in ${formatCount(partitions.length, 'partition')}, to ${printable(path)}`,
    ),
    `Segments: ${summary.areSegmentsVerified ? 'checked' : 'not checked'} for corruption`,
    `Settings: ${formatCountAndNames(changedKeys, 'durability change')}, ${baseline}`,
  ].join('\n')
}
