import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Steps } from '@trimaran/common'
import { MetricReader, type MetricsRegistry, type WriteText } from '@trimaran/common/metrics'
import { partitionBeans, registryBeans } from '@trimaran/broker'
import { BodyTooLargeError, readRequestBody } from '@trimaran/security/read-body'
import type { ClusterNode } from '../../node.ts'
import { executeRequest, errorResponse } from './agent.ts'
import { type BeanSource, BeanTable } from './bean-table.ts'
import { javaBeans } from './java-beans.ts'
import { parseJsonRequest, parsePathRequest, type JolokiaRequest } from './requests.ts'
import { writeJson } from '../json-writer.ts'
import { respond, streamResponse } from '../responses.ts'

/** The maximum size of a POST body: enough for a bulk of a thousand requests of 1 KiB. */
const bodyBytesMax = 1024 * 1024
const bulkCountMax = 1_000
const route = { endpoint: '/jolokia', type: 'application/json; charset=utf-8' }

/** Serves a read-only Jolokia API, for monitoring tools that were built for Kafka's JMX. */
export async function serveJolokia(
  request: IncomingMessage,
  response: ServerResponse,
  node: ClusterNode,
): Promise<void> {
  const [path = '', queryText = ''] = (request.url ?? '').split(/\?(.*)/s)
  const query = new URLSearchParams(queryText)
  const reject = (status: number, reason: string): void =>
    respond(
      response,
      status,
      route.type,
      JSON.stringify({ ...errorResponse('badRequest', reason), status }),
    )
  const send = (writer: (write: WriteText, beans: BeanTable) => Steps): Promise<void> =>
    streamResponse(response, node.monitoringScheduler, route, function* (write) {
      yield* writer(write, new BeanTable(beanSources(node)))
    })
  if (request.method !== 'POST') {
    try {
      const parsed = parsePathRequest(path.slice('/jolokia'.length), query)
      await send((write, beans) => execute(write, beans, parsed))
    } catch (error) {
      if (!(error instanceof URIError)) throw error
      reject(400, 'the path contains invalid percent-encoding')
    }
    return
  }
  let body: Buffer
  try {
    body = await readRequestBody(request, bodyBytesMax)
  } catch (error) {
    if (error instanceof BodyTooLargeError)
      reject(413, `the request body exceeds ${bodyBytesMax} bytes`)
    else if (!request.destroyed) throw error
    return
  }
  const json = parseJson(String(body))
  if (json === undefined) reject(400, 'Invalid JSON request')
  else if (!Array.isArray(json))
    await send((write, beans) => execute(write, beans, parseJsonRequest(json, query)))
  else if (json.length > bulkCountMax)
    reject(413, `a bulk request may contain at most ${bulkCountMax} requests`)
  else
    await send(function* (write, beans) {
      write('[')
      for (const [index, each] of json.entries()) {
        if (index > 0) write(',')
        yield* execute(write, beans, parseJsonRequest(each, query))
      }
      write(']')
    })
}

function* execute(write: WriteText, beans: BeanTable, request: JolokiaRequest | null): Steps {
  const result =
    request === null
      ? errorResponse('badRequest', 'a request must be an object with a type')
      : yield* executeRequest(request, beans, Date.now())
  yield* writeJson(write, new Map(Object.entries(result)))
}

/** Each metric is a source, so that a request builds only the beans that it may match. */
function registrySources(registry: MetricsRegistry): BeanSource[] {
  const reader = new MetricReader()
  // The metrics of a hyphenated type are attributes of one bean.
  const { shared = [], separate = [] } = Object.groupBy(registry.families, ({ name }) =>
    name.type.includes('-') ? 'shared' : 'separate',
  )
  return [
    ...separate.map((family): BeanSource => ({
      domain: family.name.domain,
      common: [
        ['type', family.name.type],
        ['name', family.name.name],
      ],
      beans: () => registryBeans({ families: [family] }, reader),
    })),
    { domain: null, common: [], beans: () => registryBeans({ families: shared }, reader) },
  ]
}

function beanSources({ broker, metrics }: ClusterNode): readonly BeanSource[] {
  const registries = broker === null ? [metrics] : [broker.metrics.registry, metrics]
  return [
    ...registries.flatMap(registrySources),
    ...(broker === null ? [] : partitionBeans(broker)).map(
      ({ domain, type, name, beans, beanOf }): BeanSource => ({
        domain,
        common: [
          ['type', type],
          ['name', name],
        ],
        beans,
        beanOf,
      }),
    ),
    { domain: 'java.lang', common: [], beans: () => javaBeans },
  ]
}

function parseJson(body: string): unknown {
  try {
    return JSON.parse(body) as unknown
  } catch {
    return undefined
  }
}
