import { CliError, exitCodes, type ExitCode } from '@trimaran/common/tool'

/** The broker could not be reached, or the connection broke before the answer. */
export class ConnectionError extends Error {
  override readonly name = 'ConnectionError'
}

/** The host is unknown or unreachable, or the port is not a Kafka listener. */
export class BadAddressError extends ConnectionError {}

/** A broker that waits for its quorum holds the first request for a while, and then closes the connection. */
export class NotServingError extends ConnectionError {}

/** The other side has taken the connection and closed it at once. A listener does that to a client of another protocol. */
export class TurnedAwayError extends ConnectionError {
  readonly isAfterTlsHandshake: boolean

  constructor(message: string, isAfterTlsHandshake = false) {
    super(message)
    this.isAfterTlsHandshake = isAfterTlsHandshake
  }
}

/**
 * Says why an operation has failed, so that the caller can add advice of its own. `securityProtocol`: the listener
 * speaks another one than the client. `authentication`: a login or a certificate was refused, by either side.
 * `unsupported`: the cluster lacks a group protocol, or has turned it off.
 */
export type ClientProblem =
  | { readonly kind: 'refused' | 'badOption' | 'unreachable' | 'notABroker' | 'offsetOutOfRange' }
  | { readonly kind: 'securityProtocol' | 'authentication' | 'unsupported' }
  | { readonly kind: 'noTopic'; readonly topic: string }

const exitCodeByKind: Partial<Record<ClientProblem['kind'], ExitCode>> = {
  badOption: exitCodes.usage,
  unreachable: exitCodes.unreachable,
}

/** An operation of a client or of a load has failed. */
export class ClientError extends CliError {
  readonly problem: ClientProblem

  constructor(message: string, problem: ClientProblem = { kind: 'refused' }) {
    super(message, exitCodeByKind[problem.kind])
    this.problem = problem
  }
}

/** An error code of the cluster; `retriable` says whether asking again may help. */
export class RetriableError extends Error {
  override readonly name = 'RetriableError'
  readonly retriable: boolean

  constructor(message: string, retriable: boolean) {
    super(message)
    this.retriable = retriable
  }
}

/** No broker is reachable, but at least one address may belong to a broker that is starting. */
export class BrokersDownError extends ClientError {}

/** The client has rejected one broker's certificate. Other brokers may have a valid one. */
export class BrokerCertificateError extends ClientError {
  constructor(message: string) {
    super(message, { kind: 'authentication' })
  }
}

/** The broker has rejected the SASL credentials or mechanism. */
export class SaslRejectedError extends ClientError {
  constructor(message: string) {
    super(message, { kind: 'authentication' })
  }
}

export const authenticationError = (message: string): ClientError =>
  new ClientError(message, { kind: 'authentication' })

export const protocolMismatch = (message: string): ClientError =>
  new ClientError(message, { kind: 'securityProtocol' })

/** Returns true for an error that lasts until somebody changes the client's settings. */
export const isSecurityError = (error: unknown): error is ClientError =>
  error instanceof ClientError &&
  (error.problem.kind === 'authentication' || error.problem.kind === 'securityProtocol')
