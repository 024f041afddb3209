import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, onTestFinished, test, vi } from 'vitest'
import { useProviderPath } from '@trimaran/test-support/provider-path'
import {
  isConnectionProperty,
  readClientProperties,
  loadClientSecurity,
} from '../src/client-properties.ts'

const directory = mkdtempSync(join(tmpdir(), 'trimaran-client-'))
afterAll(() => rmSync(directory, { recursive: true }))
const secrets = join(directory, 'secrets')
writeFileSync(secrets, 'password=real-secret\nservers=broker:9092\nprotocol=SASL_PLAINTEXT')

function read(...lines: string[]) {
  const file = join(directory, 'client.properties')
  writeFileSync(
    file,
    ['security.protocol=SASL_PLAINTEXT', 'sasl.mechanism=PLAIN', ...lines].join('\n'),
  )
  return readClientProperties(file)
}
const provider =
  'config.providers=file\nconfig.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider'
const reference = (key: string) => `\${file:${useProviderPath(secrets)}:${key}}`
const jaas = (password: string) =>
  `sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="a" password="${password}";`

test('secrets are resolved on use, so the properties of a context do not hold them', async () => {
  const properties = read(
    provider,
    jaas(reference('password')),
    `bootstrap.servers=${reference('servers')}`,
    `security.protocol=${reference('protocol')}`,
  )
  expect(properties.get('bootstrap.servers')).toBe('broker:9092')
  const saved = [...properties].filter(([key]) => isConnectionProperty(key))
  expect(saved.join()).not.toContain('real-secret')
  expect((await loadClientSecurity(new Map(saved))).sasl).toMatchObject({ password: 'real-secret' })
})

test('an unresolved reference is not sent as the password', async () => {
  await expect(loadClientSecurity(read(jaas(reference('password'))))).rejects.toThrow(
    'does not list',
  )
  await expect(loadClientSecurity(read(provider, jaas(reference('other'))))).rejects.toThrow(
    'no such key',
  )
})

test.each(['sasl.mechanism', 'security.protocol'])(
  'the error for %s omits the value',
  async key => {
    const properties = read(provider, `${key}=${reference('password')}`)
    await expect(loadClientSecurity(properties)).rejects.toThrow(
      `${key}: "${reference('password')}"`,
    )
  },
)

test.each(['a\\b', 'a\\\\n', 'a\\u0041', 'ends\\'])(
  'librdkafka password %s is literal',
  password => {
    const properties = read(
      `sasl.password=${password}`,
      `ssl.key.password=${password}`,
      'sasl.username=shop\\a',
    )
    expect(Object.fromEntries(properties)).toMatchObject({
      'sasl.password': password,
      'ssl.key.password': password,
      'sasl.username': 'shop\\a',
    })
  },
)

test('a Java client file keeps its escapes', () => {
  expect(read('ssl.key.password=a\\\\b').get('ssl.key.password')).toBe('a\\b')
})

test('ignored security properties are named', async () => {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  onTestFinished(() => write.mockRestore())
  await loadClientSecurity(
    read('security.protocol=SASL_SSL', jaas('b'), 'ssl.truststore.locaton=ca.pem'),
  )
  expect(write.mock.calls.join()).toContain('are ignored: ssl.truststore.locaton.')
})

test('a password that only resembles a reference is literal', async () => {
  const password = 'x9${a:b}Q'
  expect((await loadClientSecurity(read(jaas(password)))).sasl).toMatchObject({ password })
})
