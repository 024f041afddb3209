import { STATUS_CODES } from 'node:http'

const retriableStatuses = [503, 429, 500]
const requestLineBytesMax = 16_384

/** Returns null unless the bytes start an HTTP/1 request. */
export const httpMethodOf = (bytes: Buffer): string | null =>
  /^([A-Z]+) \S+ HTTP\/1\.[01]\r\n/.exec(bytes.toString('latin1', 0, requestLineBytesMax))?.[1] ??
  null

/** The body is JSON, so that a parse error does not stand in for a missing status check. */
export function httpErrorResponse(method: string, sequence: number): string {
  const status = String(retriableStatuses[sequence % retriableStatuses.length])
  const body = JSON.stringify({ error: STATUS_CODES[status] })
  return [
    `HTTP/1.1 ${status} ${STATUS_CODES[status]}`,
    'Content-Type: application/json',
    `Content-Length: ${body.length}`,
    'Connection: close',
    '',
    method === 'HEAD' ? '' : body,
  ].join('\r\n')
}
