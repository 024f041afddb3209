import { createSecureContext, createServer, type Server, type TlsOptions } from 'node:tls'

/**
 * Returns a server that does not listen; it gets sockets by `emit('connection', socket)`. Unlike a bare TLSSocket it
 * gives the verdict on a client's certificate.
 */
export function tlsServerOf(options: TlsOptions): Server {
  // Node's server does not pass `allowPartialTrustChain` on to its context, and has no public way to take another one.
  const context = createSecureContext({
    ...options,
    honorCipherOrder: true,
    sessionIdContext: 'trimaran',
  })
  return Object.assign(createServer(options), { _sharedCreds: context })
}
