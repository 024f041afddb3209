import { MetricsRegistry } from '@trimaran/common/metrics'
import { createSettingsLookup } from '@trimaran/security/settings'
import { createCertificateAuthority, issueCertificate } from '@trimaran/security/test-certificates'
import { loadTls } from '@trimaran/security/tls-options'
import { expect, test } from 'vitest'
import { CertificateExpiry } from '../src/health/certificate-expiry.ts'

const dayMs = 86_400_000
const startMs = Math.floor(Date.now() / 1000) * 1000
const validFor = (days: number) => ({
  notBefore: new Date(startMs),
  notAfter: new Date(startMs + days * dayMs),
})
const authorityOf = (subject: string, days: number, issuer?) =>
  createCertificateAuthority({ subject, issuer, ...validFor(days) })
const root = authorityOf('root', 800)

async function load({ days = 400, issuers = [root], trusted = [root], clientAuth = 'none' }) {
  const own = issueCertificate(issuers[0], { subject: 'node', ...validFor(days) })
  const pem = list => list.map(({ certificate }) => certificate).join('')
  const properties = new Map([
    ['ssl.keystore.key', own.key],
    ['ssl.keystore.certificate.chain', pem([own, ...issuers.slice(0, -1)])],
    ['ssl.truststore.certificates', pem(trusted)],
    ['ssl.client.auth', clientAuth],
  ])
  return (await loadTls(createSettingsLookup(properties, 'A'), 'server')).validities
}

async function start(options) {
  const world = { nowMs: startMs, validities: await load(options) }
  const metrics = new MetricsRegistry()
  const expiry = new CertificateExpiry(metrics, 28 * dayMs, () => world.nowMs)
  expiry.add({ certificates: () => new Map(['A', 'B'].map(name => [name, world.validities])) })
  const metric = (name: string): number =>
    Number(
      new RegExp(`^trimaran_certificate_${name}.*"A"} (.+)`, 'm').exec(metrics.prometheusText())[1],
    )
  return { world, expiry, metric }
}

test('a certificate is reported four weeks ahead, once for all of its listeners', async () => {
  const { world, expiry, metric } = await start({ days: 90 })
  expect(metric('expiry_timestamp_seconds')).toBe((startMs + 90 * dayMs) / 1000)
  world.nowMs += 61 * dayMs
  expect([expiry.warnings(), metric('expiring')]).toEqual([[], 0])
  world.nowMs += 2 * dayMs
  expect(expiry.warnings()).toEqual([expect.stringMatching(/'CN=node' expires at .*: A, B/)])
  expect(metric('expiring')).toBe(1)
})

test('a one-day certificate is reported until a rotation is seen, and then only if overdue', async () => {
  const { world, expiry, metric } = await start({ days: 1 })
  expect(expiry.warnings()).toHaveLength(1)
  world.validities = await load({ days: 1 })
  world.nowMs += 0.7 * dayMs
  expect([expiry.warnings(), metric('expiring')]).toEqual([[], 0])
  world.nowMs += 0.1 * dayMs
  expect([expiry.warnings().length, metric('expiring')]).toEqual([1, 1])
})

const old = authorityOf('old', 5)
const intermediate = authorityOf('intermediate', 5, root)

test.for([
  ['an intermediate CA', { issuers: [intermediate, root] }, /issuer certificate 'CN=intermediate'/],
  ['a root in the trust store', { issuers: [old], trusted: [old, root] }, /issuer .* 'CN=old'/],
  ['the CA of the clients', { trusted: [old], clientAuth: 'required' }, /trusted .* 'CN=old'/],
])('%s is reported before the certificate itself expires', async ([, options, pattern]) => {
  const { expiry, metric } = await start(options)
  expect(expiry.warnings()).toEqual([expect.stringMatching(pattern)])
  expect(metric('expiry_timestamp_seconds')).toBe((startMs + 5 * dayMs) / 1000)
})

test('a CA that is left over from a rotation is not reported', async () => {
  const { expiry } = await start({ trusted: [old, root], clientAuth: 'required' })
  expect(expiry.warnings()).toEqual([])
})
