/** Tests which registry a command uses, and which credentials it sends there. */
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { createCertificateAuthority, issueCertificate } from '@trimaran/security/test-certificates'
import { afterAll, afterEach, beforeEach, expect, test, vi } from 'vitest'
import { selectRegistry } from '../src/schemas/registry-selection.ts'
import { closedPort, scratchDirectory } from '@trimaran/test-support/cli/fixtures'
import { command } from '@trimaran/test-support/cli/in-process-cli'

const directory = scratchDirectory()
const authority = createCertificateAuthority()
const { key, certificate } = issueCertificate(authority, { subject: 'a', hosts: ['127.0.0.1'] })

/** The only subject that this registry lists is the credentials that it received. */
const server = createServer({ key, cert: certificate }, ({ headers, url }, response) => {
  const userInfo = atob(headers.authorization?.slice('Basic '.length) ?? '') || 'anonymous'
  if (url === '/denied/subjects')
    response.writeHead(401).end(JSON.stringify({ error_code: 401, message: userInfo }))
  else response.end(JSON.stringify([userInfo]))
}).listen(0, '127.0.0.1')
await once(server, 'listening')
afterAll(() => void server.close())
const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`
const brokers = `127.0.0.1:${await closedPort()}`

function write(name: string, ...lines: string[]): string {
  writeFileSync(join(directory, name), lines.join('\n'))
  return join(directory, name)
}
const trust = `-X schema.registry.ssl.ca.location=${write('ca.pem', authority.certificate)}`
const properties = (...lines: string[]): string =>
  write(
    'client.properties',
    'security.protocol=SASL_PLAINTEXT',
    'sasl.mechanism=PLAIN',
    'sasl.username=kafka',
    'sasl.password=s3cret',
    'schema.registry.ssl.truststore.type=PEM',
    'schema.registry.ssl.truststore.location=ca.pem',
    ...lines,
  )
async function sent(options = ''): Promise<string> {
  const { stdout, stderr } = await command(`schemas list ${options}`.trim())
  return (stderr + stdout).trim()
}

beforeEach(() => {
  vi.stubEnv('TRIMARAN_CONTEXTS_FILE', write('contexts.json'))
  vi.stubEnv('TRIMARAN_CLUSTER_DIR', directory)
  vi.stubEnv('TRIMARAN_REGISTRY_URL', `${url}/variable`)
})
afterEach(() => void vi.unstubAllEnvs())

test.each([
  ['', 'anonymous'],
  ['basic.auth.user.info=app:a:b', 'app:a:b'],
  ['schema.registry.basic.auth.user.info=app:c', 'app:c'],
  ['basic.auth.credentials.source=SASL_INHERIT', 'kafka:s3cret'],
])('a properties file with Kafka credentials and "%s" authenticates as %s', async (line, user) => {
  expect(await sent(`--command-config ${properties(`schema.registry.url=${url}`, line)}`)).toBe(
    user,
  )
})

test('a context saves no resolved secret, and sends it only to its own registry', async () => {
  vi.stubEnv('REGISTRY_LOGIN', 'app:resolved')
  const file = properties(
    `schema.registry.url=${url}`,
    'config.providers=env',
    'config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider',
    'basic.auth.user.info=${env:REGISTRY_LOGIN}',
  )
  await command(`contexts create staging -b ${brokers} --command-config ${file}`)
  expect(readFileSync(join(directory, 'contexts.json'), 'utf8')).not.toContain('resolved')
  expect(await sent('--context staging')).toBe('app:resolved')
  expect(await sent(`--context staging --registry ${url}/other,${url} ${trust}`)).toBe('anonymous')
  vi.stubEnv('TRIMARAN_CONTEXT', 'staging')
  expect(await sent(trust)).toBe('anonymous')
})

test('TRIMARAN_COMMAND_CONFIG applies to TRIMARAN_REGISTRY_URL, but not to --registry', async () => {
  vi.stubEnv('TRIMARAN_BOOTSTRAP_SERVER', brokers)
  vi.stubEnv('TRIMARAN_COMMAND_CONFIG', properties('basic.auth.user.info=app:a'))
  expect(await sent()).toBe('app:a')
  expect(await sent(`--registry ${url} ${trust}`)).toBe('anonymous')
})

test("TRIMARAN_REGISTRY_URL uses Kafka's credentials and CA only on a broker's host", async () => {
  const file = write(
    'kafka.properties',
    'security.protocol=SASL_SSL',
    'sasl.mechanism=PLAIN',
    'sasl.username=kafka',
    'sasl.password=s3cret',
    'ssl.ca.location=ca.pem',
  )
  vi.stubEnv('TRIMARAN_BOOTSTRAP_SERVER', brokers)
  expect(await sent(`--command-config ${file}`)).toBe('kafka:s3cret')
  const trusting = `--command-config ${file} ${trust}`
  expect(await sent(`${trusting} --registry ${url}`)).toBe('anonymous')
  expect(await sent(`${trusting} -X bootstrap.servers=other.invalid:9092`)).toBe('anonymous')
  vi.stubEnv('TRIMARAN_REGISTRY_URL', `${url},${url.replace('https', 'http')}`)
  expect(await sent(trusting)).toBe('anonymous')
})

test.each([
  ['https://kafka.shop.svc:8081', true],
  ['https://kafka.shop:8081', false],
])('%s is on the host of a Kubernetes bootstrap service: %s', async (registry, isBuiltIn) => {
  vi.stubEnv('TRIMARAN_BOOTSTRAP_SERVER', 'kafka.shop.svc.cluster.local:9092')
  vi.stubEnv('TRIMARAN_REGISTRY_URL', registry)
  expect(await selectRegistry({})).toMatchObject({ isBuiltIn })
})

const withLogin = (userInfo: string): string => `--registry ${url.replace('//', `//${userInfo}@`)}`

test.each([
  ['an untrusted certificate', withLogin('a:s3cret'), 3, 'schema.registry.ssl.truststore.location'],
  ['failed authentication', `${withLogin('a:s3cret')}/denied ${trust}`, 1, 'Authentication failed'],
  ['an invalid URL', withLogin('a:s3cret/x'), 2, 'percent-encoded'],
  ['a repeated URL', `--registry ${url} ${withLogin('a:s3cret')}`, 3, 'more than once'],
  ['invalid credentials', '-X basic.auth.user.info=s3cret', 2, 'user:password'],
  ['a bearer token', `-X bearer.auth.token=s3cret ${trust}`, 0, 'ignored: bearer.auth.token'],
  ['a missing CA', `${trust}.missing`, 2, 'schema.registry.ssl.ca.location'],
])('the message for %s contains no secret', async (_, options, code, message) => {
  const outcome = await command(`schemas list ${options}`)
  expect(outcome).toMatchObject({ code, stderr: expect.stringContaining(message) })
  expect(outcome.stderr).not.toContain('s3cret')
})

test('control characters in a subject are escaped', async () => {
  expect(await sent(`${withLogin('a:%1B%5B2J%0A')} ${trust}`)).toBe('a:\\x1b[2J\\n')
})
