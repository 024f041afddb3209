import { api, array, int16, int8, nullable, string, struct, throttleTimeMs } from '../schema.ts'

/**
 * DeleteAcls removes the access rules that match any of its filters, which are those of
 * DescribeAcls.
 *
 * Version history:
 * - v1: pattern types (KIP-290)
 * - v2: flexible
 * - v3: users as resources
 */
export const deleteAcls = api({
  key: 31,
  name: 'DeleteAcls',
  versions: '1-3',
  flexible: '2+',
  request: {
    filters: array(
      struct({
        resourceTypeFilter: int8,
        resourceNameFilter: nullable(string),
        patternTypeFilter: int8,
        principalFilter: nullable(string),
        hostFilter: nullable(string),
        operation: int8,
        permissionType: int8,
      }),
    ),
  },
  response: {
    throttleTimeMs,
    /** There is one result for each filter, in their order. */
    filterResults: array(
      struct({
        errorCode: int16,
        errorMessage: nullable(string),
        matchingAcls: array(
          struct({
            errorCode: int16,
            errorMessage: nullable(string),
            resourceType: int8,
            resourceName: string,
            patternType: int8,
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
