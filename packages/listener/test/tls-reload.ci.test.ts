import { once } from 'node:events'
import { join } from 'node:path'
import { readJvmTrustStore } from '@trimaran/security/jvm-trust-store'
import { createCertificateAuthority, issueCertificate } from '@trimaran/security/test-certificates'
import {
  expired,
  inDays,
  keyStoreFiles,
  waitOptions,
} from '@trimaran/test-support/listener/key-store-files'
import { expect, onTestFinished, test, vi } from 'vitest'
import { authority, showing, tlsListening } from './support/tls-listening.ts'

const { directory, place, storeOf, shownAt } = keyStoreFiles(authority)

test('new connections use a changed file, existing ones stay open, and a bad file keeps the old certificate', async () => {
  const [first, second] = [storeOf(), storeOf({ hosts: ['127.0.0.1', 'more'] })]
  const settings = { 'listener.name.out.ssl.keystore.location': await place('watched', first.text) }
  const { port, lines, dialTls, request } = await tlsListening(settings, { pollIntervalMs: 10 })
  const old = dialTls()
  await request(old)
  const bad = [
    [second.text.slice(0, -40), /truncated/],
    [storeOf(expired).text, /expired at/],
    [storeOf({ subject: 'other' }).text, /^ssl.allow.dn.changes: /],
    [storeOf({ hosts: ['other'] }).text, /^ssl.allow.san.changes: .* lacks IP Address:127.0.0.1/],
  ]
  for (const [text, problem] of bad) {
    await place('watched', text)
    await expect.poll(() => lines.at(-1)?.problem, waitOptions).toMatch(problem)
    expect(await shownAt(port)).toBe(first.certificate)
  }
  await place('watched', second.text)
  await expect.poll(() => shownAt(port), waitOptions).toBe(second.certificate)
  expect(await request(old)).toBe('User:ANONYMOUS')
  expect(lines.filter(({ problem }) => problem)).toHaveLength(bad.length)
})

test('certificates of a CA removed from the trust store are rejected, even on a resumed session', async () => {
  const former = createCertificateAuthority()
  const location = await place('trusted', authority.certificate + former.certificate)
  const settings = {
    'listener.name.out.ssl.truststore.location': location,
    'ssl.client.auth': 'required',
  }
  const { whoIs, dialTls, lines } = await tlsListening(settings, { pollIntervalMs: 10 })
  const own = showing(issueCertificate(former, { subject: 'old' }))
  const [session] = await once(dialTls(own).socket, 'session')
  expect(await whoIs({ ...own, session })).toBe('User:CN=old')
  await place('trusted', authority.certificate)
  await expect.poll(() => lines.at(-1)?.phrase, waitOptions).toBe('TLS stores reloaded')
  expect(await whoIs({ ...own, session })).toBe('rejected')
})

test('a listener with an expired certificate still authenticates clients and reloads stores', async () => {
  const former = createCertificateAuthority()
  const settings = {
    'listener.name.out.ssl.keystore.location': await place('expired', storeOf(expired).text),
    'listener.name.out.ssl.truststore.location': await place('revoked', former.certificate),
    'ssl.client.auth': 'required',
  }
  const { tls, whoIs } = await tlsListening(settings, { pollIntervalMs: 10 })
  const own = showing(issueCertificate(former, { subject: 'old' }))
  const unverifying = { ...own, rejectUnauthorized: false }
  expect(await whoIs(own)).toBe('rejected')
  expect(await whoIs({ rejectUnauthorized: false })).toBe('rejected')
  expect(await whoIs(unverifying)).toBe('User:CN=old')
  await place('revoked', authority.certificate)
  await expect.poll(() => whoIs(unverifying), waitOptions).toBe('rejected')
  expect(tls.warnings()).toHaveLength(1)
  await place('expired', storeOf().text)
  await expect.poll(() => tls.warnings(), waitOptions).toEqual([])
})

test('a certificate that expires while the listener runs is reported', async () => {
  const location = await place('expiring', storeOf({ notAfter: inDays(1) }).text)
  const { tls } = await tlsListening({ 'listener.name.out.ssl.keystore.location': location })
  expect(tls.warnings()).toEqual([])
  vi.setSystemTime(inDays(2))
  onTestFinished(() => void vi.useRealTimers())
  expect(tls.warnings()).toEqual([expect.stringMatching(/listener OUT: .* expired at/)])
})

test('the JVM trust store applies to client certificates unless the listener has its own', async () => {
  const company = createCertificateAuthority()
  const jvm = path => ({
    jvmTrustStore: readJvmTrustStore(new Map([['javax.net.ssl.trustStore', path]])),
  })
  const options = jvm(await place('jvm', company.certificate))
  const [required, unset] = [
    { 'ssl.client.auth': 'required' },
    { 'ssl.truststore.certificates': '' },
  ]
  const client = showing(issueCertificate(company, { subject: 'app' }))
  const principalWith = async (settings, more) => (await tlsListening(settings, more)).whoIs(client)
  expect(await principalWith({ ...required, ...unset }, options)).toBe('User:CN=app')
  expect(await principalWith(required, options)).toBe('rejected')
  const missing = jvm(join(directory, 'missing'))
  expect(await principalWith(unset, missing)).toBe('User:ANONYMOUS')
  await expect(principalWith({ ...required, ...unset }, missing)).rejects.toThrow('does not exist')
})
