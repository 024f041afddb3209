import { type PerItemGauge, formatPerItemGauges } from '@trimaran/common/metrics/item-series'
import { labelText } from '@trimaran/common/metrics'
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
 * Returns the cluster-wide series of kafka_exporter. Only the active controller serves them, so
 * that they appear once regardless of how many nodes are scraped.
 */
export function clusterMetricsText(image: Image): string {
  const formatAddressLabels = ({ id, endpoints: [endpoint] }: BrokerImage): string =>
    labelText({ id: String(id), address: endpoint ? `${endpoint.host}:${endpoint.port}` : '' })
  return (
    formatPerItemGauges(clusterFamilies, [image], () => '') +
    formatPerItemGauges(brokerFamilies, [...image.brokers.values()], formatAddressLabels) +
    formatPerItemGauges(
      topicFamilies,
      [...image.topicsById.values()],
      ({ name }) => `topic="${name}"`,
    )
  )
}
