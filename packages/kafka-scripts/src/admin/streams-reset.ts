import { fetchCommitted, latest, type ClusterClient } from '@trimaran/client'
import { deleteTopics } from '@trimaran/client/delete-topics'
import { printable } from '@trimaran/common/printable'
import { CliError, UsageError } from '@trimaran/common/tool'
import { printLine } from '@trimaran/terminal/output'
import { removeMembers } from '@trimaran/admin/groups'
import { executeReset, type NewOffset } from '@trimaran/admin/offset-reset'
import { atMostOneOf } from '../actions.ts'
import { clusterOptions, withCluster } from '../cluster.ts'
import { throwIfError } from '../errors.ts'
import {
  flag,
  hosts,
  repeatable,
  noEffect,
  single,
  optional,
  printNotice,
  type ScriptOptions,
} from '../options.ts'
import type { Script } from '../script.ts'
import { describeCommittingGroup, resolveTopicPartitions } from './groups.ts'
import {
  parseResetStrategy,
  fallbackWarnings,
  planOffsetReset,
  resetFromFileEntries,
  scenarioOptions,
  scenarios,
  type ResetStrategy,
} from './offset-reset.ts'
import { selectInternalTopics } from './streams-internal-topics.ts'

/** kafka-streams-application-reset.sh makes a Kafka Streams application reprocess its input. */
export const streamsReset: Script = {
  purpose: 'Resets the offsets of a Kafka Streams application and deletes its internal topics.',
  options: {
    ...clusterOptions,
    'bootstrap-server': { ...hosts('The brokers to connect to.'), alias: 'bootstrap-servers' },
    'command-config': { ...single('A properties file for the client.'), alias: 'config-file' },
    zookeeper: optional(
      'Accepted for compatibility with Kafka 0.x and later. The value is optional.',
    ),
    'application-id': single('The application.id.'),
    'input-topics': repeatable('The input topics, whose offsets are reset: a,b.'),
    'intermediate-topics': repeatable(
      'The intermediate topics, whose offsets are moved to the end.',
    ),
    'internal-topics': repeatable('Delete only these internal topics.'),
    ...scenarioOptions,
    'to-earliest': flag('Reset to the earliest offset (default).'),
    'dry-run': flag('Show the changes without applying them.'),
    execute: noEffect(flag('The reset is applied unless --dry-run is given.')),
    force: flag('Remove remaining members from the consumer group.'),
  },
  run: async (options, context) => {
    const groupId = options.require('application-id')
    if (groupId === '') throw new UsageError('--application-id is empty.')
    const scenario = atMostOneOf(options, scenarios)
    const strategy = parseResetStrategy(options, scenario ?? 'to-earliest')
    if (scenario !== undefined && !options.has('input-topics'))
      printNotice(`--${scenario} has no effect without --input-topics.`)
    // An empty --internal-topics, as from an unset shell variable, must not select all topics.
    for (const name of ['input-topics', 'intermediate-topics', 'internal-topics'])
      if (options.has(name) && options.list(name).length === 0)
        throw new UsageError(`--${name} must list at least one topic.`)
    return withCluster(options, context, async client => {
      const { topics } = await client.metadata(null)
      const existingTopics = topics.map(({ name }) => name ?? '').toSorted()
      const application = { groupId, options, existingTopics }
      const internal = await internalTopics(client, application)
      await checkStopped(client, application)
      if (options.has('dry-run'))
        printLine(
          '----Dry run displays the actions which will be performed when running Streams Reset Tool----',
        )
      const allFound = await resetTopics(client, application, strategy)
      const selection = options.has('internal-topics') ? 'specified' : 'inferred'
      printLine(`Deleting ${selection} internal topics [${internal.join(', ')}]`)
      if (!options.has('dry-run') && internal.length > 0)
        for (const each of await deleteTopics(client, internal)) throwIfError(each)
      printLine('Done.')
      return allFound ? 0 : 1
    })
  },
}

interface Application {
  readonly groupId: string
  readonly options: ScriptOptions
  readonly existingTopics: readonly string[]
}

async function checkStopped(
  client: ClusterClient,
  { groupId, options }: Application,
): Promise<void> {
  const group = await describeCommittingGroup(client, groupId)
  if (group === null || group.members.length === 0) return
  const members = group.members.map(({ memberId }) => printable(memberId)).join(', ')
  if (!options.has('force'))
    throw new CliError(
      `ERROR: Consumer group '${groupId}' is still active and has following members: ${members}. Make sure to stop all running application instances before running the reset tool. You can use option '--force' to remove active members from the group.`,
    )
  printLine(`Force deleting all active members in the group: ${printable(groupId)}`)
  if (!options.has('dry-run')) await removeMembers(client, group)
}

/** Returns false if a named topic does not exist. */
async function resetTopics(
  client: ClusterClient,
  { groupId, options, existingTopics }: Application,
  inputStrategy: ResetStrategy,
): Promise<boolean> {
  const kinds = [
    { kind: 'input', strategy: inputStrategy, label: 'Reset-offsets' },
    { kind: 'intermediate', strategy: { kind: 'time', timestampMs: latest }, label: 'Seek-to-end' },
  ] as const
  const requested = kinds.map(each => ({ ...each, topics: options.list(`${each.kind}-topics`) }))
  if (requested.every(({ topics }) => topics.length === 0)) {
    printLine('No input or intermediate topics specified. Skipping seek.')
    return true
  }
  let allFound = true
  for (const { kind, strategy, label, topics } of requested) {
    if (topics.length === 0) continue
    printLine(`${label} for ${kind} topics [${topics.join(', ')}]`)
    const absent = topics.filter(topic => !existingTopics.includes(topic))
    if (absent.length > 0) printLine(`Following ${kind} topics are not found, skipping them`)
    for (const topic of absent) printLine(`Topic: ${topic}`)
    allFound &&= absent.length === 0
    const existing = topics.filter(topic => existingTopics.includes(topic))
    if (existing.length === 0) continue
    const offsets = await offsetsOfTopics(client, groupId, existing, strategy)
    process.stdout.write(fallbackWarnings(offsets))
    const end = kind === 'input' ? 'to' : 'to end'
    printLine(
      `Following ${kind} topics offsets will be reset ${end} (for consumer group ${printable(groupId)})`,
    )
    for (const { topic, partition, offset } of offsets)
      printLine(`Topic: ${topic} Partition: ${partition} Offset: ${offset}`)
    if (!options.has('dry-run')) await executeReset(client, groupId, offsets)
  }
  printLine('Done.')
  return allFound
}

async function offsetsOfTopics(
  client: ClusterClient,
  groupId: string,
  topics: readonly string[],
  strategy: ResetStrategy,
): Promise<NewOffset[]> {
  const committed = await fetchCommitted(client, groupId, null)
  if (strategy.kind !== 'file') {
    const partitions = await Promise.all(topics.map(topic => resolveTopicPartitions(client, topic)))
    return planOffsetReset(client, { partitions: partitions.flat(), committed, target: strategy })
  }
  const lines = strategy.lines.filter(({ topic }) => topics.includes(topic))
  if (lines.length < strategy.lines.length)
    printNotice('Lines in --from-file for topics other than the input topics have no effect.')
  const reset = resetFromFileEntries(lines, groupId)
  if (reset.partitions.length === 0)
    throw new CliError(`ERROR: --from-file has no line for the input topics of ${groupId}.`)
  return planOffsetReset(client, { ...reset, committed })
}

/**
 * Returns the topics to delete. Input and intermediate topics are never internal, whatever their
 * names (KAFKA-7930).
 */
async function internalTopics(
  client: ClusterClient,
  { groupId, options, existingTopics }: Application,
): Promise<string[]> {
  const consumedTopics = [...options.list('input-topics'), ...options.list('intermediate-topics')]
  const candidates = existingTopics.filter(topic => !consumedTopics.includes(topic))
  const inferred = await selectInternalTopics(client, groupId, candidates)
  if (!options.has('internal-topics')) return inferred
  const requestedTopics = [...new Set(options.list('internal-topics'))]
  if (requestedTopics.every(topic => inferred.includes(topic))) return requestedTopics
  throw new CliError(
    'ERROR: Invalid topic specified in the --internal-topics option. Ensure that the topics specified are all internal topics. Do a dry run without the --internal-topics option to see the list of all internal topics that can be deleted.',
  )
}
