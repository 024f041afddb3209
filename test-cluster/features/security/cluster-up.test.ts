/**
 * Tests `cluster up --secure` by following its output, and with commands that get no security
 * options.
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startCluster } from 'trimaran'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { apache, hasApacheKafka } from '../../support/apache.ts'
import { hasKcat } from '../../support/kcat.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { cliMain, type Outcome, run, runOk } from '../../support/run.ts'

const port = await allocatePorts()

vi.setConfig({ testTimeout: 240_000, hookTimeout: 120_000 })
const cwd = mkdtempSync(join(tmpdir(), 'trimaran-secure-'))
const directory = join(cwd, '.trimaran/cluster')
const as = (user: string): string => `--command-config .trimaran/cluster/secrets/${user}.properties`

const outcomeOf = (line: string, input = ''): Promise<Outcome> =>
  run(process.execPath, [cliMain, ...line.split(' ')], { cwd, input, timeoutMs: 200_000 })
async function trimaran(line: string, input = ''): Promise<string> {
  const { code, stdout, stderr } = await outcomeOf(line, input)
  expect(code, `${line}:\n${stdout}${stderr}`).toBe(0)
  return stdout
}

let printed = ''
const printedArguments = (tool: string): string[] =>
  new RegExp(`^  ${tool} (.*)$`, 'm').exec(printed)[1].split(' ')

beforeAll(async () => {
  printed = await trimaran(`cluster up --secure -d -p ${port}`)
  await trimaran('topics create orders --replication-factor 3')
})
afterAll(async () => {
  await outcomeOf('cluster down')
  rmSync(cwd, { recursive: true, force: true })
})

test('alice writes, bob only reads, and a client without credentials gets nothing', async () => {
  await trimaran(`produce orders ${as('alice')}`, 'one\n')
  const denied = await outcomeOf(`produce orders ${as('bob')}`, 'two\n')
  expect(denied).toMatchObject({ code: 1, stderr: expect.stringMatching(/authoriz/i) })
  expect(await trimaran(`consume orders --from-beginning --exit-at-end ${as('bob')}`)).toBe('one\n')
  expect((await outcomeOf(`topics list -b 127.0.0.1:${port}`)).stderr).toContain('TLS')
})

async function consoleCommandFor(user: string): Promise<string> {
  const properties = readFileSync(join(directory, `secrets/${user}.properties`), 'utf8')
  const password = /password="(.+?)"/.exec(properties)[1]
  const response = await fetch(`http://127.0.0.1:${port + 2000}/api/v1/topics`, {
    headers: { authorization: `Basic ${btoa(`${user}:${password}`)}` },
  })
  return (await response.json()).createCommand
}

test("the console's equivalent command names the administrator's file only to them", async () => {
  const command = await consoleCommandFor('admin')
  const line = command.replace('trimaran topics create orders', 'topics list')
  expect(await trimaran(line)).toContain('orders')
  expect(await consoleCommandFor('alice')).toMatch(/ --command-config client\.properties$/)
})

test.skipIf(!hasKcat)('the line for kcat works', async () => {
  expect((await runOk('kcat', printedArguments('kcat'), { cwd })).stdout).toContain('"orders"')
})

test.skipIf(!hasApacheKafka)("the line for Apache's tools works", async () => {
  const args = printedArguments('kafka-topics.sh').map(each => each.replace(/^\./, `${cwd}/.`))
  expect((await apache('kafka-topics', args)).stdout).toContain('orders')
})

test
  .skipIf(!hasApacheKafka)
  .each([
    { protocol: 'SSL' },
    { mechanism: 'OAUTHBEARER' },
    { mechanism: 'PLAIN', users: { alice: { password: 'a; "b=c", \\d ä' } } },
  ])("Apache's tools take the properties of startCluster with %j", async security => {
  await using cluster = await startCluster({ nodes: 1, security })
  await cluster.createTopic({ name: 'invoices' })
  const file = join(cwd, 'kit.properties')
  writeFileSync(file, cluster.credentials('alice').properties)
  const args = ['--list', '--bootstrap-server', cluster.bootstrapServers, '--command-config', file]
  expect((await apache('kafka-topics', args)).stdout).toBe('invoices\n')
})

test('credentials survive a restart, and work on an added node', async () => {
  const before = readFileSync(join(directory, 'client.properties'), 'utf8')
  await trimaran('cluster down')
  await trimaran('cluster up -d')
  expect(readFileSync(join(directory, 'client.properties'), 'utf8')).toBe(before)
  await trimaran('cluster add')
  const line = `consume orders --from-beginning --exit-at-end -b 127.0.0.1:${port + 3} ${as('alice')}`
  expect(await trimaran(line)).toBe('one\n')
  await trimaran('cluster remove 4')
})

test('quorum recover does not mistake a voter that denies its request for one without a leader', async () => {
  const { code, stderr } = await outcomeOf('quorum recover --dry-run')
  expect([code, stderr]).toEqual([1, expect.stringContaining('may be in a working quorum')])
})

test('a chaos run authenticates automatically, and loses nothing', async () => {
  expect(await trimaran('chaos run --duration 3 --rate 100')).toContain('Nothing was lost.')
})

test('no secret is open to other users, or in the output, a log or a bundle', async () => {
  for (const name of ['secrets', 'node-1', 'cluster.json', 'client.properties'])
    expect(statSync(join(directory, name)).mode & 0o077, `the mode of ${name}`).toBe(0)
  const read = (name: string): string => readFileSync(join(directory, 'secrets', name), 'utf8')
  const secrets = [
    /password=(\w+)/.exec(read('admin.kcat'))[1],
    /serverkey=([^\]]+)/.exec(read('server.properties'))[1],
    read('node.pem').split('\n')[2],
  ]
  await trimaran('cluster bundle b.tgz')
  const { stdout: bundle } = await runOk('tar', ['-xzOf', 'b.tgz'], { cwd })
  expect(bundle).toContain('SASL_SSL')
  for (const secret of secrets) expect(printed + bundle).not.toContain(secret)
})

test('down --wipe removes the secrets with the data', async () => {
  await trimaran('cluster down --wipe')
  expect(readdirSync(directory)).toEqual([])
})
