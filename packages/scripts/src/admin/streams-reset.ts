import { apis, errorCodes } from '@trimaran/protocol'
import { commitOffsets, type ClusterClient } from '@trimaran/client'
import { deleteTopics } from '@trimaran/client/delete-topics'
import { CliError } from '@trimaran/common/tool'
import { printLine } from '@trimaran/terminal/output'
import { clusterOptions, withCluster } from '../cluster.ts'
import { Refusal, throwIfRefused } from '../errors.ts'
import { flag, hosts, many, one, optional, type ScriptOptions } from '../options.ts'
import type { Script } from '../script.ts'
import { atMostOneOf } from './exclusive.ts'
import { describedGroup, partitionsNamed } from './groups.ts'
import { newOffsets, scenarios, type Scenario } from './new-offsets.ts'
import { byPartition } from '@trimaran/admin/partitions'

/** kafka-streams-application-reset.sh makes an application of Kafka Streams read its input anew. */
export const streamsReset: Script = {
  purpose: 'Sets an application of Kafka Streams back, and deletes the topics that it made.',
  options: {
    ...clusterOptions,
    'bootstrap-server': { ...hosts('The brokers to connect to.'), alias: 'bootstrap-servers' },
    'command-config': { ...one('A properties file for the client.'), alias: 'config-file' },
    zookeeper: optional('Accepted for the tools of 0.x and later, with a value or without one.'),
    'application-id': one('The application.id.'),
    'input-topics': many('What it reads: a,b.'),
    'intermediate-topics': many('What it writes and reads; it goes on at their ends.'),
    'internal-topics': many('Delete only these of its own topics.'),
    'to-earliest': flag('To the first record, which is the default.'),
    'to-latest': flag('Behind the last record.'),
    'to-current': flag('Where it is.'),
    'to-offset': one('To this offset.'),
    'shift-by': one('So many records on, or back if it is negative.'),
    'to-datetime': one('To the first record since YYYY-MM-DDTHH:mm:SS.sss (UTC).'),
    'by-duration': one('To the first record of the last PnDTnHnMnS.'),
    'from-file': one('As lines of topic,partition,offset say.'),
    'dry-run': flag('Only say what would be done.'),
    execute: flag('Accepted for the tools of 0.11.'),
    force: flag('Remove members that are left.'),
  },
  run: async (options, context) => {
    const groupId = options.need('application-id')
    const scenario = atMostOneOf(options, scenarios) ?? 'to-earliest'
    return withCluster(options, context, async client => {
      await checkStopped(client, groupId, options)
      if (options.has('dry-run'))
        printLine(
          '----Dry run displays the actions which will be performed when running Streams Reset Tool----',
        )
      const { topics } = await client.metadata(null)
      const known = topics.map(({ name }) => name ?? '').toSorted()
      const isWhole = await resetTopics(client, { groupId, scenario, options, known })
      await removeInternal(client, { groupId, options, known })
      return isWhole ? 0 : 1
    })
  },
}

async function checkStopped(
  client: ClusterClient,
  groupId: string,
  options: ScriptOptions,
): Promise<void> {
  const members = await describedGroup(client, groupId).then(
    group => group.members,
    (error: unknown) => {
      // The application has never run, or its offsets are gone, so there is no member to stop.
      if (error instanceof Refusal && error.errorCode === errorCodes.GROUP_ID_NOT_FOUND) return []
      throw error
    },
  )
  if (members.length === 0) return
  if (!options.has('force'))
    throw new CliError(
      `ERROR: Consumer group '${groupId}' is still active and has following members: ${members.map(({ memberId }) => memberId).join(', ')}. Make sure to stop all running application instances before running the reset tool. You can use option '--force' to remove active members from the group.`,
    )
  printLine(`Force deleting all active members in the group: ${groupId}`)
  const coordinator = await client.coordinator(groupId)
  const outcome = await coordinator.request(apis.leaveGroup, {
    groupId,
    memberId: '',
    members: members.map(({ memberId, instanceId }) => ({
      memberId,
      groupInstanceId: instanceId === '' ? null : instanceId,
    })),
  })
  throwIfRefused(outcome)
}

interface Application {
  readonly groupId: string
  readonly options: ScriptOptions
  readonly known: readonly string[]
}

/** Returns false if a named topic does not exist. */
async function resetTopics(
  client: ClusterClient,
  { groupId, scenario, options, known }: Application & { readonly scenario: Scenario },
): Promise<boolean> {
  const kinds = [
    { kind: 'input', scenario, what: 'Reset-offsets' },
    { kind: 'intermediate', scenario: 'to-latest', what: 'Seek-to-end' },
  ] as const
  const asked = kinds.map(each => ({ ...each, topics: options.list(`${each.kind}-topics`) }))
  if (asked.every(({ topics }) => topics.length === 0)) {
    printLine('No input or intermediate topics specified. Skipping seek.')
    return true
  }
  let isWhole = true
  for (const { kind, scenario: way, what, topics } of asked) {
    if (topics.length === 0) continue
    printLine(`${what} for ${kind} topics [${topics.join(', ')}]`)
    const absent = topics.filter(topic => !known.includes(topic))
    if (absent.length > 0) printLine(`Following ${kind} topics are not found, skipping them`)
    for (const topic of absent) printLine(`Topic: ${topic}`)
    isWhole &&= absent.length === 0
    const there = topics.filter(topic => known.includes(topic))
    if (there.length === 0) continue
    const offsets = await newOffsets(client, { groupId, scenario: way, options }, async () =>
      (await Promise.all(there.map(topic => partitionsNamed(client, topic)))).flat(),
    )
    const end = kind === 'input' ? 'to' : 'to end'
    printLine(
      `Following ${kind} topics offsets will be reset ${end} (for consumer group ${groupId})`,
    )
    for (const { topic, partition, offset } of offsets.toSorted(byPartition))
      printLine(`Topic: ${topic} Partition: ${partition} Offset: ${offset}`)
    if (!options.has('dry-run'))
      await commitOffsets(client, groupId, offsets, { memberId: '', generationId: -1 })
  }
  printLine('Done.')
  return isWhole
}

/** Kafka Streams gives its internal topics such names, after the id of the application. */
const internalPattern =
  /-(?:changelog|repartition|subscription-registration-topic|subscription-response-topic|KTABLE-FK-JOIN-SUBSCRIPTION-(?:REGISTRATION|RESPONSE)-\d+-topic)$/

async function removeInternal(
  client: ClusterClient,
  { groupId, options, known }: Application,
): Promise<void> {
  const inferred = known.filter(
    topic => topic.startsWith(`${groupId}-`) && internalPattern.test(topic),
  )
  const named = options.list('internal-topics')
  if (named.some(topic => !inferred.includes(topic)))
    throw new CliError(
      'ERROR: Invalid topic specified in the --internal-topics option. Ensure that the topics specified are all internal topics. Do a dry run without the --internal-topics option to see the list of all internal topics that can be deleted.',
    )
  const [how, names] = named.length > 0 ? ['specified', named] : ['inferred', inferred]
  printLine(`Deleting ${how} internal topics [${names.join(', ')}]`)
  if (!options.has('dry-run') && names.length > 0) {
    for (const each of await deleteTopics(client, names)) throwIfRefused(each)
  }
  printLine('Done.')
}
