import type { NodeId } from '@trimaran/common'
import { apiByKey, apis, errorCodes, errorInfo } from '@trimaran/protocol'
import type { ApiName, ErrorName } from '@trimaran/protocol'
import { bad, check, is, may, must, text, whole } from './arguments.ts'
import { failingApi, type FailingApi } from './failing-api.ts'

/**
 * What `failNext` does to requests: answer with an `error`, lose the response `after` they were carried out, delay it
 * by `delayMs`, or several of these.
 */
export interface FailNextOptions {
  /** The name of the api, e.g. `produce`, or its key. */
  readonly api: ApiName | number
  /** Kafka's error, e.g. `NOT_LEADER_OR_FOLLOWER`, or its number. The request is carried out only with `after`. */
  readonly error?: ErrorName | number
  /** The request is carried out, and the connection closes without a response. With `error`, that is the response. */
  readonly after?: 'stored'
  /** The response comes that much later, by the cluster's clock. */
  readonly delayMs?: number
  /** How many requests fail; 1 by default. */
  readonly times?: number
  /** Only requests to this node fail. */
  readonly nodeId?: NodeId
  /** Fails only this topic. The rest of a request is carried out. */
  readonly topic?: string
}

export interface FailingRule {
  readonly failing: FailingApi
  /** The code is null if the rule leaves the content of the response as it is. */
  readonly errorCode: number | null
  readonly isStored: boolean
  readonly delayMs: number
  readonly times: number
  readonly nodeId: NodeId | undefined
  readonly topic: string | undefined
}

const noEffect = "what shall happen? Give an error, after: 'stored', or delayMs"

const isDuration = (value: unknown): boolean => Number.isFinite(value) && Number(value) >= 0

/** Returns the code of an error, given by name or number; undefined if Kafka has no such error. */
const errorCodeOf = (error: unknown): number | undefined => {
  const code = typeof error === 'string' ? errorCodes[error as ErrorName] : error
  const isError = code !== errorCodes.NONE && Object.values<unknown>(errorCodes).includes(code)
  return isError ? (code as number) : undefined
}

export function failingRule(options: FailNextOptions): FailingRule {
  check<FailNextOptions>(
    'failNext',
    {
      api: must(is('api', value => typeof value === 'string' || typeof value === 'number')),
      error: (error, name) => {
        if (error === undefined)
          return options.after === undefined && !options.delayMs ? [noEffect] : []
        const advice = "is none of Kafka's: give a name, e.g. NOT_LEADER_OR_FOLLOWER"
        return errorCodeOf(error) === undefined
          ? [`${name}: ${String(error as string)} ${advice}`]
          : []
      },
      after: may(is("moment; there is 'stored'", value => value === 'stored')),
      delayMs: may(is('number of milliseconds', isDuration)),
      times: may(whole('number of requests', 1)),
      nodeId: may(whole('node id')),
      topic: may(text('name of a topic')),
    },
    options,
    { errorCode: 'error', node: 'nodeId', count: 'times', delay: 'delayMs' },
  )
  const { api, error, after, delayMs = 0, times = 1, nodeId, topic } = options
  const definition = typeof api === 'number' ? apiByKey(api) : apis[api]
  if (definition === undefined) {
    const names = Object.keys(apis).join(', ')
    throw bad('failNext', [`there is no api ${api}; the apis are ${names}`])
  }
  const failing = failingApi(definition)
  if (failing === undefined)
    throw bad('failNext', [`requests of ${definition.name} cannot be failed`])
  if (topic !== undefined && failing.topics === null) {
    const why = `${definition.name} fails as a whole, not by topic: leave out the topic`
    throw bad('failNext', [why])
  }
  const errorCode = errorCodeOf(error) ?? null
  return { failing, errorCode, isStored: after === 'stored', delayMs, times, nodeId, topic }
}

/** Returns what a rule does to a request: `REQUEST_TIMED_OUT, after it was stored`. */
export function effectOf({ errorCode, isStored, delayMs }: FailingRule): string {
  const response = errorCode === null ? [] : [errorInfo(errorCode).name]
  const stored = isStored
    ? [errorCode === null ? 'stored, and no answer' : 'after it was stored']
    : []
  return [...response, ...stored, ...(delayMs > 0 ? [`${delayMs} ms late`] : [])].join(', ')
}
