/** Maps errors to the HTTP error responses of the console's API. */
import { ResponseError } from '@trimaran/admin/client'
import {
  ClientError,
  ConnectionError,
  RetriableError,
  UnsupportedApiError,
} from '@trimaran/client/errors'
import { CliError } from '@trimaran/common/tool'
import { errorCodes } from '@trimaran/protocol'
import { type Permission, permissionText, type ResourceType } from './permissions.ts'

/** The body of every error response, and the last line of a failed stream. */
export interface ErrorBody {
  /** A message for the user. */
  readonly error: string
  readonly status: number
  /** The permission that the request lacked, as in `READ on topic orders`. */
  readonly missing?: string
}

/**
 * An error with an HTTP status and a message for the user. Routes may also let errors from `client`
 * and `admin` propagate.
 */
export class HttpError extends Error {
  override readonly name = 'HttpError'
  readonly status: number
  readonly missing: string | undefined

  constructor(status: number, errorMessage: string, missing?: string) {
    super(errorMessage)
    this.status = status
    this.missing = missing
  }
}

/** Status 429, with the time for the Retry-After header. */
export class TooManyRequests extends HttpError {
  readonly retryAfterSeconds: number

  constructor(errorMessage: string, retryAfterMs: number) {
    const seconds = Math.ceil(retryAfterMs / 1000)
    super(429, `${errorMessage} Try again in ${seconds} s.`)
    this.retryAfterSeconds = seconds
  }
}

export const permissionDenied = (permission: Permission): HttpError =>
  new HttpError(
    403,
    `Not authorized: this requires ${permissionText(permission)}.`,
    permissionText(permission),
  )

const deniedTypes: ReadonlyMap<number, ResourceType> = new Map([
  [errorCodes.TOPIC_AUTHORIZATION_FAILED, 'topic'],
  [errorCodes.GROUP_AUTHORIZATION_FAILED, 'group'],
  [errorCodes.CLUSTER_AUTHORIZATION_FAILED, 'cluster'],
  [errorCodes.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, 'transactionalId'],
])

const notFoundCodes: ReadonlySet<number> = new Set([
  errorCodes.UNKNOWN_TOPIC_OR_PARTITION,
  errorCodes.GROUP_ID_NOT_FOUND,
  errorCodes.TRANSACTIONAL_ID_NOT_FOUND,
])

/** A broker can return these after it has appended the change to a log. */
const uncertainCodes: ReadonlySet<number | undefined> = new Set([
  errorCodes.REQUEST_TIMED_OUT,
  errorCodes.NOT_CONTROLLER,
  errorCodes.NOT_COORDINATOR,
  errorCodes.COORDINATOR_NOT_AVAILABLE,
  errorCodes.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
])

/** True if a request has failed for lack of a node or a quorum, and was not simply rejected. */
export const isOutage = (error: unknown): error is Error =>
  (error instanceof ConnectionError && !(error instanceof UnsupportedApiError)) ||
  (error instanceof RetriableError && error.retriable) ||
  (error instanceof ClientError && error.problem.kind === 'unreachable') ||
  (error instanceof CliError && uncertainCodes.has(error.details?.errorCode))

function toHttpStatus(error: Error): number {
  if (error instanceof ResponseError) return notFoundCodes.has(error.status.errorCode) ? 404 : 400
  if (error instanceof ConnectionError) return 503
  if (error instanceof RetriableError) return error.retriable ? 503 : 400
  if (!(error instanceof ClientError)) return 400
  return error.problem.kind === 'noTopic' ? 404 : error.problem.kind === 'unreachable' ? 503 : 400
}

/**
 * Maps an expected error to an `HttpError`, or returns null for a bug in the console. `permissions`
 * are the route's required permissions.
 */
export function toHttpError(
  error: unknown,
  permissions: readonly Permission[] = [],
): HttpError | null {
  if (error instanceof HttpError) return error
  const isExpected =
    error instanceof CliError || error instanceof ConnectionError || error instanceof RetriableError
  if (!isExpected) return null
  const details = error instanceof ConnectionError ? undefined : error.details
  const { errorCode = errorCodes.NONE, topic } = details ?? {}
  const type = deniedTypes.get(errorCode)
  if (type === undefined) return new HttpError(toHttpStatus(error), error.message)
  const candidates = permissions.filter(permission => permission[1] === type)
  const named = candidates.filter(([, , name]) => type === 'topic' && name && name === topic)
  const missing = (named.length > 0 ? named : candidates)
    .slice(0, 3)
    .map(permissionText)
    .join(' and ')
  if (missing === '') return new HttpError(403, error.message)
  return new HttpError(403, `Not authorized: this requires ${missing}.`, missing)
}

export const toErrorBody = ({ message, status, missing }: HttpError): ErrorBody => ({
  error: message,
  status,
  ...(missing !== undefined && { missing }),
})
