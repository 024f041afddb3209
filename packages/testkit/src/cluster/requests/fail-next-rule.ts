/** Parses the options of `cluster.failNext`. */
import { type ApiName, errorCodes, errorInfo, type ErrorName } from '@trimaran/protocol'
import type { ArmOptions, RequestSelector } from '../fault-api.ts'
import { badConfig } from '../../support/arguments.ts'
import { errorsOf } from './api-errors.ts'
import type { Injection } from './injected-response.ts'
import { resolveSelector } from './selector.ts'

/**
 * The effect of `failNext`: respond with an `error`, drop the response `after` the request is
 * executed, delay it by `delayMs`, or a combination. With `topic` or `partition`, an error affects
 * only that part of the request, and the rest is executed.
 */
export interface FailNextOptions extends RequestSelector, ArmOptions {
  /** The API name, such as `produce`, or its numeric key. */
  readonly api: ApiName | number
  /**
   * A Kafka error name, such as `NOT_LEADER_OR_FOLLOWER`, or its code. The request is executed only
   * if `after` is set.
   */
  readonly error?: ErrorName | number
  /**
   * Executes the request, then closes the connection without a response. If `error` is set,
   * responds with that error instead.
   */
  readonly after?: 'stored'
  /** Delays the response, measured by the cluster's clock. */
  readonly delayMs?: number
  /** The number of requests to fail, or `Infinity`. Defaults to 1, or no limit with `forMs`. */
  readonly times?: number
  /** The number of matching requests to let through first. */
  readonly skip?: number
  /** Ends the failure this long after the first affected request, by the cluster's clock. */
  readonly forMs?: number
}

/** The validated options of one `failNext` call. */
export interface FailNextRule extends Injection {
  readonly delayMs: number
  readonly times: number
  readonly skip: number
  readonly forMs: number | undefined
}

function resolveError(api: ApiName, error: ErrorName | number): number {
  const [name, code = errorCodes.NONE] =
    Object.entries(errorCodes).find(entry => entry.includes(error as never)) ?? []
  const possible = errorsOf(api)
  if (possible.includes(name as ErrorName)) return code
  const reason = code === errorCodes.NONE ? 'is not a Kafka error' : `is not an error of ${api}`
  throw badConfig('failNext', [
    `error: ${error} ${reason}; ${api} can return ${possible.join(', ')}`,
  ])
}

/** Applies the defaults. Throws BAD_CONFIG if the options have no effect or do not fit the API. */
export function parseFailNextRule(options: FailNextOptions): FailNextRule {
  const { error, after, delayMs = 0, skip = 0, forMs } = options
  const { times = forMs === undefined ? 1 : Infinity } = options
  if (error === undefined && after === undefined && delayMs === 0)
    throw badConfig('failNext', ["no effect specified; set error, after: 'stored', or delayMs"])
  const selector = resolveSelector('failNext', options)
  const errorCode = error === undefined ? null : resolveError(selector.api as ApiName, error)
  return { selector, errorCode, executesRequest: after === 'stored', delayMs, times, skip, forMs }
}

/** Describes a rule's effect, such as `REQUEST_TIMED_OUT, after it was stored`. */
export function describeEffect({ errorCode, executesRequest, delayMs }: FailNextRule): string {
  const response = errorCode === null ? [] : [errorInfo(errorCode).name]
  const stored = executesRequest
    ? [errorCode === null ? 'stored, response dropped' : 'after it was stored']
    : []
  return [...response, ...stored, ...(delayMs > 0 ? [`delayed by ${delayMs} ms`] : [])].join(', ')
}
