/** The HTTP side of the control API: authentication, routing, limits and error responses. */
import { hash, timingSafeEqual } from 'node:crypto'
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import { finished } from 'node:stream'
import { AssertionError, ClusterError } from '@trimaran/common'
import { BodyTooLargeError, readRequestBody } from '@trimaran/security/read-body'
import { parseWithoutRounding } from '../../cluster/records/exact-json.ts'
import type { CallMethod, RequestBody } from './json-methods.ts'
import { errorStatuses, methodPrefix, openApiDocument } from './openapi.ts'
import { routes } from './routes.ts'

/** Enough for a record of Kafka's default maximum size, 1 MiB, in Base64. */
const bodyBytesMax = 2 << 20
/** A test has a few waits at a time. With `bodyBytesMax`, this bounds the bodies to 256 MiB. */
const callsMax = 128
/** The time allowed for sending a request. The method's own duration does not count. */
const requestTimeoutMs = 5000

type ErrorCode = keyof typeof errorStatuses

class RequestError extends Error {
  readonly code: ErrorCode

  constructor(code: ErrorCode, message: string) {
    super(message)
    this.code = code
  }
}

export function createControlServer(token: string, call: CallMethod): Server {
  const digest = (text: string): Buffer => hash('sha256', text, 'buffer')
  let callCount = 0

  async function handle(request: IncomingMessage): Promise<unknown> {
    const { url = '', headers } = request
    if (request.method === 'GET' && url === '/livez') return {}
    if (request.method === 'GET' && url === '/openapi.json') return openApiDocument()
    const given = /^Bearer (.+)$/i.exec(headers.authorization ?? '')?.[1]
    if (given === undefined || !timingSafeEqual(digest(given), digest(token)))
      throw new RequestError(
        'UNAUTHORIZED',
        'send the token that the server printed, as "Authorization: Bearer TOKEN"',
      )
    // A query string is rejected too: ignoring a selector in it would widen a fault.
    const method = url.startsWith(methodPrefix) ? url.slice(methodPrefix.length) : ''
    const route = routes.get(method)
    if (route === undefined)
      throw new RequestError(
        'NOT_FOUND',
        `unknown path ${url}; use ${methodPrefix} followed by one of ${[...routes.keys()].join(', ')}`,
      )
    if (request.method !== 'POST') throw new RequestError('METHOD_NOT_ALLOWED', 'use POST')
    // `reset` ends the calls that wait for a failure or hold, so it has a reserved slot.
    if (callCount >= callsMax + (method === 'reset' ? 1 : 0))
      throw new RequestError('TOO_MANY_REQUESTS', `${callsMax} calls are already in progress`)
    callCount++
    try {
      return { result: await call(method, route, parseBody(await readBody(request))) }
    } finally {
      callCount--
    }
  }

  // Clients do not retry a POST, so closing an idle connection could race with one and fail a test.
  const timeouts = {
    requestTimeout: requestTimeoutMs,
    connectionsCheckingInterval: 1000,
    keepAliveTimeout: 0,
  }
  return createServer(timeouts, (request, response) => {
    handle(request)
      .then(body => send(response, 200, body))
      .catch(async (error: Error) => {
        // Closing the socket while the client is still sending could lose the response.
        if (!response.shouldKeepAlive) await discardBody(request)
        const code = errorCodeOf(error)
        if (code === 'UNAUTHORIZED') response.setHeader('www-authenticate', 'Bearer')
        if (code === 'METHOD_NOT_ALLOWED') response.setHeader('allow', 'POST')
        send(response, errorStatuses[code], { error: { code, message: error.message } })
      })
  })
}

/** Resolves when the client has sent the body, or has disconnected or timed out. */
const discardBody = (request: IncomingMessage): Promise<unknown> =>
  new Promise(resolve => void finished(request.resume(), resolve))

const readBody = (request: IncomingMessage): Promise<Buffer> =>
  readRequestBody(request, bodyBytesMax).catch((error: unknown) => {
    if (!(error instanceof BodyTooLargeError)) throw error
    throw new RequestError('TOO_LARGE', `the body exceeds ${bodyBytesMax} bytes`)
  })

function parseBody(bytes: Buffer): RequestBody {
  try {
    const text = new TextDecoder('utf-8', { fatal: true }).decode(bytes) || '{}'
    return { text, json: parseWithoutRounding(text) }
  } catch (error) {
    throw new RequestError('BAD_REQUEST', `the body is not valid JSON: ${(error as Error).message}`)
  }
}

function errorCodeOf(error: Error): ErrorCode {
  if (error instanceof RequestError) return error.code
  if (error instanceof ClusterError && error.code === 'BAD_CONFIG') return 'BAD_REQUEST'
  if (error instanceof ClusterError && error.code === 'RPC_TIMEOUT') return 'TIMEOUT'
  // A violated invariant of the broker has the same name, but is no bug of the application.
  if (error instanceof AssertionError) return 'FAILED'
  return error.name === 'AssertionError' ? 'ASSERTION_FAILED' : 'FAILED'
}

function send(response: ServerResponse, status: number, body: unknown): void {
  const text = `${JSON.stringify(body)}\n`
  response.statusCode = status
  response.setHeader('content-type', 'application/json').end(text)
}
