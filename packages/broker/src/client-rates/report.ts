/** Serves DescribeClientRates. */
import { scanInSteps, type Steps } from '@trimaran/common'
import { errorCodes, type privateApis, type RequestOf, type ResponseOf } from '@trimaran/protocol'
import type { HandlerContext } from '../dispatch/context.ts'
import type { ClientRates } from './client-rates.ts'
import { counters, type Meter } from './meters.ts'

type Request = RequestOf<typeof privateApis.describeClientRates>
type Response = ResponseOf<typeof privateApis.describeClientRates>
type Window = ReturnType<ClientRates['window']>

export function* reportClientRates(
  request: Request,
  { clientRates, caller, image }: Pick<HandlerContext, 'clientRates' | 'caller' | 'image'>,
): Steps<Response> {
  const { topicTable, partitionTable } = clientRates
  const isForPartition = request.partition >= 0
  const firstInterval = clientRates.window().interval
  const clients: Response['clients'][number][] = []
  let hasHiddenTopics = false
  for (const topicMeter of topicTable.meters) {
    yield
    // The meter may have another owner after the next step, so it is read in this one.
    const { owner, partitions } = topicMeter
    const topic = owner && image().topicsById.get(owner.topicId)?.name
    if (!topic || (request.topic !== null && topic !== request.topic)) continue
    const meter = isForPartition ? partitions.get(request.partition) : topicMeter
    const window = clientRates.window()
    if (meter === undefined || meter.total(window.interval, counters.weight) === 0) continue
    if (!caller.isAllowed('describe', 'topic', topic)) {
      hasHiddenTopics = true
      continue
    }
    const { principal, clientId, address } = owner.client
    const rates = ratesOf(meter, window)
    const selected = isForPartition ? [request.partition] : [...partitions.keys()]
    const busiest = yield* findBusiestPartition(selected, partitions, window)
    clients.push({ principal, clientId, address, topic, ...rates, ...busiest })
  }
  // Every row depends on the partition table, for its busiest partition.
  const hasEvicted =
    topicTable.hasEvicted(firstInterval) || partitionTable.hasEvicted(firstInterval)
  return { errorCode: errorCodes.NONE, hasEvicted, hasHiddenTopics, clients }
}

const ratesOf = (meter: Meter, { interval, seconds }: Window) => ({
  produceBytesPerSecond: meter.total(interval, counters.produceBytes) / seconds,
  produceRecordsPerSecond: meter.total(interval, counters.produceRecords) / seconds,
  produceRequestsPerSecond: meter.total(interval, counters.produceRequests) / seconds,
  fetchBytesPerSecond: meter.total(interval, counters.fetchBytes) / seconds,
  fetchRequestsPerSecond: meter.total(interval, counters.fetchRequests) / seconds,
  uniqueProduceRequestsPerSecond: meter.total(interval, counters.uniqueProduceRequests) / seconds,
  uniqueFetchRequestsPerSecond: meter.total(interval, counters.uniqueFetchRequests) / seconds,
})

function* findBusiestPartition(
  selected: readonly number[],
  meters: ReadonlyMap<number, Meter>,
  window: Window,
) {
  let busiest = { busiestPartition: -1, busiestPartitionBytesPerSecond: 0 }
  yield* scanInSteps(selected, partition => {
    const meter = meters.get(partition)
    if (meter === undefined) return
    const { produceBytesPerSecond, fetchBytesPerSecond } = ratesOf(meter, window)
    const bytesPerSecond = produceBytesPerSecond + fetchBytesPerSecond
    if (bytesPerSecond > busiest.busiestPartitionBytesPerSecond)
      busiest = { busiestPartition: partition, busiestPartitionBytesPerSecond: bytesPerSecond }
  })
  return busiest
}
