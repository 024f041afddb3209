import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import {
  brokerConfigs,
  describeBrokerConfigs,
  emptyImage,
  trimaranConfigs,
} from '@trimaran/metadata'
import { afterAll, expect, test } from 'vitest'
import { useProviderPath } from '@trimaran/test-support/provider-path'
import { resolveDynamicTlsSecrets } from '../src/sources/provider-references.ts'
import { readSecrets } from '../src/security/secrets.ts'
import { loadConfig } from '../src/server-config.ts'

const secret = 'the-real-secret-$&'
const root = mkdtempSync(join(tmpdir(), 'trimaran-providers-'))
afterAll(() => rmSync(root, { recursive: true }))
const allowed = join(root, 'secrets')
mkdirSync(allowed)
writeFileSync(join(allowed, 'all'), `admin=${secret}\n`)
writeFileSync(join(allowed, 'admin'), `${secret}\n`)
writeFileSync(join(allowed, 'large'), 'a'.repeat(1024 * 1024 + 1))
writeFileSync(`${allowed}-other`, `admin=${secret}\n`)

const classOf = name => `org.apache.kafka.common.config.provider.${name}ConfigProvider`
const providers = {
  'config.providers': 'env,file,dir,strimzi,vault,classless',
  'config.providers.env.class': classOf('EnvVar'),
  'config.providers.env.param.allowlist.pattern': 'APP_.*',
  'config.providers.file.class': classOf('File'),
  'config.providers.file.param.allowed.paths': allowed,
  'config.providers.dir.class': classOf('Directory'),
  'config.providers.dir.param.allowed.paths': allowed,
  'config.providers.strimzi.class': 'io.strimzi.kafka.EnvVarConfigProvider',
  'config.providers.vault.class': 'com.example.VaultProvider',
}
const environment = {
  APP_SECRET: secret,
  OTHER_APP_SECRET: secret,
  APP_EMPTY: '',
  APP_NESTED: '${env:APP_SECRET}',
  APP_LITERAL: '"a${b:c}"',
}
const load = (overrides, more = {}) =>
  loadConfig({ overrides: { ...providers, ...overrides }, environment, ...more })
const plain = {
  listeners: 'SASL_PLAINTEXT://127.0.0.1:9092',
  'sasl.enabled.mechanisms': 'PLAIN',
}
const withPassword = text => ({
  ...plain,
  'listener.name.sasl_plaintext.plain.sasl.jaas.config': `org.apache.kafka.common.security.plain.PlainLoginModule required user_admin="${text}";`,
})
const passwordOf = ({ sasl }) => sasl.get('SASL_PLAINTEXT').mechanisms[0].passwords.get('admin')
const inRoot = text => text.replace('DIR', useProviderPath(allowed))

test.each([
  '${env:APP_SECRET}',
  '${strimzi:OTHER_APP_SECRET}',
  '${file:DIR/all:admin}',
  '${dir:DIR:admin}',
])('%s is resolved, and is neither logged nor described', expectResolvedAndHidden)

function expectResolvedAndHidden(text) {
  const reference = inRoot(text)
  const config = load({ ...withPassword(reference), 'delegation.token.secret.key': reference })
  expect(passwordOf(config)).toBe(secret)
  const described = describeBrokerConfigs(emptyImage, config.properties, 1)
  expect(JSON.stringify([config.notices, described])).not.toContain(secret)
}

test.each([
  ['${env:APP_MISSING}', 'is not set'],
  ['${env:APP_EMPTY}', 'is empty'],
  ['${env:APP_NESTED}', 'nested'],
  ['${env:APP_SECRET', 'closing brace'],
  ['${env:APP_SECRET:default}', 'neither a path'],
  ['${env:OTHER_APP_SECRET}', 'allowlist.pattern'],
  ['${ENV:APP_SECRET}', 'does not list'],
  ['${vault:path:key}', 'vault.class must be'],
  ['${classless:key}', 'classless.class must be'],
  ['${file:DIR/all:other}', 'no such key'],
  ['${file:DIR/all}', 'needs a file path'],
  ['${file:DIR:admin}', 'regular file'],
  ['${dir:DIR:large}', '1 MiB'],
  ['${file:DIR-missing:admin}', 'missing or outside'],
  ['${file:DIR-other:admin}', 'missing or outside'],
  ['${file:DIR/../secrets-other:admin}', 'missing or outside'],
  ['${dir:DIR:../secrets-other}', 'name of a file'],
])('%s prevents startup', (text, why) => {
  expect(() => load(withPassword(inRoot(text)))).toThrow(why)
})

test('a symlink is followed only within the allowed paths', { tags: 'needs-symlinks' }, () => {
  symlinkSync('admin', join(allowed, 'link'))
  symlinkSync(`${allowed}-other`, join(allowed, 'escape'))
  expectResolvedAndHidden('${dir:DIR:link}')
  expect(() => load(withPassword(inRoot('${dir:DIR:escape}')))).toThrow('missing or outside')
})

test('without config.providers, no secret or access rule accepts a reference', () => {
  const secrets = [...brokerConfigs.values(), ...trimaranConfigs.values()].filter(
    def => def.sensitive,
  )
  for (const key of [...secrets.map(def => def.name), 'super.users', 'initial.acls'])
    expect(() => loadConfig({ overrides: { [key]: 'a${env:MARK}' } })).toThrow(
      /^(?!.*MARK).*does not list/,
    )
})

test('credentials from variables and arguments are resolved or rejected', () => {
  const bitnami = { KAFKA_CLIENT_USERS: 'admin', KAFKA_CLIENT_PASSWORDS: '${env:APP_SECRET}' }
  expect(passwordOf(load(plain, { environment: { ...environment, ...bitnami } }))).toBe(secret)
  const user = 'SCRAM-SHA-256=[name=admin,salt=c2FsdA==,password=${env:APP_SECRET}]'
  const expected = loadConfig({ addScram: [user.replace('${env:APP_SECRET}', () => secret)] })
  const format = { ...environment, STORAGE_FORMAT_ARGS: `--add-scram ${user}` }
  for (const sources of [{ addScram: [user] }, { environment: format }]) {
    expect(load({}, sources).initialSecurity).toEqual(expected.initialSecurity)
    expect(() => loadConfig(sources)).toThrow('does not list')
  }
  expect(() => loadConfig({ environment: bitnami })).toThrow('does not list')
})

test("references in a JAAS file's server sections are resolved or rejected", () => {
  const loadWithFile = (reference, config = { ...providers, ...plain }) => {
    const path = join(root, 'jaas.conf')
    const module = 'org.apache.kafka.common.security.plain.PlainLoginModule required'
    const client = `KafkaClient { ${module} password="\${other:X}"; };`
    writeFileSync(path, `KafkaServer { ${module} user_admin="${reference}"; }; ${client}`)
    const KAFKA_OPTS = `-Djava.security.auth.login.config=${path}`
    return loadConfig({ overrides: config, environment: { ...environment, KAFKA_OPTS } })
  }
  expect(passwordOf(loadWithFile('${env:APP_SECRET}'))).toBe(secret)
  expect(() => loadWithFile('${env:APP_EMPTY}')).toThrow('an empty value')
  expect(() => loadWithFile('${env:OTHER_APP_SECRET}')).toThrow('cannot resolve')
  expect(() => loadWithFile('${a:b}', plain)).toThrow('does not list')
})

test('a secret file that holds a reference is rejected', async () => {
  writeFileSync(join(root, 'token'), '${env:A_LONG_VARIABLE_NAME}')
  const properties = new Map([['http.token.file', join(root, 'token')]])
  await expect(readSecrets(properties, 'http.token')).rejects.toThrow('provider reference')
})

test('a secret file that is not UTF-8 is rejected by name', async () => {
  const file = join(root, 'latin1-token')
  writeFileSync(file, 'a long secret with é', 'latin1')
  await expect(readSecrets(new Map([['http.token.file', file]]), 'http.token')).rejects.toThrow(
    `http.token.file: ${file} is not UTF-8 text`,
  )
})

test('a provider can supply a password that resembles a reference', () => {
  const { properties } = load({ 'ssl.key.password': '${env:APP_LITERAL}' })
  expect(properties.get('ssl.key.password')).toBe(environment.APP_LITERAL)
})

test('providers declared in the environment apply to the file and to derived listeners', () => {
  const config = loadConfig({
    file: 'node.id=${env:ID}',
    environment: {
      KAFKA_CONFIG_PROVIDERS: 'env',
      KAFKA_CFG_CONFIG_PROVIDERS_ENV_CLASS: classOf('EnvVar'),
      KAFKA_CONFIG_PROVIDERS_ENV_PARAM_ALLOWLIST_PATTERN: 'ID|PORT',
      KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://broker:${env:PORT}',
      ID: '7',
      PORT: '9092',
    },
  })
  expect(config).toMatchObject({ nodeId: 7, listeners: [{ port: 9092 }], notices: [] })
})

test.each(['num.partitions', 'node.id', 'listeners', 'log.level', 'initial.acls'])(
  'the error for %s shows the reference instead of the value',
  key => {
    expect(() => load({ [key]: '${env:APP_SECRET}' })).toThrow(/^(?!.*real-secret).*env:APP_SECRET/)
  },
)

test('unused providers and other placeholders only cause warnings', () => {
  const { notices } = load({
    'config.providers.env.param.allowlist': 'A',
    'plugin.password': '${vault:path:key}',
    'broker.rack': '${RACK:-a}',
    'http.token': '${A_SHELL_VARIABLE}',
  })
  expect(notices.slice(0, 2).map(({ fields }) => fields.keys)).toEqual([
    ['broker.rack', 'http.token'],
    ['config.providers.vault.class', 'config.providers.env.param.allowlist'],
  ])
})

test('a data directory named after its reference is not abandoned', () => {
  const directory = join(root, '${env:APP_SECRET}')
  expect(load({ 'log.dirs': directory }).dataDirectory).toBe(join(root, secret))
  mkdirSync(directory)
  expect(() => load({ 'log.dirs': directory })).toThrow('move it')
})

test('a dynamic config resolves only store secrets, within a static allowlist', () => {
  const resolve = (name, text) => {
    const key = `listener.name.out.ssl.${name}`
    const dynamic = new Map([
      [key, inRoot(text)],
      ['config.providers.file.param.allowed.paths', root],
    ])
    return resolveDynamicTlsSecrets(load({}).properties, dynamic).get(key)
  }
  expect(resolve('key.password', '${file:DIR/all:admin}')).toBe(secret)
  expect(() => resolve('key.password', '${file:DIR-other:admin}')).toThrow('outside')
  expect(() => resolve('key.password', '${strimzi:PATH}')).toThrow('dynamic config requires')
  expect(() => resolve('key.password', '${other:PATH}')).toThrow('does not list')
  expect(() => resolve('keystore.location', '${dir:DIR:admin}')).toThrow('only for a password')
})

test.each(['x9${a:b}Q', '${a:b}7', 'pa${ss:wo}'])(
  'the password %s is literal, with a warning, unless providers are configured',
  password => {
    const file = `http.token=${password}`
    const addScram = [`SCRAM-SHA-256=[name=a,password=${password}]`]
    const { properties, notices } = loadConfig({ file, addScram })
    expect(properties.get('http.token')).toBe(password)
    const keys = ['http.token', '--add-scram']
    expect(notices.map(({ fields }) => fields)).toContainEqual({ keys })
    expect(() => loadConfig({ file: `${file}\nconfig.providers=env` })).toThrow('does not list')
  },
)

test.each([
  'http.token=${a:b}',
  'http.token=${a:b}-${c:d}',
  'http.token=prefix${env:token}',
  'http.token=prefix${a:/run/secrets:token}',
  'http.token=prefix${a:HTTP_TOKEN}',
  'sasl.jaas.config=Module required user_a="x${a:b}" user_b="${a:b}";',
  'initial.scram.credentials=SCRAM-SHA-256=[name=a,password=${a:b}]',
  'super.users=User:x${a:b}',
])('%s is an unresolved reference even if no provider is configured', file => {
  expect(() => loadConfig({ file })).toThrow('does not list')
})

test.each([
  'authorizer.class.name',
  'http.token.file',
  'initial.acls',
  'node.link.principals',
  'node.link.secret.file',
  'node.link.security',
  'sasl.oauthbearer.expected.audience',
  'sasl.oauthbearer.expected.issuer',
  'sasl.oauthbearer.jwks.endpoint.url',
  'listener.name.ssl.ssl.client.auth',
])('an empty value from a provider does not turn off %s', key => {
  expect(() => load({ [key]: '${env:APP_EMPTY}' })).toThrow(`${key}: the value is empty`)
  expect(() => load({ [key]: '' })).not.toThrow()
})
