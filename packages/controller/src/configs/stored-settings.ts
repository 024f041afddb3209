/**
 * Keeps the stored `min.insync.replicas` of the cluster and of the internal topics in line with the
 * nodes' configurations. The value is stored because the ELR requires that the controller and all
 * leaders agree on it (KIP-966).
 */
import {
  type BrokerImage,
  configKey,
  type ConfigRecord,
  controllerSettingsKey,
  formatSharedSettings,
  haveAllBrokersReported,
  type Image,
  type InternalTopicKeys,
  internalTopicKeys,
  type MetadataRecord,
  minIsrKey,
  type MinIsrOrigin,
  minIsrOriginRecord,
  type PartitionImage,
  type SharedSettings,
  sharedSettingsOf,
  storedMinIsr,
  targetReplicationFactor,
} from '@trimaran/metadata'
import { defaultMinIsr } from '@trimaran/metadata/min-isr'
import type { Cluster } from '../cluster.ts'
import { withPartitionChanges } from './configs.ts'
import { originalReplicas } from '../reassignments/replica-assignment.ts'
import { explicitNumber } from '../topics/replication-factors.ts'

interface ChosenMinIsr {
  readonly value: number
  readonly origin: MinIsrOrigin
}

/** `topicName` is empty for the cluster-wide value. */
function minIsrRecords(topicName: string, { value, origin }: ChosenMinIsr): ConfigRecord[] {
  const resourceType = topicName === '' ? 'broker' : 'topic'
  return [
    { kind: 'config', resourceType, resourceName: topicName, key: minIsrKey, value: `${value}` },
    minIsrOriginRecord(topicName, origin, `${value}`),
  ]
}

function chooseMinIsr(cluster: Cluster, key: string | null, fallback: number): ChosenMinIsr {
  const explicit = explicitNumber(cluster, key)
  return { value: explicit ?? fallback, origin: explicit === undefined ? 'default' : 'static' }
}

/** Returns the records that replace a stored value, if `chosen` may replace it. */
function updateMinIsr(image: Image, topicName: string, chosen: ChosenMinIsr): ConfigRecord[] {
  const { value, origin } = storedMinIsr(image, topicName)
  if (origin === 'dynamic' || (origin === chosen.origin && Number(value) === chosen.value))
    return []
  // A topic without a value inherits the cluster's, which may be higher than the default.
  if (value === null && topicName !== '' && chosen.origin === 'default') return []
  // An administrator may have set a value of unknown origin. A static value may come from a node
  // that is not the active controller now, so only another explicit value lowers it.
  const mayLower = origin === 'default' || (origin === 'static' && chosen.origin === 'static')
  return chosen.value < Number(value) && !mayLower ? [] : minIsrRecords(topicName, chosen)
}

/** The fewest replicas that a partition has before or after its reassignment. */
const lowestFactor = (partitions: readonly PartitionImage[]): number =>
  partitions.reduce(
    (lowest, each) =>
      Math.min(lowest, originalReplicas(each).length, targetReplicationFactor(each)),
    Infinity,
  )

/**
 * Returns the records that apply the nodes' current settings. Nothing changes until all
 * brokers have reported theirs, so a rolling upgrade runs with the values that it started with.
 */
export function reconcileMinIsr(cluster: Cluster): MetadataRecord[] {
  const { image } = cluster
  if (!haveAllBrokersReported(image)) return []
  const records = updateMinIsr(image, '', chooseMinIsr(cluster, minIsrKey, 1))
  for (const [name, keys] of internalTopicKeys(image)) {
    const partitions = image.topicsByName.get(name)?.partitions
    if (partitions === undefined || !keys.hasOwnMinIsr) continue
    const chosen = chooseMinIsr(cluster, keys.minIsrKey, defaultMinIsr(lowestFactor(partitions)))
    records.push(...updateMinIsr(image, name, chosen))
  }
  return withPartitionChanges(cluster, records)
}

/** Returns the records that give a new internal topic its own `min.insync.replicas`. */
export function newTopicMinIsr(
  cluster: Cluster,
  topicName: string,
  keys: InternalTopicKeys,
  replicationFactor: number,
): ConfigRecord[] {
  if (!keys.hasOwnMinIsr) return []
  const chosen = chooseMinIsr(cluster, keys.minIsrKey, defaultMinIsr(replicationFactor))
  return minIsrRecords(topicName, chosen)
}

/** Returns the record that publishes a dedicated controller's settings, if they have changed. */
export function controllerSettingsRecords({ image, config }: Cluster): ConfigRecord[] {
  const properties = config.staticBrokerConfig
  const isDedicated = properties.get('process.roles')?.trim() === 'controller'
  const value = (isDedicated && formatSharedSettings(sharedSettingsOf(properties))) || null
  const key = controllerSettingsKey
  if ((image.configs.get(configKey('broker', ''))?.get(key) ?? null) === value) return []
  return [{ kind: 'config', resourceType: 'broker', resourceName: '', key, value }]
}

/** Returns the records that give a new cluster its `min.insync.replicas`. */
export function initialConfigRecords(cluster: Cluster): ConfigRecord[] {
  const { image } = cluster
  // Brokers that predate the stored value were imported from Kafka, where each applied its own.
  // Storing a value before they have reported theirs could lower them.
  if (storedMinIsr(image, '').value !== null || image.brokers.size > 0) return []
  return minIsrRecords('', chooseMinIsr(cluster, minIsrKey, 1))
}

/** A controller of release 0.7.0 drops the settings from a registration, so they are resent. */
export function lateSettingsRecords(
  broker: BrokerImage,
  settings: SharedSettings,
): MetadataRecord[] {
  if (broker.settings !== undefined) return []
  const { id: brokerId, epoch: brokerEpoch } = broker
  const flags = { fenced: null, inControlledShutdown: null }
  return [{ kind: 'brokerChange', brokerId, brokerEpoch, ...flags, settings }]
}
