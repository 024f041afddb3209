/** Tests export, diff and apply. Each test uses its own prefix in one secured cluster. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { scratchDirectory } from '@trimaran/test-support/cli/fixtures'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { startCluster } from '@trimaran/testkit'
import { afterAll, expect, onTestFinished, test } from 'vitest'

const directory = scratchDirectory()
const users = { admin: { password: 'secret' }, ops: { password: 'secret', acls: [] } }

async function start(config = {}) {
  const security = { protocol: 'SASL_PLAINTEXT', users }
  const cluster = await startCluster({ nodes: 1, security, config })
  const as =
    (user: string, password = 'secret') =>
    (line: string, ...words: string[]) => {
      const login = `org.apache.kafka.common.security.scram.ScramLoginModule required username="${user}" password="${password}";`
      const properties = save(
        `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-512\nsasl.jaas.config=${login}`,
        'client.properties',
      )
      const connection = ['-b', cluster.bootstrapServers, '--command-config', properties]
      return command([...line.split(' '), ...words, ...connection])
    }
  return { as, admin: as('admin'), ops: as('ops'), stop: () => cluster.stop() }
}

function save(text: string, name = 'cluster.yaml'): string {
  writeFileSync(join(directory, name), text)
  return join(directory, name)
}

const { as, admin, ops, stop } = await start()
afterAll(stop)
const matches = { code: 0, stdout: 'The cluster matches the file.\n' }
save('first\r\n', 'password.txt')

test('apply asks first, and diff reports drift until the file is applied', async () => {
  const file = save(`
topics:
  a-orders:
    partitions: 2
    config: { cleanup.policy: 'compact, delete', min.cleanable.dirty.ratio: 0.50, preallocate: 'False' }
users:
  a-shop:
    password: { file: password.txt }
    acls: [{ allow: write, topic: 'a-*', host: 127.0.0.0/8 }]
    quotas: { producer_byte_rate: 1048576 }
quotas:
  - { clientId: a-batch, request_percentage: 12.5 }
`)
  const unconfirmed = await admin('apply', file)
  expect(unconfirmed).toMatchObject({ code: 1, stderr: expect.stringContaining('--yes') })
  expect(unconfirmed.stdout).toContain('create topic a-orders: partitions=2')
  expect((await admin('apply --dry-run --yes', file)).stdout).toContain('Would make 5 changes.')
  const drift = await admin('diff --json', file)
  expect([drift.code, JSON.parse(drift.stdout).changes.map(each => each.kind)]).toEqual([
    4,
    ['addAcl', 'setQuota', 'setQuota', 'addCredential', 'createTopic'],
  ])
  expect(await admin('apply --yes', file)).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('Made 5'),
  })
  expect(await admin('diff', file)).toMatchObject(matches)
  expect(await admin('apply', file)).toMatchObject({ code: 0, stdout: 'Nothing to change.\n' })
  expect((await as('a-shop', 'first')('topics list')).stdout).toBe('a-orders\n')

  save('second', 'password.txt')
  expect((await admin('apply --yes --reset-passwords', file)).stdout).toContain('Made 1 change.')
  expect((await as('a-shop', 'second')('topics list')).code).toBe(0)
})

test('only --prune deletes, and only inside the scope', async () => {
  const user =
    '{ password: { file: password.txt }, acls: [{ allow: read, topic: x }], quotas: { consumer_byte_rate: 9 } }'
  const config = '{ segment.ms: 7654321, retention.ms: 604800000, retention.bytes: -1 }'
  await admin(
    'apply --yes',
    save(`
topics: { b-kept: { config: ${config} }, b-old: {}, outside: {} }
users: { b-old: ${user}, outside: ${user} }`),
  )
  expect((await admin('apply --prune --yes', save('topics: { b-kept: {} }'))).code).toBe(2)
  const file = save(
    'scope: { topics: b-*, acls: b-*, quotas: b-*, users: [b-*, admin] }\ntopics: { b-kept: {} }',
  )
  const unpruned = await admin('apply --yes', file)
  expect(unpruned).toMatchObject({
    code: 0,
    stdout: 'Nothing to change.\n',
    stderr: expect.stringContaining('5 items'),
  })
  // The other overrides equal the defaults, like those that a mirror sets.
  expect((await admin('diff', file)).stdout.split('\n').slice(0, -3)).toEqual([
    'configure topic b-kept: segment.ms=604800000 (inherited, was 7654321)',
    'delete topic b-old and all of its records',
    'delete the SCRAM-SHA-512 password of user b-old',
    'delete quota consumer_byte_rate of user b-old (was 9)',
    'delete ACL: allow User:b-old read on topic x',
  ])
  expect((await admin('apply --prune --yes', file)).code).toBe(0)
  expect(await admin('diff', file)).toMatchObject(matches)
  expect(
    await admin('diff', save(`topics: { outside: {} }\nusers: { outside: ${user} }`)),
  ).toMatchObject(matches)
})

test('the confirmation names the topics that may lose records', async () => {
  const topics = (configs: Record<string, string>) =>
    Object.entries(configs).map(([name, config]) => `  e-${name}: { config: { ${config} } }\n`)
  const file = (configs: Record<string, string>) =>
    save(`scope: { topics: e-* }\ntopics:\n${topics(configs).join('')}`)
  const [compact, forever, brief] = [
    'cleanup.policy: compact',
    'retention.ms: -1',
    'retention.ms: 9',
  ]
  await admin('apply --yes', file({ compact, forever, brief, cut: '', longer: '', old: '' }))
  const longer = 'retention.ms: 999999999999'
  const { stdout, stderr } = await admin(
    'apply --prune',
    file({ compact: '', forever: '', brief: '', cut: 'retention.bytes: 9', longer }),
  )
  expect(stdout).toContain('e-compact: cleanup.policy=delete (inherited, was compact)')
  expect(stdout + stderr).toContain('It deletes all records of 1 topic: e-old.')
  expect(stdout + stderr).toContain('may delete records of 3 topics: e-compact, e-forever, e-cut.')
})

test('only the first 20 problems are listed', async () => {
  const topics = Array.from({ length: 25 }, (_, at) => `  f${at}: { config: { colour: red } }\n`)
  const { stderr } = await admin('apply --yes', save(`topics:\n${topics.join('')}`))
  expect(stderr.match(/yaml:\d+/g)).toHaveLength(20)
  expect(stderr).toContain('5 more')
})

test.each([
  ['topics:\n  c-new:\n  c-odd:\n    config:\n      colour: red', 1, /yaml:5: topic c-odd: /],
  ['topics:\n  c-new:\n  c-wide:\n    partitions: 1', 1, /yaml:4: .*cannot be reduced/],
  [
    'topics:\n  c-new:\nusers:\n  c:\n    password: { env: NO_SUCH_VARIABLE }',
    2,
    /yaml:5: .*NO_SUCH_VARIABLE/,
  ],
])('%j changes nothing', async (text, code, message) => {
  await admin('apply --yes', save('topics: { c-wide: { partitions: 2 } }'))
  const outcome = await admin('apply --yes', save(text))
  expect(outcome).toMatchObject({ code, stderr: expect.stringMatching(message) })
  expect((await admin('topics list')).stdout).not.toContain('c-new')
})

test('a cluster that cannot be read completely is an error, and never a match', async () => {
  const fails = async (text: string, message: string) =>
    expect(await ops('diff', save(text))).toMatchObject({
      code: 1,
      stdout: '',
      stderr: expect.stringContaining(message),
    })
  await admin('topics create d-hidden')
  await fails('scope: { acls: d }', 'Cannot read the ACLs')
  await fails('scope: { quotas: d }', 'Cannot read the quotas')
  await fails('scope: { users: d }', 'Cannot read the users')
  await fails('topics: { d-hidden: {} }', 'Cannot read the topics')
  await admin('acls allow ops describe --cluster')
  await fails('scope: { topics: d-* }', 'may not describe "d-*"')
  await admin('acls allow ops describe --topic d-*')
  await fails('scope: { topics: d-* }', 'Cannot read the topic configs')
  await admin('acls deny ops describe --topic d-h*')
  await fails('scope: { topics: d-* }', 'may not describe "d-h*"')
  expect(await ops('export --only topics')).toMatchObject({ code: 1, stdout: '' })
})

test('an export recreates the cluster, and the caller of apply keeps its access', async () => {
  const target = await start({ 'allow.everyone.if.no.acl.found': true })
  onTestFinished(target.stop)
  const lockedOut = { code: 1, stderr: expect.stringContaining('could lock you out') }
  const denyBob = 'bob: { acls: [{ deny: all, cluster: true }] }'
  expect(await target.ops('apply --yes', save(`users: { ${denyBob} }`))).toMatchObject(lockedOut)
  const ownPassword = save('users: { ops: { password: { file: password.txt } } }')
  expect(await target.ops('apply --yes --reset-passwords', ownPassword)).toMatchObject(lockedOut)
  const withOwnRule = save(`users: { ${denyBob}, ops: { acls: [{ allow: all, cluster: true }] } }`)
  expect((await target.ops('apply --yes', withOwnRule)).code).toBe(0)
  expect(await target.ops('apply --yes --prune', save('scope: { acls: ops }'))).toMatchObject(
    lockedOut,
  )

  await target.admin('acls allow bob read --topic private --topic shared')
  await target.admin('acls allow eve read --topic shared')
  const { stderr } = await target.admin('apply --prune --dry-run', save('scope: { acls: bob }'))
  expect(stderr.match(/all users can access [\w ]+\w/g)).toEqual([
    'all users can access topic private',
  ])

  const { stdout } = await admin('export')
  const file = save(stdout.replaceAll(/env: PASSWORD_.*/g, 'file: password.txt'))
  expect((await target.admin('apply --yes --prune', file)).code).toBe(0)
  expect(await target.admin('diff', file)).toMatchObject(matches)
  expect((await target.admin('export')).stdout).toBe(stdout)
})
