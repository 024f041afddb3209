import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { findProxy } from '../src/http-client/proxy-rules.ts'

const proxyOf = (env, host = 'idp.test', scheme = 'https') =>
  findProxy(env, { scheme, host, port: 443 })?.url.href

test.each([
  ['*', 's3.test', true],
  ['other.test, S3.test', 'bucket.s3.test', true],
  ['.s3.test', 's3.test', true],
  ['*.s3.test', 'bucket.s3.test', true],
  ['3.test,', 's3.test', false],
  ['s3.test:443', 's3.test', true],
  ['s3.test:9000', 's3.test', false],
  ['192.0.2.0/24', '192.0.2.7', true],
  ['192.0.2.0/30,2.7,192.0.2.0/99', '192.0.2.7', false],
  ['2001:db8::1', '2001:db8::1', true],
  ['[2001:db8::1]:443', '2001:db8::1', true],
])('NO_PROXY=%s excludes %s: %s', (NO_PROXY, host, isDirect) => {
  const proxy = findProxy(
    { HTTPS_PROXY: 'proxy.test:3128', NO_PROXY },
    { scheme: 'https', host, port: 443 },
  )
  expect(proxy?.url.href).toBe(isDirect ? undefined : 'http://proxy.test:3128/')
})

test.each(['localhost', '127.0.0.2', '::1'])('%s is not sent to a remote proxy', host => {
  for (const HTTP_PROXY of ['proxy.test:3128', 'socks5://proxy.test'])
    expect(findProxy({ HTTP_PROXY }, { scheme: 'http', host, port: 9000 })).toBeNull()
})

test.each(['/', '?', '#'])('an unescaped %s does not turn a password into an address', char => {
  const env = { HTTP_PROXY: `http://me:123${char}4@proxy.test` }
  expect(findProxy(env, { scheme: 'http', host: 's3.test', port: 80 }).url).toBeNull()
})

test.each([
  [{ https_proxy: 'a:1', HTTPS_PROXY: 'b:1' }, 'http://a:1/'],
  [{ HTTP_PROXY: 'a:1' }, undefined],
  [{ ALL_PROXY: 'https://a:1' }, 'https://a:1/'],
  [{ HTTPS_PROXY: 'a:1', no_proxy: 'idp.test', NO_PROXY: 'other' }, undefined],
  [{ HTTPS_PROXY: 'a:1', KAFKA_OPTS: '-Dhttps.proxyHost=b' }, 'http://a:1/'],
  [{ KAFKA_OPTS: '-Dhttps.proxyHost=b' }, 'http://b:443/'],
  [{ KAFKA_OPTS: '-Dhttp.proxyHost=b' }, undefined],
  [{ KAFKA_OPTS: '-Dhttps.proxyHost=' }, undefined],
  [{ JAVA_TOOL_OPTIONS: '-DproxyHost=b -DproxyPort=2' }, 'http://b:2/'],
  [
    { EXTRA_ARGS: '-Dhttps.proxyHost=[2001:db8::1] -Dhttps.proxyPort=2' },
    'http://[2001:db8::1]:2/',
  ],
  [
    { KAFKA_OPTS: '-Dhttps.proxyHost=b -Dhttps.proxyUser=me -Dhttps.proxyPassword=a@%41' },
    'http://me:a%40%2541@b:443/',
  ],
])('%j selects %s for HTTPS', (env, expected) => {
  expect(proxyOf(env)).toBe(expected)
})

test.each([
  ['"*.TEST|other"', 'idp.test', true],
  ['idp.*', 'idp.test', true],
  ['*dp.te*', 'idp.test', true],
  ['*', 'idp.test', true],
  ['test|', 'idp.test', false],
  ['[2001:db8::1]', '2001:db8::1', true],
  ['other', '127.0.0.1', true],
  ['', '127.0.0.1', false],
])('http.nonProxyHosts=%s excludes %s: %s', (list, host, isDirect) => {
  const KAFKA_OPTS = `-Dhttps.proxyHost=localhost -Dhttp.nonProxyHosts=${list}`
  expect(proxyOf({ KAFKA_OPTS }, host)).toBe(isDirect ? undefined : 'http://localhost:443/')
})

test('any settings yield no proxy, an invalid setting, or an HTTP URL', async () => {
  const parts = [
    'http://',
    'socks5://',
    'a',
    '1',
    ':',
    '@',
    '/',
    '[',
    ']',
    '::1',
    '*',
    '|',
    ',',
    '%',
    '10.0.0.0',
    '.',
  ]
  const text = fc.array(fc.constantFrom(...parts), { maxLength: 8 }).map(each => each.join(''))
  const hosts = fc.constantFrom('a', '10.0.0.1', '::1')
  await fc.assert(
    fc.property(text, text, text, hosts, (address, port, list, host) => {
      const KAFKA_OPTS = `-Dhttps.proxyHost=${address} -Dhttps.proxyPort=${port} -Dhttp.nonProxyHosts=${list}`
      for (const env of [{ HTTPS_PROXY: address, NO_PROXY: list }, { KAFKA_OPTS }]) {
        const url = findProxy(env, { scheme: 'https', host, port: 443 })?.url
        expect(url?.protocol ?? 'http:').toMatch(/^https?:$/)
        expect(url?.host ?? '').not.toContain('@')
      }
    }),
    { seed: 97, numRuns: 2000 },
  )
})
