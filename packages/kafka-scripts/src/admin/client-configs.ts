/**
 * The part of kafka-configs.sh for users, client ids and IP addresses: quotas and SCRAM
 * credentials.
 */
import type { ConfigChange } from '@trimaran/admin/configs'
import {
  alterQuotas,
  clientQuotaKeys,
  describeQuotas,
  ipQuotaKey,
  type QuotaEntity,
  quotaEntityTypes,
  type QuotaFilter,
} from '@trimaran/admin/quotas'
import {
  checkCredential,
  deleteCredential,
  describeUsers,
  isScramMechanism,
  type NewCredential,
  scramIterations,
  setCredential,
} from '@trimaran/admin/users'
import type { ClusterClient } from '@trimaran/client'
import { formatJavaDouble } from '@trimaran/dump/java-decimal'
import { must } from '@trimaran/common'
import { printable } from '@trimaran/common/printable'
import { UsageError } from '@trimaran/common/tool'
import type { ScramMechanism } from '@trimaran/protocol'
import { printLine } from '@trimaran/terminal/output'
import { type Entity, singularEntityType } from './config-entity.ts'

const quotaTypeByEntityType = { users: 'user', clients: 'client-id', ips: 'ip' } as const

/** A user, client id or IP address. A user and a client id can combine into one quota entity. */
export type ClientEntity = Entity & { readonly type: keyof typeof quotaTypeByEntityType }

export const isClientEntity = (entity: Entity): entity is ClientEntity =>
  entity.type in quotaTypeByEntityType

const buildQuotaFilter = (entities: readonly ClientEntity[]): QuotaFilter =>
  entities.map(({ type, name }) => [quotaTypeByEntityType[type], name === '' ? null : name])

function entityText(entity: QuotaEntity): string {
  const texts = quotaEntityTypes.flatMap(type => {
    const name = entity[type]
    const title = type === 'user' ? 'user-principal' : type
    if (name === undefined) return []
    return [name === null ? `the default ${title}` : `${title} '${name}'`]
  })
  return texts.join(', ')
}

export async function describeClient(
  client: ClusterClient,
  entities: readonly ClientEntity[],
): Promise<void> {
  for (const { entity, values } of await describeQuotas(client, buildQuotaFilter(entities), true)) {
    const texts = Object.entries(values).map(([key, value]) => `${key}=${formatJavaDouble(value)}`)
    printLine(printable(`Quota configs for ${entityText(entity)} are ${texts.join(', ')}`))
  }
  const [user, other] = entities
  if (user?.type !== 'users' || user.name === '' || other !== undefined) return
  const names = user.name === undefined ? [] : [user.name]
  for (const { name, credentials } of await describeUsers(client, names)) {
    const texts = credentials.map(each => `${each.mechanism}=iterations=${each.iterations}`)
    printLine(
      printable(`SCRAM credential configs for user-principal '${name}' are ${texts.join(', ')}`),
    )
  }
}

export async function alterClient(
  client: ClusterClient,
  entities: readonly ClientEntity[],
  changes: readonly ConfigChange[],
): Promise<void> {
  const { type, name = '' } = must(entities[0], 'an entity must have at least one part')
  if (changes.some(([key]) => isScramMechanism(key))) await alterScram(client, entities, changes)
  else
    await alterQuotas(
      client,
      Object.fromEntries(buildQuotaFilter(entities)),
      parseQuotas(type, changes),
    )
  printLine(
    name === ''
      ? `Completed updating default config for ${type} in the cluster.`
      : `Completed updating config for ${singularEntityType(type)} ${printable(name)}.`,
  )
}

function parseQuotas(type: ClientEntity['type'], changes: readonly ConfigChange[]) {
  const keys: readonly string[] = type === 'ips' ? [ipQuotaKey] : clientQuotaKeys
  return changes.map(([key, text]) => {
    if (!keys.includes(key))
      throw new UsageError(
        `Invalid config names: ${key}. Valid quotas for ${type} are ${keys.join(', ')}.`,
      )
    if (text === null) return [key, null] as const
    if (text !== '' && Number.isFinite(Number(text))) return [key, Number(text)] as const
    throw new UsageError(`Cannot parse quota configuration value for ${key}: ${text}`)
  })
}

async function alterScram(
  client: ClusterClient,
  [user, other]: readonly ClientEntity[],
  changes: readonly ConfigChange[],
): Promise<void> {
  if (user?.type !== 'users' || !user.name || other !== undefined)
    throw new UsageError(
      'SCRAM credentials require a single user: --entity-type users --entity-name.',
    )
  const steps = changes.map(([key, text]) => {
    if (isScramMechanism(key)) return text === null ? key : parseCredential(key, text)
    throw new UsageError(
      "Cannot alter both quota and SCRAM credential configs simultaneously for 'users'.",
    )
  })
  for (const step of steps) {
    if (typeof step === 'string') await deleteCredential(client, user.name, step)
    else await setCredential(client, user.name, step)
  }
}

function parseCredential(mechanism: ScramMechanism, text: string): NewCredential {
  const [, count, password] = /^(?:iterations=(-?\d+),)?password=(.*)$/s.exec(text) ?? []
  if (password === undefined)
    throw new UsageError(
      `Invalid credential property ${mechanism}. Expected ${mechanism}=[iterations=8192,password=…].`,
    )
  const iterations = count === undefined || count === '-1' ? scramIterations.min : Number(count)
  checkCredential({ mechanism, password, iterations })
  return { mechanism, password, iterations }
}
