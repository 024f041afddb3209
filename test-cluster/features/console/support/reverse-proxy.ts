import { once } from 'node:events'
import http from 'node:http'
import https from 'node:https'
import { pipeline } from 'node:stream'

function sendErrorPage(response: http.ServerResponse, status: number): void {
  if (response.headersSent) response.destroy()
  else response.writeHead(status, { 'content-type': 'text/html' }).end(`<h1>${status}</h1>`)
}

/**
 * Serves each target URL under `/NAME/`, with the headers of the nginx configuration in
 * docs/operate/console.md. It terminates TLS if it has a certificate.
 */
export async function startReverseProxy(
  targets: Readonly<Record<string, string>>,
  tls?: https.ServerOptions,
) {
  const scheme = tls === undefined ? 'http' : 'https'
  /** The next request for this path is forwarded, but its client gets a gateway timeout. */
  const state: { losesResponseTo: string | null } = { losesResponseTo: null }
  const forward: http.RequestListener = (request, response) => {
    const [, name = '', path] = /^\/(\w+)(\/.*)$/.exec(request.url ?? '') ?? []
    const target = targets[name]
    if (target === undefined) return sendErrorPage(response, 404)
    const isLost = path === state.losesResponseTo
    if (isLost) state.losesResponseTo = null
    const headers = {
      ...request.headers,
      'x-forwarded-for': request.socket.remoteAddress,
      'x-forwarded-proto': scheme,
    }
    const upstream = http.request(target, { path, method: request.method, headers, agent: false })
    response.on('close', () => upstream.destroy())
    upstream.on('error', () => sendErrorPage(response, 502))
    upstream.on('response', reply => {
      if (isLost) return sendErrorPage(response, 504)
      response.writeHead(reply.statusCode ?? 502, reply.headers).flushHeaders()
      pipeline(reply, response, () => upstream.destroy())
    })
    request.pipe(upstream)
  }
  const server = tls === undefined ? http.createServer(forward) : https.createServer(tls, forward)
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return Object.assign(state, {
    originAt: (host: string) => `${scheme}://${host}:${server.address().port}`,
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  })
}
