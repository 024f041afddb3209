/** Parses the options of `cluster.failNext`. */
import { findClosestMatch } from '@trimaran/config/known-keys'
import { type ApiName, errorCodes, errorInfo, type ErrorName } from '@trimaran/protocol'
import type { RequestSelector } from '../fault-api.ts'
import {
  checkOptions,
  checkOptionsStrictly,
  durationRule,
  integer,
  isObject,
  mustBe,
  optional,
  reportProblems,
  required,
  type Rules,
} from '../../support/arguments.ts'
import { warn } from '../../support/warnings.ts'
import { errorsOf } from './api-errors.ts'
import type { Injection } from './injected-response.ts'
import { resolveSelector, selectorAliases, selectorRules } from './selector.ts'

/**
 * The effect of `failNext`: respond with an `error`, drop the response `after` the request is
 * executed, delay it by `delayMs`, or a combination. With `topic` or `partition`, an error affects
 * only that part of the request, and the rest is executed.
 */
export interface FailNextOptions extends RequestSelector {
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

export const holdRules = {
  ...selectorRules,
  api: required(selectorRules.api),
  skip: optional(integer('a non-negative integer')),
  after: optional(mustBe("'stored'", value => value === 'stored')),
}

const noEffectMessage = "no effect specified; set error, after: 'stored', or delayMs"
const aliases = {
  ...selectorAliases,
  errorCode: 'error',
  count: 'times',
  delay: 'delayMs',
  duration: 'forMs',
  durationMs: 'forMs',
} as const
/** Earlier releases lack these, so a call that has one need not be as lenient as they were. */
const strictOptions = ['partition', 'group', 'clientId', 'transactionalId', 'skip', 'forMs']

const rulesFor = (options: FailNextOptions): Rules<FailNextOptions> => ({
  ...holdRules,
  error: error =>
    error === undefined && options.after === undefined && !options.delayMs ? [noEffectMessage] : [],
  delayMs: optional(durationRule),
  times: (times, name) =>
    times === Infinity ? [] : optional(integer('a positive integer', 1))(times, name),
  forMs: optional(durationRule),
})

/**
 * Earlier releases accepted unknown options, so they cannot be rejected. Ignoring a mistyped
 * selector would widen the fault, so it is applied under its correct name.
 */
function correctSelectors(options: FailNextOptions): FailNextOptions {
  const names = Object.keys(rulesFor(options))
  const known: Readonly<Record<string, string>> = aliases
  const entries = Object.entries(options).map(([key, value]) => {
    const closest = findClosestMatch(key, [...names, ...Object.keys(known)]) ?? ''
    const name = known[closest] ?? closest
    if (name in options || !Object.hasOwn(selectorRules, name)) return [key, value]
    warn(`failNext: unknown option '${key}' is treated as '${name}'; use '${name}'`)
    return [name, Array.isArray(value) && value.length === 1 ? value[0] : value]
  })
  return Object.fromEntries(entries) as FailNextOptions
}

function resolveError(api: ApiName, error: ErrorName | number, isStrict: boolean): number {
  const [name, code = errorCodes.NONE] =
    Object.entries(errorCodes).find(entry => entry.includes(error as never)) ?? []
  const possible = errorsOf(api)
  if (possible.includes(name as ErrorName)) return code
  const isError = code !== errorCodes.NONE
  const reason = isError ? `is not an error of ${api}` : 'is not a Kafka error'
  const problem = `error: ${error} ${reason}; ${api} can return ${possible.join(', ')}`
  reportProblems('failNext', [isError && !isStrict ? { warning: problem } : problem])
  return code
}

/**
 * Validates the options and applies their defaults. Throws BAD_CONFIG if they are invalid. Unless
 * `isStrict`, mistakes that earlier releases accepted cause only a warning.
 */
export function parseFailNextRule(
  given: FailNextOptions,
  isStrict = !isObject(given) || strictOptions.some(name => name in given),
): FailNextRule {
  const options = isStrict ? given : correctSelectors(given)
  const check = isStrict ? checkOptionsStrictly : checkOptions
  check<FailNextOptions>('failNext', rulesFor(options), options, aliases)
  const { error, after, delayMs = 0, skip = 0, forMs } = options
  const { times = forMs === undefined ? 1 : Infinity } = options
  const selector = resolveSelector('failNext', options)
  const errorCode =
    error === undefined ? null : resolveError(selector.api as ApiName, error, isStrict)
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
