import {
  api,
  array,
  bytes,
  int16,
  int32,
  int8,
  nullable,
  string,
  struct,
  throttleTimeMs,
} from '../schema.ts'

/**
 * AlterUserScramCredentials sets and removes SCRAM credentials (KIP-554). The codes are in
 * `../scram-mechanisms.ts`.
 */
export const alterUserScramCredentials = api({
  key: 51,
  name: 'AlterUserScramCredentials',
  versions: '0',
  flexible: '0+',
  request: {
    deletions: array(struct({ name: string, mechanism: int8 })),
    upsertions: array(
      struct({
        name: string,
        mechanism: int8,
        iterations: int32,
        salt: bytes,
        saltedPassword: bytes,
      }),
    ),
  },
  response: {
    throttleTimeMs,
    /** There is one result for each user. */
    results: array(struct({ user: string, errorCode: int16, errorMessage: nullable(string) })),
  },
})
