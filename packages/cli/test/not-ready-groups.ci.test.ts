import { execFile } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { runToCompletion } from '@trimaran/common'
import { beforeAll, expect, onTestFinished, test } from 'vitest'
import { ClusterClient, clientSecurityOf } from '@trimaran/client'
import { parseProperties } from '@trimaran/config/properties-file'
import { scratchDirectory, sharedCluster } from '@trimaran/test-support/cli/fixtures'
import { commandFor } from '@trimaran/test-support/cli/in-process-cli'
import { promptAssignment, storing, streamsMember } from '@trimaran/test-support/cli/streams-groups'
import { start } from '@trimaran/test-support/testkit/clusters'

const { cluster, client } = await sharedCluster(1, promptAssignment)
const trimaran = commandFor(cluster.bootstrapServers)
const textOf = async (line: string) => (await trimaran(line)).stdout.replaceAll(/\s+/g, ' ')
const propertiesFile = join(scratchDirectory(), 'client.properties')
const { journal } = cluster.node(1)

beforeAll(async () => {
  await cluster.createTopic({ name: 'orders', partitions: 2 })
  await cluster.createTopic({ name: 'clicks', partitions: 1 })
})

test('why loads no code to explain streams groups if there are none', async () => {
  const hook = `data:text/javascript,import { registerHooks } from 'node:module'
    registerHooks({ load: (url, context, next) => (console.error(url), next(url, context)) })`
  const main = fileURLToPath(new URL('../src/main.ts', import.meta.url))
  const args = ['--import', hook.replace('\n', ';'), main, 'why', '-b', cluster.bootstrapServers]
  const { stderr } = await promisify(execFile)(process.execPath, args)
  expect(stderr).toContain('why/list-streams-groups.ts')
  expect(stderr).not.toMatch(/\/(not-ready-groups|streams-group|streams-problems)\.ts/)
}, 60_000)

test('why reports a group only until it recovers or is deleted', async () => {
  const [late, gone] = ['late', 'gone'].map(id =>
    streamsMember(client, id, storing([`${id}-in`], [])),
  )
  await late.join()
  await gone.join()
  expect(await textOf('why')).toMatch(/gone gets no tasks .*gone-in.* late gets no tasks .*late-in/)
  // Kafka Streams stops without its source topics, and then the event is the only evidence.
  await gone.leave()
  expect(await textOf('why')).toContain('group gone cannot run its tasks')
  await trimaran('groups delete gone')
  expect(await textOf('why')).not.toMatch(/gone (gets no|cannot run its) tasks/)
  await cluster.createTopic({ name: 'late-in', partitions: 1 })
  await late.awaitTasks()
  expect(await textOf('why')).not.toMatch(/gets no tasks|cannot run its tasks/)
  expect(await textOf('why group late')).toContain('group late cannot run its tasks')
})

test('the status of a group is printed once, wrapped, and apart from the table', async () => {
  const member = streamsMember(client, 'wide', storing(['orders'], ['wide-changelog'], 3))
  const reported = () =>
    runToCompletion(journal.eventsInSteps()).findLast(
      ({ kind, about }) => kind === 'group.notReady' && about.group === 'wide',
    )
  await expect.poll(() => member.beat().then(reported), { timeout: 10_000 }).toBeDefined()
  // The broker repeats this event every minute.
  const { kind, about, facts } = reported()
  journal.emit({ kind, about, facts })
  for (const line of ['why', 'why group wide', 'groups describe wide']) {
    const text = await textOf(line)
    expect(text.match(/could not be created/g)).toHaveLength(1)
    expect(text.match(/wide-changelog/g)).toHaveLength(1)
  }
  expect((await textOf('why --since 1h')).match(/wide cannot run its tasks/g)).toHaveLength(1)
  const [, table, status] = (await trimaran('groups describe wide')).stdout.split('\n\n')
  expect(table).toMatch(/^PROCESS +MEMBER +EPOCH\n.*\d$/)
  expect(status).toMatch(/^Streams group wide gets no tasks/)
  expect(status.split('\n').filter(line => line.length > 80)).toEqual([])
  await member.leave()
})

test('the cause is reported although its event is older than the events that are read', async () => {
  await streamsMember(client, 'uneven', storing(['orders'], ['clicks'])).join()
  const facts = { type: 'classic', members: 1, partition: 0 }
  for (let index = 0; index < 8000; index++) {
    journal.emit({ kind: 'group.moved', about: { group: `other-${index}` }, facts })
    // The journal drops events if too many wait to be written.
    if (index % 2000 === 0) await trimaran('why')
  }
  const future = new Date(Date.now() + 60_000).toISOString()
  for (const line of ['why', `why --since ${future}`, 'groups describe uneven'])
    expect(await textOf(line)).toMatch(/uneven gets no tasks.* clicks .* expected 2, found 1/)
  const { stdout, code } = await trimaran('why --json --check')
  expect([code, JSON.parse(stdout).notReadyGroups]).toEqual([
    0,
    [{ group: 'uneven', explanation: expect.arrayContaining([expect.stringContaining('clicks')]) }],
  ])
  expect(await textOf('why orders')).not.toContain('uneven')
}, 60_000)

test('why gives the same advice once, and only names the groups beyond the fifth', async () => {
  for (const id of ['a', 'b', 'c', 'd', 'e', 'f'])
    await streamsMember(client, id, storing(['absent'], [])).join()
  const text = await textOf('why')
  expect(text.match(/gets no tasks/g)).toHaveLength(5)
  expect(text.match(/Create them and restart/g)).toHaveLength(1)
  expect(text).toMatch(/Also NotReady: f\b/)
})

test('why names only the groups that the user may describe', async () => {
  const ofShop = { allow: 'describe', group: 'shop' }
  const users = {
    shop: { acls: [ofShop] },
    // ListGroups returns every group to this user.
    operator: { acls: [ofShop, { allow: 'describe', cluster: true }] },
  }
  const secured = await start({ nodes: 1, security: { protocol: 'SASL_PLAINTEXT', users } })
  const security = await clientSecurityOf(parseProperties(secured.credentials('admin').properties))
  const admin = new ClusterClient({ bootstrapServers: secured.bootstrapServers, security })
  onTestFinished(() => admin.close())
  for (const id of ['shop', 'payroll'])
    await streamsMember(admin, id, storing(['salaries'], [])).join()
  for (const user of Object.keys(users)) {
    writeFileSync(propertiesFile, secured.credentials(user).properties)
    for (const flag of ['', ' --json']) {
      const run = commandFor(secured.bootstrapServers)
      const { stdout } = await run(`why --command-config ${propertiesFile}${flag}`)
      expect(stdout).toContain('Streams group shop gets no tasks')
      expect(stdout).not.toMatch(/payroll|salaries/)
    }
  }
}, 60_000)
