import {
  api,
  array,
  boolean,
  float64,
  int16,
  int8,
  nullable,
  string,
  struct,
  throttleTimeMs,
} from '../schema.ts'

/** The types are `user`, `client-id` and `ip`. A null name means the default. */
const entity = array(struct({ entityType: string, entityName: nullable(string) }))

/**
 * DescribeClientQuotas lists the quotas of users, client ids and IP addresses (KIP-546).
 *
 * Version history:
 * - v1: flexible
 */
export const describeClientQuotas = api({
  key: 48,
  name: 'DescribeClientQuotas',
  versions: '0-1',
  flexible: '1+',
  request: {
    components: array(
      struct({
        entityType: string,
        /** 0 = the name in `match`, 1 = the default, 2 = any. */
        matchType: int8,
        match: nullable(string),
      }),
    ),
    /** If this is true, entities with further components are left out. */
    strict: boolean,
  },
  response: {
    throttleTimeMs,
    errorCode: int16,
    errorMessage: nullable(string),
    entries: nullable(
      array(struct({ entity, values: array(struct({ key: string, value: float64 })) })),
    ),
  },
})
