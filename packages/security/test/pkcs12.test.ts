import { createHmac, createPrivateKey, pbkdf2Sync, X509Certificate } from 'node:crypto'
import { createSecureContext } from 'node:tls'
import forge from 'node-forge'
import { expect, test } from 'vitest'
import { openPkcs12 } from '../src/pkcs12.ts'
import { createAuthority } from '../src/throw-away-certificates.ts'

// test-cluster/compat/apache-tls.test.ts has the stores that keytool and OpenSSL write.

const own = createAuthority()
const password = 'pässword'
const keyOf = (more = {}) =>
  createPrivateKey(own.key).export({ type: 'pkcs8', format: 'der', ...more })
const certificate = new X509Certificate(own.certificate).raw

const tagged =
  tag =>
  (...parts) => {
    const body = Buffer.concat(parts)
    const length = body.length < 128 ? [body.length] : [0x82, body.length >> 8, body.length]
    return Buffer.concat([Buffer.of(tag, ...length), body])
  }
const [sequence, octets, explicit] = [0x30, 0x04, 0xa0].map(tagged)
const integer = value => Buffer.of(2, 1, value)
const typed = (oid, ...parts) =>
  sequence(
    tagged(6)(Buffer.from(forge.asn1.oidToDer(`1.2.840.113549.${oid}`).toHex(), 'hex')),
    ...parts,
  )
const data = bytes => typed('1.7.1', explicit(octets(bytes)))

/** Builds a store with a private key, a secret key and a certificate, protected by PBMAC1. */
function storeOf({ passphrase = password, macKeyBytes = 32 } = {}) {
  const bags = sequence(
    typed('1.12.10.1.2', explicit(keyOf({ cipher: 'aes-256-cbc', passphrase }))),
    typed('1.12.10.1.5', explicit(data(Buffer.alloc(16)))),
    typed('1.12.10.1.3', explicit(typed('1.9.22.1', explicit(octets(certificate))))),
  )
  const contents = sequence(data(bags))
  const salt = Buffer.alloc(16, 7)
  const mac = createHmac('sha512', pbkdf2Sync(password, salt, 100, macKeyBytes, 'sha256'))
  const pbkdf2 = typed(
    '1.5.12',
    sequence(octets(salt), integer(100), integer(macKeyBytes), typed('2.9')),
  )
  const digest = sequence(
    typed('1.5.14', sequence(pbkdf2, typed('2.11'))),
    octets(mac.update(contents).digest()),
  )
  return sequence(integer(3), data(contents), sequence(digest, octets(salt)))
}

const open = (bytes, more = {}) =>
  openPkcs12({ bytes, storePassword: password, keyPassword: password, ...more })
const expected = { keys: [keyOf()], certificates: [certificate] }

test('a store may have PBMAC1, a secret key and a trailing newline', () => {
  const pfx = storeOf()
  // OpenSSL confirms that the fixture is valid.
  expect(() => createSecureContext({ pfx, passphrase: password })).not.toThrow()
  expect(open(Buffer.concat([pfx, Buffer.from('\r\n')]))).toEqual(expected)
})

test('a modified store, a wrong password and a short MAC key are rejected', () => {
  const modified = storeOf()
  modified[modified.indexOf(certificate) + 20] ^= 1
  expect(open(modified)).toEqual({ problem: 'store password' })
  expect(open(storeOf(), { storePassword: '' })).toEqual({ problem: 'store password' })
  expect(() => open(storeOf({ macKeyBytes: 1 }))).toThrow('unsupported')
})

test('a private key may have its own password', () => {
  const store = storeOf({ passphrase: 'other' })
  expect(open(store)).toEqual({ problem: 'key password' })
  expect(open(store, { keyPassword: 'other' })).toEqual(expected)
})
