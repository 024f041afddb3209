import type { Socket } from 'node:net'
import { createSecureContext, createServer, type Server, type TlsOptions } from 'node:tls'
import { canUsePrivateApi } from '@trimaran/common/private-apis'

/** Identifies a connection. A TLS socket has the same addresses as its underlying socket. */
export const addressPairOf = (socket: Socket): string =>
  `${socket.remoteAddress} ${socket.remotePort} ${socket.localAddress} ${socket.localPort}`

/**
 * Returns a server that does not listen; pass it sockets with `emit('connection', socket)`. Unlike
 * a bare TLSSocket, it reports the result of client certificate verification.
 */
export function createTlsServer(options: TlsOptions): Server {
  // Without the private API the server is stricter: it trusts only chains that end in a root
  // certificate of the trust store.
  if (!canUsePrivateApi('tls-context')) return createServer(options)
  // Node's server does not pass `allowPartialTrustChain` to its context, and has no public API for
  // supplying a context.
  const context = createSecureContext({
    ...options,
    honorCipherOrder: true,
    sessionIdContext: 'trimaran',
  })
  return Object.assign(createServer(options), { _sharedCreds: context })
}
