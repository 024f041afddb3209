/** Changes a secured source under a standby, and follows the advice of each message. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describeAcls } from '@trimaran/admin/acls'
import { describeQuotas } from '@trimaran/admin/quotas'
import { ClusterClient, clientSecurityOf } from '@trimaran/client'
import { collectText } from '@trimaran/common/metrics'
import { scratchDirectory } from '@trimaran/test-support/cli/fixtures'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { startCluster } from '@trimaran/testkit'
import { expect, onTestFinished, test, vi } from 'vitest'
import { writeInventoryMetrics } from '../../../broker/src/mirror/inventory.ts'
import { runMirror } from '../../src/run.ts'
import { recordedStatus } from '../../src/status.ts'
import { describeMirrors } from '../../src/target-state.ts'
import { clock, patiently } from '../copy/fixture.ts'

vi.setConfig({ testTimeout: 60_000 })
const directory = scratchDirectory()

async function secured(users) {
  const security = { protocol: 'SASL_PLAINTEXT', mechanism: 'SCRAM-SHA-512', users }
  const cluster = await startCluster({ nodes: 1, security })
  onTestFinished(() => cluster.stop())
  const { bootstrapServers } = cluster
  const file = join(directory, bootstrapServers.replace(':', '-'))
  writeFileSync(file, cluster.credentials().properties)
  async function connect(user?) {
    const settings = await clientSecurityOf(cluster.credentials(user).librdkafka)
    const client = new ClusterClient({ bootstrapServers, security: settings })
    onTestFinished(() => client.close())
    return client
  }
  const cli = (line, input?) =>
    command([...line.split(' '), '-b', bootstrapServers, '--command-config', file], input)
  const succeed = async (line, input?) => {
    const { code, stdout, stderr } = await cli(line, input)
    expect({ code, output: stdout + stderr }).toEqual({ code: 0, output: expect.any(String) })
  }
  const asSource = `--source ${bootstrapServers} --source-config ${file}`
  return { cluster, connect, cli, succeed, asSource, admin: await connect() }
}

const reading = topic => ({ allow: ['read', 'describeConfigs'], topic })
const copier = {
  acls: [
    reading('shop.*'),
    { allow: ['describe', 'describeConfigs'], cluster: true },
    { allow: 'describe', group: '*' },
  ],
}

async function setUp(targetUsers = {}) {
  const app = { acls: [reading('shop.orders')] }
  const [from, to] = await Promise.all([secured({ copier, app }), secured(targetUsers)])
  await from.cluster.createTopic({ name: 'shop.orders', partitions: 1 })
  const events = []
  const context = {
    source: await from.connect('copier'),
    target: to.admin,
    clock,
    onEvent: ({ message }) => events.push(message),
  }
  function start(options = {}) {
    const stopping = new AbortController()
    const run = runMirror({ ...context, signal: stopping.signal }, { topics: [], ...options })
    const stop = async () => void (stopping.abort(), await run)
    onTestFinished(stop)
    return stop
  }
  const differences = async () =>
    (await recordedStatus(context)).differences?.map(({ kind, name }) => `${kind} ${name}`)
  const expectDifferences = expected => expect.poll(differences, patiently).toEqual(expected)
  const mirrored = async () =>
    (await describeMirrors(to.admin)).flatMap(each => (each.state === 'mirroring' ? each.name : []))
  return { from, to, events, start, expectDifferences, mirrored }
}

const withoutAccess = { exclude: ['user:*', 'acl:*'] }

test('a topic that cannot be copied is in every report, and a failover needs its name', async () => {
  const { from, to, start, expectDifferences, mirrored } = await setUp()
  const stop = start(withoutAccess)
  await expect.poll(mirrored, patiently).toEqual(['shop.orders'])
  await to.succeed('topics create shop.occupied')
  await to.succeed('produce shop.occupied', 'stray\n')
  await from.succeed('acls allow copier describe --topic unreadable')
  for (const name of ['shop.new', 'shop.occupied', 'unreadable'])
    await from.cluster.createTopic({ name, partitions: 1 })
  await expectDifferences(['topic shop.occupied', 'topic unreadable'])
  expect(await mirrored()).toEqual(['shop.new', 'shop.orders'])
  expect(await to.cli('mirror status')).toMatchObject({
    code: 1,
    stdout: expect.stringMatching(
      /occupied: .*delete it on the target.*unreadable: .*Grant it READ/s,
    ),
  })
  expect((await to.cli('why')).stdout).toContain('differs from its source in 2 topics')
  const { broker, image } = to.cluster.node(1)
  const topics = [...image.topicsById.values()]
  expect(collectText(write => writeInventoryMetrics(write, broker.groups, topics, 0))).toContain(
    'trimaran_mirror_difference{kind="topic",name="unreadable"} 1',
  )

  await to.succeed('topics delete shop.occupied')
  await expectDifferences(['topic unreadable'])
  await stop()
  // The restart has no options, and must keep both the selection and the exclusions.
  start()
  await from.cluster.createTopic({ name: 'shop.later', partitions: 1 })
  await expect.poll(mirrored, patiently).toContain('shop.later')
  await expectDifferences(['topic unreadable'])
  await from.cluster.stop()

  const failover = 'mirror promote --source-lost'
  const before = await describeMirrors(to.admin)
  const rehearsal = await to.cli(`${failover} --dry-run`)
  expect(rehearsal).toMatchObject({ code: 1, stdout: expect.stringContaining('unreadable: ') })
  const rejected = await to.cli(`${failover} --yes`)
  const [advice] = /--leave-behind=\S+/.exec(rejected.stderr)
  await to.succeed(`${failover} --dry-run ${advice}`)
  expect([rejected.code, await describeMirrors(to.admin)]).toEqual([1, before])
  await to.succeed(`${failover} --yes ${advice}`)
  expect((await to.cli('why')).stdout).not.toContain('differs from its source')
})

test('users and ACLs are compared, and copied only with --sync-access', async () => {
  const own = { acls: [reading('metrics')] }
  const { from, to, events, start, expectDifferences } = await setUp({ own })
  const stop = start({ exclude: ['user:copier', 'acl:User:copier'] })
  await expectDifferences(['user app', 'user own', 'acl User:app', 'acl User:own'])
  const rejected = await to.cli(`mirror promote --yes ${from.asSource}`)
  expect(rejected).toMatchObject({ code: 1, stderr: expect.stringContaining('=acl:User:app') })
  await stop()

  start({ exclude: ['user:own', 'acl:User:own'], syncAccess: true })
  await to.succeed('users create app')
  await from.succeed('quotas set --user app producer_byte_rate=1000')
  await expectDifferences([])
  const principals = async () => [
    ...new Set((await describeAcls(to.admin)).map(at => at.principal)),
  ]
  expect(await principals()).toEqual(['User:own', 'User:app'])
  const quotas = () => describeQuotas(to.admin, [], false)
  await expect.poll(quotas, patiently).toMatchObject([{ values: { producer_byte_rate: 1000 } }])

  await from.succeed('acls delete --user app --yes')
  await from.succeed('users delete app')
  await expect.poll(principals, patiently).toEqual(['User:own'])
  expect(events.join('\n')).toMatch(/On the target: delete ACL: allow User:app read/)
  await expectDifferences(['user app'])
  await to.succeed('users delete app')
  await expectDifferences([])
  await to.succeed(`mirror promote --dry-run --quiet-period 0 ${from.asSource}`)
})

test('a recreated topic is copied again once it is deleted, and a promotion ends the sync', async () => {
  const { from, to, start, expectDifferences, mirrored } = await setUp()
  await from.cluster.createTopic({ name: 'shop.other', partitions: 1 })
  start({ exclude: ['user:*'], syncAccess: true })
  await expect.poll(mirrored, patiently).toHaveLength(2)
  await from.succeed('topics delete shop.other')
  await from.cluster.createTopic({ name: 'shop.other', partitions: 1 })
  await expectDifferences(['topic shop.other'])
  await to.succeed('topics delete shop.other')
  await expectDifferences([])
  await expect.poll(mirrored, patiently).toHaveLength(2)

  await from.succeed('acls allow app read --group app')
  const appRules = async () => (await describeAcls(to.admin, [{ principal: 'User:app' }])).length
  await expect.poll(appRules, patiently).toBe(3)
  await to.succeed(`mirror promote -t shop.orders --yes --quiet-period 0 ${from.asSource}`)
  await from.succeed('acls delete --user app --yes')
  await expectDifferences(['acl User:app'])
  expect(await appRules()).toBe(3)
})

test("a source that has lost its topics does not erase the target's ACLs", async () => {
  const { from, to, events, start } = await setUp()
  await from.cluster.createTopic({ name: 'shop.kept', partitions: 1 })
  const stop = start({ syncAccess: true })
  const aclCount = async () => (await describeAcls(to.admin)).length
  await expect.poll(aclCount, patiently).toBe((await describeAcls(from.admin)).length)
  await stop()
  const count = await aclCount()
  await from.succeed('topics delete shop.orders shop.kept')
  await from.succeed('acls delete --user app --yes')
  start({ syncAccess: true })
  await expect.poll(() => events.join(), patiently).toContain('none of the mirrored topics')
  expect(await aclCount()).toBe(count)
})
