/** The user's session, and a heartbeat that detects when the console server stops responding. */
import { effect, signal } from '@preact/signals'
import type { Session } from '@trimaran/console/sessions'
import { asApiError, sessionCheckTriggers, hasToken, sendRequest, setToken } from './http.ts'
import { navigateTo } from './location.ts'

const heartbeatMs = 3000
/** A paused node does not reject connections, so only a timeout detects it. */
const timeoutMs = 5000

/** Undefined until the first response from the server. */
export const session = signal<Session | undefined>(undefined)

/** Set while the server is not responding: the time of its last response, and the error message. */
export const connectionLoss = signal<{
  readonly sinceMs: number
  readonly sentence: string
} | null>(null)

/** An error to show on the login form, such as an already used link or an expired session. */
export const loginNotice = signal<string | null>(null)

/** Why the last logout was not confirmed. */
export const logoutFailure = signal<string | null>(null)

let lastResponseMs = Date.now()
/** Incremented on login, so that a heartbeat sent earlier cannot overwrite the new session. */
let generation = 0
let isHeartbeatPending = false

function applySession(received: Session): void {
  lastResponseMs = Date.now()
  connectionLoss.value = null
  // A link can fail while the user is logged in, and its error must not explain a later logout.
  if (received.isLoggedIn) loginNotice.value = null
  if (hasToken() && !received.isLoggedIn) {
    setToken(null)
    logoutFailure.value = null
    loginNotice.value ??= 'Your session has ended.'
  }
  if (JSON.stringify(received) !== JSON.stringify(session.peek())) session.value = received
}

async function heartbeat(): Promise<void> {
  if (isHeartbeatPending) return
  isHeartbeatPending = true
  const requestGeneration = generation
  try {
    const response = await sendRequest('session', undefined, AbortSignal.timeout(timeoutMs))
    const received = (await response.json()) as Session
    if (requestGeneration === generation) applySession(received)
  } catch (error) {
    connectionLoss.value = { sinceMs: lastResponseMs, sentence: asApiError(error).message }
  } finally {
    isHeartbeatPending = false
  }
}

/** @throws ApiError */
export async function logIn(
  credential: { code: string } | { user: string; password: string },
): Promise<void> {
  const { token, ...newSession } = (await (
    await sendRequest('login', credential)
  ).json()) as Session & {
    token: string
  }
  generation++
  setToken(token)
  applySession(newSession)
}

/**
 * Keeps the token until the server has confirmed the logout, because the session stays valid until
 * then, and only the token can end it. Reloading clears the user's data from the page.
 */
export async function logOut(): Promise<void> {
  try {
    await sendRequest('logout', {}, AbortSignal.timeout(timeoutMs))
  } catch (error) {
    logoutFailure.value = asApiError(error).message
    return
  }
  setToken(null)
  location.reload()
}

/**
 * Logs in with the link that `cluster up` prints, which ends in `#code=…`. The code is removed from
 * the URL before it is sent.
 */
async function logInFromLink(): Promise<void> {
  const code = /^#code=(.+)$/.exec(location.hash)?.[1]
  if (code === undefined) return
  navigateTo('#/', { replace: true })
  await logIn({ code }).catch((error: unknown) => (loginNotice.value = asApiError(error).message))
}

export async function watchSession(): Promise<void> {
  addEventListener('hashchange', () => void logInFromLink())
  await logInFromLink()
  effect(() => {
    void sessionCheckTriggers.value
    void heartbeat()
  })
  setInterval(() => document.hidden || void heartbeat(), heartbeatMs)
}
