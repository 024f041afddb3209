/** The visitor's session, and whether the page's server still answers. */
import { effect, signal } from '@preact/signals'
import type { Session } from '@trimaran/console/sessions'
import { asApiError, doubts, hasToken, send, setToken } from './http.ts'
import { go } from './location.ts'

const heartbeatMs = 3000
/** A paused node refuses nothing; it is only silent. */
const patienceMs = 5000

/** Undefined until the server has answered once. */
export const session = signal<Session | undefined>(undefined)

/** While the server does not answer: when it last did, and what came in the place of an answer. */
export const lost = signal<{ readonly sinceMs: number; readonly sentence: string } | null>(null)

/** Why the login form is shown, if not just for want of a login: a used link, or a session that has ended. */
export const loginNotice = signal<string | null>(null)

let heardMs = Date.now()
/** Counts logins and logouts, so that a heartbeat from before one does not undo it. */
let generation = 0
let isAsking = false

function take(told: Session): void {
  heardMs = Date.now()
  lost.value = null
  if (hasToken() && !told.isLoggedIn) {
    setToken(null)
    loginNotice.value = 'Your session has ended.'
  }
  if (JSON.stringify(told) !== JSON.stringify(session.peek())) session.value = told
}

async function heartbeat(): Promise<void> {
  if (isAsking) return
  isAsking = true
  const asked = generation
  try {
    const response = await send('session', undefined, AbortSignal.timeout(patienceMs))
    const told = (await response.json()) as Session
    if (asked === generation) take(told)
  } catch (error) {
    lost.value = { sinceMs: heardMs, sentence: asApiError(error).message }
  } finally {
    isAsking = false
  }
}

/** @throws ApiError */
export async function logIn(
  proof: { code: string } | { user: string; password: string },
): Promise<void> {
  const { token, ...told } = (await (await send('login', proof)).json()) as Session & {
    token: string
  }
  generation++
  setToken(token)
  loginNotice.value = null
  take(told)
}

/** The token is forgotten also if the server cannot be told. The reload leaves nothing of this user on the page. */
export async function logOut(): Promise<void> {
  await send('logout', {}, AbortSignal.timeout(patienceMs)).catch(() => {})
  setToken(null)
  location.reload()
}

/** The link that `cluster up` prints ends in `#code=…`. The code is taken out of the address before it is sent. */
async function useLink(): Promise<void> {
  const code = /^#code=(.+)$/.exec(location.hash)?.[1]
  if (code === undefined) return
  go('#/', { replace: true })
  await logIn({ code }).catch((error: unknown) => (loginNotice.value = asApiError(error).message))
}

export async function watchSession(): Promise<void> {
  addEventListener('hashchange', () => void useLink())
  await useLink()
  effect(() => {
    void doubts.value
    void heartbeat()
  })
  setInterval(() => document.hidden || void heartbeat(), heartbeatMs)
}
