import { printable } from '@trimaran/common/printable'
import { apis, errorCodes, errorInfo } from '@trimaran/protocol'
import { authenticationError, protocolMismatch, SaslRejectedError } from '../errors.ts'
import { commonVersion, type Greeting, type Versions } from '../greeting.ts'
import type { BearerLogin, PasswordLogin } from '../security.ts'
import { LoginFailure, type Mechanism } from './mechanism.ts'
import { scram } from './scram.ts'

type Login = PasswordLogin | BearerLogin

/** A broker's text is cut to this, so that the error stays a line. */
const reasonCharsMax = 300

/**
 * Logs in, on a new connection or again. Returns the lifetime of the session in milliseconds, or 0 if it has no end.
 * @throws ClientError if the broker refuses; ConnectionError if it does not answer
 */
export async function logIn(greeting: Greeting, versions: Versions, login: Login): Promise<number> {
  // A token is fetched before the handshake, since a broker gives a login only seconds.
  const mechanism = await mechanismOf(login)
  const version = commonVersion(versions, apis.saslAuthenticate)
  await shakeHands(greeting, login.mechanism, version === null ? 0 : 1)
  if (version === null)
    throw authenticationError(`${greeting.name} is older than Kafka 1.0, which a login needs.`)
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
      `The login to ${greeting.name} has failed: ${reason}. ${advice(login)}`,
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
      `${greeting.name} does not take ${mechanism}. Set sasl.mechanism to one that it takes: ${printable(mechanisms.join(', '))}.`,
    )
  }
  throw protocolMismatch(
    `${greeting.name} takes no login (${errorInfo(errorCode).name}). Use the port of a listener with SASL, or set security.protocol to PLAINTEXT or SSL.`,
  )
}

function advice(login: Login): string {
  if (login.mechanism === 'OAUTHBEARER')
    return "Check the token's issuer, audience and scope against the broker's sasl.oauthbearer settings."
  if (login.isDelegationToken === true)
    return 'Check the id and the HMAC of the delegation token, and that it has not expired.'
  return `Check the password of "${printable(login.username)}", and that this user has one for ${login.mechanism}.`
}
