/**
 * DescribeUserScramCredentials v0: returns users' mechanisms and iteration counts, never their
 * keys.
 */
import { groupInSteps, mapInSteps } from '@trimaran/common'
import { securityNameLengthMax } from '@trimaran/metadata'
import { apis, errorCodes, scramMechanisms } from '@trimaran/protocol'
import { requireClusterAccess } from '../access/rules.ts'
import type { AdminContext } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'

const failedResult = (user: string, errorCode: number, reason: string) => ({
  user,
  errorCode,
  errorMessage: `${reason}: ${user.slice(0, securityNameLengthMax)}`,
  credentialInfos: [],
})

export const describeUserScramCredentials = handler({
  api: apis.describeUserScramCredentials,
  versions: { min: 0, max: 0 },
  access: requireClusterAccess('describe'),
  *handle({ users }, context: AdminContext) {
    const { scramCredentials } = context.image()
    const requested = yield* groupInSteps(users ?? [], ({ name }) => name)
    const names = requested.size === 0 ? [...scramCredentials.keys()].toSorted() : requested.keys()
    const results = yield* mapInSteps(names, user => {
      if ((requested.get(user)?.length ?? 0) > 1) {
        return failedResult(
          user,
          errorCodes.DUPLICATE_RESOURCE,
          'Cannot describe SCRAM credentials for the same user twice in a single request',
        )
      }
      const credentials = scramCredentials.get(user)
      if (credentials === undefined) {
        return failedResult(
          user,
          errorCodes.RESOURCE_NOT_FOUND,
          'Attempt to describe a user credential that does not exist',
        )
      }
      const credentialInfos = [...credentials].map(([mechanism, { iterations }]) => ({
        mechanism: scramMechanisms[mechanism],
        iterations,
      }))
      return { user, errorCode: errorCodes.NONE, errorMessage: '', credentialInfos }
    })
    return { errorCode: errorCodes.NONE, errorMessage: '', results }
  },
  errorResponse: ({ users }, errorCode) => ({
    errorCode,
    errorMessage: null,
    results: (users ?? []).map(({ name }) => ({
      user: name,
      errorCode,
      errorMessage: null,
      credentialInfos: [],
    })),
  }),
})
