import { apis, errorCodes } from '@trimaran/protocol'
import { offsetKey } from '../../../checkers/transactions/records.ts'
import type { TransactionChecker } from '../../../checkers/transactions/transaction-checker.ts'
import type { Coordinator } from './coordinators.ts'

/**
 * Fetches a group's offset with `requireStable` and checks the response. Returns null if the offset
 * is unstable or came from a deposed coordinator, which returns stale offsets as in Kafka.
 */
export async function fetchStableOffset(
  group: Coordinator,
  { offsets }: TransactionChecker,
  topic: string,
  partition: number,
): Promise<number | null> {
  const body = {
    groupId: group.key,
    topics: [{ name: topic, partitionIndexes: [partition] }],
    requireStable: true,
  }
  const { offset } = await group.request(async (client, nodeId) => {
    const pending = offsets.beginRequest(nodeId, offsetKey(group.key, topic, partition))
    const response = await client.call(nodeId, apis.offsetFetch, body, { version: 7 })
    const result = response.topics[0]?.partitions[0]
    const errorCode = response.errorCode || (result?.errorCode ?? errorCodes.NONE)
    client.shared.marks.countResponse('offsets', errorCode)
    if (errorCode === errorCodes.UNSTABLE_OFFSET_COMMIT) pending.onResponse('unstable')
    if (errorCode !== errorCodes.NONE || result === undefined) return { errorCode, offset: null }
    pending.onResponse(result.committedOffset)
    return { errorCode, offset: pending.isCurrent ? result.committedOffset : null }
  })
  return offset
}
