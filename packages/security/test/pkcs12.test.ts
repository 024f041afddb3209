import { createHmac, createPrivateKey, pbkdf2Sync, X509Certificate } from 'node:crypto'
import { createSecureContext } from 'node:tls'
import * as fc from 'fast-check'
import forge from 'node-forge'
import { expect, test } from 'vitest'
import { openPkcs12 } from '../src/pkcs12.ts'
import { createCertificateAuthority } from '../src/test-certificates.ts'

// test-cluster/compatibility/compat/apache-tls.extended.test.ts has the stores that keytool and
// OpenSSL write.

const own = createCertificateAuthority()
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

const withoutMac = (...bags) => sequence(integer(3), data(sequence(data(sequence(...bags)))))

test('an excessive iteration count is rejected in a store without a MAC', () => {
  const derivation = sequence(octets(Buffer.alloc(8)), tagged(2)(Buffer.of(0x4c, 0x4b, 0x41)))
  const cipher = typed('3.7', octets(Buffer.alloc(8)))
  for (const algorithm of [
    typed('1.5.13', sequence(typed('1.5.12', derivation), cipher)),
    typed('1.12.1.3', derivation),
  ]) {
    const bag = typed('1.12.10.1.2', explicit(sequence(algorithm, octets(Buffer.alloc(16)))))
    expect(() => open(withoutMac(bag))).toThrow('unsupported')
  }
})

test('a key that OpenSSL encrypted is read with any password, cipher and trailing bytes', async () => {
  const property = fc.property(
    fc.string({ unit: 'grapheme', minLength: 1 }),
    fc.constantFrom('aes-128-cbc', 'aes-192-cbc', 'aes-256-cbc', 'des-ede3-cbc'),
    fc.uint8Array(),
    (passphrase, cipher, trailing) => {
      const store = withoutMac(typed('1.12.10.1.2', explicit(keyOf({ cipher, passphrase }))))
      const bytes = Buffer.concat([store, trailing])
      expect(open(bytes, { keyPassword: passphrase }).keys).toEqual(expected.keys)
      expect(open(bytes, { keyPassword: `${passphrase}x` })).toEqual({ problem: 'key password' })
    },
  )
  await fc.assert(property, { seed: 52, numRuns: 25 })
})

test('a corrupt or truncated store is rejected, or yields the original entries', async () => {
  const store = storeOf()
  const entriesOf = bytes => {
    try {
      const result = open(bytes)
      return 'problem' in result ? null : result
    } catch {
      // The key store thread reports exceptions as configuration errors.
      return null
    }
  }
  const offsets = fc.nat(store.length - 1)
  const property = fc.property(offsets, fc.integer({ min: 1, max: 255 }), (offset, mask) => {
    const corrupt = Buffer.from(store)
    corrupt[offset] ^= mask
    expect([null, expected]).toContainEqual(entriesOf(corrupt))
    expect(entriesOf(store.subarray(0, offset))).toBeNull()
  })
  expect(entriesOf(store)).toEqual(expected)
  await fc.assert(property, { seed: 52, numRuns: 300 })
})
