/** Builds the response to a request that fails in whole or in part. */
import { must } from '@trimaran/common'
import { CloseConnection } from '@trimaran/protocol/connection'
import type { Exchange, Response } from './exchange.ts'
import { failNextApiOf } from './fail-next-apis.ts'
import { type Body, partitionOf, requestedTopics, type Selector, topicNameOf } from './selector.ts'

export interface Injection {
  readonly selector: Selector
  /** Null if the response body is unchanged. */
  readonly errorCode: number | null
  /** True with `after: 'stored'`: the broker executes the request before the failure. */
  readonly executesRequest: boolean
}

/** Splits the topics of a request or response into the selected part and the rest. */
function split(
  { metadata }: Exchange,
  { topic, partition }: Selector,
  items: readonly Body[],
  partitionField = '',
): { readonly selected: Body[]; readonly rest: Body[] } {
  const part = (isSelected: boolean): Body[] =>
    items.flatMap(item => {
      const isTopic = topic === undefined || topicNameOf(item, metadata) === topic
      if (!isTopic || partition === undefined) return isTopic === isSelected ? [item] : []
      const partitions = (item[partitionField] as unknown[]).filter(
        each => (partitionOf(each) === partition) === isSelected,
      )
      return partitions.length === 0 ? [] : [{ ...item, [partitionField]: partitions }]
    })
  return { selected: part(true), rest: part(false) }
}

export async function injectedResponse(
  exchange: Exchange,
  injection: Injection,
): Promise<Response> {
  const { errorCode, executesRequest } = injection
  if (errorCode === null) {
    const response = await exchange.forward()
    if (executesRequest) throw new CloseConnection('response dropped by failNext')
    return response
  }
  const body = await errorBody(exchange, injection, errorCode)
  // A producer with acks=0 gets no response. As in Kafka, closing the connection signals an error.
  if (exchange.body['acks'] === 0) throw new CloseConnection('acks=0 request failed by failNext')
  return exchange.encode(body)
}

/** Fails a request, or only one of its topics, without executing that part. */
export const errorResponse = (
  exchange: Exchange,
  errorCode: number,
  topic?: string,
): Promise<Response> =>
  injectedResponse(exchange, {
    selector: topic === undefined ? {} : { topic },
    errorCode,
    executesRequest: false,
  })

async function errorBody(
  exchange: Exchange,
  { selector, executesRequest }: Injection,
  errorCode: number,
): Promise<Body> {
  const { body: request, metadata } = exchange
  const { topics, errorResponse: failedBody } = must(
    failNextApiOf(exchange.api),
    'the API is not served',
  )
  const fail = (part: Body): Body => failedBody(part as never, errorCode, metadata) as Body
  let response = executesRequest ? await exchange.forward() : null
  if (topics === null) return fail(request)
  const { requestField, responseField, partitionFields: [inRequest, inResponse = ''] = [] } = topics
  const requested = requestedTopics(request[requestField], metadata)
  const { selected, rest } = split(exchange, selector, requested, inRequest)
  if (!executesRequest && (rest.length > 0 || topics.alwaysForwards === true))
    response = await exchange.forward({
      ...request,
      ...topics.forwardedFields,
      [requestField]: rest,
    })
  const failed = fail({ ...request, [requestField]: selected })
  const failedTopics = failed[responseField] as Body[]
  // An error such as a fetch session's applies to the whole request.
  if (response === null || failedTopics.length === 0) return failed
  const served = exchange.decode(response)
  const merged = split(exchange, selector, served[responseField] as Body[], inResponse).rest
  for (const item of failedTopics) {
    // Clients expect each topic once.
    const same = merged.find(each => topicNameOf(each, metadata) === topicNameOf(item, metadata))
    if (same === undefined || selector.partition === undefined) merged.push(item)
    else same[inResponse] = [same[inResponse], item[inResponse]].flat()
  }
  return { ...served, [responseField]: merged }
}
