import { api, array, int16, int8, nullable, string, struct, throttleTimeMs } from '../schema.ts'

/**
 * DescribeAcls lists access rules.
 *
 * v1 pattern types (KIP-290) · v2 flexible · v3 users as resources
 */
export const describeAcls = api({
  key: 29,
  name: 'DescribeAcls',
  versions: '1-3',
  flexible: '2+',
  request: {
    /** The values are: 1 any · 2 topic · 3 group · 4 cluster · 5 transactional id · 6 delegation token · 7 user. */
    resourceTypeFilter: int8,
    /** Null stands for every name. */
    resourceNameFilter: nullable(string),
    /** The values are: 1 any · 2 whatever applies to the name · 3 literal · 4 prefixed. */
    patternTypeFilter: int8,
    /** Null stands for everybody. */
    principalFilter: nullable(string),
    /** Null stands for every host. */
    hostFilter: nullable(string),
    /** The value 1 matches any operation. */
    operation: int8,
    /** The values are: 1 any · 2 deny · 3 allow. */
    permissionType: int8,
  },
  response: {
    throttleTimeMs,
    /** The error may be SECURITY_DISABLED: nothing is checked here. */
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
