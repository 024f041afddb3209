/**
 * AlterUserScramCredentials v0: forwarded to the controller (KIP-554). A salted password is enough
 * to authenticate, so only the keys derived from it leave this node. Unlike in Kafka, a deletion
 * closes the credential's connections.
 */
import { emptyBytes, type Hashing, mapInSteps } from '@trimaran/common'
import type { CallOutcome } from '@trimaran/metadata'
import {
  apis,
  errorCodes,
  deriveScramKeys,
  scramMechanismOf,
  type RequestOf,
} from '@trimaran/protocol'
import { requireClusterAccess } from '../access/rules.ts'
import { successfulResults, logChange } from '../admin/audit-log.ts'
import { changeSecurity } from '../admin/change-security.ts'
import type { AdminContext } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'

type Request = RequestOf<typeof apis.alterUserScramCredentials>

/** The controller writes no more records per request, so deriving more keys would be wasted. */
const upsertionsMax = 10_000
const tooManyUpsertions: CallOutcome = {
  errorCode: errorCodes.POLICY_VIOLATION,
  errorMessage: `A request may set at most ${upsertionsMax} credentials.`,
}

function failed({ deletions, upsertions }: Request, outcome: CallOutcome) {
  const users = new Set([...deletions, ...upsertions].map(({ name }) => name))
  return { results: [...users].map(user => ({ ...outcome, user })) }
}

function withKeys(
  hashing: Hashing,
  { saltedPassword, salt, ...rest }: Request['upsertions'][number],
) {
  const mechanism = scramMechanismOf(rest.mechanism)
  const keys =
    mechanism === undefined || saltedPassword.length === 0
      ? { storedKey: emptyBytes, serverKey: emptyBytes }
      : deriveScramKeys(hashing, mechanism, saltedPassword)
  // Copy the salt, because it is a view into the request buffer, which is reused.
  return { ...rest, salt: new Uint8Array(salt), ...keys }
}

export const alterUserScramCredentials = handler({
  api: apis.alterUserScramCredentials,
  versions: { min: 0, max: 0 },
  access: requireClusterAccess('alter'),
  *handle(request, context: AdminContext) {
    if (request.upsertions.length > upsertionsMax) return failed(request, tooManyUpsertions)
    const upsertions = yield* mapInSteps(request.upsertions, each =>
      withKeys(context.hashing, each),
    )
    return alter(request, upsertions, context)
  },
  errorResponse: (request, errorCode) => failed(request, { errorCode, errorMessage: null }),
})

async function alter(
  request: Request,
  upsertions: readonly ReturnType<typeof withKeys>[],
  context: AdminContext,
) {
  const { deletions } = request
  const changed = await changeSecurity(
    context,
    'alterScramCredentials',
    { deletions, upsertions },
    { mayRevoke: true },
  )
  if ('failure' in changed) return failed(request, changed.failure)
  const { results } = changed.response
  const changedUsers = successfulResults(results).map(({ user }) => user)
  const deleted = new Set(deletions.map(({ name }) => name))
  logChange(
    context,
    'SCRAM credentials deleted',
    changedUsers.filter(user => deleted.has(user)),
  )
  logChange(
    context,
    'SCRAM credentials set',
    changedUsers.filter(user => !deleted.has(user)),
  )
  return { results }
}
