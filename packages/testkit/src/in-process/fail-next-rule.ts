/**
 * Parses the options of `cluster.failNext`, which injects errors into the next requests of a Kafka
 * API.
 */
import type { NodeId } from '@trimaran/common'
import { apiByKey, apis, errorCodes, errorInfo } from '@trimaran/protocol'
import type { ApiName, ErrorName } from '@trimaran/protocol'
import {
  badConfig,
  checkOptions,
  mustBe,
  optional,
  required,
  nonEmptyString,
  integer,
} from './arguments.ts'
import { failNextApiOf, type FailNextApi } from './fail-next-apis.ts'

/**
 * The effect of `failNext`: respond with an `error`, drop the response `after` the request is
 * executed, delay it by `delayMs`, or a combination.
 */
export interface FailNextOptions {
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
  /** The number of requests to fail. Defaults to 1. */
  readonly times?: number
  /** Only requests to this node fail. */
  readonly nodeId?: NodeId
  /** Fails only this topic. The rest of the request is executed. */
  readonly topic?: string
}

/** The validated options of one `failNext` call. */
export interface FailNextRule {
  /** The API whose requests fail. */
  readonly target: FailNextApi
  /** Null if the rule does not change the response body. */
  readonly errorCode: number | null
  /**
   * True with `after: 'stored'`: the broker executes the request before the failure is injected.
   */
  readonly executesRequest: boolean
  readonly delayMs: number
  readonly times: number
  readonly nodeId: NodeId | undefined
  readonly topic: string | undefined
}

const noEffectMessage = "no effect specified; set error, after: 'stored', or delayMs"

const isDuration = (value: unknown): boolean => Number.isFinite(value) && Number(value) >= 0

/** Returns the code of an error, given by name or number; undefined if Kafka has no such error. */
const resolveErrorCode = (error: unknown): number | undefined => {
  const code = typeof error === 'string' ? errorCodes[error as ErrorName] : error
  const isError = code !== errorCodes.NONE && Object.values<unknown>(errorCodes).includes(code)
  return isError ? (code as number) : undefined
}

/** Validates the options and applies their defaults. Throws BAD_CONFIG if they are invalid. */
export function parseFailNextRule(options: FailNextOptions): FailNextRule {
  checkOptions<FailNextOptions>(
    'failNext',
    {
      api: required(
        mustBe(
          'an API name or key',
          value => typeof value === 'string' || typeof value === 'number',
        ),
      ),
      error: (error, name) => {
        if (error === undefined)
          return options.after === undefined && !options.delayMs ? [noEffectMessage] : []
        const advice = 'is not a Kafka error; use a name such as NOT_LEADER_OR_FOLLOWER'
        return resolveErrorCode(error) === undefined
          ? [`${name}: ${String(error as string)} ${advice}`]
          : []
      },
      after: optional(mustBe("'stored'", value => value === 'stored')),
      delayMs: optional(mustBe('a number of milliseconds', isDuration)),
      times: optional(integer('a positive integer', 1)),
      nodeId: optional(integer('a node ID')),
      topic: optional(nonEmptyString('a topic name')),
    },
    options,
    { errorCode: 'error', node: 'nodeId', count: 'times', delay: 'delayMs' },
  )
  const { api, error, after, delayMs = 0, times = 1, nodeId, topic } = options
  const definition = typeof api === 'number' ? apiByKey(api) : apis[api]
  if (definition === undefined) {
    const names = Object.keys(apis).join(', ')
    throw badConfig('failNext', [`unknown API ${api}; the APIs are ${names}`])
  }
  const target = failNextApiOf(definition)
  if (target === undefined)
    throw badConfig('failNext', [`${definition.name} requests are not supported`])
  if (topic !== undefined && target.topics === null) {
    const reason = `${definition.name} has no per-topic errors; omit topic`
    throw badConfig('failNext', [reason])
  }
  const errorCode = resolveErrorCode(error) ?? null
  return { target, errorCode, executesRequest: after === 'stored', delayMs, times, nodeId, topic }
}

/** Describes a rule's effect, such as `REQUEST_TIMED_OUT, after it was stored`. */
export function describeEffect({ errorCode, executesRequest, delayMs }: FailNextRule): string {
  const response = errorCode === null ? [] : [errorInfo(errorCode).name]
  const stored = executesRequest
    ? [errorCode === null ? 'stored, response dropped' : 'after it was stored']
    : []
  return [...response, ...stored, ...(delayMs > 0 ? [`delayed by ${delayMs} ms`] : [])].join(', ')
}
