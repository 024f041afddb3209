/**
 * Resolves the effective config of a consumer, share or streams group: its overrides, clamped to
 * the broker's bounds, or else the broker's values.
 */
import { type BrokerId, must } from '@trimaran/common'
import { configKey, noConfigs } from '../image/image.ts'
import type { Image } from '../image/image-types.ts'
import { parseConfigValueOrThrow, type ConfigValue, parseConfigValue } from './config-def.ts'
import { type BrokerConfigLayer, configSources, collectSynonyms } from './config-sources.ts'
import { brokerConfigDef } from './config-tables.ts'
import { groupConfigs } from './group-keys.ts'
import { LayeredCache } from './layered-cache.ts'
import { type OffsetReset, parseOffsetReset } from './offset-reset.ts'

export interface MembershipSettings {
  readonly sessionTimeoutMs: number
  /** Always less than the session timeout. */
  readonly heartbeatIntervalMs: number
  /** The shortest time between two target assignments. */
  readonly assignmentIntervalMs: number
  /** The maximum number of members. */
  readonly maxSize: number
}

export interface ConsumerGroupSettings extends MembershipSettings {
  /** The assignors that members may request. Never empty; the first is the default. */
  readonly assignors: readonly ('uniform' | 'range')[]
  readonly migrationPolicy: 'bidirectional' | 'upgrade' | 'downgrade' | 'disabled'
}

export interface ShareGroupSettings extends MembershipSettings {
  readonly recordLockDurationMs: number
  readonly deliveryCountLimit: number
  readonly partitionMaxRecordLocks: number
  readonly autoOffsetReset: OffsetReset
  readonly isolationLevel: 'read_committed' | 'read_uncommitted'
  readonly renewAcknowledgeEnable: boolean
}

export interface StreamsGroupSettings extends MembershipSettings {
  readonly initialRebalanceDelayMs: number
  readonly standbyReplicas: number
  readonly taskOffsetIntervalMs: number
  readonly acceptableRecoveryLag: number
  /** The client tags in which a task's active and standby owners should differ. */
  readonly rackAwareTags: readonly string[]
}

export interface GroupSettings {
  readonly consumer: ConsumerGroupSettings
  readonly share: ShareGroupSettings
  readonly streams: StreamsGroupSettings
}

type Values = ReadonlyMap<string, string>
type Layers = readonly BrokerConfigLayer[]
type GroupType = keyof GroupSettings

const groupTypes: readonly GroupType[] = ['consumer', 'share', 'streams']

/**
 * If the heartbeat interval is not below the session timeout, it is reduced to allow this many
 * heartbeats per session.
 */
const heartbeatsPerSession = 3

/** Kafka also accepts an assignor's class name. */
const assignorClass =
  /^org\.apache\.kafka\.coordinator\.group\.(?:streams\.)?assignor\.(\w+?)(?:Task)?Assignor$/
const assignorName = (text: string): string => assignorClass.exec(text)?.[1]?.toLowerCase() ?? text
const knownAssignors = {
  consumer: ['uniform', 'range'],
  share: ['simple'],
  streams: ['sticky'],
} as const

function brokerValue(layers: Layers, key: string): ConfigValue {
  const def = must(brokerConfigDef(key), `${key} is not defined in any config table`)
  return parseConfigValueOrThrow(
    def,
    collectSynonyms([key], layers)[0]?.value ?? def.defaultValue ?? '',
  )
}

interface Bound {
  readonly key: string
  readonly value: number
}

/**
 * Returns the bounds of a numeric group config: `group.share.min.NAME` and `group.share.max.NAME`
 * for `share.NAME`. They are widened to include the broker's own value, so that setting only that
 * value is enough. A bound that has no key is infinite.
 */
function boundsOf(layers: Layers, name: string): { readonly min: Bound; readonly max: Bound } {
  const configured = Number(brokerValue(layers, `group.${name}`))
  const bound = (which: 'min' | 'max'): Bound => {
    const key = `group.${name.replace(/\.(num\.)?/, `.${which}.`)}`
    if (brokerConfigDef(key) === undefined)
      return { key, value: which === 'min' ? -Infinity : Infinity }
    return { key, value: Math[which](configured, Number(brokerValue(layers, key))) }
  }
  return { min: bound('min'), max: bound('max') }
}

/**
 * Clamps the override to this broker's bounds, because the controller validated it against its own.
 */
function effectiveValue(overrides: Values, layers: Layers, name: string): ConfigValue {
  const def = must(groupConfigs.get(name), `${name} is not a group config`)
  const [synonym] = def.brokerSynonyms
  const configured = overrides.get(name)
  if (synonym === undefined)
    return parseConfigValueOrThrow(def, configured ?? def.defaultValue ?? '')
  if (configured === undefined) return brokerValue(layers, synonym)
  const value = parseConfigValueOrThrow(def, configured)
  if (typeof value !== 'number') return value
  const { min, max } = boundsOf(layers, name)
  return Math.min(Math.max(value, min.value), max.value)
}

function membershipSettings(
  overrides: Values,
  layers: Layers,
  type: GroupType,
): MembershipSettings {
  const numericValue = (name: string): number =>
    Number(effectiveValue(overrides, layers, `${type}.${name}`))
  const sessionTimeoutMs = numericValue('session.timeout.ms')
  const intervalMs = numericValue('heartbeat.interval.ms')
  return {
    sessionTimeoutMs,
    heartbeatIntervalMs:
      intervalMs < sessionTimeoutMs
        ? intervalMs
        : Math.floor(sessionTimeoutMs / heartbeatsPerSession),
    assignmentIntervalMs: numericValue('assignment.interval.ms'),
    maxSize: Number(brokerValue(layers, `group.${type}.max.size`)),
  }
}

const assignorsIn = (layers: Layers, type: GroupType): string[] =>
  (brokerValue(layers, `group.${type}.assignors`) as readonly string[]).map(assignorName)

function resolve(overrides: Values, layers: Layers): GroupSettings {
  const value = (name: string): ConfigValue => effectiveValue(overrides, layers, name)
  const assignors = [...new Set(assignorsIn(layers, 'consumer'))].flatMap(name =>
    knownAssignors.consumer.filter(known => known === name),
  )
  const policy = brokerValue(layers, 'group.consumer.migration.policy')
  const reset = parseOffsetReset(String(value('share.auto.offset.reset')))
  return {
    consumer: {
      ...membershipSettings(overrides, layers, 'consumer'),
      assignors: assignors.length > 0 ? assignors : knownAssignors.consumer,
      migrationPolicy: policy as ConsumerGroupSettings['migrationPolicy'],
    },
    share: {
      ...membershipSettings(overrides, layers, 'share'),
      recordLockDurationMs: Number(value('share.record.lock.duration.ms')),
      deliveryCountLimit: Number(value('share.delivery.count.limit')),
      partitionMaxRecordLocks: Number(value('share.partition.max.record.locks')),
      autoOffsetReset: must(reset, 'cannot parse the validated share.auto.offset.reset value'),
      isolationLevel: value('share.isolation.level') as ShareGroupSettings['isolationLevel'],
      renewAcknowledgeEnable: value('share.renew.acknowledge.enable') === true,
    },
    streams: {
      ...membershipSettings(overrides, layers, 'streams'),
      initialRebalanceDelayMs: Number(value('streams.initial.rebalance.delay.ms')),
      taskOffsetIntervalMs: Number(value('streams.task.offset.interval.ms')),
      acceptableRecoveryLag: Math.min(
        Number(value('streams.acceptable.recovery.lag')),
        Number.MAX_SAFE_INTEGER,
      ),
      standbyReplicas: Number(value('streams.num.standby.replicas')),
      rackAwareTags: value('streams.rack.aware.assignment.tags') as readonly string[],
    },
  }
}

const cache = new LayeredCache<GroupSettings>(
  layers => resolve(noConfigs, layers),
  (overrides, _defaults, layers) => resolve(overrides, layers),
)

/**
 * Returns a group's effective config. It is cached, so this is cheap enough for every heartbeat,
 * and returns the same object until a relevant config changes. `staticConfig` must be the same map
 * in every call.
 */
export const resolveGroupSettings = (
  image: Image,
  staticConfig: Values,
  groupId: string,
  brokerId: BrokerId | null = null,
): GroupSettings => cache.get(image, staticConfig, brokerId, configKey('group', groupId))

function overrideProblem(layers: Layers, name: string, text: string): string | null {
  const def = groupConfigs.get(name)
  if (def === undefined) return `Unknown group config name: ${name}`
  const parsed = parseConfigValue(def, text)
  if (!parsed.ok) return parsed.error
  if (
    name === 'streams.assignor.name' &&
    !knownAssignors.streams.some(each => each === parsed.value)
  )
    return `${name} must be one of: ${knownAssignors.streams.join(', ')}`
  if (Array.isArray(parsed.value) && new Set(parsed.value).size < parsed.value.length)
    return `${name} must not contain duplicates`
  if (typeof parsed.value !== 'number' || def.brokerSynonyms.length === 0) return null
  const { min, max } = boundsOf(layers, name)
  const outOfBoundsMessage = (relation: string, { key, value }: Bound): string =>
    `${name} must be ${relation} than or equal to ${key}, which is ${value} on the controller`
  if (parsed.value < min.value) return outOfBoundsMessage('greater', min)
  return parsed.value > max.value ? outOfBoundsMessage('less', max) : null
}

function heartbeatProblem(overrides: Values, layers: Layers, type: GroupType): string | null {
  const session = `${type}.session.timeout.ms`
  const interval = `${type}.heartbeat.interval.ms`
  const sessionMs = Number(effectiveValue(overrides, layers, session))
  const intervalMs = Number(effectiveValue(overrides, layers, interval))
  if (intervalMs < sessionMs) return null
  return `${session} (${sessionMs}) must be greater than ${interval} (${intervalMs})`
}

/**
 * Validates a group's overrides, and returns an error message or null. Only the keys in `changed`
 * are checked, so that an old value that is now out of bounds does not block other changes.
 */
export function groupOverridesProblem(
  overrides: Values,
  changed: readonly string[],
  layers: Layers,
): string | null {
  for (const name of changed) {
    const text = overrides.get(name)
    const problem = text === undefined ? null : overrideProblem(layers, name, text)
    if (problem !== null) return problem
  }
  for (const type of groupTypes) {
    const keys = [`${type}.session.timeout.ms`, `${type}.heartbeat.interval.ms`]
    const isAffected =
      keys.some(key => changed.includes(key)) && keys.some(key => overrides.has(key))
    const problem = isAffected ? heartbeatProblem(overrides, layers, type) : null
    if (problem !== null) return problem
  }
  return null
}

/**
 * Returns warnings for static group configs that are ignored or adjusted. Kafka would fail to start
 * with them, but earlier releases accepted them.
 */
export function groupSettingsWarnings(staticConfig: Values): string[] {
  const layers = [{ source: configSources.STATIC_BROKER_CONFIG, values: staticConfig }]
  const protocolsKey = 'group.coordinator.rebalance.protocols'
  const hasClassic = (brokerValue(layers, protocolsKey) as readonly string[]).includes('classic')
  const protocolWarnings = hasClassic
    ? []
    : [`${protocolsKey} does not list classic, but that protocol is always enabled`]
  const typeWarnings = groupTypes.flatMap(type => {
    const known: readonly string[] = knownAssignors[type]
    const warnings = assignorsIn(layers, type)
      .filter(name => !known.includes(name))
      .map(
        name =>
          `group.${type}.assignors: ${name} is ignored; supported assignors: ${known.join(' and ')}`,
      )
    if (heartbeatProblem(noConfigs, layers, type) === null) return warnings
    const { heartbeatIntervalMs } = membershipSettings(noConfigs, layers, type)
    const why = `is not less than group.${type}.session.timeout.ms, so ${heartbeatIntervalMs} is used instead`
    return [...warnings, `group.${type}.heartbeat.interval.ms ${why}`]
  })
  return [...protocolWarnings, ...typeWarnings]
}
