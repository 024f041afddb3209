import {
  api,
  array,
  int16,
  int32,
  int8,
  nullable,
  string,
  struct,
  throttleTimeMs,
} from '../schema.ts'

/**
 * DescribeUserScramCredentials lists the mechanisms and iterations of users, and never their keys
 * (KIP-554).
 */
export const describeUserScramCredentials = api({
  key: 50,
  name: 'DescribeUserScramCredentials',
  versions: '0',
  flexible: '0+',
  request: {
    /** Null or an empty list means all users. */
    users: nullable(array(struct({ name: string }))),
  },
  response: {
    throttleTimeMs,
    errorCode: int16,
    errorMessage: nullable(string),
    results: array(
      struct({
        user: string,
        errorCode: int16,
        errorMessage: nullable(string),
        credentialInfos: array(struct({ mechanism: int8, iterations: int32 })),
      }),
    ),
  },
})
