import { execFileSync } from 'node:child_process'
import {
  appendFileSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { allocatePorts } from '@trimaran/test-support/ports'
import { startTrimaran, trimaran, type Outcome } from '@trimaran/test-support/cli/local-cli'

/** Tests operations on a local cluster, and their output while nodes are down. */

const port = await allocatePorts()
const server = `127.0.0.1:${port + 2}`
let directory: string

const cluster = (...args: readonly string[]): Promise<Outcome> =>
  trimaran('cluster', ...args, '--dir', directory)
const up = (...args: readonly string[]): Promise<Outcome> =>
  cluster('up', '-d', '-p', String(port), ...args)

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'trimaran-operations-'))
})
afterEach(async () => {
  await cluster('down')
  rmSync(directory, { recursive: true, force: true })
})

test('stopping nodes warns of the impact, and status and health report it', async () => {
  expect((await up()).stdout).toContain('Created a new cluster with no topics.')
  await trimaran(
    'topics',
    'create',
    'logs',
    '--partitions',
    '2',
    '--replication-factor',
    '2',
    '-b',
    server,
  )
  expect(await cluster('status', '--check')).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('2 partitions, every replica in sync'),
  })

  const first = await cluster('stop', '1')
  expect(first).toMatchObject({ code: 0, stdout: 'Node 1 is down.\n' })
  expect(first.stderr).toContain('below min.insync.replicas: writes are rejected')
  const rejecting = await cluster('status', '--check')
  expect(rejecting.code).toBe(4)
  expect(rejecting.stdout).toMatch(/^WRITES REFUSED: \d of 2 partitions \(logs-\d/)

  const second = await cluster('stop', '2')
  expect(second.stderr).toContain('leaves 1 of 3 voters: no topic, config or leader can change')
  await vi.waitFor(
    async () => {
      const { stdout } = await cluster('status')
      expect(stdout).toMatch(
        /^NO QUORUM: 1 of 3 voters is responding \(node 1 is down, node 2 is down\)/,
      )
      expect(stdout).toContain('controller none')
      const health = await fetch(`http://127.0.0.1:${port + 2002}/healthz`)
      expect([health.status, await health.text()]).toEqual([
        503,
        expect.stringMatching(/^no quorum: a leader election is in progress\n/),
      ])
    },
    { timeout: 20_000, interval: 200 },
  )
  expect((await fetch(`http://127.0.0.1:${port + 2002}/livez`)).status).toBe(200)

  expect((await cluster('restart', '1')).code).toBe(0)
  // `restart` waited for node 1 to catch up, so node 2 can be stopped.
  expect((await cluster('restart', '2')).code).toBe(0)
  expect((await cluster('status', '--check')).code).toBe(0)
}, 90_000)

test('a rolling restart covers all nodes, and is rejected while a node is down', async () => {
  await up()
  await trimaran(
    'topics',
    'create',
    'orders',
    '--partitions',
    '3',
    '--replication-factor',
    '3',
    '-b',
    server,
  )
  const rolled = await cluster('restart', '--rolling')
  expect(rolled.code).toBe(0)
  expect(rolled.stdout.trimEnd().split('\n')).toHaveLength(3)
  expect(rolled.stdout).toContain('3/3')
  const { nodes } = JSON.parse((await cluster('status', '--json')).stdout)
  expect(nodes).toMatchObject(Array(3).fill({ isReady: true, leaderOf: 1 }))
  await cluster('kill', '2')
  const rejected = await cluster('restart', '--rolling')
  expect(rejected.code).toBe(1)
  expect(rejected.stderr).toContain('trimaran cluster restart 2')
}, 90_000)

test('an invalid config file is rejected before the node is stopped', async () => {
  await up('-n', '1')
  const file = join(directory, 'node-1/server.properties')
  const before = readFileSync(file, 'utf8')
  appendFileSync(file, 'log.retention.hours=abc\n')
  const { code, stderr } = await cluster('restart', '1')
  expect(code).toBe(1)
  expect(stderr).toContain('log.retention.hours')
  expect((await cluster('status', '--json')).stdout).toContain('"state": "running"')
  writeFileSync(file, before)
})

test("manual edits to a node's server.properties persist until they are removed", async () => {
  await up('-n', '1')
  const file = join(directory, 'node-1/server.properties')
  appendFileSync(file, 'log.retention.hours=5\n')
  await cluster('down')
  const again = await up()
  expect(again.stderr).toContain('node 1: log.retention.hours=5')
  expect(again.stdout).toContain('Restarted with 0 topics.')
  expect(readFileSync(file, 'utf8')).toContain('\nlog.retention.hours=5\n')
  await cluster('down')
  expect((await up()).stderr).toBe('')
  expect(readFileSync(file, 'utf8')).toContain('\nlog.retention.hours=5\n')
  await cluster('down')
  writeFileSync(file, readFileSync(file, 'utf8').replace('log.retention.hours=5\n', ''))
  await up()
  expect(readFileSync(file, 'utf8')).not.toContain('log.retention.hours')
}, 60_000)

test('a terminal stops the cluster that it started, and no other', async () => {
  const args = ['cluster', 'up', '-n', '1', '-p', String(port), '--dir', directory]
  const terminal = startTrimaran(args)
  await vi.waitFor(() => expect(terminal.output()).toContain('Ctrl-C stops the cluster'), 20_000)
  await cluster('down')
  await up()
  terminal.child.kill('SIGHUP')
  expect((await terminal.ended).stdout).toContain('Exiting without stopping any nodes')
  expect((await cluster('status', '--json')).stdout).toContain('"state": "running"')

  await cluster('down')
  const next = startTrimaran(args)
  await vi.waitFor(() => expect(next.output()).toContain('Ctrl-C stops the cluster'), 20_000)
  next.child.kill('SIGINT')
  expect((await next.ended).stdout).toContain('Stopped cleanly.')
  expect((await cluster('status', '--json')).stdout).toContain('"state": "down"')
}, 60_000)

test('a node is added and then decommissioned with its data', async () => {
  await up('-n', '2')
  expect((await cluster('add')).stdout).toContain('trimaran rebalance')
  const node3 = `127.0.0.1:${port + 2}`
  await trimaran('quorum', 'add', '--id', '3', '-b', node3)
  const create = ['topics', 'create', 'orders', '--replica-assignment', '3:1,2:3,1:2'] as const
  await trimaran(...create, '-b', node3)
  await trimaran('produce', 'orders', '-b', node3)

  const removed = await cluster('remove', '3')
  expect(removed).toMatchObject({ code: 0, stderr: '' })
  expect(removed.stdout).toContain(
    '2 partitions moved to the other nodes.\nNode 3 is removed from the voters.',
  )
  expect(removed.stdout).toContain('Node 3 is removed, with its data. Remaining nodes: 1, 2.')
  const status = JSON.parse((await cluster('status', '--json')).stdout)
  expect(status).toMatchObject({
    quorum: { voters: [1, 2], canDecide: true },
    nodes: [{ id: 1 }, { id: 2 }],
    underReplicatedPartitions: 0,
  })
  const topics = await trimaran('topics', 'describe', '--json', '-b', `127.0.0.1:${port}`)
  expect(topics.stdout).not.toMatch(/\b3\b/)
  const more = await cluster('remove', '2')
  expect(more).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('--reduce-replication-factor'),
  })
}, 90_000)

test('a node warns of overridden settings, and the command that it names fixes one', async () => {
  await up('-n', '1')
  const lower = ['configs', 'alter', 'broker', 'default', '--set', 'min.insync.replicas=1']
  await trimaran(...lower, '-b', `127.0.0.1:${port}`)
  const controllerKey = 'leader.imbalance.check.interval.seconds'
  await cluster('add', '-o', 'min.insync.replicas=2', '-o', `${controllerKey}=7`)
  const logged = (text: string) =>
    readFileSync(join(directory, 'node-2', 'node.log'), 'utf8')
      .split('\n')
      .filter(line => line.includes(text))
      .map(line => JSON.parse(line))
  const warningOf = (key: string) => logged('value is overridden').find(line => line.key === key)
  const timeout = 30_000
  await expect
    .poll(() => warningOf('min.insync.replicas'), { timeout })
    .toMatchObject({ configured: '2', effective: '1' })
  await expect
    .poll(() => warningOf(controllerKey), { timeout })
    .toMatchObject({ effective: '300', source: 'the active controller, node 1' })
  const { remedy } = warningOf('min.insync.replicas')
  expect((await cluster('status', '--json')).stdout).toContain(remedy)
  await trimaran(...remedy.split(' ').slice(1), '-b', `127.0.0.1:${port}`)
  await expect
    .poll(() => logged('no longer overridden'), { timeout })
    .toMatchObject([{ key: 'min.insync.replicas' }])
  expect((await cluster('status', '--json')).stdout).not.toContain(remedy)
}, 120_000)

test('the status shows why a node exited, and a large log file is rotated', async () => {
  await up('-n', '1', '-o', 'test.faults=true')
  const log = join(directory, 'node-1', 'node.log')
  await cluster('kill', '1')
  expect(JSON.parse((await cluster('status', '--json')).stdout).nodes[0].lastWords).toBeNull()
  const fatal = {
    level: 60,
    msg: 'node halts',
    err: { message: 'ENOSPC: no space left on device' },
  }
  appendFileSync(log, `${JSON.stringify(fatal)}\n`)
  expect((await cluster('status')).stdout).toMatch(/down .*ENOSPC: no space left on device/)
  truncateSync(log, 65 * 1024 * 1024)
  await up()
  expect(statSync(log).size).toBeLessThan(1024 * 1024)
  expect(statSync(`${log}.1`).size).toBeGreaterThanOrEqual(65 * 1024 * 1024)

  appendFileSync(join(directory, 'node-1', 'server.properties'), 'ssl.key.password=secret\n')
  const file = join(directory, 'report.tar.gz')
  expect((await cluster('bundle', file)).stdout).toContain('no records or secrets')
  const packed = execFileSync('tar', ['-xzOf', file], { encoding: 'utf8' })
  expect(packed).toContain('"ssl.key.password": "[hidden]"')
  expect(packed).not.toContain('secret\n')
  expect(packed).toContain('# TYPE kafka_log_logmanager_volumeusablebytes gauge')
  expect(packed).toContain('"msg":"node started"')
  expect(packed).toContain('"previous":"killed"')
  expect((await cluster('bundle', join(directory, 'nowhere', 'x'))).code).toBe(1)
}, 90_000)

test('the --dir of perf takes precedence over TRIMARAN_BOOTSTRAP_SERVER', async () => {
  await up('-n', '1')
  const environment = { TRIMARAN_BOOTSTRAP_SERVER: `127.0.0.1:${await allocatePorts()}` }
  await trimaran('topics', 'create', 'orders', '--dir', directory)
  const args = ['perf', 'produce', 'orders', '--num-records', '10', '--dir', directory]
  expect(await startTrimaran(args, { environment }).ended).toMatchObject({ code: 0 })
})
