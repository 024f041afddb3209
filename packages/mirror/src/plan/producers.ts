/** Finds the producers that use the source, with a few requests per broker and no waiting. */
import { brokerResource, describeConfigs } from '@trimaran/admin/configs'
import { type PartitionWithLeader, queryLeaders } from '@trimaran/admin/leader-queries'
import { RequestRound, splitIntoChunks } from '@trimaran/admin/request-round'
import { describeAllTransactions, mayDescribeAnyId } from '@trimaran/admin/transaction-snapshot'
import type { ListedTransaction } from '@trimaran/admin/transactions'
import type { ClusterClient } from '@trimaran/client'
import { requestOffsets } from '@trimaran/client/list-offsets'
import { toPartitionName } from '@trimaran/client/partition-name'
import { type PlanIssue, planNote, planWarning } from '@trimaran/metadata/migration/plan-issues'
import { apis, errorCodes } from '@trimaran/protocol'
import type { MirrorContext } from '../context.ts'
import { listNames } from '../rejection.ts'
import { brokerTimeoutMs, checkResponse } from '../requests.ts'
import { configValue } from './mirrored-configs.ts'
import type { ReadinessScope } from './readiness.ts'

/**
 * From the longest to the shortest. After the applications have stopped, a topic that was written
 * more recently than the others reveals a producer that was overlooked.
 */
const periods = [
  ['hour', 3_600_000],
  ['10 minutes', 600_000],
  ['minute', 60_000],
  ['10 seconds', 10_000],
] as const

const topicsOf = (partitions: readonly PartitionWithLeader[]): string[] =>
  [...new Set(partitions.map(each => each.topic))].toSorted()

/** Uses record timestamps, because DescribeProducers omits producers that are not idempotent. */
export async function checkProducers({ source, clock }: MirrorContext, scope: ReadinessScope) {
  const round = new RequestRound(source, brokerTimeoutMs)
  const nowMs = clock.wallMs()
  const lastPeriods = new Map<string, string>()
  const unknown: PartitionWithLeader[] = []
  let written = scope.partitions
  for (const [period, periodMs] of periods) {
    const offsets = new Map<string, number>()
    await queryLeaders(written, async (leaderId, led) => {
      const sinceMs = Math.max(0, Math.floor(nowMs - periodMs))
      const results = await round.request(leaderId, node => requestOffsets(node, led, sinceMs))
      for (const each of results ?? [])
        if (each.errorCode === errorCodes.NONE) offsets.set(toPartitionName(each), each.offset)
    })
    for (const each of written) if (!offsets.has(toPartitionName(each))) unknown.push(each)
    written = written.filter(each => (offsets.get(toPartitionName(each)) ?? -1) >= 0)
    for (const topic of topicsOf(written)) lastPeriods.set(topic, period)
  }
  const byPeriod = Map.groupBy(lastPeriods.keys(), topic => lastPeriods.get(topic))
  const lists = periods.toReversed().flatMap(([period]) => {
    const topics = byPeriod.get(period)
    return topics === undefined ? [] : `In the last ${period}: ${listNames(topics)}.`
  })
  const issues: PlanIssue[] = []
  if (lists.length > 0)
    issues.push(
      planNote(
        `Producers have recently written to these topics, and must be stopped for the promotion. ${lists.join(' ')}`,
      ),
    )
  if (unknown.length > 0)
    issues.push(
      planWarning(
        `Cannot check ${listNames(topicsOf(unknown))} for producers, because some source partitions reported no offsets.`,
      ),
    )
  return issues
}

/** Flink creates an ID for each checkpoint, and Kafka Streams for each process and thread. */
const familyOf = ({ transactionalId }: ListedTransaction): string =>
  transactionalId.replaceAll(/[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|\d+/g, '0')

const idsPerRequest = 500

/** Similar IDs can belong to different applications, but Flink alone can leave millions. */
const samplesPerFamilyMax = 1000

const sampleOf = (family: readonly ListedTransaction[]): ListedTransaction[] =>
  family.filter((_, index) => index % Math.ceil(family.length / samplesPerFamilyMax) === 0)

/** The timeout is 0 for an ID that has expired since it was listed. */
async function readTimeouts(round: RequestRound, listed: readonly ListedTransaction[]) {
  const timeouts = new Map<string, number>()
  for (const [nodeId, own] of Map.groupBy(listed, each => each.coordinator))
    for (const chunk of splitIntoChunks(own, idsPerRequest)) {
      const request = { transactionalIds: chunk.map(each => each.transactionalId) }
      const response = await round.request(nodeId, at =>
        at.request(apis.describeTransactions, request),
      )
      for (const each of response?.transactionStates ?? [])
        if (each.errorCode === errorCodes.NONE)
          timeouts.set(each.transactionalId, each.transactionTimeoutMs)
        else if (each.errorCode === errorCodes.TRANSACTIONAL_ID_NOT_FOUND)
          timeouts.set(each.transactionalId, 0)
    }
  return timeouts
}

const timeoutKey = 'transaction.max.timeout.ms'

/** Returns the lowest limit, because any broker can become a coordinator. */
const readTimeoutMaxMs = (target: ClusterClient): Promise<number> =>
  target.retry(async () => {
    let lowestMs = Infinity
    for (const { nodeId } of (await target.metadata([])).brokers) {
      const broker = await target.broker(nodeId)
      const resources = [brokerResource(String(nodeId))]
      for (const result of await describeConfigs(broker, resources, { keys: [timeoutKey] })) {
        checkResponse(`The target's ${timeoutKey}`, result)
        lowestMs = Math.min(lowestMs, Number(configValue(result.configs, timeoutKey) ?? Infinity))
      }
    }
    return lowestMs
  })

/** Covers the whole source, because an idle transactional ID does not reveal its topics. */
export async function* checkTransactions(
  context: MirrorContext,
): AsyncGenerator<PlanIssue, void, void> {
  const { source, target } = context
  const broker = await source.retry(() => source.anyBroker())
  if ([apis.listTransactions, apis.describeTransactions].some(at => broker.versionOf(at) === null))
    return yield planWarning(
      'Cannot check for transactional producers, because the source does not support ListTransactions and DescribeTransactions, which were added in Kafka 3.0.',
    )
  const round = new RequestRound(source, brokerTimeoutMs)
  const { listed, isComplete } = await describeAllTransactions(round)
  const sorted = listed.toSorted((a, b) => (a.transactionalId < b.transactionalId ? -1 : 1))
  const families = [...Map.groupBy(sorted, familyOf).values()]
  const names = families.map(
    ({ 0: first, length }) =>
      first!.transactionalId + (length > 1 ? ` (and ${length - 1} similar)` : ''),
  )
  if (names.length > 0)
    yield planWarning(
      `The source has the transactional IDs ${listNames(names)}. Their transactions must end before the promotion. A topic that then receives transactions on the target cannot return with mirror back.`,
    )
  if (!(await mayDescribeAnyId(round)))
    yield planWarning(
      'Cannot list all transactional IDs, because the source hides those that the user may not describe. Grant it DESCRIBE on all transactional IDs.',
    )
  const samples = families.flatMap(sampleOf)
  const timeouts = await readTimeouts(round, samples)
  if (!isComplete || timeouts.size < samples.length)
    yield planWarning('Cannot check all transactional IDs, because a coordinator is unavailable.')
  if (timeouts.size === 0) return
  const timeoutMaxMs = await readTimeoutMaxMs(target)
  const tooLong = new Map([...timeouts].filter(([, timeoutMs]) => timeoutMs > timeoutMaxMs))
  const neededMs = [...tooLong.values()].reduce((a, b) => Math.max(a, b), 0)
  if (tooLong.size > 0)
    yield planWarning(
      `The producers of ${listNames([...tooLong.keys()].toSorted())} cannot start on the target, whose ${timeoutKey} is ${timeoutMaxMs}. Raise it to ${neededMs} on every node, or lower their transaction.timeout.ms.`,
    )
}
