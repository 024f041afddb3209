/**
 * The HTTP client for all API requests. Paths are relative, so the console works behind a proxy
 * with any path prefix.
 */
import { signal } from '@preact/signals'
import type { ErrorBody } from '@trimaran/console/http-error'

/** An API failure, with a message that can be shown to the user. */
export class ApiError extends Error {
  /** The HTTP status, or 0 if the server did not respond. */
  readonly status: number
  /** The ACL that would allow the request. */
  readonly missing: string | undefined

  constructor({ error, status, missing }: ErrorBody) {
    super(error)
    this.status = status
    this.missing = missing
  }
}

export const asApiError = (error: unknown): ApiError =>
  error instanceof ApiError
    ? error
    : new ApiError({ error: 'The console server is not responding.', status: 0 })

/** Consoles behind one proxy share an origin, and so its storage. They must not share a token. */
const tokenKey = (): string => `trimaran.token:${new URL('.', location.href).pathname}`

/**
 * `localStorage` throws if the browser blocks site data. The token is then kept in memory until the
 * page is closed.
 */
function withStorage<T>(use: (storage: Storage) => T): T | null {
  try {
    return use(localStorage)
  } catch {
    return null
  }
}

let inMemoryToken: string | null = null

/** Reads the storage on every call, since another tab may have logged in or out. */
const storedToken = (): string | null =>
  withStorage(storage => storage.getItem(tokenKey())) ?? inMemoryToken

export function setToken(given: string | null): void {
  withStorage(storage =>
    given === null ? storage.removeItem(tokenKey()) : storage.setItem(tokenKey(), given),
  )
  inMemoryToken = withStorage(storage => storage.getItem(tokenKey())) === given ? null : given
}

export const hasToken = (): boolean => storedToken() !== null

/** Counts 401 responses and network failures. Each one triggers an immediate session check. */
export const sessionCheckTriggers = signal(0)

export const isFailure = (body: unknown): body is ErrorBody =>
  typeof body === 'object' && body !== null && 'error' in body && typeof body.error === 'string'

/**
 * Reads an error response. API errors are JSON, but proxies and the node's own host and origin
 * checks return plain text or HTML.
 */
async function readFailure(response: Response): Promise<ErrorBody> {
  const { status } = response
  const type = response.headers.get('content-type') ?? ''
  const text = await response.text()
  const body: unknown = type.includes('json') ? JSON.parse(text) : null
  if (isFailure(body)) return { ...body, status }
  const isPlainMessage = type.startsWith('text/plain') && text !== ''
  return {
    error: isPlainMessage ? text.trim() : `The server responded with status ${status}.`,
    status,
  }
}

/** Sends a GET, or a POST if there is a body. @throws ApiError */
export async function sendRequest(
  path: string,
  body?: unknown,
  abort?: AbortSignal,
): Promise<Response> {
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
      signal: abort ?? null,
    })
    if (response.ok) return response
    throw new ApiError(await readFailure(response))
  } catch (thrown) {
    const error = asApiError(thrown)
    if (!abort?.aborted && (error.status === 0 || error.status === 401))
      sessionCheckTriggers.value++
    throw error
  }
}

/** The longest query string that is sent. Proxies may reject longer URLs. */
const queryCharactersMax = 2000

/** Requests a read-only route. Input that does not fit in a query string is sent as a POST body. */
export function sendQuery(path: string, input: object, abort?: AbortSignal): Promise<Response> {
  const given = Object.entries(input).filter(([, value]) => value !== undefined)
  const query = new URLSearchParams(given.map(([key, value]) => [key, String(value)])).toString()
  if (query.length > queryCharactersMax || given.some(([, value]) => typeof value === 'object'))
    return sendRequest(path, input, abort)
  return sendRequest(query === '' ? path : `${path}?${query}`, undefined, abort)
}

/**
 * Parses a JSON Lines body, yielding the values in batches as they arrive. Empty lines are
 * keep-alives.
 */
export async function* readJsonLines(response: Response): AsyncGenerator<unknown[]> {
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
