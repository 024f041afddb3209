/** Verifies a password in a worker thread, because SCRAM's hashing would delay Kafka clients. */
import {
  type HostPort,
  isProgrammingError,
  type LogEvent,
  programmingErrorFields,
} from '@trimaran/common'
import type { ConsoleConfig } from '@trimaran/config/console-config'
import type { Account, Login } from '@trimaran/console/environment'
import { errorResponse, type RegistryResponse } from '@trimaran/registry/exchange'
import { connect } from '../in-process/dial.ts'

export interface LoginCall {
  readonly kind: 'login'
  readonly account: Account
  readonly address: string
  readonly mechanisms: ConsoleConfig['mechanisms']
}

export interface VerifiedLogin extends Login {
  readonly mechanism?: string | undefined
}

/** Null means that the credentials are invalid. */
export type LoginResult = VerifiedLogin | RegistryResponse | null

interface WorkerContext {
  /** The name of the service in log lines. */
  readonly title: string
  readonly bootstrapServers: string
  readonly logEvent: LogEvent
}

/** Never rejects. */
export async function logIn(
  { title, bootstrapServers, logEvent }: WorkerContext,
  { account, address, mechanisms }: LoginCall,
): Promise<LoginResult> {
  try {
    const { verifyPassword } = await import('@trimaran/console/password-login')
    const logins: Login[] = []
    const caller = { principal: null, address, ceiling: [], isBackgroundPoller: false }
    const dial = async (to: HostPort) => connect(to, caller, login => logins.push(login))
    const security = await verifyPassword({ bootstrapServers, dial }, mechanisms, account)
    const [login = null] = logins
    return security && login && { ...login, mechanism: security.sasl?.mechanism }
  } catch (err) {
    // A login fails like this if the node is overloaded or not serving, and the client retries.
    if (!isProgrammingError(err))
      logEvent('warn', `${title} cannot reach a broker`, { reason: String(err) })
    else
      logEvent('error', `${title} request failed`, {
        call: 'login',
        ...programmingErrorFields(`the ${title}`, err),
      })
    // The details must not reach an unauthenticated client.
    return errorResponse(50_001, 'Authentication is unavailable. Retry.')
  }
}
