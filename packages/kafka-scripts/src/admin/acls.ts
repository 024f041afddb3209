import { createInterface } from 'node:readline/promises'
import {
  aclKey,
  type AclResource,
  createAcls,
  deleteAcls,
  describeAcls,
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
import { printLine } from '@trimaran/terminal/output'
import { clusterOptions, controllerOption, withCluster } from '../cluster.ts'
import { exceptionText } from '../errors.ts'
import { flag, many, noEffect, one, printNotice, type ScriptOptions } from '../options.ts'
import type { Script } from '../script.ts'
import {
  type AclEntry,
  patternTypeOf,
  removalsOf,
  resourceAclsOf,
  resourceOptions,
  resourcesOf,
} from './acl-options.ts'
import { principalsOf } from './principals.ts'

const changeOptions = [
  ...resourceOptions,
  ...'allow-principal allow-host deny-principal deny-host operation'.split(' '),
  ...'producer consumer idempotent'.split(' '),
]

export const acls: Script = {
  purpose: 'Shows and changes access rules.',
  actions: {
    list: { takes: [...resourceOptions, 'principal'], ignores: ['operation', 'force'] },
    add: { takes: changeOptions, ignores: ['force'] },
    remove: { takes: [...changeOptions, 'force'] },
  },
  options: {
    ...clusterOptions,
    ...controllerOption,
    list: flag('Show the ACLs of the resources that are named, or all.'),
    add: flag('Add ACLs.'),
    remove: flag('Remove ACLs: without a principal, all of the resources.'),
    topic: many("A topic, or '*' for all."),
    group: many("A group, or '*' for all."),
    'transactional-id': many("A transactional id, or '*' for all."),
    'delegation-token': many("The id of a token, or '*' for all."),
    'user-principal': many('A user whose tokens are meant.'),
    cluster: flag('The cluster as a whole.'),
    'resource-pattern-type': one('literal or prefixed; to list and remove, also any and match.'),
    'allow-principal': many("Who is allowed: User:alice, or User:'*'."),
    'allow-host': many('From which address; by default any.'),
    'deny-principal': many('Who is denied. This beats what is allowed.'),
    'deny-host': many('From which address; by default any.'),
    operation: many('Read, Write, Create, Delete, Alter, Describe, …; by default All.'),
    producer: flag('The operations that a producer needs.'),
    consumer: flag('The operations that a consumer needs.'),
    idempotent: flag('With --producer: IdempotentWrite on the cluster, too.'),
    principal: many('With --list: only the ACLs of this principal.'),
    force: flag('Remove without asking.'),
    authorizer: noEffect(one('The brokers are asked.')),
    'authorizer-properties': noEffect(many('The brokers are asked, and not ZooKeeper.')),
    'zk-tls-config-file': noEffect(one('ZooKeeper is not asked.')),
  },
  run: async (options, context) => {
    const action = options.has('list') ? list : options.has('add') ? add : remove
    try {
      await withCluster(options, context, action(options))
      return 0
    } catch (error) {
      if (!(error instanceof ResponseError)) throw error
      if (options.has('list') && error.status.errorCode === errorCodes.SECURITY_DISABLED) {
        printNotice('The cluster has no authorizer: every client may do everything.')
        return 0
      }
      printLine(`Error while executing ACL command: ${exceptionText(error)}`)
      return 1
    }
  },
}

/** An action reads its options before it gets a client, so that a mistake does not wait for a broker. */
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

const list: Action = options => {
  const resources = resourcesOf(options)
  const principals = principalsOf(options, 'principal')
  return async client => {
    const all = await describeAcls(client, resources.length === 0 ? [{}] : resources)
    if (principals.length === 0) printAcls(all)
    for (const principal of principals) {
      printLine(`ACLs for principal \`${printable(principal)}\``)
      printAcls(all.filter(acl => acl.principal === principal))
    }
  }
}

const add: Action = options => {
  const patternType = patternTypeOf(options)
  if (patternType !== patternTypes.literal && patternType !== patternTypes.prefixed)
    throw new UsageError(
      `A '--resource-pattern-type' value of '${aclCodeName(patternTypes, patternType)}' is not valid when adding acls.`,
    )
  const wanted = resourceAclsOf(options)
  if (wanted.some(({ entries }) => entries.length === 0))
    throw new UsageError(
      'You must specify one of: --allow-principal, --deny-principal when trying to add ACLs.',
    )
  return async client => {
    for (const { resource, entries } of wanted) {
      const known = new Set((await describeAcls(client, [resource])).map(aclKey))
      const fresh: Acl[] = []
      for (const entry of entries) {
        const acl = { ...resource, ...entry }
        const text = `(pattern=${resourceText(acl)}, entry=${entryText(acl)})`
        if (known.has(aclKey(acl))) printLine(`Acl ${text} already exists.`)
        else fresh.push(acl)
      }
      if (fresh.length === 0) continue
      printLine(`Adding ACLs for resource \`${resourceText(resource)}\`: \n ${entryLines(fresh)}`)
      await createAcls(client, fresh)
    }
  }
}

const remove: Action = options => {
  const unwanted = resourceAclsOf(options)
  if (!options.has('force') && process.stdin.isTTY !== true)
    throw new CliError('There is no terminal to ask at. --force removes without asking.')
  return async client => {
    for (const each of unwanted) {
      const { resource } = each
      const entries = removalsOf(options, each)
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
