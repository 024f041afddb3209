import { types } from 'node:util'
import type { LogLevel } from '@trimaran/common'
import { groupConfigs, parseConfigValue, topicConfigs } from '@trimaran/metadata'
import { kindOfKey, nearestKey } from '@trimaran/config/known-keys'
import { shown, warn } from '../warnings.ts'
import {
  bad,
  check,
  each,
  is,
  isObject,
  may,
  must,
  report,
  text,
  tolerating,
  unknownName,
  whole,
} from './arguments.ts'
import type { Rule } from './arguments.ts'
import type { NewTopicOptions, OneWayCut, StartClusterOptions } from './options.ts'
import { security } from './security-rules.ts'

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

const isValue = (value: unknown): boolean =>
  typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value)

const brokerConfig = each((key, value) => {
  if (!isValue(value)) return { warning: `${key}: ${shown(value)} is no value` }
  if (kindOfKey(key) !== 'unknown') return null
  const nearest = nearestKey(key)
  return {
    warning: `there is no broker key '${key}'${nearest === null ? '' : `, use '${nearest}'`}`,
  }
})

const topicConfig = each((key, value) => {
  const def = topicConfigs.get(key)
  if (def === undefined) return unknownName(key, topicConfigs.keys())
  if (!isValue(value)) return `${key}: ${shown(value)} is no value`
  const parsed = parseConfigValue(def, String(value))
  if (parsed.ok) return null
  return def.validText === '' ? parsed.error : `${parsed.error} (valid: ${def.validText})`
})

const always = (): boolean => true
const isDigits = (value: unknown): boolean => typeof value === 'string' && /^[1-9]\d*$/.test(value)

/** −1 is Kafka's way to ask for the default. */
const countOrDefault = (what: string): Rule =>
  tolerating(
    value => value === null || isDigits(value),
    is(what, value => Number.isInteger(value) && (value === -1 || Number(value) > 0)),
  )

const nodeIds = is(
  'list of node ids',
  value => Array.isArray(value) && value.every(id => Number.isInteger(id)),
)

export function checkStart(options: StartClusterOptions): void {
  const given: unknown = options
  if (given !== null && !isObject(given)) {
    warn(`startCluster: ${shown(options)} is no object of options, as in { nodes: … }`)
    return
  }
  check<StartClusterOptions>(
    'startCluster',
    {
      nodes: may(whole('number of nodes', 1)),
      inMemory: may(
        tolerating(
          always,
          is('true or false', value => typeof value === 'boolean'),
        ),
      ),
      directory: may(tolerating(value => value === '', text('path of a directory'))),
      ports: may(
        tolerating(
          always,
          is(
            'list of ports',
            value =>
              Array.isArray(value) &&
              value.every(port => Number.isInteger(port) && port >= 0 && port < 65_536),
          ),
        ),
      ),
      config: may(brokerConfig),
      security: may(security),
      console: may(is('true or false', value => typeof value === 'boolean')),
      logLevel: may(
        tolerating(
          value => value === null || isLogLevel(String(value as string).toLowerCase()),
          is('log level', isLogLevel),
        ),
      ),
    },
    options,
    {
      configs: 'config',
      brokers: 'nodes',
      port: 'ports',
      dir: 'directory',
      secure: 'security',
      sasl: 'security',
      ssl: 'security',
    },
  )
  const { nodes = 3, inMemory = true, directory, ports } = options
  if (!inMemory && directory === undefined) {
    throw bad('startCluster', [
      'directory: where shall a cluster that is not in memory keep its data?',
    ])
  }
  if (inMemory && directory !== undefined)
    warn(
      'startCluster: directory: a cluster in memory keeps nothing there; give inMemory: false, too',
    )
  if (Array.isArray(ports) && ports.length < nodes)
    warn(`startCluster: ports: ${ports.length} for ${nodes} nodes; the others take free ones`)
}

export function checkNewTopic(options: NewTopicOptions): void {
  check<NewTopicOptions>(
    'createTopic',
    {
      name: must(text('name of a topic')),
      partitions: may(countOrDefault('number of partitions')),
      replicationFactor: may(countOrDefault('number of replicas')),
      configs: may(topicConfig),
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

export function checkCut(cut: OneWayCut): void {
  const side = must(tolerating(types.isSet, nodeIds))
  check<OneWayCut>('partitionOneWay', { from: side, to: side }, cut)
}

export function checkContacts(contacts: readonly number[]): void {
  report('addNode', nodeIds(contacts, 'contacts'))
}

export function checkGroupsOfNodes(groups: readonly (readonly number[])[]): void {
  if (groups.length === 0)
    warn('partition: no link is cut; name nodes, as in partition([1], [2, 3])')
  const problems = groups.flatMap(group => nodeIds(group, 'a group of nodes'))
  if (problems.length > 0) report('partition', [...problems, 'as in partition([1], [2, 3])'])
}

export function checkName(
  verb: string,
  what: 'topic' | 'group' | 'transaction',
  name: string,
): void {
  report(verb, must(text(`name of a ${what}`))(name, what))
}

/** The controller checks the values, since their bounds are settings of the cluster. */
export function checkGroupSettings(group: string, settings: unknown): void {
  checkName('configureGroup', 'group', group)
  const known = each((key, value) => {
    if (!groupConfigs.has(key)) return unknownName(key, groupConfigs.keys())
    return isValue(value) ? null : `${key}: ${shown(value)} is no value`
  })
  report('configureGroup', must(known)(settings, 'settings'))
}

/** A number that means an earlier date is most likely a duration. */
const earliestMs = Date.UTC(2000, 0)

/** Returns the date in milliseconds since 1970. */
export function checkDate(verb: string, to: Date | number): number {
  const ms = types.isDate(to) ? to.getTime() : to
  if (!Number.isFinite(ms)) throw bad(verb, [`${shown(to)} is no date`])
  if (typeof to === 'number' && ms < earliestMs) {
    const when = new Date(ms).toISOString()
    throw bad(verb, [`${to} is ${when}; for a distance add it to clock.nowMs()`])
  }
  return ms
}

const partitionRules = { topic: must(text('name of a topic')), partition: must(whole('partition')) }

export function checkPartition(verb: string, topic: string, partition: number): void {
  check(verb, partitionRules, { topic, partition })
}

/** `leaderOf` answers null for whatever is no partition. */
export function checkLeaderOf(topic: string, partition: number): void {
  report('leaderOf', [
    ...tolerating(always, partitionRules.topic)(topic, 'topic'),
    ...tolerating(always, partitionRules.partition)(partition, 'partition'),
  ])
}
