/**
 * The three steps of the README with both compose files, without an option that names the cluster
 * or a login. Only simulations run beside this file, because other tests could discover its
 * containers.
 */
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { apiOf } from '@trimaran/test-support/console/console-api'
import { allocatePorts } from '@trimaran/test-support/ports'
import { expectQuickStartConsole } from '../../features/console/support/quick-start.ts'
import {
  buildTimeoutMs,
  ComposeCluster,
  docker,
  hasDocker,
  repositoryRoot,
} from '../../support/docker.ts'
import { runOk } from '../../support/run.ts'

const plainPort = await allocatePorts()
const securedPort = await allocatePorts()
const timeout = 120_000
const securedTimeout = 240_000
const shortChaosRun = 'chaos run --duration 5 --rate 250'

/** Returns a function that runs a command, which must succeed, and resolves with its stdout. */
function cliOf(cluster, timeoutMs) {
  return async (line, input = '') => {
    const { code, stdout, stderr } = await cluster.trimaran(line.split(' '), { input, timeoutMs })
    expect(code, `${line}:\n${stdout}${stderr}`).toBe(0)
    return stdout
  }
}

describe.skipIf(!hasDocker)('docker-compose up', { timeout }, () => {
  const cluster = new ComposeCluster(plainPort, { file: 'docker-compose.yml' })
  const trimaran = cliOf(cluster, timeout)
  const scratch = mkdtempSync(join(tmpdir(), 'trimaran-compose-'))
  beforeAll(async () => {
    await cluster.down('-v')
    await cluster.build()
    await cluster.compose('up', '-d')
  }, buildTimeoutMs)
  afterAll(async () => {
    rmSync(scratch, { recursive: true, force: true })
    await cluster.down('-v', '--timeout', '1')
  }, timeout)

  test('right after up -d the CLI finds the nodes on their ports, and it works inside a container too', async () => {
    await trimaran('topics create orders --partitions 6 --replication-factor 3')
    await trimaran('produce orders --partition 4', 'a\nb\nc\n')
    const consume = 'trimaran consume orders --from-beginning --exit-at-end'
    expect(await docker('exec', 'trimaran-1', ...consume.split(' '))).toBe('a\nb\nc')
  })

  test('the console is published on loopback, and trimaran console prints a link that logs in', async () => {
    const { url, link } = JSON.parse(await trimaran('console --json'))
    expect(await docker('port', 'trimaran-1', '8080')).toBe(`127.0.0.1:${new URL(url).port}`)
    const stranger = apiOf(url, null)
    const proxied = { headers: { 'x-forwarded-for': '192.0.2.1' } }
    expect(await stranger.request('session', undefined, proxied)).toMatchObject({
      ceiling: ['describe'],
    })
    const { token } = await stranger.request('login', { code: link.split('#code=')[1] })
    expect(await apiOf(url, token).request('groups')).toMatchObject({ silent: [] })
    expect(await (await fetch(url)).text()).toContain('<html')
  })

  test('the Kafka ports are published on loopback', async () => {
    for (const id of cluster.nodeIds)
      expect(await docker('port', cluster.containerOf(id), '9092')).toMatch(/^127\.0\.0\.1:\d+$/)
  })

  test('a new user produces and browses records in the console without a login', async () => {
    const { url } = JSON.parse(await trimaran('console --json'))
    expect(await apiOf(url, null).request('session')).toMatchObject({ ceiling: null })
    await expectQuickStartConsole(url)
  })

  test('the nodes log human-readable text', async () => {
    expect(await docker('logs', 'trimaran-1')).toMatch(/^[\d:.]+ INFO +node started /m)
  })

  test('cluster kill --leader-of kills the container that leads the records, and none is lost', async () => {
    const killed = await trimaran('cluster kill --leader-of orders')
    const [, id = ''] = /^Killed node (\d), the leader of orders-4 \(3 records\)/.exec(killed) ?? []
    expect(killed).toMatch(/Node \d is the new leader and has 3 records/)
    expect(await cluster.health(Number(id))).toMatch(/^exited/)
    expect(await trimaran('cluster status')).toMatch(new RegExp(`^ +${id} +down `, 'm'))
    expect(await trimaran('consume orders --from-beginning --exit-at-end')).toBe('a\nb\nc\n')
  })

  test('chaos run kills leaders, loses nothing, and leaves the cluster healthy', async () => {
    const output = await trimaran(`${shortChaosRun} --history ${join(scratch, 'run.jsonl')}`)
    expect(output).toMatch(/^Cluster +3 containers of the compose project "trimaran-test"/)
    expect(output).toMatch(/kill node \d, the leader of/)
    expect(output).toContain('Every promise was kept. Nothing was lost.')
    const lines = output.split('\n').filter(line => !line.includes(scratch))
    expect(lines.filter(line => line.length > 80)).toEqual([])
    await expect
      .poll(async () => (await cluster.trimaran(['cluster', 'status', '--check'])).code, {
        timeout: 30_000,
      })
      .toBe(0)
    expect(await trimaran('topics list --exclude-internal')).toBe('orders\n')
  })

  test('the CLI needs no option while node 1 is dead', async () => {
    expect(await trimaran('cluster kill 1')).toBe('Node 1 is down.\n')
    await trimaran('produce orders --partition 4', 'd\n')
    expect(await trimaran('consume orders --from-beginning --exit-at-end')).toBe('a\nb\nc\nd\n')
  })
})

const copies = join(repositoryRoot, 'deploy/secure/secrets')
const as = (user: string): string => `--command-config ${join(copies, `${user}.properties`)}`

describe.skipIf(!hasDocker)('the secured compose file', { timeout: securedTimeout }, () => {
  const cluster = new ComposeCluster(securedPort, { file: 'deploy/secure/docker-compose.yml' })
  const trimaran = cliOf(cluster, securedTimeout)
  const scratch = mkdtempSync(join(tmpdir(), 'trimaran-compose-'))
  const hadCopies = existsSync(copies)
  beforeAll(async () => {
    await cluster.down('-v')
    await cluster.compose('up', '-d', '--build')
  }, buildTimeoutMs)
  afterAll(async () => {
    rmSync(scratch, { recursive: true, force: true })
    await cluster.down('-v', '--timeout', '1')
    if (!hadCopies) rmSync(copies, { recursive: true, force: true })
  }, securedTimeout)

  test('right after up -d the CLI authenticates as admin; alice writes, and bob only reads', async () => {
    await trimaran('topics create orders --partitions 6 --replication-factor 3')
    await trimaran(`produce orders ${as('alice')}`, 'one\n')
    const denied = await cluster.trimaran(`produce orders ${as('bob')}`.split(' '), { input: 'a' })
    expect(denied).toMatchObject({ code: 1, stderr: expect.stringMatching(/authoriz/i) })
    const consume =
      'trimaran consume orders --from-beginning --exit-at-end --command-config /etc/trimaran/secrets/bob.properties'
    expect(await docker('exec', 'trimaran-secure-1', ...consume.split(' '))).toBe('one')
    const list =
      'trimaran schemas list --json --command-config /etc/trimaran/secrets/admin.properties'
    expect(await docker('exec', 'trimaran-secure-1', ...list.split(' '))).toBe('[]')
    const fromHost = await cluster.trimaran(['schemas', 'list', '--json'])
    expect(fromHost).toMatchObject({ stdout: '[]\n' })
    const stranger = await cluster.trimaran(['topics', 'list', '-b', cluster.brokers.join(',')])
    expect(stranger.stderr).toContain('TLS')
  })

  test("the host's credentials are owner-only, exclude the nodes' key, and are ignored by git", async () => {
    expect(statSync(copies)).toMatchObject({ uid: statSync(join(copies, '..')).uid, mode: 0o40700 })
    expect(readdirSync(copies)).not.toContain('node.pem')
    await runOk('git', ['check-ignore', join(copies, 'admin.properties')], { cwd: repositoryRoot })
  })

  test('chaos run kills leaders, and loses nothing', async () => {
    const output = await trimaran(`${shortChaosRun} --history ${join(scratch, 'run.jsonl')}`)
    expect(output).toMatch(/kill node \d, the leader of/)
    expect(output).toContain('Every promise was kept. Nothing was lost.')
  })

  test('the next start generates no new secrets, and restores deleted copies', async () => {
    const before = readFileSync(join(copies, 'admin.properties'), 'utf8')
    await cluster.down()
    rmSync(join(copies, 'admin.properties'))
    await cluster.compose('up', '-d')
    expect(readFileSync(join(copies, 'admin.properties'), 'utf8')).toBe(before)
    expect(await trimaran('consume orders --from-beginning --exit-at-end')).toBe('one\n')
  })
})
