/** Helpers shared by DescribeAcls, CreateAcls and DeleteAcls. */
import { type AclFilter, type CallOutcome, parseAuthorizerSettings } from '@trimaran/metadata'
import {
  aclCodeName,
  aclOperations,
  aclPermissions,
  errorCodes,
  patternTypes,
  resourceTypes,
  type Acl,
} from '@trimaran/protocol'
import { CloseConnection } from '@trimaran/protocol/connection'
import type { AdminContext } from '../dispatch/context.ts'

export const hasAuthorizer = ({ config }: AdminContext): boolean =>
  parseAuthorizerSettings(config.properties) !== null

export const securityDisabled: CallOutcome = {
  errorCode: errorCodes.SECURITY_DISABLED,
  errorMessage: 'No Authorizer is configured.',
}

/** Kafka treats a request with code 0 (UNKNOWN) as malformed. */
export function rejectUnknownCodes(...codes: readonly number[]): void {
  if (codes.includes(0))
    throw new CloseConnection('an ACL or ACL filter has a field with the value UNKNOWN')
}

export const rejectUnknownFilterCodes = (filter: AclFilter): void =>
  rejectUnknownCodes(
    filter.resourceTypeFilter,
    filter.patternTypeFilter,
    filter.operation,
    filter.permissionType,
  )

/** Formats an ACL for the log, with fields in the same order as in `initial.acls`. */
export const aclText = (acl: Acl): string =>
  [
    aclCodeName(aclPermissions, acl.permissionType),
    acl.principal,
    aclCodeName(aclOperations, acl.operation),
    `${aclCodeName(resourceTypes, acl.resourceType)}:${aclCodeName(patternTypes, acl.patternType)}:${acl.resourceName}`,
    acl.host,
  ].join(' ')
