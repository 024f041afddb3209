import { X509Certificate } from 'node:crypto'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseMappingRules, principalOfCertificate } from '@trimaran/security/principal-mapping'
import { createSettingsLookup } from '@trimaran/security/settings'
import { issueCertificate } from '@trimaran/security/test-certificates'
import { loadTls } from '@trimaran/security/tls-options'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { kafkaVersion } from '@trimaran/test-support/kafka-version'
import { copyJars, javaArguments, hasJava } from '../../support/java.ts'
import { installed, runOk } from '../../support/run.ts'

const directory = mkdtempSync(join(tmpdir(), 'trimaran-java-tls-'))
afterAll(() => rmSync(directory, { recursive: true }))
const at = name => join(directory, name)
const read = name => readFileSync(at(name), 'utf8')
const run = (command, line, ...more) =>
  runOk(command, [...line.split(' '), ...more], { cwd: directory, timeoutMs: 120_000 })
const keytool = line => run('keytool', `-J-XX:TieredStopAtLevel=1 -noprompt ${line}`)
const settings = entries => createSettingsLookup(new Map(Object.entries(entries)))
const areToolsThere = hasJava() && installed('openssl', ['version'], 'stores are not tried')

describe.skipIf(!areToolsThere)(
  'key stores created by Java and OpenSSL',
  { timeout: 600_000 },
  () => {
    beforeAll(async () => {
      const request = 'req -x509 -nodes -days 99 -newkey'
      const signed = '-subj /CN=node -addext subjectAltName=DNS:node -CA ca.pem -CAkey ca.key'
      await run('openssl', `${request} rsa:2048 -subj /CN=ca -keyout ca.key -out ca.pem`)
      await run(
        'openssl',
        `${request} rsa:2048 ${signed} -sigopt rsa_padding_mode:pss -keyout rsa.key -out rsa.pem`,
      )
      await run(
        'openssl',
        `${request} ec -pkeyopt ec_paramgen_curve:P-256 ${signed} -keyout ec.key -out ec.pem`,
      )
    })
    const exported = (kind, out, password, ...more) =>
      run(
        'openssl',
        `pkcs12 -export -in ${kind}.pem -inkey ${kind}.key -certfile ca.pem -name node -out ${out} -passout pass:${password}`,
        ...more,
      )
    const load = (name, password, more = {}) =>
      loadTls(
        settings({ 'ssl.keystore.location': at(name), 'ssl.keystore.password': password, ...more }),
        'server',
      )
    const wholeOf = kind => ({
      key: read(`${kind}.key`),
      cert: read(`${kind}.pem`) + read('ca.pem'),
    })

    test.each([
      ['rsa', 'wörd;=,"', []],
      ['ec', '', []],
      ['rsa', 'secret', ['-legacy']],
      ['ec', 'secret', ['-certpbe', 'NONE', '-keypbe', 'NONE', '-macalg', 'sha512']],
    ])('PKCS12 of OpenSSL opens: %s %j %j', async (kind, password, more) => {
      await exported(kind, 'store.p12', password, ...more)
      expect((await load('store.p12', password)).options).toMatchObject(wholeOf(kind))
      await expect(load('store.p12', 'wrong')).rejects.toThrow(
        /^ssl.keystore.password: the password is incorrect/,
      )
      writeFileSync(at('cut.p12'), readFileSync(at('store.p12')).subarray(0, -9))
      await expect(load('cut.p12', password)).rejects.toThrow(/^ssl.keystore.location: .*truncated/)
    })

    test.each([
      ['rsa', 'JKS', 'of-key'],
      ['ec', 'JKS', 'of-key'],
      ['rsa', 'PKCS12', 'secret'],
    ])(
      'a store of keytool opens, and trusts what Java trusts: %s in %s',
      async (kind, type, keyPassword) => {
        const name = `${kind}-${type}.jks`
        await exported(kind, 'from.p12', 'secret')
        await keytool(
          `-importkeystore -srckeystore from.p12 -srcstorepass secret -srcalias node -destkeystore ${name} -deststoretype ${type} -deststorepass secret -destkeypass ${keyPassword}`,
        )
        const more = {
          'ssl.key.password': keyPassword,
          'ssl.truststore.location': at(name),
          'ssl.truststore.password': 'secret',
        }
        expect((await load(name, 'secret', more)).options).toMatchObject({
          ...wholeOf(kind),
          ca: [read(`${kind}.pem`)],
        })
        await keytool(`-importcert -alias ca -file ca.pem -keystore ${name} -storepass secret`)
        expect((await load(name, 'secret', more)).options.ca).toContain(read('ca.pem'))
        const outcome = await load(name, 'secret').then(() => 'opens', String)
        expect(outcome).toMatch(
          type === 'JKS' ? /separate password; set ssl.key.password/ : 'opens',
        )
      },
    )

    test.each([
      ['Ed25519', 'ed25519'],
      ['RSASSA-PSS', 'rsa-pss'],
    ])('a JKS store with a key of type %s opens', async (algorithm, type) => {
      await keytool(
        `-genkeypair -keyalg ${algorithm} -dname CN=node -keystore ${type} -storetype JKS -storepass secret -keypass secret`,
      )
      expect((await load(type, 'secret')).certificate.publicKey.asymmetricKeyType).toBe(type)
    })

    test('a secret key in a PKCS12 store is skipped', async () => {
      await exported('ec', 'mixed.p12', 'secret')
      await keytool('-genseckey -keyalg AES -keysize 128 -keystore mixed.p12 -storepass secret')
      expect((await load('mixed.p12', 'secret')).options).toMatchObject(wholeOf('ec'))
    })

    test('names and mapping rules give the principals that Kafka gives', async () => {
      const texts = [
        'Duke',
        'a,CN=admin',
        '  a b ',
        ' ',
        '#"<ü😀>";+\\',
        'admin\0x',
        'a\r',
        'a\nb',
        'a\u00a0b',
        'a\u0085',
        'a\\ ',
      ]
      const types = [
        'OU',
        'L',
        'ST',
        'C',
        'DC',
        'UID',
        'emailAddress',
        '2.5.4.9',
        '2.5.4.5',
        '2.999.300',
      ]
      const subjects = [
        ...texts,
        ...types.map(type => [
          ['CN', 'Duke'],
          [type, 'DE'],
          ['O', 'a/b'],
        ]),
      ]
      const certificates = subjects.map(
        subject => issueCertificate(undefined, { subject }).certificate,
      )
      // BMPString and T61String beyond ASCII are left out: Java 17 reads them as UTF-8, and so
      // garbles them.
      const joined = await run(
        'openssl',
        'req -x509 -key ec.key -multivalue-rdn -subj /O=c/OU=b+L=a/CN=d',
      )
      certificates.push(joined.stdout)
      const rules = String.raw`DEFAULT
      RULE:^CN=(.*?),OU=DE.*$/$1/, RULE:^CN=([^,]{1,9})\,.*O=(a\/b)$/$1@$2/U, DEFAULT
      RULE:^CN=(?<name>\w+).*$/${'${name}'}\$$10$2/L
      RULE:^CN=(\S+)\s(\S+)$/$2.$1/,RULE:^CN=([^\s]*)$/<$0>/
      RULE:(.*)/[$1]/
      RULE:CN=(.*?)/$1/
      RULE:^CN=\p{L}+]?}?\b.*/x/`.split(/\n */)
      const ders = certificates.map(pem => new X509Certificate(pem).raw)
      writeFileSync(at('rules'), rules.join('\n'))
      writeFileSync(at('certificates'), certificates.join('\n'))
      const sources = join(import.meta.dirname, 'clients/java')
      await copyJars(join(sources, 'pom.xml'), at('jars'), { 'kafka.version': kafkaVersion })
      const { stdout } = await runOk(
        'java',
        [
          ...javaArguments(at('jars'), join(sources, 'Principals.java')),
          at('rules'),
          at('certificates'),
        ],
        { timeoutMs: 120_000 },
      )
      const ofKafka = stdout
        .trim()
        .split('\n')
        .map(hex => (hex === '-' ? null : Buffer.from(hex, 'hex').toString()))
      const ours = rules.flatMap(text =>
        ders.map(der =>
          principalOfCertificate(
            der,
            parseMappingRules(settings({ 'ssl.principal.mapping.rules': text })),
          ),
        ),
      )
      expect(ours).toEqual(ofKafka)
    })
  },
)
