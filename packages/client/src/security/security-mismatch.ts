/**
 * Diagnoses connections that close without an error. A listener with a different security protocol
 * and a proxy without a backend both do that, and a probe connection distinguishes them. Probes
 * send no secrets.
 */
import type { HostPort } from '@trimaran/common'
import { apis, errorCodes } from '@trimaran/protocol'
import { printable } from '@trimaran/common/printable'
import { KafkaConnection, type ConnectOptions } from '../network/connection.ts'
import {
  authenticationError,
  isSecurityError,
  protocolMismatch,
  ClosedOnConnectError,
  type ClientError,
} from '../errors.ts'
import { tlsRequiredError } from '../network/handshake.ts'
import { certificateAdvice, tlsNotEnabledError, openSocket } from '../network/open-socket.ts'
import type { ClientTls } from './security.ts'

const probeTimeoutMs = 1000
const unverifiedTls: ClientTls = { context: { ca: [] }, verifies: 'nothing' }

const formatAddress = ({ host, port }: HostPort): string => `${host}:${port}`

/**
 * Diagnoses a connection that closed before its first response. Returns null if the security
 * settings are not the cause.
 */
export async function explainClosedOnConnect(
  options: ConnectOptions,
  { isAfterTlsHandshake }: ClosedOnConnectError,
): Promise<ClientError | null> {
  const tls = options.security?.tls
  const address = formatAddress(options)
  if (tls === undefined) return (await usesTls(options)) ? tlsRequiredError(address) : null
  if (!isAfterTlsHandshake && (await probeConnection(options)) === null)
    return tlsNotEnabledError(address)
  // Node's TLS server rejects an untrusted client certificate by closing the connection without an
  // alert, during the handshake with TLS 1.2. Connect again to see whether the close repeats.
  const retryError = await probeConnection(options, tls)
  if (isSecurityError(retryError)) return retryError
  if (!(retryError instanceof ClosedOnConnectError)) return null
  if (!retryError.isAfterTlsHandshake && !(await usesTls(options))) return null
  return authenticationError(
    `${address} closed the connection at the end of the TLS handshake, probably because it rejected the client certificate. ${certificateAdvice}`,
  )
}

const usesTls = (address: HostPort): Promise<boolean> =>
  openSocket(address, unverifiedTls, probeTimeoutMs).then(
    socket => socket.destroy().destroyed,
    (error: unknown) => isSecurityError(error) && error.problem.kind === 'authentication',
  )

const connect = (options: ConnectOptions, tls?: ClientTls): Promise<KafkaConnection> =>
  KafkaConnection.connect({
    ...options,
    security: tls && { tls },
    connectTimeoutMs: probeTimeoutMs,
  })

const probeConnection = (options: ConnectOptions, tls?: ClientTls): Promise<unknown> =>
  connect(options, tls).then(
    connection => connection.close() ?? null,
    (error: unknown) => error,
  )

/**
 * Diagnoses an unauthenticated connection that closed on its first request. Returns null if the
 * listener does not use SASL.
 */
export async function explainClosedOnFirstRequest(
  options: ConnectOptions,
): Promise<ClientError | null> {
  const tls = options.security?.tls
  const connection = await connect(options, tls).catch(() => null)
  const response = await connection
    ?.request(apis.saslHandshake, { mechanism: 'PLAIN' }, probeTimeoutMs)
    .catch(() => undefined)
  connection?.close()
  if (response === undefined || response.errorCode === errorCodes.ILLEGAL_SASL_STATE) return null
  const protocol = tls === undefined ? 'SASL_PLAINTEXT' : 'SASL_SSL'
  return protocolMismatch(
    `${formatAddress(options)} requires SASL authentication. Set security.protocol=${protocol}, sasl.mechanism (enabled: ${printable(response.mechanisms.join(', '))}) and sasl.jaas.config.`,
  )
}
