import { errorCodes } from '@trimaran/protocol'
import type { ClusterClient, TopicMetadata } from '@trimaran/client'
import { deleteTopics } from '@trimaran/client/delete-topics'
import { UsageError } from '@trimaran/common/tool'
import { selectAction, atMostOneOf } from '../actions.ts'
import { isSchemasTopic } from '../data/topic-lookup.ts'
import { clusterOptions, withCluster } from '../cluster.ts'
import { exceptionText, throwIfError } from '../errors.ts'
import { flag, repeatable, noEffect, single, printNotice, type ScriptOptions } from '../options.ts'
import type { Script } from '../script.ts'
import { topicPattern } from './topic-pattern.ts'
import { describeTopics, partitionFilterOptions } from './topics-describe.ts'
import { formatErrorMessage } from '@trimaran/terminal/output'
import { topicResource, alterConfigs, resetToDefault } from '@trimaran/admin/configs'
import { createTopics, createPartitions, parseAssignment } from '@trimaran/admin/topics'

const pageSizeOption = 'partition-size-limit-per-response'
const actions = {
  list: {
    optional: ['topic', 'exclude-internal'],
    ignored: ['topic-id', 'delete-config', pageSizeOption],
  },
  describe: {
    optional: [
      'topic',
      'topic-id',
      'if-exists',
      'exclude-internal',
      ...partitionFilterOptions,
      'topics-with-overrides',
      pageSizeOption,
    ],
    ignored: ['delete-config'],
  },
  create: {
    required: ['topic'],
    optional: ['partitions', 'replication-factor', 'replica-assignment', 'config', 'if-not-exists'],
    ignored: ['topic-id', 'delete-config', pageSizeOption],
  },
  alter: {
    required: ['topic'],
    optional: ['partitions', 'replica-assignment', 'if-exists', 'config', 'delete-config'],
    ignored: ['topic-id', pageSizeOption],
  },
  delete: {
    required: ['topic'],
    optional: ['if-exists'],
    ignored: ['topic-id', 'delete-config', pageSizeOption],
  },
}
type Action = keyof typeof actions

/** kafka-topics.sh shows and manages topics, with the same output as Kafka's tool. */
export const topics: Script = {
  purpose: 'Creates, deletes, describes and changes topics.',
  actions,
  options: {
    ...clusterOptions,
    list: flag('List the topics.'),
    describe: flag('Show partitions, leaders, replicas and settings.'),
    create: flag('Create a topic.'),
    alter: flag('Change the number of partitions.'),
    delete: flag('Delete a topic.'),
    topic: single('The topic. Except with --create, a regular expression.'),
    'topic-id': single('The topic to describe, by its id.'),
    partitions: single('The number of partitions (default: the cluster default).'),
    'replication-factor': single(
      'The number of replicas per partition (default: the cluster default).',
    ),
    'replica-assignment': single('The brokers of each partition: 1:2,2:3.'),
    config: repeatable('A config for the new topic: name=value.'),
    'delete-config': repeatable('A config to reset to its default (Kafka 1.x and 2.x).'),
    'if-exists': flag('Do not fail if the topic does not exist.'),
    'if-not-exists': flag('Do not fail if the topic already exists.'),
    'exclude-internal': flag('Exclude internal topics such as __consumer_offsets.'),
    'under-replicated-partitions': flag('Only partitions with a replica out of the ISR.'),
    'unavailable-partitions': flag('Only partitions without a live leader.'),
    'under-min-isr-partitions': flag(
      'Only partitions whose ISR is smaller than min.insync.replicas.',
    ),
    'at-min-isr-partitions': flag('Only partitions whose ISR size equals min.insync.replicas.'),
    'topics-with-overrides': flag('Only topics with config overrides.'),
    [pageSizeOption]: noEffect(
      single('All partitions are shown, regardless of the response size.'),
    ),
    force: noEffect(flag('This script never prompts for confirmation.')),
    'disable-rack-aware': noEffect(flag('The controller places the replicas.')),
  },
  run: async (options, context) => {
    const action = selectAction(options, actions)
    if (action === 'describe') checkDescribe(options)
    if (action === 'alter') checkAlter(options)
    try {
      await withCluster(options, context, client => execute(action, client, options))
      return 0
    } catch (error) {
      if (error instanceof UsageError) throw error
      const message = formatErrorMessage(error)
      process.stdout.write(`Error while executing topic command : ${message}\n`)
      process.stderr.write(`ERROR ${exceptionText(error)}\n`)
      return 1
    }
  },
}

function checkDescribe(options: ScriptOptions): void {
  for (const filter of partitionFilterOptions)
    atMostOneOf(options, [filter, 'topics-with-overrides'])
  options.wholeNumber(pageSizeOption)
  const id = options.value('topic-id')
  if (id !== undefined && !/^[\w-]{22}$/.test(id))
    throw new UsageError(
      `--topic-id must be a 22-character id as shown by --describe, not "${id}".`,
    )
  if (options.has('if-exists') && !options.has('topic') && !options.has('topic-id'))
    throw new UsageError('--topic or --topic-id is required to describe a topic with --if-exists.')
  if (options.has('topic') && options.has('topic-id'))
    printNotice('--topic has no effect with --topic-id.')
}

function checkAlter(options: ScriptOptions): void {
  // Kafka's tool could alter configs only through ZooKeeper.
  if (options.has('config') && options.has('bootstrap-server') && !options.has('zookeeper'))
    throw new UsageError(
      `Option combination "[[config], [bootstrap-server]]" can't be used with option "[alter]". To alter topic configurations: kafka-configs.sh --alter --topic NAME --add-config KEY=VALUE`,
    )
  const changesSettings = options.has('config') || options.has('delete-config')
  if (!changesSettings || options.has('replica-assignment')) options.require('partitions')
}

async function execute(
  action: Action,
  client: ClusterClient,
  options: ScriptOptions,
): Promise<void> {
  if (action === 'create') return create(client, options)
  // The registry's topic cannot be deleted, so a pattern that matches it would always fail.
  const found = (await matchingTopics(client, options)).filter(
    topic => action !== 'delete' || !isSchemasTopic(topic) || topic.name === options.value('topic'),
  )
  if (action === 'list') {
    process.stdout.write(`${found.map(({ name }) => name).join('\n')}\n`)
    return undefined
  }
  const requested = options.value('topic-id') ?? options.value('topic')
  if (requested === '') printNotice('The empty name matches no topic.')
  else if (requested !== undefined && found.length === 0 && !options.has('if-exists'))
    throw new Error(`Topic '${requested}' does not exist as expected`)
  if (action === 'describe') return describeTopics(client, found, options)
  if (found.length === 0) return undefined
  return action === 'alter' ? alter(client, found, options) : remove(client, found)
}

/**
 * Returns the topics of --topic or --topic-id, sorted. --topic lists names, or expressions that
 * match whole names.
 */
async function matchingTopics(
  client: ClusterClient,
  options: ScriptOptions,
): Promise<readonly TopicMetadata[]> {
  const { topics: all } = await client.metadata(null)
  const id = options.value('topic-id')
  const text = options.value('topic')
  const pattern = text === undefined || id !== undefined ? null : topicPattern(text)
  return all
    .filter(
      topic =>
        (id === undefined || topic.topicId === id) &&
        (pattern === null || pattern.test(topic.name ?? '')) &&
        !(topic.isInternal && options.has('exclude-internal')),
    )
    .toSorted((a, b) => ((a.name ?? '') < (b.name ?? '') ? -1 : 1))
}

async function create(client: ClusterClient, options: ScriptOptions): Promise<void> {
  const name = options.require('topic')
  const assignments = parseAssignment(options.value('replica-assignment')?.trim() || undefined)
  const partitions = parsePositiveCount(options, 'partitions')
  const replicationFactor = parsePositiveCount(options, 'replication-factor')
  atMostOneOf(options, ['replica-assignment', 'partitions'])
  atMostOneOf(options, ['replica-assignment', 'replication-factor'])
  if (/[._]/.test(name)) {
    process.stdout.write(
      "WARNING: Due to limitations in metric names, topics with a period ('.') or underscore ('_') could collide. To avoid issues it is best to use either, but not both.\n",
    )
  }
  // Wait until a broker can host replicas. A new broker accepts connections slightly earlier, and
  // startup scripts create topics immediately.
  await client.metadata([])
  const configs = options.all('config').map(parseSetting)
  const requested = { name, partitions, replicationFactor, assignments, configs }
  for (const topic of await createTopics(client, [requested])) {
    const exists = topic.errorCode === errorCodes.TOPIC_ALREADY_EXISTS
    if (exists && options.has('if-not-exists')) continue
    throwIfError(topic)
    process.stdout.write(`Created topic ${name}.\n`)
  }
}

function parsePositiveCount(options: ScriptOptions, name: string): number | undefined {
  const count = options.wholeNumber(name)
  if (count !== undefined && count < 1)
    throw new UsageError(`--${name} must be greater than 0, and ${count} is not.`)
  return count
}

function parseSetting(text: string): [key: string, value: string] {
  const index = text.indexOf('=')
  if (index <= 0)
    throw new Error(
      'requirement failed: Invalid topic config: all configs to be added must be in the format "key=val".',
    )
  return [text.slice(0, index).trim(), text.slice(index + 1).trim()]
}

/**
 * Until Kafka 2.x, --alter also changed topic configs, as kafka-configs does. Both forms are
 * supported.
 */
async function alter(
  client: ClusterClient,
  found: readonly TopicMetadata[],
  options: ScriptOptions,
): Promise<void> {
  const changes = [
    ...options.all('config').map(parseSetting),
    ...options.all('delete-config').map(resetToDefault),
  ]
  const count = parsePositiveCount(options, 'partitions')
  const added = parseAssignment(options.value('replica-assignment')?.trim() || undefined)
  if (changes.length > 0) {
    const resources = found.map(({ name }) => topicResource(name ?? ''))
    const responses = await alterConfigs(client, resources, changes)
    for (const each of responses) throwIfError(each)
    for (const { name } of found) process.stdout.write(`Updated config for topic ${name}.\n`)
  }
  if (count === undefined) return
  const requested = found.map(({ name, partitions }) => ({
    name: name ?? '',
    count,
    assignments: added.length === 0 ? null : added.slice(partitions.length),
  }))
  for (const each of await createPartitions(client, requested)) throwIfError(each)
}

async function remove(client: ClusterClient, found: readonly TopicMetadata[]): Promise<void> {
  const names = found.map(({ name }) => name ?? '')
  for (const each of await deleteTopics(client, names)) throwIfError(each)
}
