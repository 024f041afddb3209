import type { ConfigResourceType } from '../records/records.ts'
import { coreConfigs } from './broker-config-table.ts'
import { type ConfigDef, parseTable } from './config-def.ts'
import { groupAndRemoteConfigs } from './group-config-table.ts'
import { groupConfigs } from './group-keys.ts'
import { securityConfigs } from './security-config-table.ts'
import { topicConfigs } from './topic-config-table.ts'

/** Every broker key of Kafka 4.4.0, sorted by name as in DescribeConfigs. */
export const brokerConfigs: ReadonlyMap<string, ConfigDef> = new Map(
  [...coreConfigs, ...groupAndRemoteConfigs, ...securityConfigs].toSorted(([a], [b]) =>
    a < b ? -1 : 1,
  ),
)

/** Broker keys that can only be set dynamically. */
export const dynamicOnlyBrokerConfigs: ReadonlyMap<string, ConfigDef> = parseTable(
  `
follower.replication.throttled.rate | long | 9223372036854775807 | C | >=0 | Maximum bytes per second that throttled followers fetch.
leader.replication.throttled.rate | long | 9223372036854775807 | C | >=0 | Maximum bytes per second that throttled leaders send to followers.
replica.alter.log.dirs.io.max.bytes.per.second | long | 9223372036854775807 | C | >=0 | Maximum bytes per second for moves between log directories.
`,
  'broker',
)

/** Kafka's built-in `replica.selector.class`, and the only one supported here (KIP-392). */
export const rackAwareSelector = 'org.apache.kafka.common.replica.RackAwareReplicaSelector'

/**
 * Returns a broker key's definition, or undefined for an unknown key. The key may have a
 * `listener.name.<listener>.` prefix.
 */
export function brokerConfigDef(name: string): ConfigDef | undefined {
  const plain = name.replace(
    /^listener\.name\.[^.]+\.(?:(?:gssapi|plain|scram-sha-256|scram-sha-512|oauthbearer)\.)?/,
    '',
  )
  return brokerConfigs.get(plain) ?? dynamicOnlyBrokerConfigs.get(plain)
}

/** Returns undefined for a key that this type of resource does not have. */
export function configDefOf(resourceType: ConfigResourceType, name: string): ConfigDef | undefined {
  if (resourceType === 'broker') return brokerConfigDef(name)
  return (resourceType === 'topic' ? topicConfigs : groupConfigs).get(name)
}
