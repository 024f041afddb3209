/** Converts the options of kafka-acls.sh to ACLs. */
import { type AclResource, operationByName } from '@trimaran/admin/acls'
import { UsageError } from '@trimaran/common/tool'
import {
  type Acl,
  aclCodeName,
  aclOperations,
  aclPermissions,
  clusterResourceName,
  isOperationOf,
  operationsByResourceType,
  patternTypes,
  resourceTypes,
} from '@trimaran/protocol'
import { atMostOneOf } from '../actions.ts'
import { printNotice, type ScriptOptions } from '../options.ts'
import { parsePrincipals } from './principals.ts'

export type AclEntry = Omit<Acl, keyof AclResource>

export interface ResourceAcls {
  readonly resource: AclResource
  /** Empty if no principal is given. */
  readonly entries: readonly AclEntry[]
  readonly operations: readonly number[]
}

const permissions = ['allow', 'deny'] as const

const typesByOption = {
  topic: resourceTypes.topic,
  group: resourceTypes.group,
  'transactional-id': resourceTypes.transactionalId,
  'delegation-token': resourceTypes.delegationToken,
  'user-principal': resourceTypes.user,
}

export const resourceOptions = [...Object.keys(typesByOption), 'cluster', 'resource-pattern-type']

export const parsePatternType = (options: ScriptOptions): number =>
  patternTypes[
    options.choice('resource-pattern-type', ['any', 'match', 'literal', 'prefixed']) ?? 'literal'
  ]

export function parseResources(options: ScriptOptions): AclResource[] {
  const patternType = parsePatternType(options)
  const namedResources = Object.entries(typesByOption).flatMap(([option, resourceType]) =>
    [...new Set(options.all(option))].map(name => ({
      resourceType,
      resourceName: option === 'transactional-id' ? name : name.trim(),
      patternType,
    })),
  )
  const option = ['cluster', 'idempotent'].find(name => options.has(name))
  if (option === undefined) return namedResources
  const isForProducer = options.has('producer') && options.has('idempotent')
  if (patternType !== patternTypes.literal && !isForProducer) {
    printNotice(`--${option} has no effect with a pattern type other than literal.`)
    return namedResources
  }
  const cluster = { resourceType: resourceTypes.cluster, resourceName: clusterResourceName }
  return [...namedResources, { ...cluster, patternType: patternTypes.literal }]
}

/** Reads the options of --add and --remove. */
export function parseResourceAcls(options: ScriptOptions): ResourceAcls[] {
  checkRoles(options)
  const resources = parseResources(options)
  if (resources.length === 0)
    throw new UsageError(
      'You must provide at least one resource: --topic <topic> or --cluster or --group <group> or --delegation-token <Delegation Token ID>',
    )
  const namesPrincipal = permissions.some(permission => options.has(`${permission}-principal`))
  for (const permission of namesPrincipal ? permissions : [])
    if (options.has(`${permission}-host`) && !options.has(`${permission}-principal`))
      printNotice(`--${permission}-host has no effect without --${permission}-principal.`)
  const hasRole = options.has('producer') || options.has('consumer')
  return resources.flatMap(resource => {
    const { resourceType } = resource
    const operations = hasRole ? roleOperations(options, resourceType) : namedOperations(options)
    const entries = validateEntries(buildAclEntries(options, operations), resourceType)
    if (operations.length > 0) return [{ resource, entries, operations }]
    printNotice(
      `Skipping the ${aclCodeName(resourceTypes, resourceType)} resource: the given --producer or --consumer role needs no ACL on it.`,
    )
    return []
  })
}

/**
 * Returns the filters that --remove applies to a resource. Without a principal, Kafka's tool
 * removes all ACLs of the resource and ignores the operations and hosts. This script honors them.
 */
export function removalFilters(
  options: ScriptOptions,
  { entries, operations }: ResourceAcls,
): readonly Partial<AclEntry>[] {
  if (entries.length > 0) return entries
  const namesOperations = ['operation', 'producer', 'consumer'].some(name => options.has(name))
  const hosts = permissions.flatMap(permission =>
    options
      .all(`${permission}-host`)
      .map(host => ({ host: host.trim(), permissionType: aclPermissions[permission] })),
  )
  return (namesOperations ? operations.map(operation => ({ operation })) : [{}]).flatMap(each =>
    hosts.length === 0 ? [each] : hosts.map(host => ({ ...each, ...host })),
  )
}

/**
 * Validates --producer and --consumer, the roles that stand for a client's usual set of operations.
 */
function checkRoles(options: ScriptOptions): void {
  for (const role of ['producer', 'consumer']) {
    for (const other of ['operation', 'deny-principal', 'deny-host'])
      atMostOneOf(options, [role, other])
  }
  if (options.has('producer') && !options.has('topic'))
    throw new UsageError('With --producer you must specify a --topic')
  if (options.has('idempotent') && !options.has('producer'))
    throw new UsageError('The --idempotent option is only available if --producer is set')
  const isOnlyConsumer = options.has('consumer') && !options.has('producer')
  const isResourceMissing =
    options.has('consumer') && !(options.has('topic') && options.has('group'))
  if (
    isResourceMissing ||
    (isOnlyConsumer && (options.has('cluster') || options.has('transactional-id')))
  )
    throw new UsageError(
      'With --consumer you must specify a --topic and a --group and no --cluster or --transactional-id option should be specified.',
    )
}

function roleOperations(options: ScriptOptions, resourceType: number): number[] {
  const { read, write, create, describe, idempotentWrite } = aclOperations
  const producerOperations: Record<number, number[]> = {
    [resourceTypes.topic]: [write, describe, create],
    [resourceTypes.transactionalId]: [write, describe],
    [resourceTypes.cluster]: options.has('idempotent') ? [idempotentWrite] : [],
  }
  const consumerOperations: Record<number, number[]> = {
    [resourceTypes.topic]: [read, describe],
    [resourceTypes.group]: [read],
  }
  const operationsFor = (role: string, table: Record<number, number[]>): number[] =>
    options.has(role) ? (table[resourceType] ?? []) : []
  return [
    ...new Set([
      ...operationsFor('producer', producerOperations),
      ...operationsFor('consumer', consumerOperations),
    ]),
  ]
}

function namedOperations(options: ScriptOptions): number[] {
  if (!options.has('operation')) return [aclOperations.all]
  const operations = options.all('operation').map(name => {
    const operation = operationByName(name)
    if (operation !== undefined) return operation
    throw new UsageError(
      `--operation must be one of Read, Write, Create, Describe, All, …, not "${name}".`,
    )
  })
  return [...new Set(operations)]
}

const buildAclEntries = (options: ScriptOptions, operations: readonly number[]): AclEntry[] =>
  permissions.flatMap(permission => {
    const hosts = new Set(options.all(`${permission}-host`).map(host => host.trim()))
    if (hosts.size === 0) hosts.add('*')
    const permissionType = aclPermissions[permission]
    return parsePrincipals(options, `${permission}-principal`).flatMap(principal =>
      operations.flatMap(operation =>
        [...hosts].map(host => ({ principal, host, operation, permissionType })),
      ),
    )
  })

function validateEntries(entries: AclEntry[], resourceType: number): AclEntry[] {
  if (entries.every(({ operation }) => isOperationOf(resourceType, operation))) return entries
  const names = [...(operationsByResourceType[resourceType] ?? []), aclOperations.all].map(code =>
    aclCodeName(aclOperations, code),
  )
  throw new UsageError(
    `ResourceType ${aclCodeName(resourceTypes, resourceType)} only supports operations [${names.join(', ')}]`,
  )
}
