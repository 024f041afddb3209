import { UsageError } from '@trimaran/common/tool'
import type { ScriptOptions } from '../options.ts'

/** Maps each value of --entity-type to the option that is its short form. */
const shortForms = {
  topics: 'topic',
  brokers: 'broker',
  'broker-loggers': 'broker-logger',
  users: 'user',
  clients: 'client',
  ips: 'ip',
  groups: 'group',
  'client-metrics': 'client-metrics',
} as const
export type EntityType = keyof typeof shortForms
const types = Object.keys(shortForms) as EntityType[]

/** Types with default settings, for entities that have none of their own. */
const withDefaults = ['brokers', 'users', 'clients', 'ips'] as const

/** The entity whose settings are meant. No name means every entity of the type, and the empty name the defaults. */
export interface Entity {
  readonly type: EntityType
  readonly name: string | undefined
}

export function entityOf(options: ScriptOptions): Entity {
  const [asked] = options.all('entity-type')
  if (asked !== undefined) {
    const type = types.find(each => each === asked)
    if (type === undefined)
      throw new UsageError(
        `Invalid entity type ${asked}, the entity type must be one of ${types.join(', ')}`,
      )
    const [name] = options.all('entity-name')
    return { type, name: name ?? (options.has('entity-default') ? '' : undefined) }
  }
  for (const type of types) {
    const name = options.one(shortForms[type])
    if (name !== undefined) return { type, name }
  }
  const byDefault = withDefaults.find(type => options.has(`${shortForms[type]}-defaults`))
  if (byDefault !== undefined) return { type: byDefault, name: '' }
  throw new UsageError('At least one entity type must be specified')
}

/** Turns `topics` into `topic`. */
export const singular = (type: EntityType): string => type.replace(/s$/, '')
