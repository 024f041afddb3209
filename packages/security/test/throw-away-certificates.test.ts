import { createPrivateKey, X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { connect, createServer } from 'node:tls'
import { expect, onTestFinished, test } from 'vitest'
import { createCertificateAuthority, issueCertificate } from '../src/test-certificates.ts'

const authority = createCertificateAuthority()
const parsed = options => new X509Certificate(issueCertificate(authority, options).certificate)

test('a server and a client verify each other, also through an intermediate authority', async () => {
  const intermediate = createCertificateAuthority({ issuer: authority })
  const node = issueCertificate(intermediate, { subject: 'node', hosts: ['127.0.0.1'] })
  const alice = issueCertificate(authority, { subject: 'alice', usages: ['client'] })
  const ca = authority.certificate
  const cert = node.certificate + intermediate.certificate
  const server = createServer({ key: node.key, cert, ca, requestCert: true }).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const { port } = server.address()
  const client = connect({ host: '127.0.0.1', port, ca, key: alice.key, cert: alice.certificate })
  const [[accepted]] = await Promise.all([
    once(server, 'secureConnection'),
    once(client, 'secureConnect'),
  ])
  expect(accepted.getPeerCertificate().subject.CN).toBe('alice')
  accepted.end()
  client.end()
})

test('a certificate has the requested subject, hosts, usages and validity', () => {
  const certificate = parsed({
    subject: [
      ['CN', 'ä,b'],
      ['emailAddress', 'a@example.org'],
      ['2.5.4.12', 'x'.repeat(300)],
      ['C', 'DE'],
    ],
    hosts: ['*.example.org', 'kafka_1', '10.0.0.1', '::1', 'fe80::a:1%eth0', '::ffff:1.2.3.4'],
    usages: ['server'],
    notBefore: new Date('2049-12-31T23:59:59Z'),
    notAfter: new Date('2050-01-01T00:00:00Z'),
  })
  expect(certificate.subject).toBe(
    `C=DE\ntitle=${'x'.repeat(300)}\nemailAddress=a@example.org\nCN=ä\\,b`,
  )
  expect(certificate.subjectAltName.split(', ')).toEqual([
    'DNS:*.example.org',
    'DNS:kafka_1',
    'IP Address:10.0.0.1',
    'IP Address:0:0:0:0:0:0:0:1',
    'IP Address:FE80:0:0:0:0:0:A:1',
    'IP Address:0:0:0:0:0:FFFF:102:304',
  ])
  expect(certificate.keyUsage).toEqual(['1.3.6.1.5.5.7.3.1'])
  expect([certificate.validFrom, certificate.validTo]).toEqual([
    'Dec 31 23:59:59 2049 GMT',
    'Jan  1 00:00:00 2050 GMT',
  ])
  expect(certificate.ca).toBe(false)
})

test('a certificate without an authority is signed by its own key', () => {
  const { key, certificate } = issueCertificate(undefined, { subject: 'alone' })
  const own = new X509Certificate(certificate)
  expect(own.checkPrivateKey(createPrivateKey(key))).toBe(true)
  expect(own.verify(own.publicKey)).toBe(true)
})

test('a host or attribute that cannot be encoded is named in the error', () => {
  expect(() => parsed({ subject: 'a', hosts: ['a b'] })).toThrow('"a b" is not a host name')
  expect(() => parsed({ subject: [['cn', 'a']] })).toThrow('"cn" is not a known name attribute')
})
