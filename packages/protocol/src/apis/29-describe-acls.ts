import { api, array, int16, int8, nullable, string, struct, throttleTimeMs } from '../schema.ts'

/**
 * DescribeAcls lists access rules.
 *
 * Version history:
 * - v1: pattern types (KIP-290)
 * - v2: flexible
 * - v3: users as resources
 */
export const describeAcls = api({
  key: 29,
  name: 'DescribeAcls',
  versions: '1-3',
  flexible: '2+',
  request: {
    /**
     * 1 = any, 2 = topic, 3 = group, 4 = cluster, 5 = transactional id, 6 = delegation token, 7 =
     * user.
     */
    resourceTypeFilter: int8,
    /** Null means every name. */
    resourceNameFilter: nullable(string),
    /** 1 = any, 2 = match, 3 = literal, 4 = prefixed. */
    patternTypeFilter: int8,
    /** Null matches any principal. */
    principalFilter: nullable(string),
    /** Null means every host. */
    hostFilter: nullable(string),
    /** The value 1 matches any operation. */
    operation: int8,
    /** 1 = any, 2 = deny, 3 = allow. */
    permissionType: int8,
  },
  response: {
    throttleTimeMs,
    /** SECURITY_DISABLED if no authorizer is configured. */
    errorCode: int16,
    errorMessage: nullable(string),
    resources: array(
      struct({
        resourceType: int8,
        resourceName: string,
        patternType: int8,
        acls: array(
          struct({
            principal: string,
            host: string,
            operation: int8,
            permissionType: int8,
          }),
        ),
      }),
    ),
  },
})
