import {
  type AclFilter,
  createEnforcedAcls,
  deleteAcls,
  describeAcls,
  findInactiveSubnets,
} from '@trimaran/admin/acls'
import { checkNewAcl, cliAclWording, describeStoredAclMistake } from '@trimaran/admin/name-checks'
import type { ClusterClient } from '@trimaran/client'
import { describeOpenResources } from '@trimaran/admin/open-resources'
import { printable } from '@trimaran/common/printable'
import { CliError, formatCount, UsageError } from '@trimaran/common/tool'
import { canMatchHost } from '@trimaran/metadata'
import { type Acl, aclPermissions, patternTypes, resourceTypes } from '@trimaran/protocol'
import { requireConfirmation } from '@trimaran/terminal/confirm'
import { printJson, printLine, printNotice, printWarning, table } from '@trimaran/terminal/output'
import { withClient } from '@trimaran/terminal/with-client'
import type { ClientCommandOptions } from '../program/options.ts'
import { type RunningCommand, suggestedCommand } from '../program/suggested-command.ts'
import {
  aclJson,
  aclText,
  isUsableHost,
  parseOperation,
  pairOperations,
  toUserPrincipal,
  type ResourceOptions,
  parseAclResources,
  resourceText,
} from '@trimaran/admin/acl-text'

interface PatternOptions extends ClientCommandOptions, ResourceOptions {
  readonly literal?: boolean
}

interface FilterOptions extends PatternOptions {
  readonly user?: string
  readonly operation?: string
  readonly host?: string
  readonly permission?: 'any' | 'allow' | 'deny'
}

function buildFilters(options: FilterOptions): AclFilter[] {
  const { user, operation, host, permission = 'any' } = options
  const entry = {
    ...(user !== undefined && { principal: toUserPrincipal(user) }),
    ...(operation !== undefined && { operation: parseOperation(operation) }),
    ...(host !== undefined && { host }),
    ...(permission !== 'any' && { permissionType: aclPermissions[permission] }),
  }
  const resources = parseAclResources(options, options.literal !== true)
  return resources.length === 0 ? [entry] : resources.map(each => ({ ...each, ...entry }))
}

const findMistake = (acl: Acl): string | null => describeStoredAclMistake(acl, cliAclWording)

function formatTable(acls: readonly Acl[]): string {
  const notes = acls.map(acl => (findMistake(acl) === null ? '' : 'unlikely to match'))
  const hasNotes = notes.some(note => note !== '')
  return table(
    ['RESOURCE', 'USER', 'PERMISSION', 'OPERATION', 'HOST', ...(hasNotes ? ['NOTE'] : [])],
    acls.map((acl, index) => {
      const { principal, permission, operation, host } = aclJson(acl)
      const cells = [resourceText(acl), principal, permission, operation, host]
      return hasNotes ? [...cells, notes[index] ?? ''] : cells
    }),
  )
}

function warnAboutMistakes(acls: readonly Acl[]): void {
  for (const acl of acls) {
    const mistake = findMistake(acl)
    if (mistake !== null)
      printWarning(printable(`The ACL "${aclText(acl)}" is unlikely to match: ${mistake}.`))
  }
}

export async function list(options: FilterOptions, command: RunningCommand): Promise<void> {
  const filters = buildFilters(options).map(filter =>
    filter.patternType === patternTypes.literal
      ? { ...filter, patternType: patternTypes.match }
      : filter,
  )
  // The ACLs for all users apply to a named user too. Programs get only what they filter for.
  const isForOneUser = (filters[0]?.principal ?? 'User:*') !== 'User:*' && options.json !== true
  const wildcardFilters = isForOneUser
    ? filters.map(each => ({ ...each, principal: 'User:*' }))
    : []
  const [acls, inactive] = await withClient(options, async client => {
    const found = await describeAcls(client, [...filters, ...wildcardFilters])
    return [found, await findInactiveSubnets(client, found)]
  })
  if (options.json === true) printJson(acls.map(aclJson))
  else printLine(acls.length === 0 ? 'No matching ACLs.' : formatTable(acls))
  warnAboutMistakes(acls.filter(canMatchHost))
  const hosts = new Set(acls.filter(acl => !canMatchHost(acl)).map(acl => `"${acl.host}"`))
  if (hosts.size > 0)
    printWarning(
      printable(
        `These hosts match no client, so their ACLs are not enforced: ${[...hosts].join(', ')}. Replace them with IP addresses or subnets.`,
      ),
    )
  if (inactive.length > 0) warnAboutInactiveSubnets(command)
}

export const warnAboutInactiveSubnets = (command: RunningCommand): void =>
  printWarning(
    `The ACLs with subnets are not enforced. To review them: ${suggestedCommand(['acls', 'enforce-subnets'], command)}`,
  )

/** The controller begins to enforce subnets when one request repeats all of the stored ones. */
export async function enforceSubnets(
  options: ClientCommandOptions & { readonly yes?: boolean; readonly dryRun?: boolean },
): Promise<void> {
  const acls = await withClient(options, async client => {
    const found = await findInactiveSubnets(client, await describeAcls(client))
    if (found.length === 0 || options.dryRun === true) return found
    const question = `${formatTable(found)}\nThese ACLs have had no effect so far, and will allow or deny access from now on. Releases up to 0.6.0 can then no longer run this cluster.`
    await requireConfirmation(question, options)
    await createEnforcedAcls(client, found)
    return found
  })
  if (options.json === true) return printJson(acls.map(aclJson))
  if (acls.length === 0) printLine('No ACL with a subnet is waiting to be enforced.')
  const done = options.dryRun === true ? 'Would enforce' : 'Enforced'
  for (const acl of acls) printLine(printable(`${done}: ${aclText(acl)}`))
}

/** `--literal` confirms the trailing `*` of a name, which a group can have but a topic cannot. */
function withoutConfirmedAsterisk(acl: Acl, { literal }: PatternOptions): Acl {
  if (literal !== true || acl.resourceType === resourceTypes.topic) return acl
  return { ...acl, resourceName: acl.resourceName.replace(/(?<=.)\*$/s, '') }
}

const addCommand =
  (permissionType: number) =>
  async (
    user: string,
    operations: string,
    options: PatternOptions & { readonly host: string; readonly exact?: boolean },
  ): Promise<void> => {
    const { host } = options
    if (!isUsableHost(host))
      throw new UsageError(
        `--host must be an IP address or a subnet such as 10.0.0.0/8, not "${host}".`,
      )
    const entry = { principal: toUserPrincipal(user), host, permissionType }
    const resources = parseAclResources(options, options.literal !== true)
    const acls = pairOperations(resources, operations).map(each => ({ ...each, ...entry }))
    if (options.exact === true) warnAboutMistakes(acls)
    else for (const acl of acls) checkNewAcl(withoutConfirmedAsterisk(acl, options), cliAclWording)
    await withClient(options, client => createEnforcedAcls(client, acls))
    if (options.json === true) printJson(acls.map(aclJson))
    else for (const acl of acls) printLine(printable(`Added: ${aclText(acl)}`))
  }

export const allow = addCommand(aclPermissions.allow)
export const deny = addCommand(aclPermissions.deny)

interface RemoveOptions extends FilterOptions {
  readonly yes?: boolean
  readonly dryRun?: boolean
  readonly recoveryLockdown?: boolean
}

/** `--recovery-lockdown` selects the deny-all ACLs that `quorum recover` adds. */
async function filtersToRemove(options: RemoveOptions): Promise<readonly AclFilter[]> {
  const filters = buildFilters(options)
  if (options.recoveryLockdown !== true) return filters
  if (filters.some(filter => Object.keys(filter).length > 0))
    throw new UsageError('--recovery-lockdown cannot be combined with other filters.')
  return (await import('@trimaran/quorum-recovery/recovery-lockdown')).lockdownAcls
}

/**
 * Warns about resources that would be left without ACLs. With `allow.everyone.if.no.acl.found`,
 * such a resource is open to all users, so deleting even an ALLOW can grant access.
 */
async function warnAboutOpenResources(
  client: ClusterClient,
  deleted: readonly Acl[],
): Promise<void> {
  for (const each of await describeOpenResources(client, await describeAcls(client), deleted))
    printWarning(each)
}

export async function remove(options: RemoveOptions, command: RunningCommand): Promise<void> {
  const filters = await filtersToRemove(options)
  if (filters.some(filter => Object.keys(filter).length === 0))
    throw new UsageError(
      'Specify the ACLs to delete with --user, --topic, --group, --transactional-id or --cluster.',
    )
  const acls = await withClient(options, async client => {
    const found = await describeAcls(client, filters)
    if (found.length === 0)
      throw new CliError(
        `No ACLs match these filters. To see all ACLs: ${suggestedCommand(['acls', 'list'], command)}`,
      )
    await warnAboutOpenResources(client, found)
    if (options.dryRun === true) return found
    const question = `${formatTable(found)}\nThis deletes ${formatCount(found.length, 'ACL')}.`
    await requireConfirmation(question, options, 'Nothing was deleted.')
    // Delete only the ACLs that were shown, not matching ones added since.
    return deleteAcls(client, found)
  })
  if (options.json === true) return printJson(acls.map(aclJson))
  const done = options.dryRun === true ? 'Would delete' : 'Deleted'
  for (const acl of acls) printLine(printable(`${done}: ${aclText(acl)}`))
  if (options.dryRun !== true && acls.some(acl => acl.permissionType === aclPermissions.deny))
    printNotice(
      'DENY rules were deleted. The operations are now permitted wherever another ACL allows them.',
    )
}
