import { X509Certificate } from 'node:crypto'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { readSubjectName } from '../src/distinguished-name.ts'
import { parseMappingRules, principalOfCertificate } from '../src/principal-mapping.ts'
import { createSettingsLookup } from '../src/settings.ts'
import { issueCertificate } from '../src/test-certificates.ts'

const derOf = subject =>
  new X509Certificate(issueCertificate(undefined, { subject }).certificate).raw
const rulesOf = text =>
  parseMappingRules(createSettingsLookup(new Map([['ssl.principal.mapping.rules', text]])))
const duke = derOf([
  ['CN', 'Duke'],
  ['OU', 'Service Users'],
  ['O', 'a/b'],
])

// test-cluster/compatibility/compat/apache-tls.extended.test.ts compares names and rules like these
// with Java.
test.each([
  [
    [
      ['CN', 'a'],
      ['OU', 'b'],
      ['O', 'c'],
      ['C', 'DE'],
    ],
    'CN=a,OU=b,O=c,C=DE',
  ],
  [
    [
      ['emailAddress', 'a@b'],
      ['DC', 'org'],
    ],
    '1.2.840.113549.1.9.1=#1603614062,DC=org',
  ],
  ['a,CN=admin', String.raw`CN=a\,CN\=admin`],
  ['  a b ', String.raw`CN=\ \ a b\ `],
  ['admin\0x', String.raw`CN=admin\00x`],
  ['#"<ü>";+\\', String.raw`CN=\#\"\<ü\>\"\;\+\\`],
])('the subject %j is written as Java writes it', (subject, name) => {
  expect(readSubjectName(derOf(subject))).toBe(name)
})

test('a formatted name can be parsed back, so distinct subjects have distinct names', async () => {
  const value = fc.string({ unit: fc.constantFrom(...'aü😀 ,=+\\#"0\r\0'), minLength: 1 })
  const subjects = fc.array(fc.tuple(fc.constantFrom('CN', 'O'), value), {
    minLength: 1,
    maxLength: 4,
  })
  const unescaped = text =>
    text.replaceAll(/\\(00|.)/gsu, (_all, inner) => (inner === '00' ? '\0' : inner))
  const read = name =>
    [...name.matchAll(/(\w+)=((?:\\.|[^\\,+=])*)(?:,|$)/gsuy)].map(([, type, text]) => [
      type,
      unescaped(text),
    ])
  const property = fc.property(subjects, subject => {
    expect(read(readSubjectName(derOf(subject)))).toEqual(subject)
  })
  await fc.assert(property, { seed: 37, numRuns: 100 })
})

test('a corrupt certificate yields a name or a RangeError', async () => {
  const changes = fc.array(fc.tuple(fc.nat(200), fc.nat(255)), { minLength: 1, maxLength: 4 })
  const property = fc.property(changes, fc.nat(4 * duke.length), (bytes, length) => {
    const corrupted = Buffer.from(duke)
    for (const [at, byte] of bytes) corrupted[at] = byte
    try {
      return typeof readSubjectName(corrupted.subarray(0, length)) === 'string'
    } catch (error) {
      return error instanceof RangeError
    }
  })
  await expect(fc.assert(property, { seed: 37, numRuns: 2000 })).resolves.toBeUndefined()
})

test.each([
  ['DEFAULT', 'User:CN=Duke,OU=Service Users,O=a/b'],
  ['RULE:^CN=(.*?),OU=Service\\sUsers.*$/$1/', 'User:Duke'],
  [
    ' RULE:^CN=(.*?),OU=Other$/$1/ ,, RULE:^CN=([^,]{1,9})\\,.*O=(a\\/b)$/$1@$2/U , DEFAULT',
    'User:DUKE@A/B',
  ],
  ['RULE:^CN=(?<name>\\w+).*$/${name}\\$$10$2/L', 'User:duke$duke0$2'],
  ['RULE:CN=Duke/x/', null],
  ['RULE:^OU=.*|CN/x/', null],
])('the rules %s give %s', (rules, principal) => {
  expect(principalOfCertificate(duke, rulesOf(rules))).toBe(principal)
})

test.each([
  ['', /there are no rules/],
  ['default', /'default' is not a rule/],
  ['RULE:a/b', /is not a rule/],
  ['RULE:a/b/LU', /is not a rule/],
  ['RULE:(a/b/', /Unterminated group/],
  ['RULE:a/$/', /does not refer to a group/],
  ['RULE:a*+/b/', /possessive \*\+/],
  ['RULE:\\Qa\\E/b/', /\\Q is not supported/],
  ['RULE:(?i)a/b/', /inline flag/],
  ['RULE:[a-z&&[^b]]/b/', /&& within brackets/],
  ['RULE:\\p{Alpha}/b/', /Alpha/],
])('the rules %j are rejected with their key', (rules, why) => {
  expect(() => rulesOf(rules)).toThrow(why)
  expect(() => rulesOf(rules)).toThrow(/^ssl\.principal\.mapping\.rules: /)
})

test('any text is a list of rules that can be applied, or BAD_CONFIG', async () => {
  const part = fc.string({ unit: fc.constantFrom(...'CN=.*+?()[]{}^$\\/,|1<>:s'), maxLength: 8 })
  const property = fc.property(part, part, (pattern, replacement) => {
    try {
      return (
        principalOfCertificate(duke, rulesOf(`RULE:${pattern}/${replacement}/,DEFAULT`)) !== null
      )
    } catch (error) {
      return error.code === 'BAD_CONFIG'
    }
  })
  await expect(fc.assert(property, { seed: 37, numRuns: 2000 })).resolves.toBeUndefined()
})
