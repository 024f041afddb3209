/**
 * Builds the responses for `cluster.failNext`, which injects errors into the next requests of a
 * Kafka API.
 */
import { CloseConnection } from '@trimaran/broker'
import {
  ClusterError,
  readRegions,
  type TopicId,
  withOpenRegions,
  zeroUuid,
} from '@trimaran/common'
import type { Image } from '@trimaran/metadata'
import {
  apiByKey,
  apis,
  codecsOf,
  decodeRequestHeader,
  decodeResponse,
  encodeRequest,
  encodeResponse,
  Reader,
  responseReader,
  supports,
} from '@trimaran/protocol'
import type { RequestHeader } from '@trimaran/protocol'
import type { PendingResponse } from '@trimaran/server/node-host'
import type { FailNextRule } from './fail-next-rule.ts'

type Body = Record<string, unknown>

export interface DecodedRequest {
  readonly header: RequestHeader
  readonly body: Body
}

/** Returns null if the request cannot be decoded, leaving the broker to report the error. */
export function decodeRequest(frame: Uint8Array): DecodedRequest | null {
  try {
    const reader = new Reader(frame)
    const header = decodeRequestHeader(reader)
    const api = apiByKey(header.apiKey)
    if (api === undefined || !supports(api, header.apiVersion)) return null
    return { header, body: codecsOf(api).request(header.apiVersion).decode(reader) as Body }
  } catch {
    return null
  }
}

/** A request split into the part that a `failNext` rule fails and the remainder. */
export interface SplitRequest {
  /**
   * The request with only the failing topics, or the whole request if its errors are not per topic.
   */
  readonly failing: Body
  /** The request with the remaining topics, or null if nothing needs to reach the broker. */
  readonly rest: Body | null
  readonly isAffected: (item: Body) => boolean
}

/** Returns null if the rule fails nothing in this request. */
export function splitRequest(
  { target, topic }: FailNextRule,
  request: Body,
  metadata: Image,
): SplitRequest | null {
  const { topics } = target
  if (topics === null) return { failing: request, rest: null, isAffected: () => true }
  const isAffected = (item: Body): boolean =>
    topic === undefined || topicNameOf(item, metadata) === topic
  const requested = (request[topics.requestField] as readonly Body[] | null) ?? allTopics(metadata)
  const affected = requested.filter(isAffected)
  const others = requested.filter(item => !isAffected(item))
  if (affected.length === 0) return null
  const rest = { ...request, ...topics.forwardedFields, [topics.requestField]: others }
  return {
    failing: { ...request, [topics.requestField]: affected },
    rest: others.length > 0 || topics.alwaysForwards === true ? rest : null,
    isAffected,
  }
}

const allTopics = (metadata: Image): Body[] =>
  [...metadata.topicsByName.keys()].map(name => ({ name, topicId: zeroUuid }))

/** Returns the name of a topic in a request. Some request versions carry only the topic ID. */
function topicNameOf(item: Body, metadata: Image): unknown {
  const name = item['name'] ?? item['topic']
  if (name !== undefined && name !== null && name !== '') return name
  return metadata.topicsById.get(item['topicId'] as TopicId)?.name
}

const encodeInjected = (
  { target }: FailNextRule,
  { header }: DecodedRequest,
  body: Body,
): PendingResponse =>
  Promise.resolve(
    encodeResponse(target.api, header.apiVersion, header.correlationId, body as never),
  )

/** Builds the response to a request that a `failNext` rule fails in whole or in part. */
export async function injectedResponse(options: {
  readonly rule: FailNextRule
  readonly request: DecodedRequest
  readonly split: SplitRequest
  readonly metadata: Image
  /** Passes `frame` to the node, or the original request if `frame` is omitted. */
  readonly callNode: (frame?: Uint8Array) => PendingResponse
  readonly sleep: (delayMs: number) => Promise<void>
}): PendingResponse {
  const { rule, request, split, metadata, callNode, sleep } = options
  const { errorCode, executesRequest, delayMs } = rule
  const forwardsAll = executesRequest || errorCode === null
  const parts = forwardsAll ? await callNode() : await forwardRest(rule, request, split, callNode)
  const nodeResponse = parts && (await withOpenRegions(parts, readRegions).catch(closeIfUnreadable))
  if (delayMs > 0) await sleep(delayMs)
  if (errorCode === null) {
    if (executesRequest) throw new CloseConnection('response dropped by failNext')
    return nodeResponse
  }
  // A producer with acks=0 gets no response. As in Kafka, an error is signaled by closing the
  // connection.
  if (isAcksZero(rule, request.body)) throw new CloseConnection('acks=0 request failed by failNext')
  const failed = rule.target.errorResponse(split.failing as never, errorCode, metadata) as Body
  const { topics } = rule.target
  if (nodeResponse === null || topics === null) return encodeInjected(rule, request, failed)
  const reader = responseReader(Buffer.concat(nodeResponse).subarray(sizeBytes))
  const { api } = rule.target
  const body = decodeResponse(api, request.header.apiVersion, reader).body as Body
  const { responseField: list } = topics
  const served = (body[list] as readonly Body[]).filter(item =>
    rule.topic === undefined ? false : !split.isAffected(item),
  )
  return encodeInjected(rule, request, {
    ...body,
    [list]: [...served, ...(failed[list] as Body[])],
  })
}

function closeIfUnreadable(error: unknown): never {
  throw error instanceof ClusterError ? new CloseConnection(error.message) : error
}

/** Passes the non-failing part of a request to the node. Resolves with null if there is none. */
function forwardRest(
  { target }: FailNextRule,
  { header }: DecodedRequest,
  { rest }: SplitRequest,
  forward: (frame: Uint8Array) => PendingResponse,
): PendingResponse {
  if (rest === null) return Promise.resolve(null)
  const frame = encodeRequest(target.api, header.apiVersion, header, rest as never)
  return forward(Buffer.concat(frame).subarray(sizeBytes))
}

const sizeBytes = 4

const isAcksZero = ({ target }: FailNextRule, request: Body): boolean =>
  target.api.key === apis.produce.key && request['acks'] === 0
