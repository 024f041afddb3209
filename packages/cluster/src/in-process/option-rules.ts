import { types } from 'node:util'
import type { LogLevel } from '@trimaran/common'
import { parseConfigValue, topicConfigs } from '@trimaran/metadata'
import { kindOfKey, nearestKey } from '@trimaran/server/config/known-keys'
import { bad, check, each, is, may, must, shown, text, unknownName, whole } from './arguments.ts'
import type { Rule } from './arguments.ts'
import type { NewTopicOptions, OneWayCut, StartClusterOptions } from './options.ts'

const logLevels: Readonly<Record<LogLevel | 'silent', true>> = {
  trace: true,
  debug: true,
  info: true,
  warn: true,
  error: true,
  fatal: true,
  silent: true,
}

const isValue = (value: unknown): boolean =>
  typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value)

const brokerConfig = each((key, value) => {
  if (!isValue(value)) return `${key}: ${shown(value)} is no value`
  if (kindOfKey(key) !== 'unknown') return null
  const nearest = nearestKey(key)
  return `there is no broker key '${key}'${nearest === null ? '' : `, use '${nearest}'`}`
})

const topicConfig = each((key, value) => {
  const def = topicConfigs.get(key)
  if (def === undefined) return unknownName(key, topicConfigs.keys())
  if (!isValue(value)) return `${key}: ${shown(value)} is no value`
  const parsed = parseConfigValue(def, String(value))
  if (parsed.ok) return null
  return def.validText === '' ? parsed.error : `${parsed.error} (valid: ${def.validText})`
})

/** −1 is Kafka's way to ask for the default. */
const countOrDefault = (what: string): Rule =>
  is(what, value => Number.isInteger(value) && (value === -1 || Number(value) > 0))

const nodeIds = is(
  'list of node ids',
  value => Array.isArray(value) && value.every(id => Number.isInteger(id)),
)

export function checkStart(options: StartClusterOptions): void {
  check<StartClusterOptions>(
    'startCluster',
    {
      nodes: may(whole('number of nodes', 1)),
      inMemory: may(is('true or false', value => typeof value === 'boolean')),
      directory: may(text('path of a directory')),
      ports: may(
        is(
          'list of ports',
          value =>
            Array.isArray(value) &&
            value.every(port => Number.isInteger(port) && port >= 0 && port < 65_536),
        ),
      ),
      config: may(brokerConfig),
      logLevel: may(is('log level', value => Object.hasOwn(logLevels, String(value)))),
    },
    options,
    { configs: 'config', brokers: 'nodes', port: 'ports', dir: 'directory' },
  )
  const { nodes = 3, inMemory = true, directory, ports } = options
  if (!inMemory && directory === undefined) {
    throw bad('startCluster', [
      'directory: where shall a cluster that is not in memory keep its data?',
    ])
  }
  if (inMemory && directory !== undefined) {
    throw bad('startCluster', [
      'directory: a cluster in memory keeps nothing there; give inMemory: false, too',
    ])
  }
  if (ports !== undefined && ports.length < nodes) {
    throw bad('startCluster', [`ports: ${ports.length} for ${nodes} nodes; each needs one`])
  }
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
  check<OneWayCut>('partitionOneWay', { from: must(nodeIds), to: must(nodeIds) }, cut)
}

export function checkContacts(contacts: readonly number[]): void {
  const problems = nodeIds(contacts, 'contacts')
  if (problems.length > 0) throw bad('addNode', problems)
}

export function checkGroupsOfNodes(groups: readonly (readonly number[])[]): void {
  if (groups.length === 0) throw bad('partition', ['which nodes? As in partition([1], [2, 3])'])
  const problems = groups.flatMap(group => nodeIds(group, 'a group of nodes'))
  if (problems.length > 0) throw bad('partition', [...problems, 'as in partition([1], [2, 3])'])
}

export function checkName(verb: string, what: 'topic' | 'group', name: string): void {
  const problems = must(text(`name of a ${what}`))(name, what)
  if (problems.length > 0) throw bad(verb, problems)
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

export function checkPartition(verb: string, topic: string, partition: number): void {
  const rules = { topic: must(text('name of a topic')), partition: must(whole('partition')) }
  check(verb, rules, { topic, partition })
}
