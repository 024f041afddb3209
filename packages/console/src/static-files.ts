import { createHash } from 'node:crypto'
import { gzipSync } from 'node:zlib'
import { errorResponse, type HttpRequest, type HttpResponse } from './http-messages.ts'
import type { Asset, Assets } from './environment.ts'

const compressedAssets = new WeakMap<
  Asset,
  { readonly etag: string; readonly gzipped: Uint8Array }
>()

/** Serves a static file. The path is only a key into `assets`, so path traversal is impossible. */
export function staticFileResponse(
  assets: Assets,
  path: string,
  request: HttpRequest,
): HttpResponse {
  const asset = assets.get(path === '/' ? 'index.html' : path.slice(1))
  if (asset === undefined) return errorResponse(404, 'There is no such file. The console is at /.')
  if (request.method !== 'GET' && request.method !== 'HEAD')
    return errorResponse(405, 'Static files accept only GET.')
  const { etag, gzipped } = compressedAssets.get(asset) ?? {
    etag: `W/"${createHash('sha256').update(asset.body).digest('base64url').slice(0, 16)}"`,
    gzipped: gzipSync(asset.body),
  }
  compressedAssets.set(asset, { etag, gzipped })
  const headers = { etag, 'cache-control': 'no-cache', vary: 'accept-encoding' }
  if (request.ifNoneMatch === etag) return { status: 304, headers, body: '' }
  const typedHeaders = { ...headers, 'content-type': asset.type }
  return request.acceptsGzip
    ? { status: 200, headers: { ...typedHeaders, 'content-encoding': 'gzip' }, body: gzipped }
    : { status: 200, headers: typedHeaders, body: asset.body }
}
