/** Parses and formats ACLs in CLI syntax: `alice`, `describe-configs`, `topic orders-*`. */
import { isIP } from 'node:net'
import { type AclResource, operationByName } from './acls.ts'
import { userPrincipal } from '@trimaran/common'
import { UsageError } from '@trimaran/common/tool'
import {
  type AccessDecision,
  type Acl,
  aclCodeName,
  aclOperations,
  aclPermissions,
  clusterResourceName,
  isOperationOf,
  operationsByResourceType,
  patternTypes,
  resourceTypes,
  hasValidSubnet,
} from '@trimaran/protocol'

export interface ResourceOptions {
  readonly topic: readonly string[]
  readonly group: readonly string[]
  readonly transactionalId: readonly string[]
  readonly cluster?: boolean
}

const codeName = (codes: Readonly<Record<string, number>>, code: number): string =>
  aclCodeName(codes, code).toLowerCase().replaceAll('_', '-')

export const formatOperation = (code: number): string => codeName(aclOperations, code)

/** User names may contain colons (OAuth names do), and `User` is the only principal type. */
export function toUserPrincipal(user: string): string {
  if (user === '') throw new UsageError('The user name is empty.')
  return user.startsWith('User:') ? user : userPrincipal(user)
}

export function parseOperation(operationText: string): number {
  const operation = operationByName(operationText)
  if (operation !== undefined) return operation
  const validOperations = Object.values(aclOperations).filter(code => code !== aclOperations.any)
  throw new UsageError(
    `"${operationText}" is not a valid operation. Valid operations: ${validOperations.map(formatOperation).join(', ')}.`,
  )
}

/** A trailing `*` marks a prefix. `*` alone is the literal name that matches every resource. */
export const parsePattern = (resourceType: number, name: string): AclResource =>
  name.length > 1 && name.endsWith('*')
    ? { resourceType, resourceName: name.slice(0, -1), patternType: patternTypes.prefixed }
    : { resourceType, resourceName: name, patternType: patternTypes.literal }

/** Unless `allowsPrefixes` is set, a trailing `*` is part of the name. */
export function parseAclResources(
  options: ResourceOptions,
  allowsPrefixes: boolean,
): AclResource[] {
  const names = { ...options, cluster: options.cluster === true ? [clusterResourceName] : [] }
  return (['topic', 'group', 'transactionalId', 'cluster'] as const).flatMap(type =>
    names[type].map(name => {
      const resourceType = resourceTypes[type]
      if (name === '') throw new UsageError(`--${codeName(resourceTypes, resourceType)} is empty.`)
      return allowsPrefixes
        ? parsePattern(resourceType, name)
        : { resourceType, resourceName: name, patternType: patternTypes.literal }
    }),
  )
}

/** Pairs each operation with the resources that support it. Throws if either is left unpaired. */
export function pairOperations(
  resources: readonly AclResource[],
  operationList: string,
): (AclResource & { readonly operation: number })[] {
  if (resources.length === 0)
    throw new UsageError('Specify a resource: --topic, --group, --transactional-id or --cluster.')
  const operations = [...new Set(operationList.split(',').map(parseOperation))]
  const pairs = resources.flatMap(resource => {
    const supported = operations.filter(operation =>
      isOperationOf(resource.resourceType, operation),
    )
    if (supported.length > 0) return supported.map(operation => ({ ...resource, operation }))
    const validOperations =
      operationsByResourceType[resource.resourceType]?.map(formatOperation) ?? []
    throw new UsageError(
      `A ${codeName(resourceTypes, resource.resourceType)} supports the operations ${validOperations.join(', ')}, but not ${operationList}.`,
    )
  })
  const unused = operations.find(operation => !pairs.some(pair => pair.operation === operation))
  if (unused === undefined) return pairs
  throw new UsageError(`None of these resources supports the operation ${formatOperation(unused)}.`)
}

export function resourceText({ resourceType, resourceName, patternType }: AclResource): string {
  if (resourceType === resourceTypes.cluster) return 'cluster'
  const text = `${codeName(resourceTypes, resourceType)} ${resourceName}`
  if (patternType === patternTypes.prefixed) return `${text}*`
  return resourceName.length > 1 && resourceName.endsWith('*') ? `${text} (literal)` : text
}

export const aclJson = (acl: Acl) => ({
  permission: codeName(aclPermissions, acl.permissionType),
  principal: acl.principal,
  operation: formatOperation(acl.operation),
  resourceType: codeName(resourceTypes, acl.resourceType),
  resourceName: acl.resourceName,
  patternType: codeName(patternTypes, acl.patternType),
  host: acl.host,
})

export function aclText(acl: Acl): string {
  const { permission, principal, operation, host } = aclJson(acl)
  const from = host === '*' ? '' : ` from ${host}`
  return `${permission} ${principal} ${operation} on ${resourceText(acl)}${from}`
}

/** Describes the rule behind the authorizer's decision. */
export function decisionText(decision: AccessDecision): string {
  if (decision.rule === 'acl') return `by the ACL "${aclText(decision.acl)}"`
  if (decision.rule === 'superUser') return 'the user is in super.users'
  if (decision.rule === 'noAclMatches')
    return "none of the resource's ACLs allows this operation for the user"
  return `the resource has no ACLs, and allow.everyone.if.no.acl.found is ${decision.isAllowed}`
}

/** Brokers compare only IP addresses, so a DENY for a host name would never match. */
export const isUsableHost = (host: string): boolean =>
  host === '*' || isIP(host) !== 0 || hasValidSubnet({ host })
