import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import http from 'node:http'
import { buffer } from 'node:stream/consumers'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { loadConfig } from '@trimaran/config/server-config'
import { crc32c } from '@trimaran/protocol'
import { openObjectStore } from '../../../packages/object-store/src/open-store.ts'
import {
  bytesOf,
  listAll,
  objectStoreSuite,
  putAll,
} from '@trimaran/test-support/object-store/store-suite'
import { hasS3Server, S3Server, s3ServerKinds, s3Settings } from '../../support/s3-server.ts'

/** Flips one bit in each upload of the key `flipped`, and records the headers of those uploads. */
async function startCorruptingProxy(target) {
  const uploads = []
  const proxy = http.createServer(async (request, response) => {
    const { method, url, headers } = request
    const body = await buffer(request)
    if (method === 'PUT' && url.includes('/flipped')) {
      body[500] ^= 1
      uploads.push(headers)
    }
    const [reply] = await once(
      http.request(target + url, { method, headers }).end(body),
      'response',
    )
    reply.pipe(response.writeHead(reply.statusCode, reply.headers))
  })
  await once(proxy.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => proxy.close().closeAllConnections())
  return { endpoint: `http://127.0.0.1:${proxy.address().port}`, uploads }
}

describe.runIf(hasS3Server).each(s3ServerKinds)('%s', { timeout: 120_000 }, kind => {
  const opened = []
  let server
  let store
  function open(access = {}) {
    const overrides = s3Settings({ ...server.access, ...access })
    opened.push(openObjectStore(loadConfig({ overrides }).objectStore))
    return opened.at(-1)
  }
  beforeAll(async () => {
    server = await S3Server.start(kind)
    store = open()
  }, 360_000)
  afterAll(async () => {
    await Promise.all(opened.map(each => each.close()))
    server?.stop()
  })

  objectStoreSuite(() => store)

  test.each([100, 1_500_000])('the checksum of %i bytes needs no download', async size => {
    const bytes = randomBytes(size)
    await store.put('summed', [bytes])
    expect(await store.checksum('summed')).toBe(crc32c(bytes))
    expect(await store.checksum('absent')).toBe(null)
  })

  test('a listing continues across pages', async () => {
    const keys = Array.from({ length: 1100 }, (_, at) => `paged/${at % 3}/data/${at}`).toSorted()
    await putAll(store, keys)
    expect((await store.list('paged/')).nextPage).not.toBe(null)
    expect(await listAll(store, 'paged/')).toEqual(keys)
    expect(await listAll(store, 'paged/', { startAfter: keys[9] })).toEqual(keys.slice(10))
    const flat = keys.map((_, at) => `flat/segment.${at}.chunk`).toSorted()
    await putAll(store, [...flat, 'flat/other', 'flat/tail'])
    expect(await listAll(store, 'flat/segment')).toEqual(flat)
  })

  test.each([
    ['content-md5', 1000],
    ['x-amz-trailer', 4_194_304],
    ['x-amz-trailer', 20_000_000],
  ])('the server verifies %s for an upload of %i bytes', async (header, size) => {
    const { endpoint, uploads } = await startCorruptingProxy(server.access.endpoint)
    await expect(open({ endpoint }).put('flipped', [randomBytes(size)])).rejects.toMatchObject({
      reason: 'corrupt',
    })
    expect(uploads[0]).toHaveProperty(header)
    expect(await store.get('flipped')).toBe(null)
  })

  test.each([
    [{ accessKeyId: 'wrong' }, 'denied'],
    [{ secretAccessKey: 'wrong' }, 'denied'],
    [{ bucket: 'wrong' }, 'misconfigured'],
  ])('with %j, every call is rejected as %s', async (access, reason) => {
    const wrong = open(access)
    await expect(wrong.get('a')).rejects.toMatchObject({ reason })
    await expect(wrong.list('')).rejects.toMatchObject({ reason })
    await expect(wrong.delete('a')).rejects.toMatchObject({ reason })
    await expect(putAll(wrong, ['a'])).rejects.toMatchObject({ reason })
    await expect(wrong.putIf('a', bytesOf('a'), null)).rejects.toMatchObject({ reason })
  })
})
