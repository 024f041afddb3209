/** Opens TCP and TLS connections to brokers, and explains connection and certificate errors. */
import { connect as connectTcp, isIP, type OnReadOpts, type Socket } from 'node:net'
import type { ConnectionOptions, SecureContext, TLSSocket } from 'node:tls'
import type { HostPort } from '@trimaran/common'
import { printable } from '@trimaran/common/printable'
import {
  authenticationError,
  BadAddressError,
  BrokerCertificateError,
  ConnectionError,
  protocolMismatch,
  ClosedOnConnectError,
  type ClientError,
} from '../errors.ts'
import type { ClientTls } from '../security/security.ts'

/** Cached, because parsing keys and CA certificates takes milliseconds. */
const contexts = new WeakMap<ClientTls, SecureContext>()

export function buildTlsOptions(tls: ClientTls): ConnectionOptions {
  const secureContext =
    contexts.get(tls) ?? process.getBuiltinModule('node:tls').createSecureContext(tls.context)
  contexts.set(tls, secureContext)
  return {
    secureContext,
    rejectUnauthorized: tls.verifies !== 'nothing',
    ...(tls.verifies === 'authority' && { checkServerIdentity: () => undefined }),
  }
}

/**
 * Resolves when the socket is connected, and the broker's certificate is verified if there is
 * `tls`.
 */
export function openSocket(
  { host, port }: HostPort,
  tls: ClientTls | undefined,
  timeoutMs: number,
  onread?: OnReadOpts,
): Promise<Socket> {
  const address = `${host}:${port}`
  const options = { host, port, ...(onread !== undefined && { onread }) }
  const socket =
    tls === undefined
      ? connectTcp(options)
      : process.getBuiltinModule('node:tls').connect({
          ...options,
          ...buildTlsOptions(tls),
          // Proxies route to the broker by SNI, which must not be an IP address.
          ...(isIP(host) === 0 && { servername: host }),
        })
  socket.setNoDelay(true)
  return new Promise((resolve, reject) => {
    const abort = (error: Error): void => {
      clearTimeout(timer)
      socket.destroy()
      reject(error)
    }
    const timer = setTimeout(
      () => abort(new ConnectionError(`${address}: connection timed out`)),
      timeoutMs,
    )
    socket.on('error', abort)
    socket.once(tls === undefined ? 'connect' : 'secureConnect', () => {
      clearTimeout(timer)
      socket.off('error', abort)
      resolve(socket)
    })
  }).then(
    () => socket,
    (error: NodeJS.ErrnoException) => {
      throw error instanceof ConnectionError ? error : toConnectError(address, socket, error)
    },
  )
}

function toConnectError(address: string, socket: Socket, error: NodeJS.ErrnoException): Error {
  if (error.code === 'ECONNREFUSED') return new ConnectionError(`${address}: connection refused`)
  if (error.code === 'ECONNRESET' || error.code === 'EPIPE')
    return new ClosedOnConnectError(`${address} closed the connection`)
  if ((socket as Partial<TLSSocket>).authorizationError) return toCertificateError(address, error)
  if (/WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG/.test(error.code ?? ''))
    return tlsNotEnabledError(address)
  return toTlsAlertError(address, error) ?? new BadAddressError(`${address}: ${error.message}`)
}

export const tlsNotEnabledError = (address: string): ClientError =>
  protocolMismatch(
    `${address} does not use TLS. Use the port of a TLS listener, or set security.protocol to PLAINTEXT or SASL_PLAINTEXT.`,
  )

function toCertificateError(
  address: string,
  { code, message }: NodeJS.ErrnoException,
): ClientError {
  const certificate = `The certificate of ${address}`
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') {
    const reason = printable(message.replace(/^[^:]*: /, '').trim())
    return new BrokerCertificateError(
      `${certificate} does not match the host name (${reason}). Connect with a name listed in the certificate, or add this name to it.`,
    )
  }
  if (code === 'CERT_HAS_EXPIRED' || code === 'CERT_NOT_YET_VALID') {
    return new BrokerCertificateError(
      `${certificate} is expired or not yet valid (${message}). Renew it on the broker, or correct this machine's clock.`,
    )
  }
  return new BrokerCertificateError(
    `${certificate} is not trusted (${message.split(';')[0]}). Add its CA certificate to ssl.truststore.location or ssl.ca.location.`,
  )
}

export const certificateAdvice =
  'Configure a certificate signed by a CA that the broker trusts in ssl.keystore.location, or in ssl.certificate.location with ssl.key.location.'

/**
 * Converts a TLS alert from the broker to an error, or returns null. With TLS 1.3 the alert arrives
 * after the client has finished its handshake.
 */
export function toTlsAlertError(
  address: string,
  { code }: NodeJS.ErrnoException,
): ClientError | null {
  const alert = /^ERR_SSL_.*?(?:ALERT_(\w+)|(UNSUPPORTED_PROTOCOL|NO_\w+_AVAILABLE))$/.exec(
    code ?? '',
  )
  const alertText = (alert?.[1] ?? alert?.[2])?.toLowerCase().replaceAll('_', ' ')
  if (alertText === undefined || alertText === 'internal error' || alertText === 'user cancelled')
    return null
  return authenticationError(
    /certificate|unknown ca|access denied/.test(alertText)
      ? `${address} requires a trusted client certificate (TLS: ${alertText}). ${certificateAdvice}`
      : `The TLS handshake with ${address} failed (${alertText}). The broker may require a client certificate (ssl.keystore.location), or different ssl.enabled.protocols or ssl.cipher.suites.`,
  )
}
