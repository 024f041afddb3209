import type { Clock, LogEvent, Principal } from '@trimaran/common'
import {
  aclCodeName,
  aclOperations,
  aclPermissions,
  patternTypes,
  resourceTypes,
  type AccessDecision,
  type AccessRequest,
  type Acl,
} from '@trimaran/protocol'

/**
 * The authorizer's decision, or a denial with the rule 'permissionLimit': the operation exceeds the
 * fixed permission limit of the connection, which applies regardless of ACLs (as for a guest of the
 * web console).
 */
export type Decision =
  | AccessDecision
  | { readonly isAllowed: false; readonly rule: 'permissionLimit' }

export interface AuditedRequest {
  readonly api: string
  readonly clientId: string | null
}

const windowMs = 1000
/** Maximum denials logged per window. At about 400 bytes each, this caps the log at 40 kB/s. */
const linesMax = 100
/** Maximum denials logged per principal and window, so that one cannot crowd out the others. */
const linesPerPrincipalMax = 20
/**
 * Logged names are truncated to this length. Client-supplied names can have 32,767 characters,
 * whereas valid topic names have at most 249.
 */
const textLengthMax = 256

/** Logs denied operations at info level and allowed operations at debug level. */
export class Audit {
  readonly #clock: Clock
  readonly #logEvent: LogEvent
  /** Denials logged in this window, by principal, so that retries produce one line per window. */
  readonly #logged = new Map<Principal, Set<string>>()
  #lineCount = 0
  #windowEndMs = Number.NEGATIVE_INFINITY
  #omittedCount = 0

  constructor(clock: Clock, logEvent: LogEvent) {
    this.#clock = clock
    this.#logEvent = logEvent
  }

  record(accessRequest: AccessRequest, decision: Decision, request: AuditedRequest): void {
    if (decision.isAllowed) {
      this.#logEvent('debug', 'operation allowed', auditFields(accessRequest, decision, request))
    } else if (this.#tryReserveLine(accessRequest)) {
      this.#logEvent('info', 'operation denied', auditFields(accessRequest, decision, request))
    } else {
      const fields = { line: 'operation denied', ...auditFields(accessRequest, decision, request) }
      this.#logEvent('trace', 'log line suppressed', fields)
    }
  }

  #tryReserveLine({ principal, operation, resourceType, resourceName }: AccessRequest): boolean {
    const nowMs = this.#clock.monotonicMs()
    if (nowMs >= this.#windowEndMs) {
      this.#windowEndMs = nowMs + windowMs
      this.#logged.clear()
      this.#lineCount = 0
    }
    const loggedKeys = this.#logged.get(principal) ?? new Set()
    const key = `${operation} ${resourceType} ${truncate(resourceName)}`
    if (loggedKeys.has(key)) return false
    if (this.#lineCount >= linesMax || loggedKeys.size >= linesPerPrincipalMax) {
      if (this.#omittedCount++ === 0) this.#clock.wakeAt(this.#windowEndMs, this.#logOmitted)
      return false
    }
    this.#logged.set(principal, loggedKeys.add(key))
    this.#lineCount++
    return true
  }

  readonly #logOmitted = (): void => {
    this.#logEvent('info', 'more operations denied than are logged', { count: this.#omittedCount })
    this.#omittedCount = 0
  }
}

const truncate = (text: string): string =>
  text.length > textLengthMax ? `${text.slice(0, textLengthMax)}…` : text

const namesByCode = (codes: Readonly<Record<string, number>>): ReadonlyMap<number, string> =>
  new Map(Object.values(codes).map(code => [code, aclCodeName(codes, code)]))
const operationNames = namesByCode(aclOperations)
const typeNames = namesByCode(resourceTypes)
const patternNames = namesByCode(patternTypes)
const permissionNames = namesByCode(aclPermissions)

const formatAcl = (acl: Acl): string =>
  `${permissionNames.get(acl.permissionType)} ${truncate(acl.principal)} from ${truncate(acl.host)} ${operationNames.get(acl.operation)} on ${typeNames.get(acl.resourceType)}:${patternNames.get(acl.patternType)}:${truncate(acl.resourceName)}`

function describeRule(decision: Decision): string {
  switch (decision.rule) {
    case 'acl':
      return formatAcl(decision.acl)
    case 'superUser':
      return 'super.users'
    case 'noAclFound':
      return decision.isAllowed ? 'allow.everyone.if.no.acl.found' : 'the resource has no ACL'
    case 'noAclMatches':
      return 'no ACL of the resource allows it'
    case 'permissionLimit':
      return 'the permission limit of the connection'
  }
}

const auditFields = (
  accessRequest: AccessRequest,
  decision: Decision,
  request: AuditedRequest,
) => ({
  principal: truncate(accessRequest.principal),
  operation: operationNames.get(accessRequest.operation),
  resourceType: typeNames.get(accessRequest.resourceType),
  resourceName: truncate(accessRequest.resourceName),
  rule: describeRule(decision),
  api: request.api,
  clientId: request.clientId === null ? null : truncate(request.clientId),
  client: accessRequest.host,
})
