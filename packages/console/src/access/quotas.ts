/** The console's routes that list, set and delete client quotas. */
import {
  alterQuotas,
  clientQuotaKeys,
  describeQuotas,
  toQuotaFilter,
  ipQuotaKey,
  quotaEntityTypes,
  type QuotaEntity,
} from '@trimaran/admin/quotas'
import { abbreviatedList } from '@trimaran/diagnostics/format'
import { equivalentCommand } from '../equivalent-command.ts'
import {
  decimal,
  listOf,
  mapOf,
  nullable,
  optional,
  paginate,
  paging,
  shape,
  text,
  type Input,
} from '../input.ts'
import { HttpError } from '../http-error.ts'
import { action, get } from '../route.ts'

/** Null selects the default entity, which applies to all clients without their own quota. */
const name = optional(nullable(text({ mayBeEmpty: true })))
const entityField = shape({ user: name, 'client-id': name, ip: name })
type EntityInput = Input<{ entity: typeof entityField }>['entity']

function parseQuotaEntity(given: EntityInput): QuotaEntity {
  const types = quotaEntityTypes.filter(type => given[type] !== undefined)
  if (types.length === 0) throw new HttpError(400, 'Specify a user, a client ID or an IP address.')
  if (types.length > 1 && types.includes('ip'))
    throw new HttpError(400, 'An IP quota cannot be combined with a user or a client ID.')
  // The equivalent `trimaran quotas` command would interpret these names differently.
  if (types.some(type => given[type] === '*') || given.user?.startsWith('User:') === true)
    throw new HttpError(
      400,
      'Omit the User: prefix, and use null instead of * for the default entity. If the name really is * or starts with User:, set its quota with kafka-configs.',
    )
  return Object.fromEntries(types.map(type => [type, given[type]]))
}

const typeLabels = { user: 'user', 'client-id': 'client ID', ip: 'IP address' }

const entityText = (entity: QuotaEntity): string =>
  toQuotaFilter(entity)
    .map(([type, entityName]) =>
      entityName === null ? `the default ${typeLabels[type]}` : `${typeLabels[type]} ${entityName}`,
    )
    .join(' with ')

const toCliOptions = (entity: QuotaEntity) =>
  Object.fromEntries(toQuotaFilter(entity).map(([type, entityName]) => [type, entityName ?? '*']))

const setQuotas = action({
  input: { entity: entityField, values: mapOf(decimal({ min: 0.001 })) },
  permissions: () => [['alterConfigs', 'cluster']],
  async preview(context, { entity: given, values }) {
    const entity = parseQuotaEntity(given)
    const keys: readonly string[] = 'ip' in entity ? [ipQuotaKey] : clientQuotaKeys
    if (values.size === 0 || [...values.keys()].some(key => !keys.includes(key)))
      throw new HttpError(
        400,
        `Valid quotas for ${entityText(entity)} are ${abbreviatedList(keys, 9)}.`,
      )
    const [before] = await describeQuotas(context.client, toQuotaFilter(entity), true)
    const settings = [...values].map(([key, value]) => `${key}=${value}`)
    return {
      sentences: [...values].map(([key, value]) => {
        const currentValue = before?.values[key]
        const old =
          currentValue === undefined ? '' : ` (currently ${currentValue.toLocaleString('en')})`
        return `Sets ${key} for ${entityText(entity)} to ${value.toLocaleString('en')} per node${old}.`
      }),
      command: equivalentCommand(context, 'quotas set', settings, toCliOptions(entity)),
    }
  },
  async run({ client }, { entity, values }) {
    await alterQuotas(client, parseQuotaEntity(entity), [...values])
    return { sentence: `Set the quotas for ${entityText(parseQuotaEntity(entity))}.` }
  },
})

const deleteQuotas = action({
  /** Without keys, deletes all of the entity's quotas. */
  input: { entity: entityField, keys: optional(listOf(text(), { max: 10 }), []) },
  permissions: () => [['alterConfigs', 'cluster']],
  async preview(context, { entity: given, keys }) {
    const entity = parseQuotaEntity(given)
    const [found] = await describeQuotas(context.client, toQuotaFilter(entity), true)
    const present = Object.keys(found?.values ?? {})
    if (present.length === 0 || keys.some(key => !present.includes(key)))
      throw new HttpError(404, `There is no such quota for ${entityText(entity)}.`)
    const keysToDelete = keys.length === 0 ? present : [...new Set(keys)]
    return {
      sentences: [
        `Deletes the quota ${abbreviatedList(keysToDelete, 9)} for ${entityText(entity)}.`,
      ],
      command: equivalentCommand(context, 'quotas delete', keysToDelete, toCliOptions(entity)),
      unwanted: keysToDelete,
    }
  },
  async run({ client }, { entity }, { unwanted }) {
    await alterQuotas(
      client,
      parseQuotaEntity(entity),
      unwanted.map(key => [key, null]),
    )
    return { sentence: `Deleted ${abbreviatedList(unwanted, 9)}.` }
  },
})

export const quotaRoutes = {
  quotas: get({
    input: { search: optional(text({ mayBeEmpty: true }), ''), ...paging },
    permissions: () => [['describeConfigs', 'cluster']],
    async handle({ client, denialReason }, { search, ...page }) {
      const rows = (await describeQuotas(client, [], false))
        .filter(({ entity }) => entityText(entity).toLowerCase().includes(search.toLowerCase()))
        .flatMap(({ entity, values }) =>
          Object.entries(values).map(([key, value]) => ({ entity, key, value })),
        )
      return {
        ...paginate(rows, page),
        /** The reason why the user may not make changes, or null. */
        whyNot: await denialReason([['alterConfigs', 'cluster']]),
        atMs: Date.now(),
      }
    },
  }),
  'actions/set-quotas': setQuotas,
  'actions/delete-quotas': deleteQuotas,
}
