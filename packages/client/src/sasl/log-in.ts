import { printable } from '@trimaran/common/printable'
import { apis, errorCodes, errorInfo } from '@trimaran/protocol'
import { authenticationError, protocolMismatch, SaslRejectedError } from '../errors.ts'
import { commonVersion, type Greeting, type Versions } from '../greeting.ts'
import type { BearerLogin, PasswordLogin } from '../security.ts'
import { LoginFailure, type Mechanism } from './mechanism.ts'
import { scram } from './scram.ts'

type Login = PasswordLogin | BearerLogin

/** The broker's error message is truncated to this length. */
const reasonCharsMax = 300

/**
 * Authenticates or re-authenticates. Returns the session lifetime in milliseconds, or 0 if it is
 * unlimited.
 * @throws ClientError if authentication fails; ConnectionError if the broker does not respond
 */
export async function logIn(greeting: Greeting, versions: Versions, login: Login): Promise<number> {
  // Fetch the token before the handshake, since brokers allow only seconds for authentication.
  const mechanism = await mechanismOf(login)
  const version = commonVersion(versions, apis.saslAuthenticate)
  await shakeHands(greeting, login.mechanism, version === null ? 0 : 1)
  if (version === null)
    throw authenticationError(
      `${greeting.name} is older than Kafka 1.0, which this client requires for SASL.`,
    )
  let lifetimeMs = 0
  try {
    await mechanism(async message => {
      const authBytes = Buffer.from(message)
      const response = await greeting.ask(apis.saslAuthenticate, version, { authBytes })
      if (response.errorCode !== errorCodes.NONE)
        throw new LoginFailure(response.errorMessage || errorInfo(response.errorCode).name)
      lifetimeMs = Number(response.sessionLifetimeMs)
      return Buffer.from(response.authBytes).toString()
    })
  } catch (error) {
    if (!(error instanceof LoginFailure)) throw error
    const reason = printable(error.message.slice(0, reasonCharsMax)).replace(/\.$/, '')
    throw new SaslRejectedError(
      `SASL authentication with ${greeting.name} failed: ${reason}. ${advice(login)}`,
    )
  }
  return lifetimeMs
}

async function mechanismOf(login: Login): Promise<Mechanism> {
  if (login.mechanism === 'OAUTHBEARER')
    return (await import('./oauth-bearer.ts')).oauthBearer(login)
  if (login.mechanism !== 'PLAIN') return scram(login)
  return async send => void (await send(`\0${login.username}\0${login.password}`))
}

async function shakeHands(greeting: Greeting, mechanism: string, version: number): Promise<void> {
  const { errorCode, mechanisms } = await greeting.ask(apis.saslHandshake, version, { mechanism })
  if (errorCode === errorCodes.NONE) return
  if (errorCode === errorCodes.UNSUPPORTED_SASL_MECHANISM) {
    throw new SaslRejectedError(
      `${greeting.name} does not support ${mechanism}. Set sasl.mechanism to an enabled mechanism: ${printable(mechanisms.join(', '))}.`,
    )
  }
  throw protocolMismatch(
    `${greeting.name} does not use SASL (${errorInfo(errorCode).name}). Use the port of a SASL listener, or set security.protocol to PLAINTEXT or SSL.`,
  )
}

function advice(login: Login): string {
  if (login.mechanism === 'OAUTHBEARER')
    return "Check the token's issuer, audience and scope against the broker's sasl.oauthbearer settings."
  if (login.isDelegationToken === true)
    return 'Check the id and the HMAC of the delegation token, and that it has not expired.'
  return `Check the password of "${printable(login.username)}", and that this user has ${login.mechanism} credentials.`
}
