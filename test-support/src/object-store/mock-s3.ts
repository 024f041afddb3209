import { createHash } from 'node:crypto'
import { once } from 'node:events'
import http from 'node:http'
import https from 'node:https'
import { buffer } from 'node:stream/consumers'
import { crc32c } from '@node-rs/crc32'
import { MemoryObjectStore } from '@trimaran/common/testing/memory-object-store'

export const credentials = {
  accessKeyId: 'SECRET-id',
  secretAccessKey: 'SECRET-key',
  sessionToken: 'SECRET-token',
}

/** Like Amazon S3, the response quotes the request's credentials. */
export function sendError(response, status, code, headers = {}) {
  const { authorization, 'x-amz-security-token': token } = response.req.headers
  const message = `<Message>${authorization} ${token}</Message>`
  response.writeHead(status, headers).end(`<Error><Code>${code}</Code>${message}</Error>`)
}

function decodeFrames(body) {
  const frames = []
  for (let at = 0; ;) {
    const start = body.indexOf('\r\n', at) + 2
    const size = Number.parseInt(body.toString('latin1', at, start), 16)
    if (size === 0) {
      const checksum = Buffer.from(body.toString('latin1', start).split(':')[1], 'base64')
      return { bytes: Buffer.concat(frames), crc: checksum.readUInt32BE() }
    }
    frames.push(body.subarray(start, start + size))
    at = start + size + 2
  }
}

const unquote = etag => etag.replaceAll('"', '')

/** An S3 server on a loopback port, with small pages and injectable faults. */
export class MockS3 {
  bucket = new MemoryObjectStore()
  requests = []
  /** Each handles one request: `(response, serveNormally, body) => void`. */
  faults = []
  /** `verified`, `ignored`, `stored` as part of the content, or `rejected`. */
  trailers = 'verified'
  /** Maps If-Match to the version that the store compares, or to undefined to ignore it. */
  readIfMatch = null
  endpoint = ''
  #server
  #metadata = new Map()

  async listen(tls) {
    const handle = async (request, response) => {
      const body = await buffer(request)
      this.requests.push(request)
      const serve = () => this.#serve(request, response, body)
      await (this.faults.shift() ?? serve)(response, serve, body)
    }
    this.#server = tls ? https.createServer(tls, handle) : http.createServer(handle)
    await once(this.#server.listen(0, '127.0.0.1'), 'listening')
    this.endpoint = `${tls ? 'https' : 'http'}://127.0.0.1:${this.#server.address().port}`
    return this
  }

  close() {
    this.#server.close().closeAllConnections()
  }

  async #serve({ method, url, headers }, response, body) {
    const { pathname, searchParams } = new URL(url, this.endpoint)
    const key = decodeURIComponent(pathname.slice('/tiered/'.length))
    if (key === '') return response.end(await this.#list(searchParams))
    if (method === 'PUT') return this.#put(key, headers, body, response)
    if (method === 'DELETE') return response.writeHead(204).end(await this.bucket.delete(key))
    const object = await this.bucket.get(key)
    if (object === null) return sendError(response, 404, 'NoSuchKey')
    response
      .setHeaders(new Map(this.#metadata.get(key)))
      .setHeader('content-length', object.bytes.length)
    return response.setHeader('etag', `"${object.version}"`).end(object.bytes)
  }

  async #put(key, headers, body, response) {
    const hasTrailer = 'x-amz-trailer' in headers && this.trailers !== 'stored'
    if (hasTrailer && this.trailers === 'rejected')
      return sendError(response, 501, 'NotImplemented')
    const { bytes, crc } = hasTrailer ? decodeFrames(body) : { bytes: body }
    const isCorrupt = hasTrailer
      ? this.trailers === 'verified' && crc !== crc32c(bytes)
      : 'content-md5' in headers &&
        headers['content-md5'] !== createHash('md5').update(bytes).digest('base64')
    if (isCorrupt) return sendError(response, 400, 'BadDigest')
    const ifMatch = headers['if-match'] && (this.readIfMatch ?? unquote)(headers['if-match'])
    const version = headers['if-none-match'] === '*' ? null : ifMatch
    if (version === undefined) await this.bucket.put(key, [bytes])
    else if (!(await this.bucket.putIf(key, bytes, version)))
      return sendError(response, 412, 'PreconditionFailed')
    this.#metadata.set(
      key,
      Object.entries(headers).filter(([name]) => name.startsWith('x-amz-meta-')),
    )
    return response.setHeader('etag', '"stored"').end()
  }

  async #list(query) {
    const { keys, nextPage } = await this.bucket.list(query.get('prefix'), {
      page: query.get('continuation-token'),
      startAfter: query.get('start-after') ?? '',
      isShallow: query.has('delimiter'),
    })
    const entries = keys.map(key =>
      key.endsWith('/')
        ? `<CommonPrefixes><Prefix>${key}</Prefix></CommonPrefixes>`
        : `<Contents><Key>${key}</Key></Contents>`,
    )
    if (nextPage !== null)
      entries.push(`<NextContinuationToken>${nextPage}</NextContinuationToken>`)
    entries.push(`<IsTruncated>${nextPage !== null}</IsTruncated>`)
    return `<ListBucketResult>${entries.join('')}</ListBucketResult>`
  }
}
