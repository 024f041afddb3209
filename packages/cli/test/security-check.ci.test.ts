import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { issueCertificate } from '@trimaran/security/test-certificates'
import { afterEach, expect, test, vi } from 'vitest'
import { scratchDirectory } from '@trimaran/test-support/scratch'
import { authority } from '@trimaran/test-support/transport/secured-peers'
import { command } from '@trimaran/test-support/cli/in-process-cli'

vi.setConfig({ testTimeout: 60_000 })
afterEach(() => void vi.unstubAllEnvs())

const scratch = scratchDirectory()
function write(name: string, text: string): string {
  writeFileSync(join(scratch, name), text)
  return join(scratch, name)
}
function keyStore(name: string, options = {}): string {
  const { key, certificate } = issueCertificate(authority, {
    subject: 'node-1',
    hosts: ['node-1'],
    ...options,
  })
  return write(name, key + certificate)
}

const page = readFileSync(new URL('../../../docs/security/overview.md', import.meta.url), 'utf8')
const documented = /```properties\n([^`]*)/.exec(page)[1].replaceAll('/etc/trimaran', scratch)
const file = write('server.properties', documented)
keyStore('node.pem')
write('ca.pem', authority.certificate)

const check = (...args: string[]) => command(['security', 'check', ...args])
const checkWith = (settings: string[], ...args: string[]) =>
  check('-c', file, ...settings.flatMap(each => ['-o', each]), ...args)

test('the documented configuration passes with the documented output', async () => {
  const { code, stdout } = await check('--config', file, '--strict')
  expect(stdout.replace(`${scratch}/`, '')).toBe(
    /\$ trimaran security check.*\n([^`]*)/.exec(page)[1],
  )
  expect(code).toBe(0)
})

test('an object store without TLS fails a strict check', async () => {
  const withEndpoint = url =>
    checkWith(
      [
        'remote.log.storage.system.enable=true',
        'rsm.config.storage.s3.bucket.name=tiered',
        `rsm.config.storage.s3.endpoint.url=${url}`,
      ],
      '--strict',
    )
  expect(await withEndpoint('https://store.invalid')).toMatchObject({ code: 0 })
  expect(await withEndpoint('http://store.invalid')).toMatchObject({
    code: 1,
    stdout: expect.stringContaining('can be intercepted'),
  })
})

test.for([
  ['public-client-certificates', ['ssl.truststore.location=']],
  ['anonymous-access', ['ssl.client.auth=requested', 'super.users=User:ANONYMOUS']],
  [
    'clients-as-nodes',
    ['super.users=User:ANONYMOUS', 'controller.quorum.voters=1@node-1:9093,2@node-2:9093'],
  ],
  ['inter-node-open', ['node.link.security=none']],
  [
    'unsigned-tokens',
    [
      'sasl.enabled.mechanisms=OAUTHBEARER',
      'listener.name.client.oauthbearer.sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="a";',
    ],
  ],
  ...['issuer', 'audience'].map(claim => [
    `unverified-${claim}`,
    ['sasl.enabled.mechanisms=OAUTHBEARER', 'sasl.oauthbearer.jwks.endpoint.url=file:/keys.json'],
  ]),
])('%s is an error', async ([id, settings]) => {
  const { code, stdout } = await checkWith(settings)
  expect(stdout).toMatch(new RegExp(`^error: .*\\[${id}\\]`, 'm'))
  expect(code).toBe(1)
})

test('an open loopback port fails only with --strict, and a host name is not loopback', async () => {
  const local = ['-o', 'listeners=PLAINTEXT://localhost:9092']
  expect((await check(...local)).code).toBe(0)
  expect((await check(...local, '--strict')).code).toBe(1)
  expect((await check('-o', 'listeners=PLAINTEXT://127.example:9092')).code).toBe(1)
  const openConsole = ['-o', 'http.listener=:8080', '-o', 'console.anonymous.write=true']
  expect((await check(...local, ...openConsole)).code).toBe(1)
})

test('mTLS with the JVM trust store is a warning', async () => {
  vi.stubEnv('KAFKA_OPTS', `-Djavax.net.ssl.trustStore=${scratch}/ca.pem`)
  const { code, stdout } = await checkWith(['ssl.truststore.location='])
  expect([code, stdout]).toEqual([0, expect.stringContaining('[jvm-client-certificates]')])
})

test('the secured compose file passes', async () => {
  const compose = readFileSync(
    new URL('../../../deploy/secure/docker-compose.yml', import.meta.url),
    'utf8',
  )
  for (const [, name, value] of compose.matchAll(/^ {2}(KAFKA_\w+): ([^|$].*)$/gm))
    vi.stubEnv(name, value.replace('/etc/trimaran/secrets', scratch))
  const { stdout, stderr } = await check('--container', '--strict')
  expect(stdout + stderr).toMatch(/^Passed/m)
})

test('an expired certificate is reported for its listener', async () => {
  const expired = keyStore('old.pem', { notBefore: new Date(0), notAfter: new Date(1e12) })
  const { code, stdout } = await checkWith(
    [`listener.name.client.ssl.keystore.location=${expired}`],
    '--strict',
  )
  expect(stdout).toMatch(/listener: CLIENT\n.*expired/)
  expect(code).toBe(1)
})

test.for([
  ['listeners=9092', /listeners: /],
  ['ssl.keystore.location=missing.pem', /missing\.pem/],
  [`node.link.secret=\${env:UNRESOLVED_SECRET}`, /node\.link\.secret/],
])('%s exits with 2', async ([setting, message]) => {
  const { code, stdout, stderr } = await checkWith([setting], '--json')
  expect([code, stdout, stderr]).toEqual([2, '', expect.stringMatching(message)])
})

test('the container check applies the variables and defaults of the image', async () => {
  vi.stubEnv('TRIMARAN_CONTAINER', '')
  vi.stubEnv('KAFKA_CFG_LISTENERS_FILE', write('listeners', 'PLAINTEXT://kafka:29092'))
  vi.stubEnv('CUSTOM_INIT_SCRIPT', 'exit 1')
  for (const line of ['security check --container', 'container security check']) {
    const { sockets, findings } = JSON.parse((await command(`${line} --json`)).stdout)
    expect(sockets.flatMap(({ addresses }) => addresses)).toEqual([
      'kafka:29092',
      'kafka:9093',
      'kafka:8080',
      '127.0.0.1:8080',
    ])
    expect(findings.at(-1).message).toMatch(/CUSTOM_INIT_SCRIPT was not run/)
  }
})

test('with ZooKeeper discovery, the inter-broker listener also serves nodes', async () => {
  const { sockets } = JSON.parse((await check('-o', 'zookeeper.connect=zk:2181', '--json')).stdout)
  expect(sockets[0].services).toMatchObject([{ service: 'kafka' }, { service: 'inter-node' }])
  expect(sockets[1].note).toMatch(/loopback/)
})
