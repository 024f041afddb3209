import { createInterface } from 'node:readline/promises'
import {
  aclKey,
  type AclResource,
  createAcls,
  deleteAcls,
  describeAcls,
  findInactiveSubnets,
} from '@trimaran/admin/acls'
import { ResponseError } from '@trimaran/admin/client'
import type { ClusterClient } from '@trimaran/client'
import { printable } from '@trimaran/common/printable'
import { CliError, UsageError } from '@trimaran/common/tool'
import {
  type Acl,
  aclCodeName,
  aclOperations,
  aclPermissions,
  errorCodes,
  patternTypes,
  resourceTypes,
} from '@trimaran/protocol'
import { printLine, printWarning } from '@trimaran/terminal/output'
import { clusterOptions, controllerOption, withCluster } from '../cluster.ts'
import { exceptionText } from '../errors.ts'
import { flag, repeatable, noEffect, single, printNotice, type ScriptOptions } from '../options.ts'
import type { Script } from '../script.ts'
import { lockoutAdvice, warnIfLockedOut } from './acl-lockout.ts'
import {
  type AclEntry,
  parsePatternType,
  removalFilters,
  parseResourceAcls,
  resourceOptions,
  parseResources,
} from './acl-options.ts'
import { parsePrincipals } from './principals.ts'

const changeOptions = [
  ...resourceOptions,
  ...'allow-principal allow-host deny-principal deny-host operation'.split(' '),
  ...'producer consumer idempotent'.split(' '),
]

export const acls: Script = {
  purpose: 'Lists, adds and removes ACLs.',
  actions: {
    list: { optional: [...resourceOptions, 'principal'], ignored: ['operation', 'force'] },
    add: { optional: changeOptions, ignored: ['force'] },
    remove: { optional: [...changeOptions, 'force'] },
  },
  options: {
    ...clusterOptions,
    ...controllerOption,
    list: flag('List the ACLs of the given resources, or all ACLs.'),
    add: flag('Add ACLs.'),
    remove: flag('Remove ACLs. Without a principal, remove all ACLs of the resources.'),
    topic: repeatable("A topic, or '*' for all."),
    group: repeatable("A group, or '*' for all."),
    'transactional-id': repeatable("A transactional id, or '*' for all."),
    'delegation-token': repeatable("A delegation token id, or '*' for all."),
    'user-principal': repeatable(
      'A user principal as the resource, for delegation token operations.',
    ),
    cluster: flag('The cluster resource.'),
    'resource-pattern-type': single(
      'literal or prefixed. --list and --remove also accept any and match.',
    ),
    'allow-principal': repeatable("A principal to allow: User:alice, or User:'*'."),
    'allow-host': repeatable('An IP address or subnet to allow (default: any).'),
    'deny-principal': repeatable(
      'A principal to deny. Deny rules take precedence over allow rules.',
    ),
    'deny-host': repeatable('An IP address or subnet to deny (default: any).'),
    operation: repeatable('Read, Write, Create, Delete, Alter, Describe, … (default: All).'),
    producer: flag('The operations that a producer needs.'),
    consumer: flag('The operations that a consumer needs.'),
    idempotent: flag('With --producer: IdempotentWrite on the cluster, too.'),
    principal: repeatable('With --list: only the ACLs of this principal.'),
    force: flag('Remove without confirmation.'),
    authorizer: noEffect(single('ACLs are managed through the brokers.')),
    'authorizer-properties': noEffect(
      repeatable('ACLs are managed through the brokers, not ZooKeeper.'),
    ),
    'zk-tls-config-file': noEffect(single('ZooKeeper is not used.')),
  },
  run: async (options, context) => {
    const action = options.has('list') ? list : options.has('add') ? add : remove
    try {
      await withCluster(options, context, action(options))
      return 0
    } catch (error) {
      if (!(error instanceof ResponseError)) throw error
      if (options.has('list') && error.status.errorCode === errorCodes.SECURITY_DISABLED) {
        printNotice('The cluster has no authorizer, so all clients have full access.')
        return 0
      }
      printLine(`Error while executing ACL command: ${exceptionText(error)}`)
      const isDenied = error.status.errorCode === errorCodes.CLUSTER_AUTHORIZATION_FAILED
      if (isDenied && options.has('authorizer-properties')) printNotice(lockoutAdvice)
      return 1
    }
  },
}

/**
 * An action parses its options before connecting, so that usage errors are reported immediately.
 */
type Action = (options: ScriptOptions) => (client: ClusterClient) => Promise<void>

const resourceText = ({ resourceType, resourceName, patternType }: AclResource): string =>
  `ResourcePattern(resourceType=${aclCodeName(resourceTypes, resourceType)}, ` +
  `name=${printable(resourceName)}, patternType=${aclCodeName(patternTypes, patternType)})`

const entryText = ({
  principal = '<any>',
  host = '<any>',
  operation = aclOperations.any,
  permissionType = aclPermissions.any,
}: Partial<AclEntry>): string =>
  `(principal=${printable(principal)}, host=${printable(host)}, ` +
  `operation=${aclCodeName(aclOperations, operation)}, ` +
  `permissionType=${aclCodeName(aclPermissions, permissionType)})`

const entryLines = (entries: readonly Partial<AclEntry>[]): string =>
  entries.map(entry => `\t${entryText(entry)}\n`).join('')

function printAcls(all: readonly Acl[]): void {
  for (const [resource, entries] of Map.groupBy(all, resourceText))
    printLine(`Current ACLs for resource \`${resource}\`:\n${entryLines(entries)}`)
}

async function warnAboutInactiveSubnets(
  client: ClusterClient,
  stored: readonly Acl[],
): Promise<void> {
  if ((await findInactiveSubnets(client, stored)).length > 0)
    printWarning(
      'The stored ACLs with subnets are not enforced. See: trimaran acls enforce-subnets --help',
    )
}

const isCluster = ({ resource }: { readonly resource: AclResource }): boolean =>
  resource.resourceType === resourceTypes.cluster

/** A change to the cluster's ACLs can deny this client the rest of its own command. */
const withClusterLast = <T extends { readonly resource: AclResource }>(
  changes: readonly T[],
): T[] => changes.toSorted((a, b) => Number(isCluster(a)) - Number(isCluster(b)))

const list: Action = options => {
  const resources = parseResources(options)
  const principals = parsePrincipals(options, 'principal')
  return async client => {
    const all = await describeAcls(client, resources.length === 0 ? [{}] : resources)
    if (principals.length === 0) printAcls(all)
    for (const principal of principals) {
      printLine(`ACLs for principal \`${printable(principal)}\``)
      printAcls(all.filter(acl => acl.principal === principal))
    }
    await warnAboutInactiveSubnets(client, all)
  }
}

const add: Action = options => {
  const patternType = parsePatternType(options)
  if (patternType !== patternTypes.literal && patternType !== patternTypes.prefixed)
    throw new UsageError(
      `A '--resource-pattern-type' value of '${aclCodeName(patternTypes, patternType)}' is not valid when adding acls.`,
    )
  const aclsToAdd = withClusterLast(parseResourceAcls(options))
  if (aclsToAdd.some(({ entries }) => entries.length === 0))
    throw new UsageError(
      'You must specify one of: --allow-principal, --deny-principal when trying to add ACLs.',
    )
  return async client => {
    for (const { resource, entries } of aclsToAdd) {
      const existing = await describeAcls(client, [resource])
      await warnAboutInactiveSubnets(client, existing)
      const existingKeys = new Set(existing.map(aclKey))
      const newAcls: Acl[] = []
      for (const entry of entries) {
        const acl = { ...resource, ...entry }
        const text = `(pattern=${resourceText(acl)}, entry=${entryText(acl)})`
        if (existingKeys.has(aclKey(acl))) printLine(`Acl ${text} already exists.`)
        else newAcls.push(acl)
      }
      if (newAcls.length === 0) continue
      printLine(`Adding ACLs for resource \`${resourceText(resource)}\`: \n ${entryLines(newAcls)}`)
      await createAcls(client, newAcls)
      await warnAboutInactiveSubnets(client, newAcls)
      if (isCluster({ resource }) && options.has('authorizer-properties'))
        await warnIfLockedOut(client)
    }
  }
}

const remove: Action = options => {
  const aclsToRemove = withClusterLast(parseResourceAcls(options))
  if (!options.has('force') && process.stdin.isTTY !== true)
    throw new CliError(
      'Cannot ask for confirmation without a terminal. Use --force to remove without confirmation.',
    )
  return async client => {
    for (const each of aclsToRemove) {
      const { resource } = each
      const entries = removalFilters(options, each)
      if (!options.has('force') && !(await isConfirmed(resource, entries))) continue
      const filters = entries.map(entry => ({ ...resource, ...entry }))
      const removed = await deleteAcls(client, filters)
      if (removed.length === 0) printNotice(`No ACL of ${resourceText(resource)} matched.`)
    }
  }
}

async function isConfirmed(
  resource: AclResource,
  entries: readonly Partial<AclEntry>[],
): Promise<boolean> {
  const filter = `resource filter \`${resourceText(resource)}\`? (y/n)\n`
  const question = entries.every(entry => Object.keys(entry).length === 0)
    ? `Are you sure you want to delete all ACLs for ${filter}`
    : `Are you sure you want to remove ACLs: \n ${entryLines(entries)} from ${filter}`
  const terminal = createInterface({ input: process.stdin, output: process.stdout })
  try {
    return (await terminal.question(question)).trim().toLowerCase() === 'y'
  } finally {
    terminal.close()
  }
}
