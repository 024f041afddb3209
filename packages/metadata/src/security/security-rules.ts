/**
 * Validation of ACLs and credentials, and ACL filter matching. Error messages match Kafka's where
 * it has one.
 */
import {
  aclCodeName,
  aclOperations,
  aclPermissions,
  clusterResourceName,
  hasSubnet,
  hasValidSubnet,
  patternTypes,
  resourceTypes,
} from '@trimaran/protocol'
import type { Acl, apis, RequestOf } from '@trimaran/protocol'

export { scramMechanismOf } from '@trimaran/protocol'

/** The format that introduced security records. */
export const securityFormatVersion = 2

export const securityUnsupportedMessage =
  'The metadata format of the cluster does not support ACLs, users, quotas or tokens yet. It is upgraded when all voters and registered brokers are up and run this release.'

/**
 * The maximum length of a name in a security record. A certificate subject has about 100
 * characters.
 */
export const securityNameLengthMax = 1024

export const scramIterationsMin = 4096
export const scramIterationsMax = 16_384
/** Clients generate salts of 16 to 64 bytes. */
const saltBytesMax = 1024

export const nameTooLong = `A name may have ${securityNameLengthMax} characters at most.`

export const isNameTooLong = (name: string | null): boolean =>
  name !== null && name.length > securityNameLengthMax

type Codes = Readonly<Record<string, number>>

const isKnown = (codes: Codes, code: number): boolean => Object.values(codes).includes(code)

function invalidCode(fieldName: string, codes: Codes, code: number): string | null {
  const isValid = isKnown(codes, code) && code !== codes['any'] && code !== codes['match']
  return isValid ? null : `Invalid ${fieldName} ${aclCodeName(codes, code)}`
}

/** Returns an error message for an invalid ACL, or null. */
export function aclProblem(acl: Acl): string | null {
  const { resourceType, resourceName, principal, host } = acl
  if (resourceType === resourceTypes.cluster && resourceName !== clusterResourceName) {
    return `The only valid name for the CLUSTER resource is ${clusterResourceName}`
  }
  if (resourceName === '') return 'Invalid empty resource name'
  if ([resourceName, principal, host].some(isNameTooLong)) return nameTooLong
  if (!principal.includes(':')) {
    return `Could not parse principal from \`${principal}\` (no colon is present separating the principal type from the principal name)`
  }
  return (
    invalidCode('resourceType', resourceTypes, resourceType) ??
    invalidCode('patternType', patternTypes, acl.patternType) ??
    invalidCode('operation', aclOperations, acl.operation) ??
    invalidCode('permissionType', aclPermissions, acl.permissionType)
  )
}

export type AclFilter = Readonly<RequestOf<typeof apis.describeAcls>>

/** Returns an error message if the filter has unknown codes, or null. */
export function aclFilterProblem(filter: AclFilter): string | null {
  if (
    !isKnown(resourceTypes, filter.resourceTypeFilter) ||
    !isKnown(patternTypes, filter.patternTypeFilter)
  ) {
    return 'Unknown patternFilter.'
  }
  const isEntryKnown =
    isKnown(aclOperations, filter.operation) && isKnown(aclPermissions, filter.permissionType)
  return isEntryKnown ? null : 'Unknown entryFilter.'
}

/**
 * Returns the resource name that all matching ACLs must have, or null if the filter can match
 * several.
 */
export const exactResourceNameOf = (filter: AclFilter): string | null =>
  filter.patternTypeFilter === patternTypes.match ? null : filter.resourceNameFilter

/** Filters match literally: `User:*` and the operation ALL match only themselves. */
export const matchesAcl = (filter: AclFilter, acl: Acl): boolean =>
  (filter.resourceTypeFilter === resourceTypes.any ||
    filter.resourceTypeFilter === acl.resourceType) &&
  (filter.operation === aclOperations.any || filter.operation === acl.operation) &&
  (filter.permissionType === aclPermissions.any || filter.permissionType === acl.permissionType) &&
  (filter.principalFilter ?? acl.principal) === acl.principal &&
  (filter.hostFilter ?? acl.host) === acl.host &&
  matchesPattern(filter, acl)

function matchesPattern(
  { patternTypeFilter: type, resourceNameFilter: name }: AclFilter,
  { patternType, resourceName }: Acl,
): boolean {
  if (type !== patternTypes.match) {
    return (
      (type === patternTypes.any || type === patternType) && (name ?? resourceName) === resourceName
    )
  }
  if (name === null) return true
  if (patternType === patternTypes.prefixed) return name.startsWith(resourceName)
  return resourceName === name || resourceName === '*'
}

/** Returns an error message for an invalid credential, or null. */
export function credentialProblem(credential: {
  readonly name: string
  readonly iterations: number
  readonly salt: Uint8Array
  readonly storedKey: Uint8Array
}): string | null {
  const { name, iterations, salt, storedKey } = credential
  if (name === '') return 'Username must not be empty'
  if (isNameTooLong(name)) return nameTooLong
  if (iterations < scramIterationsMin) return 'Too few iterations'
  if (iterations > scramIterationsMax) return 'Too many iterations'
  if (salt.length > saltBytesMax) return `A salt may have ${saltBytesMax} bytes at most.`
  return storedKey.length === 0 ? 'The salted password must not be empty' : null
}

const ipv4 = /^(?:(?:25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)(?:\.(?!$)|$)){4}$/

export function isIpAddress(text: string): boolean {
  if (!text.includes(':')) return ipv4.test(text)
  const last = text.slice(text.lastIndexOf(':') + 1)
  // An IPv4 address at the end stands for two groups.
  const halves = (ipv4.test(last) ? `${text.slice(0, -last.length)}0:0` : text).split('::')
  const groups = halves.flatMap(half => (half === '' ? [] : half.split(':')))
  if (halves.length > 2 || !groups.every(group => /^[\da-f]{1,4}$/i.test(group))) return false
  return halves.length === 2 ? groups.length < 8 : groups.length === 8
}

/** Kafka accepts a name as an ACL's host, but compares it with the client's IP address. */
export const canMatchHost = ({ host }: Pick<Acl, 'host'>): boolean =>
  host === '*' || isIpAddress(host) || hasValidSubnet({ host })

/** Only new ACLs are checked, because a restore or an import must keep the stored ones. */
export const subnetProblem = (acl: Pick<Acl, 'host'>): string | null =>
  hasSubnet(acl) && !hasValidSubnet(acl)
    ? `Invalid CIDR notation '${acl.host}': expected a subnet such as 10.0.0.0/8 or 2001:db8::/32, and not an IPv4-mapped one`
    : null

/** Identifies an ACL by its content. */
export const aclKey = (acl: Acl): string =>
  JSON.stringify([
    acl.resourceType,
    acl.resourceName,
    acl.patternType,
    acl.principal,
    acl.host,
    acl.operation,
    acl.permissionType,
  ])
