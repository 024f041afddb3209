import {
  alterQuotas,
  clientQuotaKeys,
  describeQuotas,
  filterOf,
  ipQuotaKey,
  quotaEntityTypes,
  type QuotaEntity,
} from '@trimaran/admin/quotas'
import { someOf } from '@trimaran/diagnostics/words'
import { equalCommand } from '../equal-command.ts'
import {
  decimal,
  listOf,
  mapOf,
  nullable,
  optional,
  pageOf,
  paging,
  shape,
  text,
  type Input,
} from '../input.ts'
import { Refusal } from '../refusal.ts'
import { action, get } from '../route.ts'

/** Null stands for each that has no quota of its own. */
const name = optional(nullable(text({ mayBeEmpty: true })))
const entityField = shape({ user: name, 'client-id': name, ip: name })
type GivenEntity = Input<{ entity: typeof entityField }>['entity']

function entityOf(given: GivenEntity): QuotaEntity {
  const types = quotaEntityTypes.filter(type => given[type] !== undefined)
  if (types.length === 0) throw new Refusal(400, 'Name a user, a client id or an address.')
  if (types.length > 1 && types.includes('ip'))
    throw new Refusal(400, 'The quota of an address cannot name a user or a client id too.')
  // The verb `quotas` would take these names for others.
  if (types.some(type => given[type] === '*') || given.user?.startsWith('User:') === true)
    throw new Refusal(
      400,
      'Write a user without User:, and the default as null. For other names use kafka-configs.',
    )
  return Object.fromEntries(types.map(type => [type, given[type]]))
}

const typeWords = { user: 'user', 'client-id': 'client id', ip: 'address' }

const entityText = (entity: QuotaEntity): string =>
  filterOf(entity)
    .map(([type, own]) =>
      own === null ? `the default ${typeWords[type]}` : `${typeWords[type]} ${own}`,
    )
    .join(' with ')

const optionsOf = (entity: QuotaEntity) =>
  Object.fromEntries(filterOf(entity).map(([type, own]) => [type, own ?? '*']))

const setQuotas = action({
  input: { entity: entityField, values: mapOf(decimal({ min: 0.001 })) },
  needs: () => [['alterConfigs', 'cluster']],
  async preview(visit, { entity: given, values }) {
    const entity = entityOf(given)
    const keys: readonly string[] = 'ip' in entity ? [ipQuotaKey] : clientQuotaKeys
    if (values.size === 0 || [...values.keys()].some(key => !keys.includes(key)))
      throw new Refusal(400, `The quotas of ${entityText(entity)} are ${someOf(keys, 9)}.`)
    const [before] = await describeQuotas(visit.client, filterOf(entity), true)
    const settings = [...values].map(([key, value]) => `${key}=${value}`)
    return {
      sentences: [...values].map(([key, value]) => {
        const was = before?.values[key]
        const old = was === undefined ? '' : `, in the place of ${was.toLocaleString('en')}`
        return `${key} of ${entityText(entity)} becomes ${value.toLocaleString('en')} on each node${old}.`
      }),
      command: equalCommand(visit, 'quotas set', settings, optionsOf(entity)),
    }
  },
  async run({ client }, { entity, values }) {
    await alterQuotas(client, entityOf(entity), [...values])
    return { sentence: `The quotas of ${entityText(entityOf(entity))} are set.` }
  },
})

const deleteQuotas = action({
  /** Without keys, all of the entity go. */
  input: { entity: entityField, keys: optional(listOf(text(), { max: 10 }), []) },
  needs: () => [['alterConfigs', 'cluster']],
  async preview(visit, { entity: given, keys }) {
    const entity = entityOf(given)
    const [found] = await describeQuotas(visit.client, filterOf(entity), true)
    const present = Object.keys(found?.values ?? {})
    if (present.length === 0 || keys.some(key => !present.includes(key)))
      throw new Refusal(404, `There is no such quota of ${entityText(entity)}.`)
    const unwanted = keys.length === 0 ? present : [...new Set(keys)]
    return {
      sentences: [`The limit on ${someOf(unwanted, 9)} of ${entityText(entity)} is deleted.`],
      command: equalCommand(visit, 'quotas delete', unwanted, optionsOf(entity)),
      unwanted,
    }
  },
  async run({ client }, { entity }, { unwanted }) {
    await alterQuotas(
      client,
      entityOf(entity),
      unwanted.map(key => [key, null]),
    )
    return { sentence: `Deleted ${someOf(unwanted, 9)}.` }
  },
})

export const quotaRoutes = {
  quotas: get({
    input: { search: optional(text({ mayBeEmpty: true }), ''), ...paging },
    needs: () => [['describeConfigs', 'cluster']],
    async answer({ client, whyNot }, { search, ...page }) {
      const rows = (await describeQuotas(client, [], false))
        .filter(({ entity }) => entityText(entity).toLowerCase().includes(search.toLowerCase()))
        .flatMap(({ entity, values }) =>
          Object.entries(values).map(([key, value]) => ({ entity, key, value })),
        )
      return {
        ...pageOf(rows, page),
        whyNot: await whyNot([['alterConfigs', 'cluster']]),
        atMs: Date.now(),
      }
    },
  }),
  'actions/set-quotas': setQuotas,
  'actions/delete-quotas': deleteQuotas,
}
