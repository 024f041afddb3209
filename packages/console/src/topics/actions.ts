/** The console's actions that create topics, add partitions and delete topics. */
import { errorMessageOf, requireSuccess } from '@trimaran/admin/client'
import { createPartitions, createTopics } from '@trimaran/admin/topics'
import { deleteTopics } from '@trimaran/client/delete-topics'
import {
  pluralize,
  formatNumber,
  formatNodeList,
  formatSize,
  abbreviatedList,
} from '@trimaran/diagnostics/format'
import { errorCodes } from '@trimaran/protocol'
import { equivalentCommand } from '../equivalent-command.ts'
import { configValue, integer, listOf, mapOf, optional, text, type Input } from '../input.ts'
import { HttpError } from '../http-error.ts'
import type { Permission } from '../permissions.ts'
import { action } from '../route.ts'
import { settingWarnings } from '../settings/warnings.ts'
import { loadAuthorizedView } from '../authorized-view.ts'
import { throwOnValidationError } from './checks.ts'
import { placementWarnings } from './placement-warnings.ts'
import { buildTopicRow } from './rows.ts'

const newTopic = {
  topic: text(),
  partitions: optional(integer({ min: 1 })),
  replicationFactor: optional(integer({ min: 1, max: 0x7fff })),
  settings: optional(mapOf(configValue), new Map()),
}

const buildTopicSpecs = ({ topic, settings, ...sizes }: Input<typeof newTopic>) => [
  { name: topic, ...sizes, configs: [...settings] },
]
const createPermissions = ({ topic }: Input<typeof newTopic>): Permission[] => [
  ['create', 'topic', topic],
]

export const createTopic = action({
  input: newTopic,
  permissions: createPermissions,
  async preview(context, input) {
    const { topic, settings } = input
    const results = await createTopics(context.client, buildTopicSpecs(input), {
      validateOnly: true,
    })
    await throwOnValidationError(context, createPermissions(input), results)
    const [result] = results
    const ifPositive = (value: number | undefined): number | undefined =>
      (value ?? -1) > 0 ? value : undefined
    const partitions = input.partitions ?? ifPositive(result?.numPartitions)
    const replicas = input.replicationFactor ?? ifPositive(result?.replicationFactor)
    const size =
      partitions === undefined
        ? 'the default number of partitions'
        : pluralize(partitions, 'partition')
    const replicasText =
      replicas === undefined ? 'the default number of replicas' : pluralize(replicas, 'replica')
    const config = [...settings].map(([key, value]) => `${key}=${value}`)
    const options = {
      partitions: input.partitions,
      'replication-factor': input.replicationFactor,
      config,
    }
    return {
      sentences: [`Creates ${topic} with ${size}, and ${replicasText} of each.`],
      warnings: [
        ...(replicas === 1
          ? [
              'With one replica, a partition is offline while its node is down, and is lost if the disk fails.',
            ]
          : []),
        ...(replicas === undefined
          ? []
          : placementWarnings(await loadAuthorizedView(context, []), replicas)),
        ...[...settings].flatMap(([key, value]) => settingWarnings(key, value, replicas ?? null)),
      ],
      command: equivalentCommand(context, 'topics create', [topic], options),
    }
  },
  async run(context, input) {
    for (const result of await createTopics(context.client, buildTopicSpecs(input)))
      requireSuccess(result)
    return { sentence: `Created ${input.topic}.` }
  },
})

const addPartitionsFields = {
  topics: listOf(text(), { min: 1, max: 1000 }),
  partitions: integer({ min: 1 }),
}
const buildPartitionSpecs = ({ topics, partitions }: Input<typeof addPartitionsFields>) =>
  [...new Set(topics)].map(name => ({ name, count: partitions, assignments: null }))
const addPartitionsPermissions = ({ topics }: Input<typeof addPartitionsFields>): Permission[] =>
  topics.map(name => ['alter', 'topic', name])

export const addPartitions = action({
  input: addPartitionsFields,
  permissions: addPartitionsPermissions,
  async preview(context, input) {
    const names = [...new Set(input.topics)]
    const view = await loadAuthorizedView(context, names)
    const counts = names.map(name => [name, view.topic(name).partitions.length] as const)
    for (const [name, count] of counts) {
      if (count >= input.partitions)
        throw new HttpError(
          400,
          `${name} already has ${pluralize(count, 'partition')}, and partitions cannot be removed. Specify a higher count.`,
        )
    }
    await throwOnValidationError(
      context,
      addPartitionsPermissions(input),
      await createPartitions(context.client, buildPartitionSpecs(input), { validateOnly: true }),
    )
    const more =
      counts.length > 10
        ? [`The same applies to ${pluralize(counts.length - 10, 'more topic')}.`]
        : []
    return {
      sentences: [
        ...counts
          .slice(0, 10)
          .map(
            ([name, count]) =>
              `${name} grows from ${formatNumber(count)} to ${formatNumber(input.partitions)} partitions.`,
          ),
        ...more,
      ],
      warnings: [
        'Most keys will map to a different partition, so per-key ordering is not preserved across the change. This cannot be undone.',
        ...new Set(
          names.flatMap(name =>
            placementWarnings(view, buildTopicRow(view, view.topic(name)).replicationFactor),
          ),
        ),
        ...(names.some(name => view.topic(name).isInternal)
          ? [
              'Groups and transactions are mapped to coordinators by the partition count of their internal topic, so they would lose their state.',
            ]
          : []),
      ],
      command: names
        .map(name =>
          equivalentCommand(context, 'topics alter', [name], { partitions: input.partitions }),
        )
        .join(' && '),
      basis: {
        subject: names.length === 1 ? `The topic ${names[0]}` : 'One of the topics',
        state: counts.map(([name, count]) => [view.topic(name).topicId, count]),
      },
    }
  },
  async run(context, input) {
    const results = await createPartitions(context.client, buildPartitionSpecs(input))
    const expanded = results
      .filter(each => each.errorCode === errorCodes.NONE)
      .map(each => each.name)
    const failed = results.find(each => each.errorCode !== errorCodes.NONE)
    const sentence = `${abbreviatedList(expanded)} ${expanded.length === 1 ? 'has' : 'have'} ${formatNumber(input.partitions)} partitions now.`
    if (failed === undefined) return { sentence }
    if (expanded.length === 0) requireSuccess(failed)
    throw new HttpError(
      400,
      `${sentence} Adding partitions to ${failed.name} failed: ${errorMessageOf(failed) ?? `error ${failed.errorCode}`}`,
    )
  },
})

export const deleteTopic = action({
  input: { topic: text() },
  permissions: ({ topic }) => [['delete', 'topic', topic]],
  async preview(context, { topic: name }) {
    const view = await loadAuthorizedView(context, [name])
    const { topicId } = view.topic(name)
    const row = buildTopicRow(view, view.topic(name))
    const downNodes = row.brokerIds.filter(
      id => view.downNodes.includes(id) || !view.brokers.some(each => each.nodeId === id),
    )
    const isPartial =
      downNodes.length > 0 || row.brokerIds.some(id => view.unresponsiveNodes.includes(id))
    const scope = isPartial ? 'on the nodes that respond' : 'across all replicas'
    const size = row.sizeBytes ? ` (${formatSize(row.sizeBytes)} ${scope})` : ''
    const records = row.records ? `about ${pluralize(row.records, 'record')}` : 'all its records'
    return {
      sentences: [
        `Deletes ${name} with its ${pluralize(row.partitionCount, 'partition')} and ${records}${size}.`,
        ...(row.remoteBytes
          ? [`Its ${formatSize(row.remoteBytes)} in tiered storage is deleted too.`]
          : []),
        'The offsets that groups have committed for it are deleted too.',
      ],
      warnings: [
        ...(row.isInternal
          ? [
              'This is an internal topic that stores schemas or the state of groups or transactions.',
            ]
          : []),
        ...(view.statsOf(view.topic(name)).hasWrites
          ? ['Producers are writing to it right now.']
          : []),
        ...(downNodes.length > 0
          ? [
              `The files on ${formatNodeList(downNodes)} remain until ${downNodes.length === 1 ? 'it is' : 'they are'} back.`,
            ]
          : []),
      ],
      command: equivalentCommand(context, 'topics delete', [name]),
      confirm: name,
      // The ID differs if the topic was deleted and created again.
      basis: { subject: `The topic ${name}`, state: [topicId, row.partitionCount] },
      topicId,
    }
  },
  async run(context, { topic }, { topicId }) {
    const results = await deleteTopics(context.client, [{ name: topic, topicId }])
    for (const result of results) requireSuccess(result)
    return { sentence: `Deleted ${topic}.` }
  },
})
