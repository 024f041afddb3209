import { createServer, type AddressInfo, type Socket } from 'node:net'
import { createServer as createTlsServer, type TlsOptions } from 'node:tls'
import {
  apiByKey,
  apis,
  codecsOf,
  decodeRequestHeader,
  encodeResponse,
  FrameReader,
  Reader,
  versionRange,
} from '@trimaran/protocol'
import { onTestFinished } from 'vitest'

/** Handlers that return response fields, by API name. */
export type Handlers = Record<string, (body: any, socket: Socket) => object | Promise<object>>

/** Starts a mock broker with scripted responses. It records requests and handles one at a time. */
export async function standInBroker(handlers: Handlers = {}, tls?: TlsOptions) {
  const heard: { name: string; body: any; atMs: number }[] = []
  const sockets: Socket[] = []
  const all: Handlers = {
    ApiVersions: () => ({
      apiKeys: [apis.apiVersions, apis.saslHandshake, apis.saslAuthenticate, apis.metadata].map(
        ({ key, versions }) => ({
          apiKey: key,
          minVersion: 0,
          maxVersion: versionRange(versions).max,
        }),
      ),
    }),
    SaslHandshake: () => ({ mechanisms: [] }),
    SaslAuthenticate: () => says(''),
    Metadata: () => ({}),
    ...handlers,
  }
  const serve = (socket: Socket): void => {
    const frames = new FrameReader()
    let last = Promise.resolve()
    const take = (frame: Buffer): void => {
      const reader = new Reader(frame)
      const { apiKey, apiVersion, correlationId } = decodeRequestHeader(reader)
      const api = apiByKey(apiKey)
      const body = codecsOf(api).request(apiVersion).decode(reader)
      heard.push({ name: api.name, body, atMs: performance.now() })
      last = last.then(async () => {
        const response = { ...usual(), ...(await all[api.name](body, socket)) }
        socket.write(Buffer.concat(encodeResponse(api, apiVersion, correlationId, response)))
      })
    }
    socket.on('error', () => {})
    socket.on('data', (chunk: Buffer) => {
      frames.add(chunk)
      try {
        for (let frame; (frame = frames.next()) !== null;) take(frame)
      } catch {
        socket.destroy()
      }
    })
  }
  const server = tls === undefined ? createServer(serve) : createTlsServer(tls, serve)
  server.on('connection', socket => sockets.push(socket))
  await new Promise<void>(settle => server.listen(0, '127.0.0.1', settle))
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy()
    server.close()
  })
  const address = { host: '127.0.0.1', port: (server.address() as AddressInfo).port }
  const usual = () => ({
    errorCode: 0,
    errorMessage: null,
    throttleTimeMs: 0,
    sessionLifetimeMs: 0,
    brokers: [{ nodeId: 1, ...address, rack: null }],
    clusterId: null,
    controllerId: 1,
    topics: [],
  })
  return { ...address, bootstrapServers: `127.0.0.1:${address.port}`, heard, sockets }
}

export const says = (text: string) => ({ authBytes: Buffer.from(text) })
export const textOf = (body: { authBytes: Uint8Array }) => Buffer.from(body.authBytes).toString()
