import { once } from 'node:events'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { loadConfig } from '@trimaran/config/server-config'
import { expect, onTestFinished, test } from 'vitest'
import { findBitnamiJaasFile } from '../src/image/environment.ts'
import { defaultDataDirectory, mountedConfig } from '../src/image/mounts.ts'
import {
  extractRedpandaArguments,
  hasRedpandaSettings,
  rejectRedpandaData,
  translateRedpanda,
} from '../src/image/redpanda.ts'
import { loadContainerConfig } from '../src/image/start.ts'

function rootWith(files: Record<string, string> = {}): string {
  const root = mkdtempSync(join(tmpdir(), 'trimaran-image-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), text)
  }
  return root
}

test.each(['opt/bitnami/kafka/config', 'bitnami/kafka/config', 'opt/bitnami/kafka/conf'])(
  'a JAAS file in /%s is read unless KAFKA_OPTS names another',
  directory => {
    const jaas = user =>
      `KafkaServer { org.apache.kafka.common.security.plain.PlainLoginModule required user_${user}="x"; };`
    const root = rootWith({
      [`${directory}/kafka_jaas.conf`]: jaas('mounted'),
      other: jaas('named'),
    })
    const usersWith = own => {
      const environment = { KAFKA_CFG_LISTENERS: 'SASL_PLAINTEXT://:9092', ...own }
      findBitnamiJaasFile(environment, root)
      return [
        ...loadConfig({ environment }).sasl.get('SASL_PLAINTEXT').mechanisms[0].passwords.keys(),
      ]
    }
    expect(usersWith({ KAFKA_OPTS: '-Xmx1g' })).toEqual(['mounted'])
    expect(
      usersWith({
        KAFKA_OPTS: `-Djava.security.auth.login.config=${root}/other`,
        KAFKA_CFG_SASL_ENABLED_MECHANISMS: 'PLAIN',
      }),
    ).toEqual(['named'])
  },
)

const translate = (options: string, environment = {}, files = {}) =>
  translateRedpanda(
    extractRedpandaArguments(['redpanda', 'start', options]),
    environment,
    rootWith(files),
  )

const noCommand = { configFile: null, overrides: {} }

async function configWith(options: string, environment, defaultRegistryPort: number) {
  const redpanda = { ...translate(options, environment), defaultRegistryPort }
  return (await loadContainerConfig({ ...noCommand, redpanda }, environment)).config
}

test.each([
  ['', {}, '0.0.0.0'],
  ['--kafka-addr 127.0.0.1:9092', {}, '127.0.0.1'],
  ['', { KAFKA_LISTENERS: 'PLAINTEXT://127.0.0.1:9092' }, '127.0.0.1'],
  ['', { KAFKA_SCHEMA_REGISTRY_LISTENER: 'http://127.0.0.1:1' }, '127.0.0.1'],
  ['', { KAFKA_SCHEMA_REGISTRY_LISTENER: '' }, undefined],
  ['--kafka-addr SSL://:9092', { KAFKA_SSL_KEYSTORE_LOCATION: '/node.pem' }, undefined],
])('the default registry of redpanda start %s with %j binds %s', async (options, env, host) => {
  expect((await configWith(options, env, 0)).registryListener?.host).toBe(host)
})

test('a port conflict disables the default registry with a warning', async () => {
  await using server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  for (const [options, reason] of [
    ['--kafka-addr 127.0.0.1:9092', 'EADDRINUSE'],
    [`--kafka-addr :${port}`, 'assigned to another listener'],
  ]) {
    const { registryListener, notices } = await configWith(options, {}, port)
    expect(registryListener).toBeNull()
    expect(notices.at(-1).fields.reason).toContain(reason)
  }
})

test.each<[string, string, object?, object?]>([
  ['--set redpanda.enable_sasl=true', 'enable_sasl is a security setting'],
  ['--set "redpanda.kafka_enable_authorization" true', 'security setting'],
  ['--set=redpanda.superusers=["secret"]', 'security setting'],
  ['--set redpanda.kafka_api_tls={enabled: true}', 'security setting'],
  ['--set redpanda.developer_mode=true,redpanda.enable_sasl=true', 'security setting'],
  ['--set redpanda.kafka_api=[{authentication_method: sasl}]', 'kafka_api'],
  ['--set redpanda.kafka_api[0].address=127.0.0.1', 'cannot translate kafka_api'],
  ['--set redpanda={enable_sasl: true}', 'cannot translate'],
  ['--kafka-addr in://0.0.0.0:9092|sasl', 'takes [NAME://]HOST[:PORT]'],
  ['--kafka-addr --smp 1', 'needs an address'],
  ['--config /my.yaml', 'cannot translate --config'],
  ['-s other:33145', 'KAFKA_CONTROLLER_QUORUM_VOTERS'],
  ['', 'RP_BOOTSTRAP_USER', { RP_BOOTSTRAP_USER: 'admin:secret' }],
  ['', '.bootstrap.yaml', {}, { 'etc/redpanda/.bootstrap.yaml': 'enable_sasl: true' }],
])('redpanda start %s is rejected: %s', (options, message, environment = {}, files = {}) => {
  expect(() => translate(options, environment, files)).toThrow(message)
  expect(() => translate(options, environment, files)).not.toThrow('secret')
})

test("Redpanda's data stops a new node, but not one that has data of its own", () => {
  const root = rootWith({
    'var/lib/redpanda/data/redpanda/controller/0_0': '',
    'own/meta.properties': '',
  })
  expect(() => rejectRedpandaData(join(root, 'new'), root)).toThrow('mount a new volume')
  expect(() => rejectRedpandaData(join(root, 'own'), root)).not.toThrow()
})

test.each([
  [{}, { 'etc/redpanda/redpanda.yaml': '' }, true],
  [{}, { 'etc/redpanda/.bootstrap.yaml': '' }, true],
  [{ REDPANDA_SEEDS: 'other' }, {}, true],
  // Kubernetes sets this variable for a service that is called redpanda.
  [{ REDPANDA_SERVICE_HOST: '10.0.0.1', RP_BOOTSTRAP_USER: '' }, {}, false],
])("%j with the files %j are Redpanda's settings: %s", (environment, files, expected) => {
  expect(hasRedpandaSettings(environment, rootWith(files))).toBe(expected)
})

test("without a command, Redpanda's variables are translated or rejected", async () => {
  const secured = loadContainerConfig(noCommand, { RP_BOOTSTRAP_USER: 'admin:secret' })
  await expect(secured).rejects.toThrow('RP_BOOTSTRAP_USER is a security setting')
  const environment = {
    REDPANDA_KAFKA_ADDRESS: '127.0.0.1:9094',
    KAFKA_SCHEMA_REGISTRY_LISTENER: '',
  }
  const { config } = await loadContainerConfig(noCommand, environment)
  expect(config.listeners).toMatchObject([{ host: '127.0.0.1', port: 9094 }])
})

test("Bitnami's KAFKA_EXTRA_FLAGS are applied or rejected", async () => {
  const load = (flags: string) => loadContainerConfig(noCommand, { KAFKA_EXTRA_FLAGS: flags })
  const { config } = await load('--override listeners=PLAINTEXT://127.0.0.1:9094')
  expect(config.listeners).toMatchObject([{ host: '127.0.0.1', port: 9094 }])
  await expect(load('--secure')).rejects.toThrow('KAFKA_EXTRA_FLAGS')
  await expect(load('--override a=b c')).rejects.toThrow('KAFKA_EXTRA_FLAGS')
})

test("a configuration in Bitnami's KAFKA_MOUNTED_CONF_DIR is used", () => {
  const root = rootWith({ 'custom/server.properties': '' })
  expect(mountedConfig(root, '/custom')?.file).toBe(join(root, 'custom/server.properties'))
})

test("data goes to a volume at Redpanda's path", () => {
  const path = '/var/lib/redpanda/data'
  expect(defaultDataDirectory(new Set([path]), { hasData: () => false })).toBe(path)
})
