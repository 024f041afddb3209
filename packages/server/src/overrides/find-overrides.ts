/**
 * Finds the values in a node's configuration that have no effect because another value takes
 * precedence.
 */
import { type LocalFacts, type NodeId, shellQuote } from '@trimaran/common'
import { isStaticAccessControlConfig } from '@trimaran/metadata/configs/static-access-control-configs'
import {
  type Acl,
  brokerConfigLayers,
  configKey,
  configSources,
  normalizeConfigValue,
  type Image,
  type InitialSecurity,
  trimaranConfigs,
  settingDef,
  collectSynonyms,
  explicitSetting,
  sharedSettingsOf,
  topicConfigs,
  topicDefaultText,
} from '@trimaran/metadata'
import {
  controllerConfigKeys,
  type ControllerSettings,
} from '@trimaran/transport/controller-settings'

export type Override = LocalFacts['config.overridden']

export interface OverrideSources {
  readonly nodeId: NodeId
  readonly properties: ReadonlyMap<string, string>
  readonly initialSecurity?: InitialSecurity | undefined
  readonly image: Image
  /** Null if this node is the active controller. */
  readonly controller: { readonly nodeId: NodeId; readonly settings: ControllerSettings } | null
}

export const findOverrides = (sources: OverrideSources): Override[] => [
  ...[...sources.properties].flatMap(
    ([key, text]) => overriddenByPrecedence(sources, key, text) ?? [],
  ),
  ...overriddenByOtherNode(sources),
  ...overriddenByController(sources),
  ...internalTopics.flatMap(([prefix, name]) => overriddenByInternalTopic(sources, prefix, name)),
  ...overriddenByStoredSecurity(sources),
]

/** True if the cluster can lose acknowledged records that the configured value would protect. */
export function weakensDurability({ key, configured, effective }: Override): boolean {
  if (key === 'min.insync.replicas') return Number(effective) < Number(configured)
  return key === 'unclean.leader.election.enable' && effective === 'true'
}

function normalizeValue(key: string, text: string): string {
  const def = settingDef(key)
  return def === undefined ? text : normalizeConfigValue(def, text)
}

/**
 * Returns the value for display. A key without a definition may hold a secret, so its value is
 * hidden.
 */
const displayValue = (key: string, text: string): string =>
  settingDef(key)?.sensitive === false ? normalizeValue(key, text) : '[hidden]'

/** The broker defaults of these topic settings have one key for each unit of time. */
const multiUnitConfigs = ['retention.ms', 'segment.ms', 'segment.jitter.ms'].flatMap(
  name => topicConfigs.get(name) ?? [],
)

function overriddenByPrecedence(
  { image, properties, nodeId }: OverrideSources,
  key: string,
  text: string,
): Override | null {
  // Nodes read these keys only from their static configuration.
  if (trimaranConfigs.has(key) || isStaticAccessControlConfig(key)) return null
  const def = multiUnitConfigs.find(({ brokerSynonyms }) => brokerSynonyms.includes(key))
  // The controller ignores per-broker values.
  const layers = brokerConfigLayers(
    image,
    properties,
    controllerConfigKeys.includes(key) ? null : nodeId,
  )
  const [winner] = collectSynonyms(def?.brokerSynonyms ?? [key], layers)
  if (winner === undefined) return null
  const { name, value, source } = winner
  const overrideLayers = [{ source, values: new Map([[key, text]]) }]
  const isSame =
    def === undefined
      ? value === text || normalizeValue(key, value) === normalizeValue(key, text)
      : Number(topicDefaultText(def, layers)) === Number(topicDefaultText(def, overrideLayers))
  if (isSame) return null
  const configured = displayValue(key, text)
  const values = {
    key,
    configured,
    effective: `${name === key ? '' : `${name}=`}${displayValue(name, value)}`,
  }
  if (source === configSources.STATIC_BROKER_CONFIG)
    return { ...values, source: 'the same configuration', remedy: `remove ${name} or ${key}` }
  const isPerBroker = source === configSources.DYNAMIC_BROKER_CONFIG
  // The stored min.insync.replicas cannot be deleted (KIP-966).
  const change =
    key === 'min.insync.replicas' ? `--set ${key}=${configured}` : `--delete ${shellQuote(name)}`
  return {
    ...values,
    source: `the stored ${isPerBroker ? 'per-broker' : 'cluster-wide'} configuration`,
    remedy: `trimaran configs alter broker ${isPerBroker ? nodeId : 'default'} ${change}`,
  }
}

/** If nodes set different values for a shared key, the safest one applies. */
function overriddenByOtherNode({ image, properties }: OverrideSources): Override[] {
  const stored = image.configs.get(configKey('broker', ''))
  return sharedSettingsOf(properties).flatMap(({ key, value }) => {
    // The other shared keys are compared with the values that the cluster or a topic has stored.
    if (!controllerConfigKeys.includes(key) || stored?.has(key) === true) return []
    const configured = displayValue(key, value)
    const effective = displayValue(key, explicitSetting(image, properties, key) ?? value)
    if (configured === effective) return []
    const remedy = `set ${key}=${configured} on every node that sets it, and restart them`
    return { key, configured, effective, source: "another node's configuration", remedy }
  })
}

function overriddenByController(sources: OverrideSources): Override[] {
  const { image, properties, controller, nodeId } = sources
  const stored = image.configs.get(configKey('broker', ''))
  if (controller === null) return []
  // The controller applies the settings that it has recorded for this broker.
  const reported = new Set(image.brokers.get(nodeId)?.settings?.map(({ key }) => key))
  return controller.settings.flatMap(({ key, value }) => {
    const text = reported.has(key) ? undefined : properties.get(key)
    if (text === undefined || !controllerConfigKeys.includes(key) || stored?.has(key) === true)
      return []
    const [configured, effective] = [displayValue(key, text), displayValue(key, value)]
    if (configured === effective) return []
    const source = `the active controller, node ${controller.nodeId}`
    const remedy = `set ${key}=${configured} on every controller and restart them`
    return { key, configured, effective, source, remedy }
  })
}

/** The keys with these prefixes apply only when the topic is created. */
const internalTopics = [
  ['offsets.topic', '__consumer_offsets'],
  ['transaction.state.log', '__transaction_state'],
  ['share.coordinator.state.topic', '__share_group_state'],
] as const

function overriddenByInternalTopic(
  { image, properties }: OverrideSources,
  prefix: string,
  name: string,
): Override[] {
  const partitions = image.topicsByName.get(name)?.partitions
  if (partitions === undefined) return []
  const compare = (
    suffix: string,
    actual: number | string | undefined,
    suggestFix: (configured: string) => string,
  ): Override[] => {
    const key = `${prefix}.${suffix}`
    const text = properties.get(key)
    if (text === undefined || actual === undefined || settingDef(key) === undefined) return []
    if (Number(text) === Number(actual)) return []
    const configured = displayValue(key, text)
    const source = `the existing topic ${name}`
    return [{ key, configured, effective: String(actual), source, remedy: suggestFix(configured) }]
  }
  const compareConfig = (suffix: string, topicKey: string): Override[] =>
    compare(
      suffix,
      image.configs.get(configKey('topic', name))?.get(topicKey),
      value => `trimaran configs alter topic ${name} --set ${shellQuote(`${topicKey}=${value}`)}`,
    )
  const replicas = partitions.reduce(
    (least, each) => Math.min(least, each.replicas.length),
    Infinity,
  )
  return [
    ...compare(
      'num.partitions',
      partitions.length,
      () => `configure ${partitions.length}; the partition count of ${name} must not change`,
    ),
    // Additional replicas are harmless, and every reassignment has them for a while.
    ...compare(
      'replication.factor',
      replicas,
      value => `give each partition of ${name} ${value} replicas with trimaran reassign`,
    ).filter(({ configured }) => replicas < Number(configured)),
    ...compareConfig('min.isr', 'min.insync.replicas'),
    ...compareConfig('segment.bytes', 'segment.bytes'),
  ]
}

const aclKey = (acl: Acl): string =>
  JSON.stringify(acl, [
    'resourceType',
    'resourceName',
    'patternType',
    'principal',
    'host',
    'operation',
    'permissionType',
  ])

/**
 * Reports only counts, because the permission to describe configs does not cover users and ACLs.
 */
function overriddenByStoredSecurity({ image, initialSecurity }: OverrideSources): Override[] {
  const { credentials = [], acls = [] } = initialSecurity ?? {}
  const overrides: Override[] = []
  const report = (key: string, total: number, missing: number, command: string): void => {
    if (missing === 0) return
    overrides.push({
      key,
      configured: `[entries: ${total}]`,
      effective: `[entries: ${total - missing}]`,
      source: 'the cluster metadata, which applies this key only once',
      remedy: `remove the missing entries from the key, or create them with ${command}`,
    })
  }
  if (image.initialized.includes('scramCredentials')) {
    const missing = credentials.filter(({ name }) => !image.scramCredentials.has(name))
    report('initial.scram.credentials', credentials.length, missing.length, 'trimaran users set')
  }
  if (acls.length > 0 && image.initialized.includes('acls')) {
    const missing = new Set(acls.map(aclKey))
    const { size } = missing
    const names = new Set(acls.map(acl => acl.resourceName))
    for (const acl of image.acls.values())
      if (names.has(acl.resourceName)) missing.delete(aclKey(acl))
    report('initial.acls', size, missing.size, 'trimaran acls allow|deny')
  }
  return overrides
}
