/** Validates the arguments of `startCluster` and of the test cluster's methods. */
import { types } from 'node:util'
import type { LogLevel } from '@trimaran/common'
import { groupConfigs, parseConfigValue, topicConfigs } from '@trimaran/metadata'
import { kindOfKey, nearestKey } from '@trimaran/config/known-keys'
import { formatValue, warn } from '../support/warnings.ts'
import {
  badConfig,
  booleanRule,
  checkIsOptionsObject,
  warnOnly,
  checkOptions,
  eachEntry,
  mustBe,
  isObject,
  optional,
  required,
  reportProblems,
  nonEmptyString,
  warnOnlyIf,
  unknownOptionMessage,
  integer,
} from '../support/arguments.ts'
import type { NewTopicOptions, OneWayCut, StartClusterOptions } from './options.ts'
import { securityRule } from './security-rules.ts'

const logLevels: Readonly<Record<LogLevel | 'silent', true>> = {
  trace: true,
  debug: true,
  info: true,
  warn: true,
  error: true,
  fatal: true,
  silent: true,
}

const isLogLevel = (value: unknown): boolean => Object.hasOwn(logLevels, String(value))

function configValueProblem(key: string, value: unknown): string | null {
  const isValid = typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value)
  return isValid ? null : `${key} must be a string, number or boolean, got ${formatValue(value)}`
}

const brokerConfig = eachEntry((key, value) => {
  const warning = configValueProblem(key, value)
  if (warning !== null) return { warning }
  if (kindOfKey(key) !== 'unknown') return null
  const nearest = nearestKey(key)
  return {
    warning: `unknown broker config '${key}'${nearest === null ? '' : `, use '${nearest}'`}`,
  }
})

const topicConfig = eachEntry((key, value) => {
  const def = topicConfigs.get(key)
  if (def === undefined) return unknownOptionMessage(key, topicConfigs.keys())
  const problem = configValueProblem(key, value)
  if (problem !== null) return problem
  const parsed = parseConfigValue(def, String(value))
  if (parsed.ok) return null
  return def.validText === '' ? parsed.error : `${parsed.error} (valid: ${def.validText})`
})

const groupConfig = eachEntry((key, value) =>
  groupConfigs.has(key)
    ? configValueProblem(key, value)
    : unknownOptionMessage(key, groupConfigs.keys()),
)

const isDigits = (value: unknown): boolean => typeof value === 'string' && /^[1-9]\d*$/.test(value)

/** As in Kafka, −1 selects the default. */
const countOrDefault = warnOnlyIf(
  value => value === null || isDigits(value),
  mustBe(
    'a positive integer',
    value => Number.isInteger(value) && (value === -1 || Number(value) > 0),
  ),
)

const nodeIds = mustBe(
  'an array of node IDs',
  value => Array.isArray(value) && value.every(id => Number.isInteger(id)),
)

const isPort = (value: number): boolean => Number.isInteger(value) && value >= 0 && value < 65_536
const portList = mustBe('an array of ports', value => Array.isArray(value) && value.every(isPort))
const host = mustBe('127.0.0.1 or 0.0.0.0', value => value === '127.0.0.1' || value === '0.0.0.0')

function isTieredStorage(value: unknown): boolean {
  if (!isObject(value)) return typeof value === 'boolean'
  const { directory, ...others } = value
  return typeof directory === 'string' && directory !== '' && Object.keys(others).length === 0
}

export function checkStartOptions(options: StartClusterOptions): void {
  if (options !== null && !checkIsOptionsObject('startCluster', 'nodes', options)) return
  checkOptions<StartClusterOptions>(
    'startCluster',
    {
      nodes: optional(integer('a positive integer', 1)),
      inMemory: optional(warnOnly(booleanRule)),
      directory: optional(warnOnlyIf(value => value === '', nonEmptyString('a directory path'))),
      logDirs: optional(integer('an integer from 1 to 32', 1, 32)),
      host: optional(warnOnly(host)),
      ports: optional(warnOnly(portList)),
      config: optional(brokerConfig),
      timing: optional(mustBe("'fast' or 'kafka'", value => value === 'fast' || value === 'kafka')),
      security: optional(securityRule),
      console: optional(booleanRule),
      registry: optional(booleanRule),
      tieredStorage: optional(mustBe('true, false or { directory: PATH }', isTieredStorage)),
      logLevel: optional(
        warnOnlyIf(
          value => value === null || isLogLevel(String(value as string).toLowerCase()),
          mustBe('a log level', isLogLevel),
        ),
      ),
    },
    options,
    {
      configs: 'config',
      brokers: 'nodes',
      port: 'ports',
      dir: 'directory',
      disks: 'logDirs',
      schemaRegistry: 'registry',
      tiering: 'tieredStorage',
      secure: 'security',
      sasl: 'security',
      ssl: 'security',
    },
  )
  checkCombinations(options)
}

function checkCombinations(options: StartClusterOptions): void {
  const { nodes = 3, inMemory = true, directory, ports } = options
  if (!inMemory && directory === undefined) {
    throw badConfig('startCluster', ['directory is required with inMemory: false'])
  }
  if (inMemory && directory !== undefined)
    warn('startCluster: directory is ignored unless inMemory is false')
  if (options.config?.['log.dirs'] !== undefined)
    warn('startCluster: log.dirs is ignored; use the options directory and logDirs')
  if (Array.isArray(ports) && ports.length < nodes)
    warn(
      `startCluster: ports lists ${ports.length} for ${nodes} nodes; the other nodes use free ports`,
    )
}

export function checkNewTopic(options: NewTopicOptions): void {
  checkOptions<NewTopicOptions>(
    'createTopic',
    {
      name: required(nonEmptyString('a topic name')),
      partitions: optional(countOrDefault),
      replicationFactor: optional(countOrDefault),
      configs: optional(topicConfig),
    },
    options,
    {
      topic: 'name',
      numPartitions: 'partitions',
      replicas: 'replicationFactor',
      config: 'configs',
      configEntries: 'configs',
    },
  )
}

export function checkOneWayPartition(cut: OneWayCut): void {
  const side = required(warnOnlyIf(types.isSet, nodeIds))
  checkOptions<OneWayCut>('partitionOneWay', { from: side, to: side }, cut)
}

export function checkBootstrapNodeIds(contacts: readonly number[]): void {
  reportProblems('addNode', nodeIds(contacts, 'contacts'))
}

export function checkGroupsOfNodes(groups: readonly (readonly number[])[]): void {
  if (groups.length === 0)
    warn(
      'partition: no nodes given, so the call has no effect; for example, use partition([1], [2, 3])',
    )
  const problems = groups.flatMap(group => nodeIds(group, 'each argument'))
  if (problems.length > 0)
    reportProblems('partition', [...problems, 'for example, partition([1], [2, 3])'])
}

export function checkName(
  method: string,
  kind: 'topic' | 'group' | 'transaction',
  name: string,
): void {
  reportProblems(method, required(nonEmptyString(`a ${kind} name`))(name, kind))
}

/** The controller validates the values, because their bounds depend on the cluster's config. */
export function checkGroupSettings(group: string, settings: unknown): void {
  checkName('configureGroup', 'group', group)
  reportProblems('configureGroup', required(groupConfig)(settings, 'settings'))
}

export function checkAdvance(byMs: number): void {
  if (!Number.isFinite(byMs) || byMs < 0)
    throw badConfig('clock.advance', [
      `expected a non-negative number of milliseconds, got ${byMs}`,
    ])
}

/** A timestamp earlier than this is most likely a duration passed by mistake. */
const earliestMs = Date.UTC(2000, 0)

/** Returns the date in milliseconds since 1970. */
export function checkDate(method: string, to: Date | number): number {
  const ms = types.isDate(to) ? to.getTime() : to
  if (!Number.isFinite(ms))
    throw badConfig(method, [
      `expected a Date or a timestamp in milliseconds, got ${formatValue(to)}`,
    ])
  if (typeof to === 'number' && ms < earliestMs) {
    const when = new Date(ms).toISOString()
    throw badConfig(method, [`${to} is ${when}; to jump by a duration, add it to clock.nowMs()`])
  }
  return ms
}

const partitionRules = {
  topic: required(nonEmptyString('a topic name')),
  partition: required(integer('a partition number')),
}

export function checkPartition(method: string, topic: string, partition: number): void {
  checkOptions(method, partitionRules, { topic, partition })
}

/** Only warns, because `leaderOf` returns null for anything that is not a partition. */
export function checkLeaderOf(topic: string, partition: number): void {
  reportProblems('leaderOf', [
    ...warnOnly(partitionRules.topic)(topic, 'topic'),
    ...warnOnly(partitionRules.partition)(partition, 'partition'),
  ])
}
