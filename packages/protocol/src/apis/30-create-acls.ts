import { api, array, int16, int8, nullable, string, struct, throttleTimeMs } from '../schema.ts'

/**
 * CreateAcls adds access rules. The codes are in `../acls.ts`.
 *
 * Version history:
 * - v1: pattern types (KIP-290)
 * - v2: flexible
 * - v3: users as resources
 */
export const createAcls = api({
  key: 30,
  name: 'CreateAcls',
  versions: '1-3',
  flexible: '2+',
  request: {
    creations: array(
      struct({
        resourceType: int8,
        resourceName: string,
        resourcePatternType: int8,
        principal: string,
        host: string,
        operation: int8,
        permissionType: int8,
      }),
    ),
  },
  response: {
    throttleTimeMs,
    /** There is one result for each creation, in their order. */
    results: array(struct({ errorCode: int16, errorMessage: nullable(string) })),
  },
})
