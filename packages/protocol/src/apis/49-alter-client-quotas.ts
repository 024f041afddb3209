import {
  api,
  array,
  boolean,
  float64,
  int16,
  nullable,
  string,
  struct,
  throttleTimeMs,
} from '../schema.ts'

/** The types are `user`, `client-id` and `ip`. A null name means the default. */
const entity = array(struct({ entityType: string, entityName: nullable(string) }))

/**
 * AlterClientQuotas sets and removes quotas of users, client ids and IP addresses (KIP-546).
 *
 * Version history:
 * - v1: flexible
 */
export const alterClientQuotas = api({
  key: 49,
  name: 'AlterClientQuotas',
  versions: '0-1',
  flexible: '1+',
  request: {
    entries: array(
      struct({ entity, ops: array(struct({ key: string, value: float64, remove: boolean })) }),
    ),
    validateOnly: boolean,
  },
  response: {
    throttleTimeMs,
    entries: array(struct({ errorCode: int16, errorMessage: nullable(string), entity })),
  },
})
