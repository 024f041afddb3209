import type { IncomingMessage, ServerResponse } from 'node:http'
import { partitionBeans, registryBeans } from '@trimaran/broker'
import type { ClusterNode } from '../../node.ts'
import { executeRequest, errorResponse } from './agent.ts'
import { type BeanSource, BeanTable } from './bean-table.ts'
import { javaBeans } from './java-beans.ts'
import { parseJsonRequest, parsePathRequest } from './requests.ts'

/** The maximum size of a POST body: enough for a bulk of a thousand requests of 1 KiB. */
const bodyBytesMax = 1024 * 1024
const bulkCountMax = 1_000

/** Serves a read-only Jolokia API, for monitoring tools that were built for Kafka's JMX. */
export async function serveJolokia(
  request: IncomingMessage,
  response: ServerResponse,
  node: ClusterNode,
): Promise<void> {
  const [path = '', queryText = ''] = (request.url ?? '').split(/\?(.*)/s)
  const query = new URLSearchParams(queryText)
  const send = (status: number, body: unknown): void => {
    response.writeHead(status, {
      'content-type': 'application/json; charset=utf-8',
      'cache-control': 'no-store',
    })
    response.end(JSON.stringify(body))
  }
  const reject = (status: number, reason: string): void =>
    send(status, { ...errorResponse('badRequest', reason), status })
  const beans = new BeanTable(beanSources(node))
  const execute = (parsedRequest: ReturnType<typeof parseJsonRequest>): unknown =>
    parsedRequest === null
      ? errorResponse('badRequest', 'a request must be an object with a type')
      : executeRequest(parsedRequest, beans, Date.now())
  if (request.method !== 'POST') {
    try {
      send(200, execute(parsePathRequest(path.slice('/jolokia'.length), query)))
    } catch (error) {
      if (!(error instanceof URIError)) throw error
      reject(400, 'the path contains invalid percent-encoding')
    }
    return
  }
  const body = await readBody(request)
  if (body === null) {
    reject(413, `the request body exceeds ${bodyBytesMax} bytes`)
    return
  }
  const json = parseJson(body)
  if (json === undefined) reject(400, 'Invalid JSON request')
  else if (!Array.isArray(json)) send(200, execute(parseJsonRequest(json, query)))
  else if (json.length > bulkCountMax)
    reject(413, `a bulk request may contain at most ${bulkCountMax} requests`)
  else
    send(
      200,
      json.map(each => execute(parseJsonRequest(each, query))),
    )
}

function beanSources({ broker, metrics }: ClusterNode): readonly BeanSource[] {
  const registries = broker === null ? [metrics] : [broker.metrics.registry, metrics]
  return [
    ...registries.map(registry => ({
      domain: null,
      common: [],
      beans: () => registryBeans(registry),
    })),
    ...(broker === null ? [] : partitionBeans(broker)).map(
      ({ domain, type, name, beans }): BeanSource => ({
        domain,
        common: [
          ['type', type],
          ['name', name],
        ],
        beans,
      }),
    ),
    { domain: 'java.lang', common: [], beans: () => javaBeans },
  ]
}

/** Resolves with null if the body is too large. The excess is discarded. */
function readBody(request: IncomingMessage): Promise<string | null> {
  const chunks: Buffer[] = []
  let sizeBytes = 0
  request.on('data', (chunk: Buffer) => {
    sizeBytes += chunk.length
    if (sizeBytes <= bodyBytesMax) chunks.push(chunk)
    else chunks.length = 0
  })
  return new Promise(resolve => {
    request.on('end', () =>
      resolve(sizeBytes > bodyBytesMax ? null : Buffer.concat(chunks).toString('utf8')),
    )
  })
}

function parseJson(body: string): unknown {
  try {
    return JSON.parse(body) as unknown
  } catch {
    return undefined
  }
}
