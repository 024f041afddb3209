import type { Socket } from 'node:net'
import { createSecureContext, createServer, type Server, type TlsOptions } from 'node:tls'
import { canUsePrivateApi } from '@trimaran/common/private-apis'

/** Identifies a connection. A TLS socket has the same addresses as the socket under it. */
export const addressPairOf = (socket: Socket): string =>
  `${socket.remoteAddress} ${socket.remotePort} ${socket.localAddress} ${socket.localPort}`

/**
 * Returns a server that does not listen; it gets sockets by `emit('connection', socket)`. Unlike a bare TLSSocket it
 * gives the verdict on a client's certificate.
 */
export function tlsServerOf(options: TlsOptions): Server {
  // The fallback trusts less: only chains that end in a root certificate of the trust store.
  if (!canUsePrivateApi('tls-context')) return createServer(options)
  // Node's server does not pass `allowPartialTrustChain` on to its context, and has no public way to take another one.
  const context = createSecureContext({
    ...options,
    honorCipherOrder: true,
    sessionIdContext: 'trimaran',
  })
  return Object.assign(createServer(options), { _sharedCreds: context })
}
