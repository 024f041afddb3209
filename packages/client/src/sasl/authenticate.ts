import { printable } from '@trimaran/common/printable'
import { apis, errorCodes, errorInfo } from '@trimaran/protocol'
import { authenticationError, protocolMismatch, SaslRejectedError } from '../errors.ts'
import { commonVersion, type Handshake, type Versions } from '../network/handshake.ts'
import type { BearerLogin, PasswordLogin } from '../security/security.ts'
import { SaslFailure, type Mechanism } from './mechanism.ts'
import { scram } from './scram.ts'

type Credentials = PasswordLogin | BearerLogin

/** The broker's error message is truncated to this length. */
const reasonCharsMax = 300

/**
 * Authenticates or re-authenticates. Returns the session lifetime in milliseconds, or 0 if it is
 * unlimited.
 * @throws ClientError if authentication fails; ConnectionError if the broker does not respond
 */
export async function authenticate(
  handshake: Handshake,
  versions: Versions,
  credentials: Credentials,
): Promise<number> {
  // Fetch the token before the handshake, since brokers allow only seconds for authentication.
  const mechanism = await createMechanism(credentials)
  const version = commonVersion(versions, apis.saslAuthenticate)
  await negotiateMechanism(handshake, credentials.mechanism, version === null ? 0 : 1)
  if (version === null)
    throw authenticationError(
      `${handshake.brokerAddress} is older than Kafka 1.0, which this client requires for SASL.`,
    )
  let lifetimeMs = 0
  try {
    await mechanism(async message => {
      const authBytes = Buffer.from(message)
      const response = await handshake.request(apis.saslAuthenticate, version, { authBytes })
      if (response.errorCode !== errorCodes.NONE)
        throw new SaslFailure(response.errorMessage || errorInfo(response.errorCode).name)
      lifetimeMs = Number(response.sessionLifetimeMs)
      return Buffer.from(response.authBytes).toString()
    })
  } catch (error) {
    if (!(error instanceof SaslFailure)) throw error
    const reason = printable(error.message.slice(0, reasonCharsMax)).replace(/\.$/, '')
    throw new SaslRejectedError(
      `SASL authentication with ${handshake.brokerAddress} failed: ${reason}. ${troubleshootingHint(credentials)}`,
    )
  }
  return lifetimeMs
}

async function createMechanism(credentials: Credentials): Promise<Mechanism> {
  if (credentials.mechanism === 'OAUTHBEARER')
    return (await import('./oauth-bearer.ts')).oauthBearer(credentials)
  if (credentials.mechanism !== 'PLAIN') return scram(credentials)
  return async send => void (await send(`\0${credentials.username}\0${credentials.password}`))
}

async function negotiateMechanism(
  handshake: Handshake,
  mechanism: string,
  version: number,
): Promise<void> {
  const { errorCode, mechanisms } = await handshake.request(apis.saslHandshake, version, {
    mechanism,
  })
  if (errorCode === errorCodes.NONE) return
  if (errorCode === errorCodes.UNSUPPORTED_SASL_MECHANISM) {
    throw new SaslRejectedError(
      `${handshake.brokerAddress} does not support ${mechanism}. Set sasl.mechanism to an enabled mechanism: ${printable(mechanisms.join(', '))}.`,
    )
  }
  throw protocolMismatch(
    `${handshake.brokerAddress} does not use SASL (${errorInfo(errorCode).name}). Use the port of a SASL listener, or set security.protocol to PLAINTEXT or SSL.`,
  )
}

function troubleshootingHint(credentials: Credentials): string {
  if (credentials.mechanism === 'OAUTHBEARER')
    return "Check the token's issuer, audience and scope against the broker's sasl.oauthbearer settings."
  if (credentials.isDelegationToken === true)
    return 'Check the id and the HMAC of the delegation token, and that it has not expired.'
  return `Check the password of "${printable(credentials.username)}", and that this user has ${credentials.mechanism} credentials.`
}
