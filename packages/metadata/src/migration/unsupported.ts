/**
 * Decides which parts of a Kafka cluster Trimaran does not support, for both the import and the
 * mirror. Messages never include a secret.
 */
import { capitalize } from '@trimaran/common/format'
import { parseConfigValue } from '../configs/config-def.ts'
import { configDefOf } from '../configs/config-tables.ts'
import { cordonedLogDirsKey } from '../configs/cordon.ts'
import { dynamicSecurityProblem } from '../configs/dynamic-security.ts'
import type { ConfigResourceType } from '../records/records.ts'
import { planError, type PlanIssue, planWarning } from './plan-issues.ts'

/**
 * The resource types by the ID of Kafka's `ConfigResource.Type`. Type 16, client metrics
 * subscriptions, has no equivalent.
 */
export const configResourceTypes: ReadonlyMap<number, ConfigResourceType> = new Map([
  [2, 'topic'],
  [4, 'broker'],
  [32, 'group'],
] as const)

const notSupported = 'is not supported and is not copied.'

/** Returns why a dynamic config cannot be migrated, or null if it can. */
export function checkConfig(
  type: ConfigResourceType | undefined,
  name: string,
  key: string,
  value: string,
): PlanIssue | null {
  if (type === undefined)
    return planWarning(`Client metrics subscription ${name} is not supported and is not copied.`)
  const subject = `Config ${key} of ${name === '' ? 'all brokers' : `${type} ${name}`}`
  if (key === 'remote.storage.enable' && value.trim().toLowerCase() === 'true') {
    return planError(
      `Topic ${name} uses tiered storage, so its records are not all on disk. In Kafka, copy it to a topic without tiering and delete it.`,
    )
  }
  const brokerIssue = type === 'broker' ? checkBrokerConfig(subject, name, key, value) : null
  if (brokerIssue !== null) return brokerIssue
  const groupProblem = type === 'group' ? groupConfigProblem(key) : null
  if (groupProblem !== null) return planWarning(`${subject} ${groupProblem}`)
  const def = configDefOf(type, key)
  if (def === undefined || (type === 'broker' && def.dynamic === 'readOnly'))
    return planWarning(`${subject} ${notSupported}`)
  const parsed = parseConfigValue(def, value)
  if (parsed.ok) return null
  return planError(`${subject} must be changed on the source cluster first. ${parsed.error}`)
}

/** The configs of a streams group that Kafka Streams sets itself under the classic protocol. */
const streamsClientKeys: ReadonlySet<string> = new Set([
  'heartbeat.interval.ms',
  'num.standby.replicas',
  'rack.aware.assignment.tags',
  'session.timeout.ms',
])

/**
 * Completes a sentence about a group config that cannot be set at all, or returns null. The target
 * of a mirror may have no streams groups.
 */
export function groupConfigProblem(key: string, { hasStreamsGroups = true } = {}): string | null {
  const clientKey = /^streams\.(.*)/.exec(key)?.[1]
  if (clientKey === undefined || hasStreamsGroups)
    return configDefOf('group', key) === undefined ? notSupported : null
  if (!streamsClientKeys.has(clientKey)) return notSupported
  return `${notSupported} Set ${clientKey} in the application instead.`
}

/** Says what to do about a group whose type the target's release does not have. */
export function unsupportedGroupType(type: string, groupId: string): string {
  const advice =
    type === 'streams'
      ? ', so its application cannot start with group.protocol=streams. Upgrade the target, or run the application with group.protocol=classic, and set num.standby.replicas there if it needs standbys'
      : ''
  return `${capitalize(type)} group ${groupId} is not supported by the target${advice}. Only its committed offsets are copied.`
}

function checkBrokerConfig(
  subject: string,
  name: string,
  key: string,
  value: string,
): PlanIssue | null {
  if (key === cordonedLogDirsKey && !['', '*'].includes(value.trim()))
    return planWarning(`${subject} names Kafka's directories and is not copied.`)
  if (key === 'min.insync.replicas' && name !== '')
    return planError(`${subject} is not supported. In Kafka, set it for all brokers or per topic.`)
  if (dynamicSecurityProblem(key, { isForAllBrokers: name === '', isSecured: true }) === null)
    return null
  return planError(
    `${subject} would not be enforced as a dynamic config. Move it to server.properties, and delete it in Kafka.`,
  )
}
