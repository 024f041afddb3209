import { createHash, createPrivateKey, X509Certificate } from 'node:crypto'
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { getCiphers } from 'node:tls'
import * as fc from 'fast-check'
import { afterAll, expect, test } from 'vitest'
import { parsePemBlocks } from '../src/pem.ts'
import { createSettingsLookup } from '../src/settings.ts'
import { createCertificateAuthority, issueCertificate } from '../src/test-certificates.ts'
import { haveFilesChanged, loadTls } from '../src/tls-options.ts'
import { tls12Suites } from '../src/tls-versions.ts'

const directory = mkdtempSync(join(tmpdir(), 'trimaran-stores-'))
afterAll(() => rmSync(directory, { recursive: true }))
function file(content) {
  const path = join(directory, createHash('sha1').update(content).digest('hex'))
  writeFileSync(path, content)
  return path
}

const root = createCertificateAuthority()
const middle = createCertificateAuthority({ issuer: root })
const issue = (more = {}) => issueCertificate(middle, { subject: 'node', hosts: ['node'], ...more })
const own = issue()
const password = 'marked; =,"ü\''
const encrypted = type =>
  createPrivateKey(own.key).export({
    type,
    format: 'pem',
    cipher: 'aes-256-cbc',
    passphrase: password,
  })
const inDays = days => new Date(Date.now() + days * 86_400_000)
const storeOf = (...texts) => ({ 'ssl.keystore.location': file(texts.join('')) })
const pairOf = ({ key, certificate }) => storeOf(key, certificate)
const load = (settings, side = 'server') =>
  loadTls(createSettingsLookup(new Map(Object.entries(settings)), 'OUT'), side)

/** A JKS file with one trusted certificate. The test with Apache's tools has those of keytool. */
function trustedInJks(certificate) {
  const int = number => Buffer.from(number.toString(16).padStart(8, '0'), 'hex')
  const text = word => Buffer.from(`\0${String.fromCharCode(word.length)}${word}`)
  const { raw } = new X509Certificate(certificate)
  const body = Buffer.concat([
    ...[0xfeedfeed, 2, 1, 2].map(int),
    text('ca'),
    Buffer.alloc(8),
    text('X.509'),
    int(raw.length),
    raw,
  ])
  const digest = createHash('sha1')
    .update(Buffer.from(password, 'utf16le').swap16())
    .update('Mighty Aphrodite')
  return Buffer.concat([body, digest.update(body).digest()])
}
const jks = trustedInJks(root.certificate)
const trusting = content => ({ ...pairOf(own), 'ssl.truststore.location': file(content) })

test(
  'a TLS secret of Kubernetes is a key store, and its renewal is noticed',
  { tags: 'needs-symlinks' },
  async () => {
    const mount = join(directory, 'secret')
    const project = (version, { key, certificate }) => {
      mkdirSync(join(mount, version), { recursive: true })
      writeFileSync(join(mount, version, 'tls.key'), key.trim())
      writeFileSync(join(mount, version, 'tls.crt'), certificate)
      rmSync(join(mount, '..data'), { force: true })
      symlinkSync(version, join(mount, '..data'))
    }
    project('..1', own)
    for (const name of ['tls.key', 'tls.crt']) symlinkSync(`..data/${name}`, join(mount, name))
    const material = await load({ 'ssl.keystore.location': mount })
    expect(material.options).toMatchObject({ key: own.key, cert: own.certificate })
    expect(await haveFilesChanged(material)).toBe(false)
    project('..2', issue())
    expect(await haveFilesChanged(material)).toBe(true)
  },
)

test('a PEM file gives its key and the chain in order, whatever else it holds', async () => {
  const { options, warnings } = await load({
    ...storeOf(
      'Bag Attributes\n',
      middle.certificate,
      createCertificateAuthority().certificate,
      own.key,
      own.certificate,
    ),
    'ssl.truststore.certificates': root.certificate,
  })
  expect(options).toMatchObject({
    key: own.key,
    cert: own.certificate + middle.certificate,
    ca: [root.certificate],
  })
  expect(warnings).toEqual([])
})

test.each([' ', '\\n', ' \\\r\n  ', ''])(
  'PEM text may have %j for its line breaks',
  async blank => {
    const { options } = await load({
      'ssl.keystore.location': '/not/for/this/listener',
      'listener.name.out.ssl.keystore.key': encrypted('pkcs8').replaceAll('\n', blank),
      'listener.name.out.ssl.keystore.certificate.chain': (
        own.certificate + middle.certificate
      ).replaceAll('\n', blank),
      'ssl.key.password': password,
    })
    expect(options).toMatchObject({ key: own.key, cert: own.certificate + middle.certificate })
  },
)

test("a key in OpenSSL's old encrypted form opens, too", async () => {
  const { options } = await load({
    ...storeOf(encrypted('sec1'), own.certificate),
    'ssl.key.password': password,
  })
  expect(options.key).toBe(own.key)
})

test('PEM text truncated within a block is never accepted', async () => {
  const property = fc.property(
    fc.integer({ min: 11, max: own.certificate.length - 2 }),
    length => parsePemBlocks(own.key + own.certificate.slice(0, length)) === null,
  )
  await expect(fc.assert(property, { seed: 37 })).resolves.toBeUndefined()
})

test('a PEM file may have a byte order mark, CRLF, and any text between its blocks', async () => {
  const { options } = await load({
    'ssl.keystore.location': file(`\uFEFF${own.key}${own.certificate}`.replaceAll('\n', '\r\n')),
    'ssl.truststore.location': file(Buffer.from(`friendlyName: é\n${root.certificate}`, 'latin1')),
  })
  expect(options).toMatchObject({ key: own.key, cert: own.certificate, ca: [root.certificate] })
})

test('a PEM block may contain no-break spaces, but no invalid byte', async () => {
  const indented = root.certificate.replaceAll('\n', '\n\u00a0')
  expect((await load(trusting(indented))).options.ca).toEqual([root.certificate])
  await expect(load(trusting(Buffer.from(indented, 'latin1')))).rejects.toThrow('a certificate')
})

test.each(['\uFEFF', ''])('a PEM file in UTF-16 is rejected (mark %j)', async mark => {
  const utf16 = Buffer.from(mark + root.certificate, 'utf16le')
  await expect(load(trusting(utf16))).rejects.toThrow(/ssl\.truststore\.location.*as UTF-8/)
})

test('a JKS file is detected by its content', async () => {
  const { options } = await load({
    ...trusting(jks),
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.password': password,
  })
  expect(options.ca).toEqual([root.certificate])
})

test('a client needs no store, and verifies names unless the algorithm is empty', async () => {
  expect(await load({}, 'client')).toMatchObject({ certificate: null, verifiesHostNames: true })
  expect(await load({ 'ssl.endpoint.identification.algorithm': '' }, 'client')).toMatchObject({
    verifiesHostNames: false,
  })
})

test.each([
  [{}, /^ssl.keystore.location: it is not set/],
  [
    { 'listener.name.out.ssl.keystore.location': '/none' },
    /^listener.name.out.ssl.keystore.location: \/none does not exist/,
  ],
  // What a properties file makes of C:\kafka\node.pem and C:\kafka\server.pem.
  [{ 'ssl.keystore.location': 'C:kafka\node.pem' }, /does not exist; .* backslash/],
  [{ 'ssl.keystore.location': 'C:kafkaserver.pem' }, /does not exist; .* backslash/],
  [{ 'ssl.keystore.location': directory }, /is not a file; Docker/],
  [storeOf(''), /is empty/],
  [storeOf(password), /is not a PEM, PKCS12 or JKS file/],
  [storeOf(own.certificate), /contains no private key/],
  [storeOf(own.key), /contains no certificate/],
  [storeOf(own.key, root.key, own.certificate), /contains 2 private keys/],
  [storeOf(root.key, own.certificate), /matches none of the certificates/],
  [storeOf(own.certificate, own.key.slice(0, 100)), /truncated/],
  [storeOf(own.key, own.certificate.replace(/\n.*\n/, '\n')), /a certificate that is truncated/],
  [pairOf(issue({ notBefore: inDays(-9), notAfter: inDays(-1) })), /'CN=node' expired at 20/],
  [pairOf(issue({ notBefore: inDays(2) })), /is not valid before/],
  [storeOf(encrypted('pkcs8'), own.certificate), /is encrypted; set ssl.key.password/],
  [
    { ...storeOf(encrypted('pkcs8'), own.certificate), 'ssl.key.password': 'marked' },
    /^ssl.key.password: the password is incorrect/,
  ],
  [{ 'ssl.keystore.key': own.key }, /set ssl.keystore.certificate.chain/],
  [{ ...pairOf(own), 'ssl.keystore.key': own.key }, /ssl.keystore.key is set as well/],
  [trusting(own.key), /^ssl.truststore.location: .* contains no certificate/],
  [
    { ...trusting(jks), 'ssl.truststore.password': 'marked' },
    /^ssl.truststore.password: the password is incorrect/,
  ],
  [trusting(jks.subarray(0, 100)), /^ssl.truststore.location: .* truncated/],
  [trusting(Buffer.from('cececece00', 'hex')), /JCEKS.*keytool/],
  [{ 'ssl.enabled.protocols': 'TLSv1.1' }, /^ssl.enabled.protocols: 'TLSv1.1' is not supported/],
  [{ 'ssl.enabled.protocols': 'TLSv1.2,TLS1.3' }, /'TLS1.3' is not supported/],
  [{ 'ssl.cipher.suites': 'ALL' }, /^ssl.cipher.suites: ALL is not a cipher suite/],
  [{ 'ssl.cipher.suites': ',' }, /none of these/],
  [
    { 'ssl.cipher.suites': 'TLS_AES_128_GCM_SHA256', 'ssl.enabled.protocols': 'TLSv1.2' },
    /none of these cipher suites works with TLSv1.2/,
  ],
  [{ 'ssl.client.auth': 'true' }, /^ssl.client.auth: 'true' is not one of/],
  [{ 'ssl.engine.factory.class': 'a.B' }, /^ssl.engine.factory.class: a.B is a Java class/],
  [{ 'ssl.keystore.type': 'PKCS11' }, /^ssl.keystore.type: /],
  [{ 'security.providers': 'a.B' }, /^security.providers: /],
])('bad settings %# are rejected in one line without a secret', async (settings, why) => {
  const error = await load(settings).catch(thrown => thrown)
  expect(error).toMatchObject({ code: 'BAD_CONFIG', message: expect.stringMatching(why) })
  expect(error.message).not.toMatch(/marked|\n|BEGIN/)
})

test.each([
  [/expires at/, pairOf(issue({ notAfter: inDays(27) }))],
  [/no subject alternative name/, pairOf(issue({ hosts: [] }))],
  [/neither store has the issuer/, trusting(root.certificate)],
  [
    /^ssl.keystore.password: this password has no effect/,
    { ...pairOf(own), 'ssl.keystore.password': 'x' },
  ],
  [/obsolete values: TLSv1$/, { ...pairOf(own), 'ssl.enabled.protocols': 'TLSv1,TLSv1.2' }],
])('a problem that Kafka starts with is only a warning: %s', async (warning, settings) => {
  expect((await load(settings)).warnings).toEqual([expect.stringMatching(warning)])
})

test('OpenSSL knows each suite of the table', async () => {
  const { options } = await load({ 'ssl.cipher.suites': [...tls12Suites.keys()].join() }, 'client')
  expect(options.maxVersion).toBe('TLSv1.2')
  expect(getCiphers()).toEqual(expect.arrayContaining(options.ciphers.toLowerCase().split(':')))
})
