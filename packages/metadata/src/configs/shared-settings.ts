/**
 * Static settings that apply to the whole cluster. Each broker reports the ones that it sets
 * explicitly, so a value takes effect whether it is in a broker's file or in the controller's.
 */
import { WeakPairCache } from '@trimaran/common'
import { configKey, noConfigs } from '../image/image.ts'
import type { Image } from '../image/image-types.ts'
import type { SharedSettings } from '../records/records.ts'

type Properties = ReadonlyMap<string, string>

const uncleanElectionKey = 'unclean.leader.election.enable'

const highest = (a: string, b: string): string => (Number(b) > Number(a) ? b : a)
const disabled = (a: string, b: string): string => (b === 'false' ? b : a)

/** For each key, the rule that selects the safer of two nodes' values. */
const saferValue: ReadonlyMap<string, (a: string, b: string) => string> = new Map([
  ['auto.leader.rebalance.enable', disabled],
  ['default.replication.factor', highest],
  ['delete.topic.enable', disabled],
  ['internal.topics.replicas.min', highest],
  ['min.insync.replicas', highest],
  ['num.partitions', highest],
  ['offsets.topic.replication.factor', highest],
  ['share.coordinator.state.topic.min.isr', highest],
  ['share.coordinator.state.topic.replication.factor', highest],
  ['transaction.state.log.min.isr', highest],
  ['transaction.state.log.replication.factor', highest],
  [uncleanElectionKey, disabled],
])

/**
 * The controller keeps its own bookkeeping in cluster-wide configs with this prefix. Clients
 * neither see nor change them. Every release preserves unknown broker configs, so they need no new
 * format.
 */
export const controllerStatePrefix = 'controller.state.'

/** Holds the shared settings of the active controller, unless it reports them as a broker. */
export const controllerSettingsKey = `${controllerStatePrefix}settings`

/** Returns the shared settings that a node sets explicitly. */
export const sharedSettingsOf = (properties: Properties): SharedSettings =>
  [...saferValue.keys()].flatMap(key => {
    const value = properties.get(key)?.trim().toLowerCase() ?? ''
    return value === '' ? [] : [{ key, value }]
  })

const acksOneWaitKey = 'acks.one.wait.for.followers'

/**
 * Returns what a broker reports when it registers. An opt-out of the acks=1 wait applies only to
 * that broker, but the journal needs it to say whether an election kept every acknowledged record.
 */
export const brokerSettingsOf = (properties: Properties): SharedSettings => [
  ...sharedSettingsOf(properties),
  ...(properties.get(acksOneWaitKey)?.trim().toLowerCase() === 'false'
    ? [{ key: acksOneWaitKey, value: 'false' }]
    : []),
]

/** Formats settings as the value of `controllerSettingsKey`. No value contains a separator. */
export const formatSharedSettings = (settings: SharedSettings): string =>
  settings.map(({ key, value }) => `${key}=${value}`).join()

const parseSharedSettings = (text: string): SharedSettings =>
  text.split(',').map(entry => {
    const [key = '', value = ''] = entry.split('=')
    return { key, value }
  })

/** False while a registered broker runs a release before 0.8.0, whose settings are unknown. */
export const haveAllBrokersReported = ({ brokers }: Image): boolean =>
  [...brokers.values()].every(broker => broker.settings !== undefined)

interface MergedSettings {
  readonly explicit: Properties
  readonly properties: Properties
}

/** Unclean elections lose records, and a broker that has not reported may forbid them. */
function reportedSettings(image: Image): SharedSettings {
  const reported = [...image.brokers.values()].flatMap(broker => broker.settings ?? [])
  return haveAllBrokersReported(image)
    ? reported
    : reported.filter(({ key, value }) => key !== uncleanElectionKey || value === 'false')
}

function merge(image: Image, stored: Properties, own: Properties): MergedSettings {
  const explicit = new Map<string, string>()
  for (const { key, value } of [
    ...sharedSettingsOf(own),
    ...parseSharedSettings(stored.get(controllerSettingsKey) ?? ''),
    ...reportedSettings(image),
  ]) {
    const select = saferValue.get(key)
    if (select !== undefined) explicit.set(key, select(explicit.get(key) ?? value, value))
  }
  // Brokers get min.insync.replicas from the stored value, which the ELR depends on.
  const differing = [...explicit].filter(
    ([key, value]) => key !== 'min.insync.replicas' && value !== own.get(key),
  )
  return { explicit, properties: differing.length === 0 ? own : new Map([...own, ...differing]) }
}

const cache = new WeakPairCache<object, object, WeakMap<Properties, MergedSettings>>()

function mergedSettings(image: Image, own: Properties): MergedSettings {
  const stored = image.configs.get(configKey('broker', '')) ?? noConfigs
  const byNode = cache.get(image.brokers, stored, () => new WeakMap())
  const merged = byNode.get(own) ?? merge(image, stored, own)
  byNode.set(own, merged)
  return merged
}

/** Returns the safest value that any node sets for a shared key, or undefined if none sets it. */
export const explicitSetting = (image: Image, own: Properties, key: string): string | undefined =>
  mergedSettings(image, own).explicit.get(key)

/** Returns a node's properties, with the values of the shared keys that the cluster applies. */
export const withSharedSettings = (image: Image, own: Properties): Properties =>
  mergedSettings(image, own).properties
