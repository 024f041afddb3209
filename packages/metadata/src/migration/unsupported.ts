/**
 * Decides which parts of a Kafka cluster Trimaran does not support, for both the import and the
 * mirror. Messages never include a secret.
 */
import { parseConfigValue } from '../configs/config-def.ts'
import { configDefOf } from '../configs/config-tables.ts'
import { cordonedLogDirsKey } from '../configs/cordon.ts'
import { dynamicSecurityProblem } from '../configs/dynamic-security.ts'
import type { ConfigResourceType } from '../records.ts'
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

/** Returns why a dynamic config cannot be migrated, or null if it can. */
export function checkConfig(
  type: ConfigResourceType | undefined,
  name: string,
  key: string,
  value: string,
): PlanIssue | null {
  if (type === undefined)
    return planWarning(`Client metrics subscription ${name} is not supported and is not imported.`)
  const subject = `Config ${key} of ${name === '' ? 'all brokers' : `${type} ${name}`}`
  if (key === 'remote.storage.enable' && value.trim().toLowerCase() === 'true') {
    return planError(
      `Topic ${name} uses tiered storage, so its records are not all on disk. In Kafka, copy it to a topic without tiering and delete it.`,
    )
  }
  const brokerIssue = type === 'broker' ? checkBrokerConfig(subject, name, key, value) : null
  if (brokerIssue !== null) return brokerIssue
  const def = configDefOf(type, key)
  if (def === undefined || (type === 'broker' && def.dynamic === 'readOnly'))
    return planWarning(`${subject} is not supported and is not imported.`)
  const parsed = parseConfigValue(def, value)
  return parsed.ok ? null : planError(`${subject} must be changed in Kafka first. ${parsed.error}`)
}

function checkBrokerConfig(
  subject: string,
  name: string,
  key: string,
  value: string,
): PlanIssue | null {
  if (key === cordonedLogDirsKey && !['', '*'].includes(value.trim()))
    return planWarning(`${subject} names Kafka's directories and is not imported.`)
  if (key === 'min.insync.replicas' && name !== '')
    return planError(`${subject} is not supported. In Kafka, set it for all brokers or per topic.`)
  if (dynamicSecurityProblem(key, { isForAllBrokers: name === '', isSecured: true }) === null)
    return null
  return planError(
    `${subject} would not be enforced as a dynamic config. Move it to server.properties, and delete it in Kafka.`,
  )
}
