import { inspect } from 'node:util'
import { expect, test } from 'vitest'
import { isSafeToDisplay } from '../src/keys/known-keys.ts'
import { objectStoreConfigs } from '../src/object-store-config.ts'
import { loadConfig } from '../src/server-config.ts'

const enable = 'remote.log.storage.system.enable'
const s3 = `${enable}=true
rsm.config.storage.s3.bucket.name=tiered
rsm.config.storage.s3.region=eu-west-1
rsm.config.storage.aws.access.key.id=SECRET-id
rsm.config.storage.aws.secret.access.key=SECRET-key
config.providers=env
config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider
`
const load = (lines = '', sources = {}) =>
  loadConfig({
    file: s3 + lines,
    providerEnvironment: { KEY: 'SECRET-env', EMPTY: '' },
    ...sources,
  })
const warningsOf = ({ notices }) => notices.filter(({ level }) => level === 'warn')

test('the source store inherits no setting, and must differ from the writable one', () => {
  const source = `rsm.config.source.storage.s3.bucket.name=tiered
rsm.config.source.storage.s3.region=eu-west-1
`
  const config = load(`${source}rsm.config.key.prefix=drill/`)
  expect(config.objectStore.source).toMatchObject({ prefix: '', credentials: null })
  expect(warningsOf(config)).toEqual([])
  expect(() => load(source)).toThrow('must name another bucket or prefix')
  expect(isSafeToDisplay('rsm.config.source.storage.aws.secret.access.key')).toBe(false)
})

test("a configuration for Aiven's plugin is accepted, and only the store gets its secrets", () => {
  const { objectStore, ...config } = load(`
remote.log.storage.manager.class.name=io.aiven.kafka.tieredstorage.RemoteStorageManager
remote.log.metadata.manager.listener.name=PLAINTEXT
rlmm.config.remote.log.metadata.topic.replication.factor=1
rsm.config.storage.backend.class=io.aiven.kafka.tieredstorage.storage.s3.S3Storage
rsm.config.encryption.enabled=false
rsm.config.chunk.size=4194304
rsm.config.storage.aws.secret.access.key=\${env:KEY}`)
  expect(objectStore).toMatchObject({
    bucket: 'tiered',
    endpoint: null,
    isPathStyle: false,
    credentials: { accessKeyId: 'SECRET-id', secretAccessKey: 'SECRET-env' },
  })
  expect(warningsOf(config)).toMatchObject([{ fields: { key: 'rsm.config.chunk.size' } }])
  expect(inspect(config, { depth: null })).not.toContain('SECRET')
  expect(
    [...objectStoreConfigs.values()].filter(def => def.sensitive && isSafeToDisplay(def.name)),
  ).toEqual([])
})

test('the keys can come from the environment, or have another prefix', () => {
  const environment = {
    KAFKA_REMOTE_LOG_STORAGE_SYSTEM_ENABLE: 'true',
    KAFKA_RSM_CONFIG_STORAGE_ROOT: '/bucket',
    KAFKA_CFG_RSM_CONFIG_KEY_PREFIX: 'a/',
  }
  expect(loadConfig({ environment }).objectStore).toEqual({
    kind: 'directory',
    root: '/bucket',
    prefix: 'a/',
  })
  const file = `${s3.replaceAll('rsm.config.', 'own.')}remote.log.storage.manager.impl.prefix=own.`
  expect(loadConfig({ file })).toMatchObject({ objectStore: load().objectStore, notices: [] })
})

test.each([
  ['storage.s3.bucket.name=', 'set either'],
  ['storage.root=/bucket', 'set either'],
  ['storage.root=data/bucket\nrsm.config.storage.s3.bucket.name=', 'outside log.dirs'],
  ['storage.backend.class=io.aiven.GcsStorage', 'must be S3Storage'],
  ['storage.s3.bucket.name=s3://tiered', 'without s3://'],
  ['storage.s3.region=', "the bucket's region"],
  ['storage.s3.endpoint.url=minio:9000', 'https:// URL'],
  ['storage.s3.endpoint.url=https://me:SECRET@minio', 'without credentials'],
  ['storage.s3.endpoint.url=${env:EMPTY}', 'empty'],
  ['storage.s3.endpoint=http://minio:9000', 'rename it'],
  ['storage.s3.path.style.access.enabled=SECRET', 'true or false'],
  ['storage.s3.api.call.timeout=0', 'positive'],
  ['storage.s3.storage.class=GLACIER', 'immediate reads'],
  ['storage.aws.secret.access.key=', 'must both be set'],
  ['storage.aws.secret.access.key=${vault:a:b}', 'config.providers'],
  ['storage.aws.credentials.provider.class=com.example.Mine', 'not supported'],
  ['encryption.enabled=true', 'default encryption'],
  ['key.prefix=a/../b/', 'relative path'],
])('%s prevents startup, unless tiered storage is turned off', (line, problem) => {
  const start = () => load(`rsm.config.${line}`)
  expect(start).toThrow(problem)
  expect(start).toThrow(`set ${enable}=false`)
  expect(start).not.toThrow('SECRET')
  expect(load(`rsm.config.${line}\n${enable}=false`).objectStore).toBe(null)
})

test('a dedicated controller starts without the store settings, because it needs no store', () => {
  const file = `${enable}=true
process.roles=controller
controller.quorum.voters=1@localhost:9093`
  expect(loadConfig({ file }).objectStore).toBe(null)
})

test('a store that cannot be reached does not prevent startup', () => {
  const file = `${enable}=true\nrsm.config.storage.root=/not/mounted/yet`
  expect(loadConfig({ file }).objectStore).toMatchObject({ kind: 'directory' })
})

test('a provider class selects the credential source, and is reported if a key overrides it', () => {
  const config = load(
    'rsm.config.storage.aws.credentials.provider.class=a.ContainerCredentialsProvider',
  )
  expect(config.objectStore.credentialSource).toBe('Container')
  expect(warningsOf(config)).toMatchObject([{ message: expect.stringContaining('access key') }])
})

test('while tiered storage is off, its keys are reported but not validated', () => {
  const config = load(`${enable}=false\nrsm.config.storage.aws.secret.access.key=\${vault:a:b}`)
  expect(config.objectStore).toBe(null)
  expect(warningsOf(config)).toMatchObject([{ fields: { hint: `set ${enable}=true` } }])
})

test.each([
  ['s3.endpoint.url=http://minio:9000', 1],
  ['aws.certificate.check.enabled=false', 1],
  ['s3.endpoint.url=https://minio:9000', 0],
  ['s3.endpoint.url=http://[::1]:9000', 0],
])('%s is used, with %i warnings', (line, count) => {
  const config = load(`rsm.config.storage.${line}`)
  expect(config.objectStore.kind).toBe('s3')
  expect(warningsOf(config)).toHaveLength(count)
})

test('a memory limit lowers the default cache size and upload concurrency', () => {
  const under = (mib, lines) => load(lines, { constrainedBytes: mib * 2 ** 20 })
  const valuesOf = ({ properties }) =>
    ['cache.bytes', 'manager.copier.thread.pool.size'].map(key =>
      properties.get(`remote.log.${key}`),
    )
  expect(valuesOf(under(512))).toEqual(['33554432', '2'])
  expect(valuesOf(under(512, 'remote.log.cache.bytes=99000000'))).toEqual(['99000000', '2'])
  expect(valuesOf(under(2048))).toEqual([undefined, undefined])
  expect([256, 384].map(mib => warningsOf(under(mib)).length)).toEqual([1, 0])
})
