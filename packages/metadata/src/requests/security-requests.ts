/**
 * The controller calls that write security records. Each writes one log entry. A response with a
 * top-level error has no results and changed nothing. The broker authorizes the request before
 * forwarding it. The field `asker` is the client that requested the change.
 */
import { bool, bytes, int, list, message, nullable, text, texts } from './message-fields.ts'
import { errorCodes } from '@trimaran/protocol'
import { asker } from '../records/change-origin.ts'
import { outcome } from './call-outcome.ts'

const acl = {
  resourceType: int(1),
  resourceName: text(2),
  patternType: int(3),
  principal: text(4),
  host: text(5),
  operation: int(6),
  permissionType: int(7),
}

const aclFilter = {
  resourceTypeFilter: int(1),
  resourceNameFilter: nullable(text(2)),
  patternTypeFilter: int(3),
  principalFilter: nullable(text(4)),
  hostFilter: nullable(text(5)),
  operation: int(6),
  permissionType: int(7),
}

/**
 * The broker derives the keys and does not forward the salted password, which is enough to
 * authenticate. The keys are empty if it was empty.
 */
const credential = {
  name: text(1),
  mechanism: int(2),
  iterations: int(3),
  salt: bytes(4),
  storedKey: bytes(5),
  serverKey: bytes(6),
}

const entity = { entityType: text(1), entityName: nullable(text(2)) }

const tokenOutcome = {
  ...outcome,
  /** The times are null after an error. */
  times: nullable(
    message(3, { issueTimestampMs: int(1), expiryTimestampMs: int(2), maxTimestampMs: int(3) }),
  ),
}
const tokenChange = { tokenId: text(1), principal: text(2), periodMs: int(3), asker }

export const securityCalls = {
  createAcls: {
    number: 30,
    request: { acls: list(1, acl), asker },
    response: { ...outcome, results: list(3, outcome) },
  },
  deleteAcls: {
    number: 31,
    request: { filters: list(1, aclFilter), asker },
    response: { ...outcome, results: list(3, { ...outcome, acls: list(3, acl) }) },
  },
  alterClientQuotas: {
    number: 32,
    request: {
      validateOnly: bool(1),
      entries: list(2, {
        entity: list(1, entity),
        /** A value is a double, written as text. Null removes the quota. */
        changes: list(2, { key: text(1), value: nullable(text(2)) }),
      }),
      asker,
    },
    /** One result per distinct entity. */
    response: { ...outcome, results: list(3, { ...outcome, entity: list(3, entity) }) },
  },
  alterScramCredentials: {
    number: 33,
    request: {
      deletions: list(1, { name: text(1), mechanism: int(2) }),
      upsertions: list(2, credential),
      asker,
    },
    response: { ...outcome, results: list(3, { ...outcome, user: text(3) }) },
    successOnRetryErrors: [errorCodes.RESOURCE_NOT_FOUND],
  },
  /**
   * Submits the users and ACLs from a node's configuration. The cluster accepts only the first
   * submission of each.
   */
  recordInitialSecurity: {
    number: 34,
    request: { credentials: list(1, credential), acls: list(2, acl) },
    response: outcome,
  },
  /** The broker generates the ID, so that a retry does not create a second token. */
  createDelegationToken: {
    number: 35,
    request: {
      tokenId: text(1),
      owner: text(2),
      requester: text(3),
      renewers: texts(4),
      lifetimeMs: int(5),
      periodMs: int(6),
      asker,
    },
    response: tokenOutcome,
  },
  /** The token expires after the period, or at the end of its lifetime. */
  renewDelegationToken: { number: 36, request: tokenChange, response: tokenOutcome },
  /** Works like a renewal, but a negative period removes the token. */
  expireDelegationToken: {
    number: 37,
    request: tokenChange,
    response: tokenOutcome,
    successOnRetryErrors: [errorCodes.DELEGATION_TOKEN_NOT_FOUND],
  },
}
