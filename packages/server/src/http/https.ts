/**
 * TLS for an HTTP port. The port also accepts plaintext connections, so that health probes and
 * local tools need no trust store. The request handler decides what is allowed in plaintext.
 */
import type { Server } from 'node:http'
import type { Socket } from 'node:net'
import { anonymousPrincipal, type LogEvent, type Principal } from '@trimaran/common'
import { httpListenerName } from '@trimaran/config/http-tls'
import type { ServerConfig } from '@trimaran/config/server-config'
import { TlsListeners } from '@trimaran/listener/tls-listeners'
import type { CertificateSource } from '../health/certificate-expiry.ts'
import type { ConnectionTable } from './connection-table.ts'

/** No HTTP method begins with this byte. */
const tlsHandshakeRecord = 0x16

export interface Https extends CertificateSource {
  /** Performs the TLS handshake on the server's connections before the HTTP parser gets them. */
  attach(server: Server, connections: ConnectionTable): void
  /** Returns the principal of the client certificate, or the anonymous principal. */
  principalOf(socket: Socket): Principal
  /** Applies dynamic store configs. */
  applyDynamicConfig(dynamic: ReadonlyMap<string, string>): void
  /** Reports an expired certificate, for the health report. */
  warnings(): readonly string[]
  close(): void
}

/**
 * Loads the key store, and reloads it when its files change. With SASL_SSL, users authenticate
 * above TLS, so the unprefixed ssl.client.auth is ignored. Throws BAD_CONFIG.
 */
export async function openHttps(
  { properties, jvmTrustStore }: ServerConfig,
  logEvent: LogEvent,
  listenerName = httpListenerName,
  protocol: 'SSL' | 'SASL_SSL' = 'SASL_SSL',
): Promise<Https> {
  const principals = new WeakMap<Socket, Principal>()
  const protocols = new Map([[listenerName, protocol]])
  const tls = await TlsListeners.open({ protocols, properties, jvmTrustStore, logEvent })
  return {
    attach(server, connections) {
      const handlers = server.listeners('connection') as ((socket: Socket) => void)[]
      const serve = (socket: Socket): void => {
        for (const handler of handlers) handler.call(server, socket)
        socket.resume()
      }
      server.removeAllListeners('connection').on('connection', socket => {
        peekFirstByte(socket, server.headersTimeout, byte => {
          if (byte !== tlsHandshakeRecord) return serve(socket)
          tls.accept(socket, listenerName, secured => {
            if (secured === null) return
            principals.set(secured.socket, secured.principal)
            connections.replace(socket, secured.socket)
            serve(secured.socket)
          })
        })
      })
    },
    principalOf: socket => principals.get(socket) ?? anonymousPrincipal,
    applyDynamicConfig: dynamic => tls.applyDynamicConfig(dynamic),
    warnings: () => tls.warnings(),
    certificates: () => tls.certificates(),
    close: () => tls.close(),
  }
}

/** Destroys a socket that ends or stays idle before its first byte. */
function peekFirstByte(socket: Socket, timeoutMs: number, done: (byte: number) => void): void {
  const destroy = (): void => void socket.destroy()
  const timer = setTimeout(destroy, timeoutMs)
  socket.on('error', destroy).once('end', destroy)
  socket.once('close', () => clearTimeout(timer))
  socket.once('data', (chunk: Buffer) => {
    clearTimeout(timer)
    socket.off('end', destroy).pause().unshift(chunk)
    done(chunk.readUInt8(0))
  })
}
