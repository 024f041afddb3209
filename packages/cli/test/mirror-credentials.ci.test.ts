/** Tests the source's credentials, and the export of its ACLs and quotas. */
import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createAcls } from '@trimaran/admin/acls'
import { oauthBearer } from '@trimaran/client/sasl/oauth-bearer'
import { readSecurity } from '@trimaran/client/security-properties'
import { withClient } from '@trimaran/terminal/with-client'
import { scratchDirectory, sharedCluster } from '@trimaran/test-support/cli/fixtures'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { startCluster } from '@trimaran/testkit'
import { afterAll, afterEach, expect, test, vi } from 'vitest'
import { runTokenCommand } from '../src/commands/mirror/token-command.ts'

const group = 'a, "b" $HOME é'
const shop = {
  acls: [
    { allow: 'read', group },
    { deny: 'write', topic: 'audit-*' },
    { allow: 'create', cluster: true },
  ],
  quotas: { producer_byte_rate: 1000 },
}
const source = await startCluster({
  nodes: 1,
  security: { protocol: 'SASL_PLAINTEXT', mechanism: 'OAUTHBEARER', users: { shop } },
})
afterAll(() => source.stop())
const { cluster: target } = await sharedCluster(1, {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
})
afterEach(() => void vi.unstubAllEnvs())
const directory = scratchDirectory()

function saved(name, content) {
  writeFileSync(join(directory, name), content)
  return join(directory, name)
}
const sasl = 'security.protocol=SASL_PLAINTEXT\n'
const exportWith = (properties, ...args) =>
  command([
    'mirror',
    'export-access',
    '--source',
    source.bootstrapServers,
    '--source-config',
    saved('source', properties),
    ...args,
  ])
const onTarget = (...args) => command([...args, '-b', target.bootstrapServers, '--json'])
const jwt = (lifetimeSeconds, iat = Math.floor(Date.now() / 1000)) =>
  `${[{ alg: 'none' }, { sub: 'admin', iat, exp: iat + lifetimeSeconds }].map(part => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.')}.`

test('exported ACLs and quotas are applied with mapped principals', async () => {
  const map = saved('map', '{"User:shop": "User:CN=shop,O=x"}')
  const exported = await exportWith(source.credentials('admin').properties, '--principal-map', map)
  const list = async kind => JSON.parse((await onTarget(kind, 'list')).stdout)
  const input = `trimaran() { printf '%s\\t' "$@"; echo; }\n${exported.stdout}`
  for (const line of execFileSync('sh', { input, encoding: 'utf8' }).trim().split('\t\n'))
    expect(await onTarget(...line.split('\t'))).toMatchObject({ code: 0 })
  const principal = 'User:CN=shop,O=x'
  expect(await list('acls')).toMatchObject([
    { principal, permission: 'deny', resourceName: 'audit-', patternType: 'prefixed' },
    { principal, permission: 'allow', resourceName: group, patternType: 'literal' },
    { principal, operation: 'create', resourceType: 'cluster' },
  ])
  expect(await list('quotas')).toEqual([{ entity: { user: 'CN=shop,O=x' }, values: shop.quotas }])
})

test.each([
  ['10.0.0.0/8', true],
  ['app.example', false],
])('an ACL for %s is exported as a command: %s', async (host, isEnforced) => {
  const resource = { resourceType: 2, resourceName: 'orders', patternType: 3 }
  const entry = { principal: 'User:a', host, operation: 3, permissionType: 3 }
  await withClient({ bootstrapServer: target.bootstrapServers }, client =>
    createAcls(client, [{ ...resource, ...entry }]),
  )
  const exported = await command(['mirror', 'export-access', '--source', target.bootstrapServers])
  const stop = new RegExp(`set -e\n(printf .*\n)*printf .*${host}.*; exit 1\n`)
  expect(exported.stdout.includes(`read --host=${host} `)).toBe(isEnforced)
  expect([exported.stderr.includes(host), stop.test(exported.stdout)]).toEqual([
    !isEnforced,
    !isEnforced,
  ])
})

test('an export without permission does not pass for an empty one', async () => {
  expect(await exportWith(source.credentials('shop').properties)).toMatchObject({
    code: 4,
    stderr: expect.stringContaining('ACLs are missing'),
  })
})

test("a token command authenticates, and does not see the target's variables", async () => {
  vi.stubEnv('KAFKA_PASSWORD', 'secret')
  vi.stubEnv('TRIMARAN_COMMAND_CONFIG', 'secret')
  vi.stubEnv('SOURCE_TOKEN', jwt(600))
  const log = join(directory, 'runs')
  const script = `echo "run$KAFKA_PASSWORD$TRIMARAN_COMMAND_CONFIG" >>'${log}'; printf '%s\\r\\n' $SOURCE_TOKEN`
  expect((await exportWith(sasl, '--source-token-command', script)).code).toBe(0)
  expect(readFileSync(log, 'utf8')).toBe('run\n')
})

test('connections share a token until it must be refreshed', async () => {
  const supply = vi
    .fn<() => Promise<string>>()
    .mockResolvedValueOnce(jwt(0))
    .mockResolvedValue('opaque')
  const properties = new Map([
    ['security.protocol', 'SASL_PLAINTEXT'],
    ['sasl.mechanism', 'OAUTHBEARER'],
  ])
  const { sasl: login } = await readSecurity(properties, {}, supply)
  for (const callCount of [1, 2, 2]) {
    await Promise.all([oauthBearer(login), oauthBearer(login)])
    expect(supply).toHaveBeenCalledTimes(callCount)
  }
})

test.each([
  [sasl, 'echo secret; echo secret >&2; exit 7', /the source.*exit code 7/],
  [sasl, 'echo token: secret', /only a token/],
  [sasl, 'yes secret', /more than 65536 bytes/],
  [sasl, 'echo secret', /the source.*authentication/],
  ['security.protocol=PLAINTEXT', 'echo secret', /requires a SASL/],
  [`${sasl}sasl.mechanism=AWS_MSK_IAM`, 'echo secret', /OAUTHBEARER.*--source-token-command/],
])('with %j, the failure of "%s" reveals no secret', async (properties, script, message) => {
  const { stdout, stderr } = await exportWith(properties, '--source-token-command', script)
  expect(stderr).toMatch(message)
  expect(stdout + stderr).not.toContain('secret')
})

test('a token command times out even if a child process holds its output open', async () => {
  await expect(runTokenCommand('sleep 100 & echo token', 50)).rejects.toThrow('timed out')
})

test('the JAAS file in KAFKA_OPTS is not used for the source', async () => {
  const module = 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule'
  const jaas = saved(
    'jaas',
    `KafkaClient { ${module} required unsecuredLoginStringClaim_sub="admin"; };`,
  )
  vi.stubEnv('KAFKA_OPTS', `-Djava.security.auth.login.config=${jaas}`)
  expect((await exportWith(`${sasl}sasl.mechanism=OAUTHBEARER`)).code).toBe(2)
  const asTarget = ['-b', source.bootstrapServers, '--command-config', join(directory, 'source')]
  expect((await command(['acls', 'list', ...asTarget])).code).toBe(0)
})
