/**
 * Configures a recognizable password everywhere that accepts one, exercises the node with valid and
 * invalid requests, and checks that none is leaked.
 */
import { createPrivateKey, pbkdf2Sync } from 'node:crypto'
import { globSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { inspect } from 'node:util'
import { afterAll, expect, test } from 'vitest'
import { clientSecurityOf, KafkaConnection } from '@trimaran/client'
import { apis, deriveScramKeys } from '@trimaran/protocol'
import { createCertificateAuthority, issueCertificate } from '@trimaran/security/test-certificates'
import { loadConfig } from '@trimaran/config/server-config'
import { openLinkAuthenticator } from '@trimaran/transport/link-security/open-authenticator'
import { openTlsListeners } from '@trimaran/listener/open-tls-listeners'
import { createHashing } from '@trimaran/runtime/hashing'
import { systemRandom } from '@trimaran/runtime/random'
import { CliCluster } from '../../../support/cli-cluster.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { cliMain, runOk } from '../../../support/run.ts'

const directory = mkdtempSync(join(tmpdir(), 'trimaran-secrets-'))
afterAll(() => rmSync(directory, { recursive: true, force: true }))
const marked = (what: string) => `MARKED-${what}-of-some-length`
const authority = createCertificateAuthority()
const own = issueCertificate(authority, { subject: 'node', hosts: ['127.0.0.1'] })
const key = createPrivateKey(own.key).export({
  type: 'pkcs8',
  format: 'pem',
  cipher: 'aes-256-cbc',
  passphrase: marked('key'),
})
const oneLine = (pem: string) => pem.replaceAll('\n', ' ').trim()
const modules = 'org.apache.kafka.common.security'
const plain = `${modules}.plain.PlainLoginModule required`
const jaasKey = 'listener.name.controller.plain.sasl.jaas.config'
const salt = Buffer.from('the salt')
const settings = {
  'log.level': 'trace',
  'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:SASL_SSL',
  'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,OAUTHBEARER',
  [jaasKey]: `${plain} username="node" password="${marked('node')}" user_shop="${marked('plain')}";`,
  'listener.name.controller.oauthbearer.sasl.jaas.config': `${modules}.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="node" clientSecret="${marked('oauth')}";`,
  'sasl.jaas.config': `${plain} password="${marked('unused')}";`,
  'sasl.oauthbearer.client.credentials.client.secret': marked('client'),
  'ssl.keystore.type': 'PEM',
  'ssl.keystore.key': oneLine(key),
  'ssl.key.password': marked('key'),
  'ssl.keystore.certificate.chain': oneLine(own.certificate),
  'ssl.truststore.certificates': oneLine(authority.certificate),
  'listener.name.other.ssl.keystore.password': marked('store'),
  'listener.name.other.ssl.truststore.password': marked('trust'),
  'initial.scram.credentials': `SCRAM-SHA-256=[name=admin,password=${marked('scram')},salt=${salt.toString('base64')}]`,
  'delegation.token.secret.key': marked('token'),
  'node.link.secret': marked('link'),
  'http.token': marked('http'),
  'ssl.key.pasword': marked('misspelled'),
}

/** Returns the secrets found in the texts, verbatim or in common byte encodings. */
function leaksIn(texts: Record<string, string>, secretBytes: readonly Uint8Array[] = []): string[] {
  const marks = [
    'MARKED',
    ...[key, own.key].map(pem => pem.split('\n')[2]),
    ...[Buffer.from('MARKED'), ...secretBytes].flatMap(bytes => {
      const start = Buffer.from(bytes.subarray(0, 9))
      return [
        start.toString('base64'),
        start.toString('hex'),
        start.join(','),
        start.toString('hex').replace(/..(?!$)/g, '$& '),
      ]
    }),
  ]
  return Object.entries(texts).flatMap(([where, text]) =>
    marks
      .filter(mark => text.includes(mark))
      .map(mark => `${where}: ${text.slice(Math.max(0, text.indexOf(mark) - 100)).slice(0, 200)}`),
  )
}

const printed = (value: unknown): string =>
  inspect(value, { depth: null, maxArrayLength: null, maxStringLength: null })

async function logIn(port: number, mechanism: string, user: string, password: string, more = '') {
  const module = mechanism === 'PLAIN' ? plain : `${modules}.scram.ScramLoginModule required`
  const security = await clientSecurityOf({
    'security.protocol': 'SASL_SSL',
    'ssl.truststore.certificates': authority.certificate,
    'sasl.mechanism': mechanism,
    'sasl.jaas.config': `${module} username="${user}" password="${password}" ${more};`,
  })
  return KafkaConnection.connect({
    host: '127.0.0.1',
    port,
    clientId: 'test',
    security,
    connectTimeoutMs: 20_000,
  })
}

/**
 * Authenticates with valid and invalid credentials and describes the configs. Returns the responses
 * and a token's HMAC.
 */
async function use(port: number) {
  const admin = await logIn(port, 'SCRAM-SHA-256', 'admin', marked('scram'))
  const { tokenId, hmac } = await admin.request(apis.createDelegationToken, {
    ownerPrincipalType: null,
    ownerPrincipalName: null,
    renewers: [],
    maxLifetimeMs: -1,
  })
  const password = Buffer.from(hmac).toString('base64')
  const others = [
    await logIn(port, 'SCRAM-SHA-256', tokenId, password, 'tokenauth="true"'),
    await logIn(port, 'PLAIN', 'shop', marked('plain')),
  ]
  const rejections = await Promise.all(
    [
      ['PLAIN', marked('as-name'), 'shop'],
      ['PLAIN', 'shop', marked('wrong')],
      ['SCRAM-SHA-256', marked('as-name'), 'x'],
    ].map(([mechanism, user, word]) =>
      logIn(port, mechanism, user, word).then(
        () => 'served',
        (error: Error) => error.message.replace(user, ''),
      ),
    ),
  )
  expect(rejections).toEqual(rejections.map(() => expect.stringContaining('Authentication failed')))
  const resource = { resourceType: 4, resourceName: '1' }
  const changes = []
  for (const name of [
    jaasKey,
    'sasl.jaas.config',
    'listener.name.controller.ssl.key.password',
    'listener.name.controller.ssl.keystore.key',
  ]) {
    const configs = [{ name, configOperation: 0, value: `${plain} user_a="${marked('dynamic')}";` }]
    changes.push(
      await admin.request(apis.incrementalAlterConfigs, {
        resources: [{ ...resource, configs }],
        validateOnly: false,
      }),
    )
  }
  const described = await admin.request(apis.describeConfigs, {
    resources: [{ ...resource, configurationKeys: null }],
    includeSynonyms: true,
    includeDocumentation: true,
  })
  expect(
    described.results[0].configs.find(({ name }) => name === 'ssl.key.password'),
  ).toMatchObject({ value: null, isSensitive: true })
  for (const connection of [admin, ...others]) connection.close()
  return {
    hmac,
    responses: {
      rejections: printed(rejections),
      changes: printed(changes),
      described: printed(described),
    },
  }
}

const filesIn = (path: string): Record<string, string> =>
  Object.fromEntries(
    globSync(`${path}/**/*`)
      .filter(file => statSync(file).isFile())
      .map(file => [file, readFileSync(file, 'latin1')]),
  )

test(
  'no log, page, response, bundle or dump of a node contains one of its secrets',
  { timeout: 120_000 },
  async () => {
    const cluster = await CliCluster.up({ port: await allocatePorts(), nodes: 1, settings })
    try {
      const [{ nodePort, httpPort }] = cluster.state.nodes
      const { hmac, responses } = await use(nodePort)
      const pages: Record<string, string> = {}
      for (const path of [
        '/status',
        '/metrics',
        '/healthz?verbose',
        '/jolokia/list',
        '/jolokia/read/*:*',
        '/profile?seconds=1',
      ]) {
        const response = await fetch(`http://127.0.0.1:${httpPort}${path}`, {
          headers: { authorization: `Bearer ${marked('http')}` },
        })
        expect(response.status).toBe(200)
        pages[path] = await response.text()
      }
      const [bundle, data] = [join(directory, 'bundle.tar.gz'), cluster.dataDirectory(1)]
      const [bundled, status, shown, dump] = await Promise.all([
        cluster.command('bundle', bundle),
        cluster.command('status', '--json'),
        cluster.trimaran(
          'script',
          'kafka-configs.sh',
          '--describe',
          '--all',
          '--entity-type',
          'brokers',
          '--entity-name',
          '1',
        ),
        runOk(process.execPath, [cliMain, 'dump-log', data, '--metadata', '--json']).then(
          ({ stdout }) => stdout,
        ),
      ])
      await runOk('tar', ['-xzf', bundle, '-C', directory])
      const log = cluster.complaints(0).join('\n')
      expect(log).toContain('authentication failed')
      expect(dump).toContain('scramDecoyKey')
      expect(shown).toContain('delegation.token.secret.key=null')
      const salted = pbkdf2Sync(marked('scram'), salt, 4096, 32, 'sha256')
      const keys = Object.values(
        deriveScramKeys(createHashing(systemRandom()), 'SCRAM-SHA-256', salted),
      )
      const outputs = {
        ...responses,
        ...pages,
        ...filesIn(directory),
        log,
        bundled,
        status,
        shown,
        dump,
      }
      expect(leaksIn(outputs, [hmac, salted, ...keys])).toEqual([])
      expect(leaksIn(filesIn(data))).toEqual([])
    } finally {
      cluster.destroy()
    }
  },
)

const jaasFile = join(directory, 'jaas.conf')

test.each<[Record<string, string>, string?]>([
  [{ [jaasKey]: `${plain} user_a=${marked('a')}" user_b="x";` }],
  [{ [jaasKey]: '' }, `KafkaServer { ${plain} user_a="x"${marked('a')}"; };`],
  [{ 'ssl.key.password': marked('wrong') }],
  [{ 'ssl.keystore.key': oneLine(key).slice(0, 200) }],
  [{ 'ssl.keystore.key': marked('no-key') }],
  [{ 'ssl.keystore.certificate.chain': oneLine(own.key) }],
  [{ 'initial.scram.credentials': `SCRAM-SHA-256=[name=a,password=x,${marked('a')}]` }],
  [{ 'initial.scram.credentials': marked('a') }],
  [{ 'node.link.secret': 'MARKED' }],
])('the error of a start with a wrong secret does not quote it (%#)', async (wrong, file) => {
  if (file !== undefined) writeFileSync(jaasFile, file)
  const lines: unknown[] = []
  const start = async () => {
    const config = loadConfig({
      overrides: { listeners: 'PLAINTEXT://:0,CONTROLLER://:0', ...settings, ...wrong },
      environment:
        file === undefined ? {} : { KAFKA_OPTS: `-Djava.security.auth.login.config=${jaasFile}` },
    })
    lines.push(config.notices)
    ;(await openTlsListeners(config, (...line) => lines.push(line))).close()
    await openLinkAuthenticator(config, (...line) => lines.push(line))
  }
  const error = await start().catch((cause: unknown) => cause)
  expect(error).toMatchObject({ code: 'BAD_CONFIG' })
  expect(leaksIn({ error: printed(error), log: printed(lines) })).toEqual([])
})

test('the reason for a disabled mechanism does not quote its JAAS configuration', () => {
  const wrong = { [jaasKey]: `${marked('a')} required;` }
  const { sasl, notices } = loadConfig({
    overrides: { listeners: 'PLAINTEXT://:0,CONTROLLER://:0', ...settings, ...wrong },
    environment: {},
  })
  const disabled = [...sasl.values()].flatMap(listener => listener.disabled)
  expect(disabled).toMatchObject([{ name: 'PLAIN' }])
  expect(leaksIn({ reason: printed(disabled), log: printed(notices) })).toEqual([])
})
