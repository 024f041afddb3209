/** The page's only way to its server. Paths are relative, so a proxy may put any prefix before them. */
import { signal } from '@preact/signals'
import type { Failure } from '@trimaran/console/refusal'

/** The message is a sentence for the user. */
export class ApiError extends Error {
  /** 0 if the server did not answer. */
  readonly status: number
  /** The ACL that would allow the request. */
  readonly missing: string | undefined

  constructor({ error, status, missing }: Failure) {
    super(error)
    this.status = status
    this.missing = missing
  }
}

export const asApiError = (error: unknown): ApiError =>
  error instanceof ApiError
    ? error
    : new ApiError({ error: 'The server of this page does not answer.', status: 0 })

const tokenKey = 'trimaran.token'

/** A browser that blocks site data throws here. The token then lasts as long as the page. */
function withStorage<T>(use: (storage: Storage) => T): T | null {
  try {
    return use(localStorage)
  } catch {
    return null
  }
}

let unstored: string | null = null

/** The storage is read each time, since another tab may have logged in or out. */
const storedToken = (): string | null =>
  withStorage(storage => storage.getItem(tokenKey)) ?? unstored

export function setToken(given: string | null): void {
  withStorage(storage =>
    given === null ? storage.removeItem(tokenKey) : storage.setItem(tokenKey, given),
  )
  unstored = withStorage(storage => storage.getItem(tokenKey)) === given ? null : given
}

export const hasToken = (): boolean => storedToken() !== null

/** Counts the answers that say something about the session: a 401, or none at all. */
export const doubts = signal(0)

export const isFailure = (body: unknown): body is Failure =>
  typeof body === 'object' && body !== null && 'error' in body && typeof body.error === 'string'

/** The gate and proxies refuse with plain text or a page of their own. */
async function failureOf(response: Response): Promise<Failure> {
  const { status } = response
  const type = response.headers.get('content-type') ?? ''
  const text = await response.text()
  const body: unknown = type.includes('json') ? JSON.parse(text) : null
  if (isFailure(body)) return { ...body, status }
  const isSentence = type.startsWith('text/plain') && text !== ''
  return { error: isSentence ? text.trim() : `The server answered with status ${status}.`, status }
}

/** Sends a GET, or a POST if there is a body. @throws ApiError */
export async function send(path: string, body?: unknown, stop?: AbortSignal): Promise<Response> {
  const token = storedToken()
  try {
    const response = await fetch(`api/v1/${path}`, {
      method: body === undefined ? 'GET' : 'POST',
      headers: {
        ...(token !== null && { authorization: `Bearer ${token}` }),
        ...(body !== undefined && { 'content-type': 'application/json' }),
      },
      body: body === undefined ? null : JSON.stringify(body),
      cache: 'no-store',
      signal: stop ?? null,
    })
    if (response.ok) return response
    throw new ApiError(await failureOf(response))
  } catch (thrown) {
    const error = asApiError(thrown)
    if (!stop?.aborted && (error.status === 0 || error.status === 401)) doubts.value++
    throw error
  }
}

/** Proxies refuse longer addresses. */
const queryCharactersMax = 2000

/** Asks a route that only reads. What a query cannot carry goes as the body of a POST. */
export function read(path: string, input: object, stop?: AbortSignal): Promise<Response> {
  const given = Object.entries(input).filter(([, value]) => value !== undefined)
  const query = new URLSearchParams(given.map(([key, value]) => [key, String(value)])).toString()
  if (query.length > queryCharactersMax || given.some(([, value]) => typeof value === 'object'))
    return send(path, input, stop)
  return send(query === '' ? path : `${path}?${query}`, undefined, stop)
}

/** Yields the values of a body of JSON lines, as many at a time as have arrived. An empty line only keeps it open. */
export async function* linesOf(response: Response): AsyncGenerator<unknown[]> {
  const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader()
  if (reader === undefined) return
  let rest = ''
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    const lines = chunk.value.split('\n')
    lines[0] = rest + lines[0]
    rest = lines.pop() ?? ''
    yield lines.filter(line => line !== '').map((line): unknown => JSON.parse(line))
  }
}
