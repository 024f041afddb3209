import type { Steps } from '@trimaran/common'
import { type PerItemGauge, writePerItemGauges } from '@trimaran/common/metrics/item-series'
import { labelText, type SeriesLimit, type WriteText } from '@trimaran/common/metrics'
import type { BrokerImage, Image, TopicImage } from '@trimaran/metadata'

const topicFamilies: readonly PerItemGauge<TopicImage>[] = [
  {
    name: 'kafka_topic_partitions',
    help: 'Partitions of the topic',
    value: ({ partitions }) => partitions.length,
  },
]
const brokerFamilies: readonly PerItemGauge<BrokerImage>[] = [
  { name: 'kafka_broker_info', help: 'Address of the broker', value: () => 1 },
]
const clusterFamilies: readonly PerItemGauge<Image>[] = [
  {
    name: 'kafka_brokers',
    help: 'Brokers that are not fenced',
    value: ({ brokers }) => [...brokers.values()].filter(({ fenced }) => !fenced).length,
  },
]

/**
 * Writes the cluster-wide series of kafka_exporter. Only the active controller serves them, so
 * that they appear once regardless of how many nodes are scraped.
 */
export function* writeClusterMetrics(write: WriteText, image: Image, limit: SeriesLimit): Steps {
  const formatAddressLabels = ({ id, endpoints: [endpoint] }: BrokerImage): string =>
    labelText({ id: String(id), address: endpoint ? `${endpoint.host}:${endpoint.port}` : '' })
  yield* writePerItemGauges(write, clusterFamilies, [image], () => '')
  yield* writePerItemGauges(write, brokerFamilies, image.brokers.values(), formatAddressLabels)
  yield* writePerItemGauges(
    write,
    topicFamilies,
    image.topicsById.values(),
    ({ name }) => `topic="${name}"`,
    limit,
  )
}
