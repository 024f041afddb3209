/**
 * Client-side routing. Every view has a URL fragment such as `#/groups/NAME?tab=members`, which
 * works behind any proxy prefix. Group names may contain `/`, `?` and `%`, so each path segment is
 * encoded separately and decoded exactly once.
 */
import { signal } from '@preact/signals'

export type Query = Readonly<Record<string, string | number | boolean | null | undefined>>

export interface ParsedLocation {
  readonly path: readonly string[]
  readonly query: URLSearchParams
}

/** Formats a query string such as `a=1&b=x`, omitting values that are empty or absent. */
function queryText(query: Query): string {
  const given = Object.entries(query).filter(([, value]) => (value ?? '') !== '')
  return new URLSearchParams(given.map(([key, value]) => [key, String(value)])).toString()
}

/** Builds the URL fragment of a view, as in `href(['topics', name, 'records'], { key })`. */
export function href(path: readonly (string | number)[], query: Query = {}): string {
  const parts = path.map(part => encodeURIComponent(String(part).toWellFormed()))
  const text = queryText(query)
  return `#/${parts.join('/')}${text === '' ? '' : `?${text}`}`
}

function decodeSegment(part: string): string {
  try {
    return decodeURIComponent(part)
  } catch {
    return part
  }
}

export function parseLocation(hash: string): ParsedLocation {
  const [, path = '', query = ''] = /^#\/([^?]*)\??(.*)$/s.exec(hash) ?? []
  return {
    path: path === '' ? [] : path.split('/').map(decodeSegment),
    query: new URLSearchParams(query),
  }
}

/** The current location. Components that read it re-render when the URL changes. */
export const currentLocation = signal(parseLocation(globalThis.location?.hash ?? ''))

export function watchLocation(): void {
  addEventListener('hashchange', () => (currentLocation.value = parseLocation(location.hash)))
}

/** Navigates to a URL built with `href`. */
export function navigateTo(to: string, { replace = false } = {}): void {
  history[replace ? 'replaceState' : 'pushState'](null, '', to)
  currentLocation.value = parseLocation(to)
}

/** Returns the current URL with some query parameters changed; null removes a parameter. */
export function hrefWith(changes: Query): string {
  const { path, query } = currentLocation.value
  return href(path, { ...Object.fromEntries(query), ...changes })
}

/** Changes the query without a new entry in the browser's history. */
export const setQuery = (changes: Query): void => navigateTo(hrefWith(changes), { replace: true })

/** Like `useState`, for a value stored in the URL's query. */
export const useQuery = <T extends string = string>(
  key: string,
  fallback: NoInfer<T>,
): readonly [T, (value: T) => void] => [
  (currentLocation.value.query.get(key) as T | null) ?? fallback,
  value => setQuery({ [key]: value === fallback ? null : value }),
]

/**
 * Matches a pattern such as `topics/:topic/:tab?` against a path. A trailing `*` matches the
 * remainder.
 */
export function matchRoute(
  pattern: string,
  path: readonly string[],
): Record<string, string> | null {
  const params: Record<string, string> = {}
  const segments = pattern === '' ? [] : pattern.split('/')
  for (const [index, word] of segments.entries()) {
    if (word === '*') return params
    const part = path[index]
    if (part === undefined) return word.endsWith('?') ? params : null
    if (word.startsWith(':')) params[word.replace(/^:|\?$/g, '')] = part
    else if (word !== part) return null
  }
  return path.length > segments.length ? null : params
}
