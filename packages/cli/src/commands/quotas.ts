import { checkNewQuotaEntity, describeQuotaMistake } from '@trimaran/admin/name-checks'
import {
  alterQuotas,
  describeQuotas,
  toQuotaFilter,
  type QuotaEntity,
  quotaEntityTypes,
  type Quotas,
} from '@trimaran/admin/quotas'
import type { ClusterClient } from '@trimaran/client'
import { printable } from '@trimaran/common/printable'
import { quotaQuantity } from '@trimaran/common/setting-units'
import { CliError, parseSetting, UsageError } from '@trimaran/common/tool'
import { printJson, printLine, printWarning, table } from '@trimaran/terminal/output'
import { withClient } from '@trimaran/terminal/with-client'
import { requireQuantity } from '../program/define-command.ts'
import type { ClientCommandOptions } from '../program/options.ts'

interface EntityOptions extends ClientCommandOptions {
  readonly user?: string
  readonly clientId?: string
  readonly ip?: string
}

function toQuotaEntity({ user, clientId, ip }: EntityOptions): QuotaEntity {
  const names = { user: user?.replace(/^User:/, ''), 'client-id': clientId, ip }
  return Object.fromEntries(
    Object.entries(names)
      .filter(([, name]) => name !== undefined)
      .map(([type, name]) => [type, name === '*' ? null : name]),
  )
}

function requireQuotaEntity(options: EntityOptions): QuotaEntity {
  const entity = toQuotaEntity(options)
  if (Object.keys(entity).length > 0) return entity
  throw new UsageError('Specify the quota entity with --user, --client-id or --ip.')
}

function print(all: readonly Quotas[], { json }: ClientCommandOptions): void {
  for (const { entity } of all) {
    const mistake = describeQuotaMistake(entity)
    if (mistake !== null)
      printWarning(
        printable(`The quota for ${JSON.stringify(entity)} is unlikely to match: ${mistake}.`),
      )
  }
  if (json === true) return printJson(all)
  const rows = all.flatMap(({ entity, values }) => {
    const names = quotaEntityTypes.map(type =>
      entity[type] === null ? '*' : (entity[type] ?? '-'),
    )
    return Object.entries(values).map(each => [...names, ...each])
  })
  const head = ['USER', 'CLIENT ID', 'IP', 'QUOTA', 'VALUE']
  printLine(rows.length === 0 ? 'No matching quotas.' : table(head, rows))
}

const fetchQuotas = (client: ClusterClient, entity: QuotaEntity): Promise<Quotas[]> =>
  describeQuotas(client, toQuotaFilter(entity), true)

export async function list(options: EntityOptions): Promise<void> {
  const filter = toQuotaFilter(toQuotaEntity(options))
  print(await withClient(options, client => describeQuotas(client, filter, false)), options)
}

export async function set(
  settings: readonly string[],
  options: EntityOptions & { readonly exact?: boolean },
): Promise<void> {
  const entity = requireQuotaEntity(options)
  const changes = settings
    .map(text => parseSetting('A quota', text))
    .map(([key, text]) => [key, requireQuantity(text, quotaQuantity(key))] as const)
  await withClient(options, async client => {
    if (!options.exact && (await fetchQuotas(client, entity)).length === 0)
      checkNewQuotaEntity(entity)
    await alterQuotas(client, entity, changes)
    print(await fetchQuotas(client, entity), options)
  })
}

export async function remove(
  requestedKeys: readonly string[],
  options: EntityOptions,
): Promise<void> {
  const entity = requireQuotaEntity(options)
  const keys = await withClient(options, async client => {
    const present = (await fetchQuotas(client, entity)).flatMap(({ values }) => Object.keys(values))
    const missing =
      present.length === 0 ? 'such quota' : requestedKeys.find(key => !present.includes(key))
    if (missing !== undefined)
      throw new CliError(`There is no ${missing}. To see all quotas: trimaran quotas list`)
    const keysToDelete = requestedKeys.length === 0 ? present : requestedKeys
    await alterQuotas(
      client,
      entity,
      keysToDelete.map(key => [key, null]),
    )
    return keysToDelete
  })
  if (options.json === true) printJson({ entity, deleted: keys })
  else printLine(`Deleted ${keys.join(', ')}.`)
}
