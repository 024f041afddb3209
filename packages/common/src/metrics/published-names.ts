import type { MetricKind, MetricName } from './families.ts'

/**
 * Kafka has beans and no Prometheus names. Each exporter's rules make names of their own, and a published dashboard
 * queries those of one set of rules. `prometheusName` follows the example of the JMX exporter and Strimzi. The other
 * names of a bean are here: `…persec` of Confluent and Grafana Cloud, `…persec_total` of exporters since version 1,
 * `…persec_count` and `…_value` of Bitnami's charts. In Kafka a percentage is a meter, and the rules differ in which of
 * its attributes they take.
 */
export function otherNames(name: MetricName, kind: MetricKind): readonly string[] {
  const { domain, type } = name
  // Kafka's own metrics, as `raft-metrics`, lose their hyphens in some rules and get underscores in others.
  if (type.includes('-')) return [text(domain, type.replaceAll('-', ''), name.name)]
  const percent = name.name.endsWith('Percent') ? text(domain, type, name.name) : null
  if (percent !== null) return [percent.replace(/percent$/, '_percent'), `${percent}_oneminuterate`]
  const isOfBroker = bitnamisTotals.has(type)
  if (kind === 'counter' && name.name.endsWith('PerSec')) {
    const plain = text(domain, type, name.name)
    const names = [plain, `${plain}_total`, `${plain}_count`]
    return isOfBroker ? [...names, `${text(domain, type, `total_${name.name}`)}_count`] : names
  }
  if (kind !== 'gauge') return []
  if (isOfBroker) return [`${text(domain, type, `total_${name.name}`)}_value`]
  return type === 'KafkaController' ? [`${text(domain, type, name.name)}_value`] : []
}

/** Types whose beans without further keys get a `total_` in Bitnami's names. */
const bitnamisTotals = new Set(['ReplicaManager', 'KafkaServer'])

export function prometheusName({ domain, type, name }: MetricName, kind: MetricKind): string {
  const counted = kind === 'counter' ? `${name.replace(/PerSec$/, '')}_total` : name
  return text(domain, type, counted)
}

const text = (domain: string, type: string, name: string): string =>
  `${domain}_${type}_${name}`.toLowerCase().replaceAll(/[^a-z0-9_]/g, '_')
