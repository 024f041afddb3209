/**
 * The messages between the schema registry and its HTTP listener, which can be in different
 * threads.
 */

export interface RegistryRequest {
  readonly method: string
  /** The path and query string, still percent-encoded. */
  readonly url: string
  readonly body: string
}

export interface RegistryResponse {
  readonly status: number
  readonly body: string
  /** The same URL has the same response until the registry calls `onInvalidate`. */
  readonly isCacheable?: boolean
}

/** Confluent's error body. The first three digits of `code` are the HTTP status. */
export const errorResponse = (code: number, message: string): RegistryResponse => ({
  status: Number(String(code).slice(0, 3)),
  body: JSON.stringify({ error_code: code, message }),
})

/**
 * The largest response. The node's main thread copies and encodes each response, and serves no
 * Kafka requests meanwhile.
 */
export const responseBytesMax = 16_000_000
export const responseTooLargeMessage = `The response exceeds ${responseBytesMax} bytes. Request it in pages, with offset and limit.`

/** Splits the path without decoding it, because a subject can contain an encoded slash. */
export const pathSegments = (url: string): string[] =>
  (url.split('?', 1)[0] ?? '').split('/').filter(segment => segment !== '')

export type RegistryOperation = 'read' | 'write' | 'delete' | 'alterConfigs'

/** The ACL operation that a request requires on the schemas topic. */
export function requiredOperation(method: string, url: string): RegistryOperation {
  if (method === 'GET' || method === 'HEAD') return 'read'
  const [resource, ...rest] = pathSegments(url)
  if (resource === 'compatibility') return 'read'
  if (resource !== 'subjects') return 'alterConfigs'
  if (method === 'DELETE') return 'delete'
  const isLookup = method === 'POST' && rest.length === 1
  return isLookup ? 'read' : 'write'
}
