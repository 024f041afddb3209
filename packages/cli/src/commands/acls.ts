import { isIP } from 'node:net'
import { type AclFilter, createAcls, deleteAcls, describeAcls } from '@trimaran/admin/acls'
import { printable } from '@trimaran/common/printable'
import { CliError, count, UsageError } from '@trimaran/common/tool'
import { type Acl, aclPermissions, patternTypes } from '@trimaran/protocol'
import { confirmed } from '@trimaran/terminal/confirm'
import { printJson, printLine, printNotice, table } from '@trimaran/terminal/output'
import { withClient } from '@trimaran/terminal/with-client'
import type { ClientVerbOptions } from '../program/options.ts'
import {
  aclJson,
  aclText,
  operationOf,
  operationsOn,
  principalOf,
  type ResourceOptions,
  resourcesOf,
  resourceText,
} from '@trimaran/admin/acl-words'

interface PatternOptions extends ClientVerbOptions, ResourceOptions {
  readonly literal?: boolean
}

interface FilterOptions extends PatternOptions {
  readonly user?: string
  readonly operation?: string
  readonly host?: string
  readonly permission?: 'any' | 'allow' | 'deny'
}

function filtersOf(options: FilterOptions): AclFilter[] {
  const { user, operation, host, permission = 'any' } = options
  const entry = {
    ...(user !== undefined && { principal: principalOf(user) }),
    ...(operation !== undefined && { operation: operationOf(operation) }),
    ...(host !== undefined && { host }),
    ...(permission !== 'any' && { permissionType: aclPermissions[permission] }),
  }
  const resources = resourcesOf(options, options.literal !== true)
  return resources.length === 0 ? [entry] : resources.map(each => ({ ...each, ...entry }))
}

const tableOf = (acls: readonly Acl[]): string =>
  table(
    ['RESOURCE', 'USER', 'PERMISSION', 'OPERATION', 'HOST'],
    acls.map(acl => {
      const { principal, permission, operation, host } = aclJson(acl)
      return [resourceText(acl), principal, permission, operation, host]
    }),
  )

export async function list(options: FilterOptions): Promise<void> {
  const filters = filtersOf(options).map(filter =>
    filter.patternType === patternTypes.literal
      ? { ...filter, patternType: patternTypes.match }
      : filter,
  )
  const acls = await withClient(options, client => describeAcls(client, filters))
  if (options.json === true) printJson(acls.map(aclJson))
  else printLine(acls.length === 0 ? 'There is no such ACL.' : tableOf(acls))
}

const adding =
  (permissionType: number) =>
  async (
    user: string,
    operations: string,
    options: PatternOptions & { readonly host: string },
  ): Promise<void> => {
    const { host } = options
    // Brokers compare addresses, so a DENY for a name or a range would stop nobody.
    if (host !== '*' && isIP(host) === 0)
      throw new UsageError(`--host takes one IP address, not "${host}".`)
    const entry = { principal: principalOf(user), host, permissionType }
    const resources = resourcesOf(options, options.literal !== true)
    const acls = operationsOn(resources, operations).map(each => ({ ...each, ...entry }))
    await withClient(options, client => createAcls(client, acls))
    if (options.json === true) printJson(acls.map(aclJson))
    else for (const acl of acls) printLine(printable(`Added: ${aclText(acl)}`))
  }

export const allow = adding(aclPermissions.allow)
export const deny = adding(aclPermissions.deny)

export async function remove(
  options: FilterOptions & { readonly yes?: boolean; readonly dryRun?: boolean },
): Promise<void> {
  const filters = filtersOf(options)
  if (filters.some(filter => Object.keys(filter).length === 0))
    throw new UsageError(
      'Say which ACLs: --user, --topic, --group, --transactional-id or --cluster.',
    )
  const acls = await withClient(options, async client => {
    const found = await describeAcls(client, filters)
    if (found.length === 0)
      throw new CliError('No ACL has these names; trimaran acls list shows all.')
    if (options.dryRun === true) return found
    const question = `${tableOf(found)}\nThis deletes ${count(found.length, 'ACL')}.`
    if (options.yes !== true && !(await confirmed(question)))
      throw new CliError('Nothing was deleted.')
    // Only what was shown is deleted, whatever has been added since.
    return deleteAcls(client, found)
  })
  if (options.json === true) return printJson(acls.map(aclJson))
  const done = options.dryRun === true ? 'Would delete' : 'Deleted'
  for (const acl of acls) printLine(printable(`${done}: ${aclText(acl)}`))
  if (options.dryRun !== true && acls.some(acl => acl.permissionType === aclPermissions.deny))
    printNotice('What these ACLs denied is allowed again where another ACL allows it.')
}
