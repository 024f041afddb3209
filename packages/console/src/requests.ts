/** Matches a request to its route and extracts its input. */
import type { HttpRequest } from './http-messages.ts'
import { HttpError } from './http-error.ts'
import type { Route, RouteTable } from './route.ts'

export const apiPrefix = '/api/v1/'

type Segments = Readonly<Record<string, string>>

function decodeSegment(segment: string): string {
  try {
    return decodeURIComponent(segment)
  } catch {
    throw new HttpError(400, 'The path contains invalid percent-encoding.')
  }
}

function matchPathSegments(pattern: string, path: string): Segments | null {
  const [patternSegments, pathSegments] = [pattern.split('/'), path.split('/')]
  const isMatch =
    patternSegments.length === pathSegments.length &&
    patternSegments.every((each, at) => each.startsWith(':') || each === pathSegments[at])
  if (!isMatch) return null
  return Object.fromEntries(
    patternSegments.flatMap((each, at) =>
      each[0] === ':' ? [[each.slice(1), decodeSegment(pathSegments[at] ?? '')]] : [],
    ),
  )
}

export function findRoute(table: RouteTable, path: string): [route: Route, segments: Segments] {
  for (const [key, route] of Object.entries(table)) {
    const segments = matchPathSegments(key.startsWith('/') ? key : apiPrefix + key, path)
    if (segments !== null) return [route, segments]
  }
  throw new HttpError(404, 'The API has no such path.')
}

/**
 * Requiring JSON prevents CSRF: another site can post a form without a CORS preflight, but not
 * JSON.
 */
export function parseBody({ method, contentType, body }: HttpRequest): object {
  if (method !== 'POST') throw new HttpError(405, 'This path accepts only POST.')
  if (!/^application\/json\s*(?:;|$)/i.test(contentType))
    throw new HttpError(415, 'A POST requires the header Content-Type: application/json.')
  let value: unknown
  try {
    value = JSON.parse(body || '{}')
  } catch {
    // Discard the parser's message: it quotes the body, which may contain a password.
  }
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) return value
  throw new HttpError(400, 'The body must be a JSON object.')
}

/** Returns the input of a read-only route, merged from the query, the body and the path. */
export function mergeRawInput(request: HttpRequest, segments: Segments): object {
  const { method, url } = request
  if (method !== 'GET' && method !== 'HEAD' && method !== 'POST')
    throw new HttpError(405, 'This path accepts only GET and POST.')
  const query = new URLSearchParams(/\?(.*)$/s.exec(url)?.[1])
  const parameters = [...new Set(query.keys())].map(name => {
    const values = query.getAll(name)
    return [name, values.length === 1 ? values[0] : values]
  })
  return {
    ...Object.fromEntries(parameters),
    ...(method === 'POST' && parseBody(request)),
    ...segments,
  }
}
