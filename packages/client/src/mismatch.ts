/**
 * A listener closes the connection of a client of another security protocol without a word, and so does a proxy with
 * nothing behind it. One more connection tells them apart. It carries no secret.
 */
import type { HostPort } from '@trimaran/common'
import { apis, errorCodes } from '@trimaran/protocol'
import { printable } from '@trimaran/common/printable'
import { KafkaConnection, type ConnectOptions } from './connection.ts'
import {
  authenticationError,
  isSecurityError,
  protocolMismatch,
  TurnedAwayError,
  type ClientError,
} from './errors.ts'
import { tlsAt } from './greeting.ts'
import { certificateAdvice, noTlsAt, openSocket } from './open-socket.ts'
import type { ClientTls } from './security.ts'

const probeTimeoutMs = 1000
const anyTls: ClientTls = { context: { ca: [] }, verifies: 'nothing' }

const nameOf = ({ host, port }: HostPort): string => `${host}:${port}`

/** Explains a connection that was closed before its first answer; null if its protocol is not the reason. */
export async function explainTurnedAway(
  options: ConnectOptions,
  { isAfterTlsHandshake }: TurnedAwayError,
): Promise<ClientError | null> {
  const tls = options.security?.tls
  const name = nameOf(options)
  if (tls === undefined) return (await speaksTls(options)) ? tlsAt(name) : null
  if (!isAfterTlsHandshake && (await failureOf(options)) === null) return noTlsAt(name)
  // Node's TLS server sends no alert for a certificate that it does not trust. With TLS 1.2 it does not end the handshake.
  const again = await failureOf(options, tls)
  if (isSecurityError(again)) return again
  if (!(again instanceof TurnedAwayError)) return null
  if (!again.isAfterTlsHandshake && !(await speaksTls(options))) return null
  return authenticationError(
    `${name} closes the connection at the end of the TLS handshake, as a broker does that refuses the client's certificate. ${certificateAdvice}`,
  )
}

const speaksTls = (address: HostPort): Promise<boolean> =>
  openSocket(address, anyTls, probeTimeoutMs).then(
    socket => socket.destroy().destroyed,
    (error: unknown) => isSecurityError(error) && error.problem.kind === 'authentication',
  )

const connect = (options: ConnectOptions, tls?: ClientTls): Promise<KafkaConnection> =>
  KafkaConnection.connect({
    ...options,
    security: tls && { tls },
    connectTimeoutMs: probeTimeoutMs,
  })

const failureOf = (options: ConnectOptions, tls?: ClientTls): Promise<unknown> =>
  connect(options, tls).then(
    connection => connection.close() ?? null,
    (error: unknown) => error,
  )

/** Explains a connection without a login that was closed at its first request; null if the listener wants no login. */
export async function explainClosed(options: ConnectOptions): Promise<ClientError | null> {
  const tls = options.security?.tls
  const connection = await connect(options, tls).catch(() => null)
  const response = await connection
    ?.request(apis.saslHandshake, { mechanism: 'PLAIN' }, probeTimeoutMs)
    .catch(() => undefined)
  connection?.close()
  if (response === undefined || response.errorCode === errorCodes.ILLEGAL_SASL_STATE) return null
  const protocol = tls === undefined ? 'SASL_PLAINTEXT' : 'SASL_SSL'
  return protocolMismatch(
    `${nameOf(options)} wants a login. Set security.protocol=${protocol}, sasl.mechanism (it takes ${printable(response.mechanisms.join(', '))}) and sasl.jaas.config.`,
  )
}
