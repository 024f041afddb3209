/** Finds out, without writing, whether the source will accept a replay. */
import { describeMemberships } from '@trimaran/admin/group-members'
import { toPartitionName } from '@trimaran/client/partition-name'
import { type BatchRules, checkBatches, compressions, errorCodes } from '@trimaran/protocol'
import { rejectIfAny, Rejection } from '../rejection.ts'
import { isDenied, listTopics } from '../requests.ts'
import type { Cutover } from './cutover.ts'
import { fenceConfigs, isFence } from './details.ts'
import { agreedConfigs, lifting, requestChanges, type TopicConfigs } from './fence.ts'
import type { Group } from './group-offsets.ts'
import { mirrorMakerAdvice, readTail, type Tail } from './replay.ts'

const ruleKeys = [
  ...Object.keys(fenceConfigs),
  'segment.bytes',
  'cleanup.policy',
  'message.timestamp.type',
  'message.timestamp.before.max.ms',
  'message.timestamp.after.max.ms',
  'message.timestamp.difference.max.ms',
]

function rulesOf(configs: TopicConfigs, nowMs: number): BatchRules {
  const lowest = (...keys: string[]) =>
    Math.min(...keys.map(key => Number(configs[key]?.value ?? Infinity)))
  const timestampLimit = (side: string) =>
    lowest(`message.timestamp.${side}.max.ms`, 'message.timestamp.difference.max.ms')
  const codec = configs['compression.type']?.value.replace('uncompressed', 'none')
  return {
    apiVersion: Infinity,
    maxMessageBytes: lowest('max.message.bytes', 'segment.bytes'),
    compactedTopic: configs['cleanup.policy']?.value.includes('compact') ?? false,
    timestampBeforeMaxMs: timestampLimit('before'),
    timestampAfterMaxMs: timestampLimit('after'),
    timestampType:
      configs['message.timestamp.type']?.value === 'LogAppendTime' ? 'logAppendTime' : 'createTime',
    nowMs,
    codec: compressions.find(each => each === codec) ?? null,
  }
}

/** Returns what the source will require of each topic's batches once the fence is lifted. */
export async function readSourceRules({
  source,
  topics,
  context,
}: Cutover): Promise<Map<string, BatchRules>> {
  const current = await agreedConfigs(source, ruleKeys)
  const changes = lifting(topics, current)
  const problems = await requestChanges(source, changes, { validateOnly: true })
  const rules = topics.map(({ name, fence }) => {
    const configs = { ...current.get(name) }
    for (const [key] of changes.get(name) ?? []) configs[key] = fence![key]!
    if (isFence(configs['max.message.bytes']?.value))
      problems.push(
        `The topic "${name}" has a fence that the target has no record of. Restore its max.message.bytes on the source, and its compression.type if that was changed too.`,
      )
    return [name, rulesOf(configs, context.clock.wallMs())] as const
  })
  rejectIfAny(problems)
  return new Map(rules)
}

export async function requireWriteAccess(
  cutover: Cutover,
  groups: readonly Group[],
): Promise<void> {
  const { source } = cutover
  const { topics } = await listTopics(source.client, { withPermissions: true })
  const deniedTopics = cutover.topics.flatMap(({ name }) => {
    const operations = topics.get(name)?.topicAuthorizedOperations ?? 0
    if (!isDenied(operations, 'write') && !isDenied(operations, 'read')) return []
    return `The replay requires READ and WRITE on the source topic "${name}".`
  })
  const deniedGroups = await cutover.flatMap('Checking permissions', groups, ({ groupId }) =>
    source.client.retry(async () => {
      const coordinator = await source.client.coordinator(groupId)
      const [group] = await describeMemberships(coordinator, 'classic', [groupId], true)
      const isAllowed =
        group?.errorCode !== errorCodes.NONE || !isDenied(group.authorizedOperations, 'read')
      return isAllowed ? [] : [`Copying offsets requires READ on the source group "${groupId}".`]
    }),
  )
  rejectIfAny([...deniedTopics, ...deniedGroups])
}

/** Reads all tails, and validates their batches as the source's leaders will. */
export async function requireReplayable(cutover: Cutover, tails: readonly Tail[]): Promise<void> {
  const rules = await readSourceRules(cutover)
  const problems: string[] = []
  for (const [index, tail] of tails.entries()) {
    const data = [rules.get(tail.topic)!]
    try {
      for await (const { offset, records } of readTail(cutover.target, tail)) {
        cutover.progress(`Checking the new records: partition ${index + 1} of ${tails.length}`)
        const [result] = checkBatches.run({ data, bytes: [records] }).data
        if (typeof result !== 'object') continue
        const reason = result.recordErrors?.[0]?.batchIndexErrorMessage ?? result.errorMessage
        problems.push(
          `With its topic configs, the source would reject offset ${offset} of ${toPartitionName(tail)}: ${reason}`,
        )
        break
      }
    } catch (error) {
      if (!(error instanceof Rejection)) throw error
      problems.push(...error.reasons)
    }
  }
  rejectIfAny(problems, mirrorMakerAdvice)
}
