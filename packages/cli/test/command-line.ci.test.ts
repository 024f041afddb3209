/** Tests option order, the top-level help, contexts, and warnings about ignored options. */
import { mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { commitOffsets, TransactionalProducer } from '@trimaran/client'
import { newCluster } from '@trimaran/local-cluster/processes/startup'
import { writeState } from '@trimaran/local-cluster/processes/state'
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { buildProgram } from '../src/program.ts'
import { closedPort, scratchDirectory, sharedCluster } from '@trimaran/test-support/cli/fixtures'
import { command } from '@trimaran/test-support/cli/in-process-cli'

const { cluster, client } = await sharedCluster(1, {
  'offsets.topic.num.partitions': 1,
  'transaction.state.log.num.partitions': 1,
})
await cluster.createTopic({ name: 'orders' })
const live = cluster.bootstrapServers
const dead = `127.0.0.1:${await closedPort()}`
const scratch = scratchDirectory()
const file = join(scratch, 'trimaran', 'contexts.json')

beforeEach(() => {
  rmSync(file, { force: true })
  vi.stubEnv('XDG_CONFIG_HOME', scratch)
  for (const name of ['CONTEXT', 'CONTEXTS_FILE', 'BOOTSTRAP_SERVER', 'CLUSTER_DIR'])
    vi.stubEnv(`TRIMARAN_${name}`, undefined)
  // Run away from the repository's compose file, so that no command queries Docker.
  vi.spyOn(process, 'cwd').mockReturnValue(scratch)
})
afterEach(() => {
  vi.unstubAllEnvs()
  vi.restoreAllMocks()
})

const listed = { code: 0, stdout: expect.stringContaining('orders') }
const rejected = (text: string) => ({ code: 2, stderr: expect.stringContaining(text) })

test('the top-level help describes every command once, in a group, within 80 columns', async () => {
  const { code, stdout } = await command('--help')
  expect(code).toBe(0)
  expect(stdout.split('\n').filter(line => line.length > 80)).toEqual([])
  const groups = stdout.match(/^\w[\w ]*:\n(?: {2}.*\n)+/gm)
  const described = groups.flatMap(group => group.match(/(?<=^ {2})\S+(?= +\S)/gm))
  expect(groups.length).toBeGreaterThan(1)
  expect(described).toEqual(buildProgram().commands.map(each => each.name()))
})

test.each([
  `-b ${live} topics list`,
  `-b${live} topic ls`,
  `--json topics --bootstrap-server=${live} ls`,
])('options may precede the command: %#', async line => {
  expect(await command(line)).toMatchObject({ ...listed, stderr: '' })
})

test('a leading option that the command does not support is rejected', async () => {
  expect(await command(`-b ${live} cluster down`)).toMatchObject(rejected("unknown option '-b'"))
  expect(await command(`-b ${live} topcs list`)).toMatchObject(rejected('Did you mean'))
})

test('brokers list shows the brokers of the selected cluster', async () => {
  const [host, port] = live.split(':')
  const { stdout } = await command(`brokers ls -b ${live} --json`)
  expect(JSON.parse(stdout)).toMatchObject({
    clusterId: cluster.clusterId,
    brokers: [{ id: 1, isUp: true, host, port: Number(port), leaderOf: 1 }],
  })
  expect((await command(`brokers ls -b ${live}`)).stdout).toMatch(`1  up     ${host}  ${port}`)
})

test('a name with control characters is shown as text by every command about it', async () => {
  const name = 'a\u001b[2J\nb'
  const offsets = [{ topic: 'orders', partition: 0, offset: 0 }]
  await commitOffsets(client, name, offsets, { memberId: '', generationId: -1 })
  const producer = await TransactionalProducer.open(client, { transactionalId: name })
  await producer.send('orders', 0, [{ key: null, value: null }])
  expect(String(cluster.explain())).toContain('wait for transaction a\\x1b[2J\\nb.')
  expect(String(cluster.explain())).not.toContain('\u001b')
  for (const words of [
    ['transactions', 'list'],
    ['transactions', 'list', '--topic', 'orders'],
    ['transactions', 'describe', name],
    ['transactions', 'abort', '--topic', 'orders', '--partition', '0'],
    ['transactions', 'abort', name],
    ['groups', 'list'],
    ['groups', 'describe', name],
    ['groups', 'delete', name],
    ['groups', 'delete', name],
    ['configs', 'alter', 'topic', 'orders', '--set', `cleanup.policy=${name}`],
  ]) {
    const { stdout, stderr } = await command([...words, '-b', live])
    expect(stdout + stderr).toContain('a\\x1b[2J\\nb')
    expect(stdout + stderr).not.toContain('\u001b')
  }
})

describe('contexts', () => {
  test('a context is created, used, changed and deleted', async () => {
    await command(`contexts create a -b ${dead} --use`)
    await command(`context add b -b ${live}`)
    expect(statSync(file).mode & 0o777).toBe(0o600)
    expect((await command(`contexts create a -b ${live}`)).code).toBe(1)
    expect((await command('contexts ls')).stdout).toMatch(/^\* +a .*\n +b /m)
    expect((await command('topics ls')).stderr).toContain(dead)
    expect(await command('--context b topics ls')).toMatchObject(listed)
    await command(`contexts alter a -b ${live}`)
    expect(await command('topics ls')).toMatchObject({ ...listed, stderr: '' })
    await command('contexts delete a')
    expect(JSON.parse(readFileSync(file, 'utf8'))).toEqual({
      contexts: { b: { bootstrapServer: live } },
      current: null,
    })
    expect(await command('topics ls --context a')).toMatchObject(rejected('Available contexts: b.'))
    expect(await command('contexts use toString')).toMatchObject(rejected('no context "toString"'))
  })

  test('an option overrides a variable, which overrides the current context', async () => {
    await command(`contexts create dead -b ${dead} --use`)
    await command(`contexts create live -b ${live}`)
    expect(await command(`topics ls -b ${live}`)).toMatchObject(listed)
    vi.stubEnv('TRIMARAN_CONTEXT', 'live')
    expect(await command('topics ls')).toMatchObject(listed)
    vi.stubEnv('TRIMARAN_BOOTSTRAP_SERVER', dead)
    expect((await command('topics ls')).stderr).toContain(dead)
    expect(await command('topics ls --context live')).toMatchObject(listed)
    expect(await command(`topics ls --context live -b ${live}`)).toMatchObject(
      rejected('Specify only one of'),
    )
  })

  test('a command says so if the current context hides the cluster of its directory', async () => {
    const project = join(scratch, 'project')
    mkdirSync(project)
    writeFileSync(join(project, 'compose.yml'), '\uFEFFimage: trimaran', 'utf16le')
    vi.spyOn(process, 'cwd').mockReturnValue(project)
    await command(`contexts create live -b ${live} --use`)
    expect((await command('topics ls')).stderr).toContain('Using context "live" instead of')
  })

  test('the contexts file may have a byte order mark; unknown keys are kept and never ignored', async () => {
    const secure = { bootstrapServer: live, tls: true }
    mkdirSync(dirname(file), { recursive: true })
    writeFileSync(file, `\uFEFF${JSON.stringify({ contexts: { secure } })}\r\n`)
    await command('contexts use secure')
    expect(await command('topics ls')).toMatchObject(
      rejected('has the key "tls", which this release'),
    )
    expect(JSON.parse(readFileSync(file, 'utf8')).contexts).toEqual({ secure })
    writeFileSync(file, '{')
    expect(await command(`contexts create a -b ${live}`)).toMatchObject(rejected(file))
    expect(readFileSync(file, 'utf8')).toBe('{')
    expect(await command(`topics ls -b ${live}`)).toMatchObject(listed)
  })
})

describe('a local cluster', () => {
  test('--dir of a stopped cluster never falls back on another', async () => {
    vi.stubEnv('TRIMARAN_BOOTSTRAP_SERVER', live)
    const outcome = await command(`topics delete orders --dir ${scratch}`)
    expect(outcome).toMatchObject(rejected(`No cluster is running in ${scratch}`))
  })

  test('git ignores a directory that was made for a cluster, and no other', () => {
    const made = join(scratch, 'made')
    writeState(made, newCluster(1, 1))
    expect(readFileSync(join(made, '.gitignore'), 'utf8')).toBe('*\n')
    const own = join(scratch, 'own')
    mkdirSync(own)
    writeState(own, newCluster(1, 1))
    expect(statSync(join(own, '.gitignore'), { throwIfNoEntry: false })).toBeUndefined()
  })
})

test.each([
  ['groups reset g -t orders --to latest --by 1', '--to has no effect with --by'],
  [
    'groups reset g -t other -t orders',
    '--topic was given more than once; using the last value, "orders"',
  ],
  ['consume orders -p 0 -o 0 --from-beginning --timeout-ms 1', '--from-beginning has no effect'],
  ['reassign --list --partition 0', '--partition has no effect with --list'],
  ['reassign --list --no-wait', '--no-wait has no effect with --list'],
  ['reassign --cancel --brokers 1', '--brokers has no effect without --generate'],
  ['reassign --generate orders --replicas 1', '--replicas has no effect with --generate'],
])('%s works, with a warning', async (line, text) => {
  const outcome = await command(`${line} -b ${live}`)
  expect(outcome).toMatchObject({ code: 0, stderr: expect.stringContaining(`warning: ${text}`) })
})

const dumps = join(import.meta.dirname, '../../dump/testdata/dump')

test.each([
  [
    `cluster restart --rolling --no-wait --dir ${scratch}`,
    '--no-wait has no effect with --rolling',
  ],
  [`cluster status --watch --check --dir ${scratch}`, '--check has no effect with --watch'],
  [`strays list ${scratch} --dir ${scratch}`, '--dir has no effect with a path'],
  [`dump-log ${dumps}/orders-0 --skip-record-metadata`, 'no effect without --print-data'],
  [`dump-log ${dumps} --print-data`, 'only one summary line per partition is printed'],
])('an ignored option of a local command gets a warning: %#', async (line, text) => {
  expect((await command(line)).stderr).toContain(text)
})

test('an unchanged topic is not reported as created or deleted', async () => {
  expect((await command(`topics create orders --if-not-exists -b ${live}`)).stdout).toBe(
    'orders already exists; nothing was changed.\n',
  )
  expect((await command(`topics rm gone --if-exists -b ${live}`)).stdout).toBe(
    'gone does not exist; nothing was changed.\n',
  )
})
