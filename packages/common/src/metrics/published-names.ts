import type { MetricKind, MetricName } from './families.ts'

/**
 * Returns the additional Prometheus names under which a metric is exported. Kafka exposes JMX
 * beans, not Prometheus names. Each exporter's rules derive different names from them, and each
 * published dashboard depends on one rule set.
 *
 * `prometheusName` follows the JMX exporter's example and Strimzi. The aliases are `…persec` for
 * Confluent and Grafana Cloud, `…persec_total` for the JMX exporter since version 1, and
 * `…persec_count` and `…_value` for Bitnami's charts. Percentages get two aliases, because Kafka
 * implements them as meters, and rule sets differ in which attribute of the meter they export.
 */
export function aliasNames(name: MetricName, kind: MetricKind): readonly string[] {
  const { domain, type } = name
  // For types such as `raft-metrics`, some rule sets drop the hyphens and others use underscores.
  if (type.includes('-')) return [joinName(domain, type.replaceAll('-', ''), name.name)]
  const percent = name.name.endsWith('Percent') ? joinName(domain, type, name.name) : null
  if (percent !== null) return [percent.replace(/percent$/, '_percent'), `${percent}_oneminuterate`]
  const hasTotalPrefix = bitnamiTotalTypes.has(type)
  if (kind === 'counter' && name.name.endsWith('PerSec')) {
    const plain = joinName(domain, type, name.name)
    const names = [plain, `${plain}_total`, `${plain}_count`]
    return hasTotalPrefix
      ? [...names, `${joinName(domain, type, `total_${name.name}`)}_count`]
      : names
  }
  if (kind !== 'gauge') return []
  if (hasTotalPrefix) return [`${joinName(domain, type, `total_${name.name}`)}_value`]
  return type === 'KafkaController' ? [`${joinName(domain, type, name.name)}_value`] : []
}

/**
 * For these bean types, Bitnami's exporter rules insert `total_` before the name of a bean that has
 * no keys other than `type` and `name`.
 */
const bitnamiTotalTypes = new Set(['ReplicaManager', 'KafkaServer'])

export function prometheusName({ domain, type, name }: MetricName, kind: MetricKind): string {
  const suffixedName = kind === 'counter' ? `${name.replace(/PerSec$/, '')}_total` : name
  return joinName(domain, type, suffixedName)
}

const joinName = (domain: string, type: string, name: string): string =>
  `${domain}_${type}_${name}`.toLowerCase().replaceAll(/[^a-z0-9_]/g, '_')
