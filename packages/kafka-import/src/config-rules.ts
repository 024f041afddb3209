/** Decides which of Kafka's dynamic configs are imported. Messages never include a secret. */
import {
  configDefOf,
  type ConfigResourceType,
  cordonKey,
  dynamicSecurityProblem,
  parseConfigValue,
} from '@trimaran/metadata'
import { type Finding, rejection, warning } from './findings.ts'

/**
 * The resource types by the ID of Kafka's `ConfigResource.Type`. Type 16, client metrics
 * subscriptions, has no equivalent.
 */
export const configResourceTypes: ReadonlyMap<number, ConfigResourceType> = new Map([
  [2, 'topic'],
  [4, 'broker'],
  [32, 'group'],
] as const)

/** Returns why a config is not imported, or null if it is. */
export function configFinding(
  type: ConfigResourceType | undefined,
  name: string,
  key: string,
  value: string,
): Finding | null {
  if (type === undefined)
    return warning(`Client metrics subscription ${name} is not supported and is not imported.`)
  const subject = `Config ${key} of ${name === '' ? 'all brokers' : `${type} ${name}`}`
  if (key === 'remote.storage.enable' && value.trim().toLowerCase() === 'true') {
    return rejection(
      `Topic ${name} uses tiered storage, so its records are not all on disk. In Kafka, copy it to a topic without tiering and delete it.`,
    )
  }
  const brokerFinding = type === 'broker' ? brokerConfigFinding(subject, name, key, value) : null
  if (brokerFinding !== null) return brokerFinding
  const def = configDefOf(type, key)
  if (def === undefined || (type === 'broker' && def.dynamic === 'readOnly'))
    return warning(`${subject} is not supported and is not imported.`)
  const parsed = parseConfigValue(def, value)
  return parsed.ok ? null : rejection(`${subject} must be changed in Kafka first. ${parsed.error}`)
}

function brokerConfigFinding(
  subject: string,
  name: string,
  key: string,
  value: string,
): Finding | null {
  if (key === cordonKey && !['', '*'].includes(value.trim()))
    return warning(`${subject} names Kafka's directories and is not imported.`)
  if (key === 'min.insync.replicas' && name !== '')
    return rejection(`${subject} is not supported. In Kafka, set it for all brokers or per topic.`)
  if (dynamicSecurityProblem(key, { isForAllBrokers: name === '', isSecured: true }) === null)
    return null
  return rejection(
    `${subject} would not be enforced as a dynamic config. Move it to server.properties, and delete it in Kafka.`,
  )
}
