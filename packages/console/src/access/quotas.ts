/** The console's routes that list, set and delete client quotas. */
import { checkNewQuotaEntity, describeQuotaMistake } from '@trimaran/admin/name-checks'
import {
  alterQuotas,
  clientQuotaKeys,
  describeQuotas,
  toQuotaFilter,
  ipQuotaKey,
  quotaEntityTypes,
  type QuotaEntity,
} from '@trimaran/admin/quotas'
import { printableShellQuote } from '@trimaran/common/printable'
import { quotaKinds, quotaQuantity } from '@trimaran/common/setting-units'
import { mistakeLabel, tableFilter } from '@trimaran/common/table-filter'
import { abbreviatedList, formatSize } from '@trimaran/diagnostics/format'
import { connectionArgs, equivalentCommand } from '../equivalent-command.ts'
import {
  listOf,
  mapOf,
  nullable,
  optional,
  paginate,
  paging,
  quantity,
  shape,
  text,
  type Input,
} from '../input.ts'
import { HttpError } from '../http-error.ts'
import { action, get, type RequestContext } from '../route.ts'
import { similarUserWarnings } from './similar-names.ts'

/** Null selects the default entity, which applies to all clients without their own quota. */
const name = optional(nullable(text({ mayBeEmpty: true })))
const entityField = shape({ user: name, 'client-id': name, ip: name })
type EntityInput = Input<{ entity: typeof entityField }>['entity']

function parseQuotaEntity(given: EntityInput): QuotaEntity {
  const types = quotaEntityTypes.filter(type => given[type] !== undefined)
  if (types.length === 0) throw new HttpError(400, 'Specify a user, a client ID or an IP address.')
  if (types.length > 1 && types.includes('ip'))
    throw new HttpError(400, 'An IP quota cannot be combined with a user or a client ID.')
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

/** `trimaran quotas` reads `*` as the default entity, and removes `User:` from a name. */
const isReadDifferentlyByCli = (entity: QuotaEntity): boolean =>
  Object.values(entity).includes('*') || entity.user?.startsWith('User:') === true

const scriptEntityTypes = { user: 'users', 'client-id': 'clients', ip: 'ips' }

function deleteCommand(context: RequestContext, entity: QuotaEntity, keys: string[]): string {
  if (!isReadDifferentlyByCli(entity))
    return equivalentCommand(context, 'quotas delete', keys, toCliOptions(entity))
  const args = [
    connectionArgs(context.settings, '--bootstrap-server'),
    ['--alter', '--delete-config', keys.join()],
    ...toQuotaFilter(entity).map(([type, entityName]) => [
      '--entity-type',
      scriptEntityTypes[type],
      typeof entityName === 'string' ? `--entity-name=${entityName}` : '--entity-default',
    ]),
  ]
  return `trimaran script kafka-configs ${args.flat().map(printableShellQuote).join(' ')}`
}

/** A byte rate has both forms, because the rounded one shows a mistaken unit but hides a change. */
function limitText(key: string, value: number): string {
  const { unit } = quotaQuantity(key)
  const number = value.toLocaleString('en', { maximumFractionDigits: 6 })
  if (unit === 'bytes/s') return `${formatSize(value)}/s (${number} bytes per second)`
  return `${number} ${unit === 'percent' ? '% of a thread' : unit}`
}

const setQuotas = action({
  input: { entity: entityField, values: mapOf(key => quantity(quotaQuantity(key))) },
  permissions: () => [['alterConfigs', 'cluster']],
  async preview(context, { entity: given, values }) {
    const entity = parseQuotaEntity(given)
    if (isReadDifferentlyByCli(entity))
      throw new HttpError(
        400,
        'Omit the User: prefix, and use null instead of * for the default entity. If the name really is * or starts with User:, set its quota with kafka-configs.',
      )
    const keys: readonly string[] = 'ip' in entity ? [ipQuotaKey] : clientQuotaKeys
    if (values.size === 0 || [...values.keys()].some(key => !keys.includes(key)))
      throw new HttpError(
        400,
        `Valid quotas for ${entityText(entity)} are ${abbreviatedList(keys, 9)}.`,
      )
    const [before] = await describeQuotas(context.client, toQuotaFilter(entity), true)
    if (before === undefined) checkNewQuotaEntity(entity)
    const settings = [...values].map(([key, value]) => `${key}=${value}`)
    return {
      sentences: [...values].map(([key, value]) => {
        const currentValue = before?.values[key]
        const old =
          currentValue === undefined ? '' : ` It is currently ${limitText(key, currentValue)}.`
        return `Sets ${key} for ${entityText(entity)} to ${limitText(key, value)} per node.${old}`
      }),
      warnings:
        typeof entity.user === 'string' ? await similarUserWarnings(context, entity.user) : [],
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
      command: deleteCommand(context, entity, keysToDelete),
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
      const matches = tableFilter(search)
      const rows = (await describeQuotas(client, [], false))
        .flatMap(({ entity, values }) => {
          const mistake = describeQuotaMistake(entity) ?? undefined
          return Object.entries(values).map(([key, value]) => ({ entity, key, value, mistake }))
        })
        .filter(({ entity, key, mistake }) =>
          matches([entityText(entity), key], [quotaKinds.get(key)?.[0], mistakeLabel(mistake)]),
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
