/** Parses the entity options of kafka-configs.sh. */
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

/** The entity types that support --entity-default. */
const typesWithDefaults = ['brokers', 'users', 'clients', 'ips'] as const

/**
 * A config entity. An undefined name means all entities of the type, and an empty name means the
 * default entity.
 */
export interface Entity {
  readonly type: EntityType
  readonly name: string | undefined
}

export const entityOptions = [
  'entity-type',
  'entity-name',
  'entity-default',
  ...Object.values(shortForms),
  ...typesWithDefaults.map(type => `${shortForms[type]}-defaults`),
]

/**
 * Returns the entities selected by the options. --alter requires exactly one, or a user and client
 * id pair.
 */
export function parseEntities(options: ScriptOptions, args: readonly string[]): Entity[] {
  const short = shortEntities(options)
  const requested = [
    ...options.all('entity-type').map(parseEntityType),
    ...short.map(({ type }) => type),
  ]
  const [type] = requested
  if (type === undefined) throw new UsageError('At least one entity type must be specified')
  if (new Set(requested).size < requested.length)
    throw new UsageError(`Duplicate entity type(s) specified: ${requested.join(',')}`)
  if (requested.length > 1 && requested.toSorted().join() !== 'clients,users')
    throw new UsageError("Only 'users' and 'clients' entity types may be specified together")
  if (short.length > 0 && options.names.some(name => name.startsWith('entity-')))
    throw new UsageError(
      '--entity-{type,name,default} should not be used in conjunction with specific entity flags',
    )
  if (short.length > 0) return short
  if (options.has('entity-default') && !typesWithDefaults.some(each => each === type))
    throw new UsageError(`--entity-default must not be specified with ${type}`)
  const names = options.all('entity-name').map(name => checkedName('entity-name', name))
  // Names pair with types by position, so the order and number of --entity-default options matter.
  const defaults = args.filter(arg => /^--?entity-d/.test(arg)).map(() => '')
  const isDefaultFirst = options.names.find(name => /^entity-[nd]/.test(name)) === 'entity-default'
  if (options.has('entity-default')) names.splice(isDefaultFirst ? 0 : Infinity, 0, ...defaults)
  const isAllNamed = names.length === requested.length
  if (options.has('alter') ? !isAllNamed : requested.length > 1 && names.length > requested.length)
    throw new UsageError('An entity name must be specified for every entity type, and only one')
  if (requested.length > 1)
    return requested.map((each, index) => ({ type: each, name: names[index] }))
  return names.length === 0 ? [{ type, name: undefined }] : names.map(name => ({ type, name }))
}

function parseEntityType(text: string): EntityType {
  const type = types.find(each => each === text)
  if (type !== undefined) return type
  throw new UsageError(
    `Invalid entity type ${text}, the entity type must be one of ${types.join(', ')}`,
  )
}

/**
 * Rejects an empty name, as from an unset shell variable, which would select the cluster-wide
 * default.
 */
function checkedName(option: string, name: string): string {
  if (name === '') throw new UsageError(`--${option} must not be empty.`)
  return name
}

function shortEntities(options: ScriptOptions): Entity[] {
  const named = types.flatMap(type =>
    options
      .all(shortForms[type])
      .map(name => ({ type, name: checkedName(shortForms[type], name) })),
  )
  const defaults = typesWithDefaults.filter(type => options.has(`${shortForms[type]}-defaults`))
  return [...named, ...defaults.map(type => ({ type, name: '' }))]
}

/** Turns `topics` into `topic`. */
export const singularEntityType = (type: EntityType): string => type.replace(/s$/, '')
