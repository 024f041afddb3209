import { createHash, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { connect } from 'node:tls'
import { markOwned } from '@trimaran/common'
import { createCertificateAuthority, issueCertificate } from '@trimaran/security/test-certificates'
import { expect, onTestFinished, test, vi } from 'vitest'
import { echo, framed, listening, text } from '@trimaran/test-support/listener/listening'
import { authority, showing, tlsListening } from './support/tls-listening.ts'

const required = { 'ssl.client.auth': 'required' }
const requested = { 'ssl.client.auth': 'requested' }
const certificateOf = (subject, more = {}) =>
  showing(issueCertificate(authority, { subject, ...more }))
const alice = certificateOf([
  ['CN', 'alice'],
  ['O', 'Shop'],
])
const bad = {
  'self-signed': showing(issueCertificate(undefined, { subject: 'admin' })),
  foreign: showing(issueCertificate(createCertificateAuthority(), { subject: 'admin' })),
  expired: certificateOf('admin', { notBefore: new Date(0), notAfter: new Date(1000) }),
  'only for servers': certificateOf('admin', { usages: ['server'] }),
}

test('the principal is the certificate subject, or anonymous if no certificate is requested or presented', async () => {
  expect(await (await tlsListening()).whoIs(alice)).toBe('User:ANONYMOUS')
  const { whoIs } = await tlsListening(requested)
  expect([await whoIs(alice), await whoIs()]).toEqual(['User:CN=alice,O=Shop', 'User:ANONYMOUS'])
})

test.each(['TLSv1.2', 'TLSv1.3'])(
  'with %s a bad certificate is rejected, even if none is required',
  async maxVersion => {
    for (const settings of [required, requested]) {
      const { whoIs, lines, listener } = await tlsListening(settings)
      for (const [kind, own] of Object.entries(bad))
        expect([kind, await whoIs({ ...own, maxVersion })]).toEqual([kind, 'rejected'])
      await expect.poll(() => listener.connectionCount).toBe(0)
      expect(lines).toMatchObject([
        {
          phrase: 'client certificate rejected',
          listener: 'OUT',
          reason: 'DEPTH_ZERO_SELF_SIGNED_CERT',
        },
      ])
    }
  },
)

test('a client without a required certificate is rejected and logged', async () => {
  const { whoIs, lines } = await tlsListening(required)
  expect([await whoIs(), await whoIs(alice)]).toEqual(['rejected', 'User:CN=alice,O=Shop'])
  expect(lines).toMatchObject([
    { hint: 'ssl.client.auth is required: configure a key store on the client' },
  ])
})

test('as in Java, a trust store may hold an intermediate authority alone, or the certificate of one client', async () => {
  const issuer = createCertificateAuthority({ issuer: authority })
  const [bob, eve] = ['bob', 'eve'].map(subject => issueCertificate(issuer, { subject }))
  const trusting = ({ certificate }) =>
    tlsListening({ ...required, 'ssl.truststore.certificates': certificate })
  const [ofIssuer, ofBob] = [await trusting(issuer), await trusting(bob)]
  expect([await ofIssuer.whoIs(showing(bob)), await ofIssuer.whoIs(alice)]).toEqual([
    'User:CN=bob',
    'rejected',
  ])
  expect([await ofBob.whoIs(showing(bob)), await ofBob.whoIs(showing(eve))]).toEqual([
    'User:CN=bob',
    'rejected',
  ])
})

test('without private APIs, concurrent clients get their own principals and bad ones are rejected', async () => {
  vi.stubEnv('TRIMARAN_DISABLE_PRIVATE_APIS', 'tls-parent,tls-context')
  onTestFinished(() => void vi.unstubAllEnvs())
  const { whoIs, listener } = await tlsListening(required)
  const rejected = [undefined, ...Object.values(bad)]
  expect(await Promise.all(rejected.map(own => whoIs(own)))).toEqual(rejected.map(() => 'rejected'))
  await expect.poll(() => listener.connectionCount).toBe(0)
  expect(await Promise.all([whoIs(alice), whoIs(certificateOf('bob'))])).toEqual([
    'User:CN=alice,O=Shop',
    'User:CN=bob',
  ])
  const issuer = createCertificateAuthority({ issuer: authority })
  const withoutRoot = await tlsListening({
    ...required,
    'ssl.truststore.certificates': issuer.certificate,
  })
  expect(await withoutRoot.whoIs(showing(issueCertificate(issuer, { subject: 'bob' })))).toBe(
    'rejected',
  )
})

test('a resumed session has the principal of the first one', async () => {
  const { dialTls, request } = await tlsListening(requested)
  for (const [own, principal] of [
    [{}, 'User:ANONYMOUS'],
    [alice, 'User:CN=alice,O=Shop'],
  ]) {
    const [session] = await once(dialTls(own).socket, 'session')
    const again = dialTls({ session })
    expect([await request(again), again.socket.isSessionReused()]).toEqual([principal, true])
  }
})

test('a name that only looks like that of the administrator does not map to it', async () => {
  const rules = { 'ssl.principal.mapping.rules': 'RULE:^CN=([a-z]+),O=Shop$/$1/' }
  const { whoIs, lines } = await tlsListening({ ...required, ...rules })
  expect(await whoIs(alice)).toBe('User:alice')
  expect(await whoIs(certificateOf('admin,O=Shop'))).toBe('rejected')
  expect(
    await whoIs(
      certificateOf([
        ['CN', 'a'],
        ['CN', 'admin'],
        ['O', 'Shop'],
      ]),
    ),
  ).toBe('rejected')
  expect(lines).toMatchObject([{ subject: String.raw`CN=admin\,O\=Shop` }])
})

test('on SASL_SSL only the prefixed key requests a certificate, which does not replace SASL', async () => {
  const protocol = 'SASL_SSL'
  expect(await (await tlsListening(required, { protocol })).whoIs()).toBe('null')
  const { whoIs } = await tlsListening(
    { 'listener.name.out.ssl.client.auth': 'required' },
    { protocol },
  )
  expect([await whoIs(), await whoIs(alice)]).toEqual(['rejected', 'null'])
})

test('only the enabled versions and cipher suites are negotiated', async () => {
  const old = { minVersion: 'TLSv1', maxVersion: 'TLSv1.1', ciphers: 'DEFAULT@SECLEVEL=0' }
  const listed = await tlsListening({ 'ssl.enabled.protocols': 'TLSv1.2,TLSv1.1,TLSv1' })
  expect([await listed.whoIs(old), await listed.whoIs({ minVersion: 'TLSv1.3' })]).toEqual([
    'rejected',
    'rejected',
  ])
  expect(await listed.whoIs()).toBe('User:ANONYMOUS')
  const one = await tlsListening({ 'ssl.cipher.suites': 'TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384' })
  const { socket } = one.dialTls()
  await once(socket, 'secureConnect')
  expect(socket.getCipher().standardName).toBe('TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384')
})

test('renegotiation is rejected', async () => {
  const { dialTls, request } = await tlsListening()
  const client = dialTls({ maxVersion: 'TLSv1.2' })
  await request(client)
  client.socket.renegotiate({}, () => {})
  expect((await once(client.socket, 'error'))[0].message).toMatch(/no renegotiation/)
})

test.each(['', 'tls-parent'])(
  'plaintext clients log one line, and a port probe logs none (disabled private APIs: %j)',
  async disabled => {
    vi.stubEnv('TRIMARAN_DISABLE_PRIVATE_APIS', disabled)
    onTestFinished(() => void vi.unstubAllEnvs())
    const { dial, request, lines } = await tlsListening()
    const probe = dial()
    probe.socket.end()
    await probe.ended
    for (let count = 0; count < 3; count++) expect(await request(dial())).toBe('rejected')
    expect(lines).toMatchObject([
      { phrase: 'rejected a plaintext client on a TLS listener', listener: 'OUT' },
    ])
  },
)

test('TLS clients on a plaintext listener log one line', async () => {
  const { port, log } = await listening(echo)
  for (let count = 0; count < 3; count++) await once(connect({ host: '127.0.0.1', port }), 'error')
  expect(log).toMatchObject([
    { fields: { listener: 'PLAINTEXT', hint: expect.stringContaining('security.protocol') } },
  ])
})

test('a handshake holds a connection slot from accept until its timeout, even if bytes trickle in (bound: TLS handshake)', async () => {
  const { dial, whoIs, listener, lines } = await tlsListening(
    {},
    { maxConnections: 2, handshakeMaxMs: 1500 },
  )
  const [idle, slow] = [dial(), dial()]
  slow.send(Buffer.from([0x16, 3, 1, 0x10, 0]))
  const trickle = setInterval(() => slow.send(Buffer.from([1])), 20)
  expect(await whoIs()).toBe('rejected')
  await Promise.all([idle.ended, slow.ended]).finally(() => clearInterval(trickle))
  await expect.poll(() => listener.connectionCount).toBe(0)
  expect(await whoIs()).toBe('User:ANONYMOUS')
  expect(lines).toMatchObject([{ phrase: 'TLS handshake timed out' }])
})

test('a stopping listener aborts handshakes in progress', async () => {
  const { dial, listener } = await tlsListening()
  const idle = dial()
  await expect.poll(() => listener.connectionCount).toBe(1)
  await listener.close()
  await idle.ended
})

test('requests sent before FIN still get responses', async () => {
  const handle = async (_connection, frame) => {
    await new Promise(resolve => setTimeout(resolve, 30))
    return [framed(frame)]
  }
  const client = (await tlsListening({}, { handle })).dialTls()
  client.socket.end(text('last'))
  await client.ended
  expect(client.received).toEqual(text('last'))
})

test('large requests and responses arrive intact although their buffers are freed, even with a slow reader', async () => {
  const parts = []
  const handle = (_connection, frame) => {
    parts.push(markOwned(Buffer.from(new Uint8Array(frame).buffer)))
    return Promise.resolve([framed(frame).subarray(0, 4), parts.at(-1)])
  }
  const client = (await tlsListening({}, { handle })).dialTls()
  const sent = Buffer.concat(
    Array.from({ length: 12 }, (_, at) => framed(randomBytes(900_000 + at))),
  )
  client.socket.pause().write(sent)
  await expect.poll(() => parts.length, { timeout: 10_000 }).toBeGreaterThan(3)
  client.socket.resume()
  const digest = bytes => createHash('sha1').update(bytes).digest('hex')
  expect(digest(await client.receive(sent.length))).toBe(digest(sent))
  await expect.poll(() => parts.filter(part => part.length > 0).length).toBe(0)
})
