import { CliError, exitCodes, type ExitCode, type KafkaErrorDetails } from '@trimaran/common/tool'

/** The broker was unreachable, or the connection failed before the response arrived. */
export class ConnectionError extends Error {
  override readonly name = 'ConnectionError'
}

/** The broker lacks an API, so the request was not sent. */
export class UnsupportedApiError extends ConnectionError {}

/** The host is unknown or unreachable, or the port is not a Kafka listener. */
export class BadAddressError extends ConnectionError {}

/**
 * The broker is not serving requests yet. While it waits for the controller quorum, it holds the
 * first request of a connection and then disconnects.
 */
export class NotServingError extends ConnectionError {}

/**
 * The peer accepted the connection and closed it immediately, as listeners do on a security
 * protocol mismatch.
 */
export class ClosedOnConnectError extends ConnectionError {
  readonly isAfterTlsHandshake: boolean

  constructor(message: string, isAfterTlsHandshake = false) {
    super(message)
    this.isAfterTlsHandshake = isAfterTlsHandshake
  }
}

/**
 * Classifies a failure, so that the caller can suggest a fix.
 *
 * - `refused`: the default, for example if a broker returned an error.
 * - `notABroker`: the address belongs to a controller.
 * - `securityProtocol`: the client and the listener use different security protocols.
 * - `authentication`: either side rejected the credentials or a certificate.
 * - `unsupported`: the cluster does not support a group protocol, or has it disabled.
 */
export type ClientProblem =
  | { readonly kind: 'refused' | 'badOption' | 'unreachable' | 'notABroker' | 'offsetOutOfRange' }
  | { readonly kind: 'securityProtocol' | 'authentication' | 'unsupported' }
  | { readonly kind: 'noTopic'; readonly topic: string }

const exitCodeByKind: Partial<Record<ClientProblem['kind'], ExitCode>> = {
  badOption: exitCodes.usage,
  unreachable: exitCodes.unreachable,
}

/** A client operation or a load test failed. */
export class ClientError extends CliError {
  readonly problem: ClientProblem

  constructor(
    message: string,
    problem: ClientProblem = { kind: 'refused' },
    details?: KafkaErrorDetails,
  ) {
    super(message, exitCodeByKind[problem.kind], details)
    this.problem = problem
  }
}

/** A Kafka error code returned by a broker. `retriable` is true if a retry may succeed. */
export class RetriableError extends Error {
  override readonly name = 'RetriableError'
  readonly retriable: boolean
  readonly details: KafkaErrorDetails | undefined

  constructor(message: string, retriable: boolean, details?: KafkaErrorDetails) {
    super(message)
    this.retriable = retriable
    this.details = details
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

/** Returns true for errors that persist until the client's security settings change. */
export const isSecurityError = (error: unknown): error is ClientError =>
  error instanceof ClientError &&
  (error.problem.kind === 'authentication' || error.problem.kind === 'securityProtocol')

export const timeoutError = (address: string, api: string, waitedMs: number): ConnectionError =>
  new ConnectionError(`${address} did not respond to ${api} within ${waitedMs} ms`)
